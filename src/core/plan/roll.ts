import { nextWindow } from "../evidence/maintenance-windows.ts";
import type { Observation, PodFacts } from "../evidence/observation.ts";
import { anyCannotJoin, nonMembers, noPodRuns, replaceablePods } from "../evidence/seats.ts";
import { isStopRequested, mendsReading, needsFullRestart, podSpecChanged } from "../evidence/wishes.ts";
import { type Changing, isSizeNoted, type Ledger } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import {
  everybodyReachable,
  evictionsBlocked,
  firstUnmet,
  type Gate,
  healthy,
  isHealthy,
  jobsKnown,
  jobsStarted,
  othersHealthy,
  othersWhole,
} from "./gates.ts";
import { nextToReplace, outdatedPods } from "./outdated.ts";
import { placesKnown } from "./placement.ts";
import { protectionNotRaisedAbove } from "./protection.ts";
import { acceptedLoss, disruption, holdForSnapshots, unacceptedLoss } from "./snapshots.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { jobsToSuspend, suspendFirst } from "./suspend-jobs.ts";

/**
 * Writes the new template: already the first step, because any pod that is made again for another reason takes it. So it
 * needs what taking a member away needs.
 */
export function roll(observation: Observation, ledger: Ledger): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  // A pod that is no member (no node has room for it) may need just this template, and takes nothing with it.
  const idle = hasNonMember(observation);
  const mends = mendsReading(observation);
  const relies = disruption(observation, size);
  const whole = idle ? [othersHealthy] : [healthy, ...(mends ? [] : [unacceptedLoss(relies)])];
  // Half of the members or fewer are not asked for jobs: only the new template may bring the others back, or make jobs readable.
  const asked = mends || (idle && observation.jobs === undefined) ? [] : [jobsKnown];
  // One that the operation before has just let go on could not be suspended yet, and the engine would do that when the first member goes.
  const started = idle ? [] : [jobsStarted];
  const gates = noPodRuns(observation) ? [] : [placesKnown, ...whole, ...asked, ...started, evictionsBlocked];
  const unmet = protectionNotRaisedAbove(observation, size) ?? firstUnmet(observation, gates);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = gates.length === 0 || idle || mends ? undefined : acceptedLoss(observation, relies);
  return writeTemplate(observation, ledger, accepted);
}

/**
 * The spec has changed again. Neither members that do not get ready (a bad image, a configuration that the engine refuses) nor what jobs
 * would lose may keep the way back from being taken: what counts is that all others are one safe view. Before each pod that is replaced
 * more is asked.
 */
function correct(observation: Observation, ledger: Ledger): Step {
  const others = noPodRuns(observation) ? [] : [placesKnown, everybodyReachable, othersWhole, evictionsBlocked];
  const size = observation.statefulSet?.replicas ?? 0;
  const unmet = protectionNotRaisedAbove(observation, size) ?? firstUnmet(observation, others);
  return unmet ? waitOrBlocked(unmet) : writeTemplate(observation, ledger);
}

function writeTemplate(observation: Observation, ledger: Ledger, accepted?: string): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  const at = timeOf(observation);
  // Nothing of its jobs can be looked at before the roll is through.
  const lossAccepted = mendsReading(observation) && { lossAccepted: size };
  // It begins anew: the maintenance window that another template was written in may be over.
  const next = changeMembers(ledger, { since: at, rollout: true, ...lossAccepted }, at, accepted);
  const { version } = observation.engine;
  return planEffect(
    observation,
    { kind: "WriteTemplate", ledger: { ...next, version } },
    "writing the new pod template",
  );
}

function hasNonMember(observation: Observation): boolean {
  return nonMembers(observation).length > 0 || anyCannotJoin(observation);
}

/**
 * One member after the other gets the template, once new members have come and others left.
 * @returns undefined where nobody is to be replaced
 */
export function rollOut(observation: Observation, ledger: Ledger): Step | undefined {
  const { changing } = ledger;
  const size = observation.statefulSet?.replicas ?? 0;
  if (!changing?.rollout || isRolloutGivenUp(observation) || !isSizeNoted(ledger, size)) return undefined;
  if (podSpecChanged(observation) && !needsFullRestart(observation)) return correct(observation, ledger);
  const outdated = outdatedPods(observation);
  // Never the only member, which may have come up by itself after the roll had begun for one that could not run.
  if (outdated.length === 0 || size === 1 || isRepair(observation, changing)) return undefined;
  return replaceNext(observation, ledger, outdated);
}

/** A template that may be refused for ever is not waited for where the cluster is to go, nor one that fails where all members stop anyway. */
export function isRolloutGivenUp(observation: Observation): boolean {
  if (observation.cluster.metadata.deletionTimestamp !== undefined) return true;
  if (!isStopRequested(observation) && !needsFullRestart(observation)) return false;
  return observation.pods.some((pod) => pod.readyButForSidecar) || placesKnown(observation) !== undefined;
}

/** Begun outside of all maintenance windows, for pods that could not run. They do by now, and the other members have time. */
function isRepair(observation: Observation, { since }: Changing): boolean {
  if (observation.pods.some((pod) => pod.readyButForSidecar)) return false;
  const began = { ...observation, now: Date.parse(since) };
  return nextWindow(observation) !== undefined && nextWindow(began) !== undefined && isHealthy(observation);
}

/**
 * What all must share cannot come with a roll: it waits until this one has ended. A restart that keeps state needs all members,
 * too. Pods that never come up by themselves have to be mended without it first.
 */
export const noRestartBehindStuckPods: Gate = (observation) => {
  const stuck = replaceablePods(observation).filter((pod) => pod.trouble !== undefined);
  if (stuck.length === 0 || !needsFullRestart(observation)) return undefined;
  return {
    check: "RestartWaits",
    observed: `${stuck.map((pod) => `${pod.name}: ${pod.trouble}`).join("; ")}, while the spec asks for a restart of all`,
    needed: "pods that all run before all are restarted",
    remedy:
      "set back what all members share (clusterName, backupCount, the partition count, the minor version) and keep what lets the pod run; change it again when all pods run",
  };
};

/** One outdated pod at a time. */
function replaceNext(observation: Observation, ledger: Ledger, outdated: readonly PodFacts[]): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  const unmet = firstUnmet(observation, [healthy, placesKnown, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const held =
    holdForSnapshots(observation, ledger, disruption(observation, size)) ??
    suspendFirst(observation, ledger, { jobs: jobsToSuspend(observation, undefined), size });
  if (held) return held;
  const starting = firstUnmet(observation, [jobsStarted]);
  if (starting) return waitOrBlocked(starting);
  const next = nextToReplace(observation, outdated);
  if (!next) throw new RangeError("no pod lacks the template");
  return planEffect(
    observation,
    { kind: "DeletePod", name: next.name, uid: next.uid },
    `replacing ${next.name}: ${outdated.length} of ${size} to go`,
  );
}
