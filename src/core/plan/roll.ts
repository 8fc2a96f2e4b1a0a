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
 * Begins a rolling update by writing the new template. Any pod that is recreated for another reason gets that template,
 * so the write needs the same gates as removing a member.
 */
export function roll(observation: Observation, ledger: Ledger): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  // A pod that is not a member, such as an unschedulable one, may need exactly this template, and it holds no data.
  const idle = hasNonMember(observation);
  const mends = mendsReading(observation);
  const relies = disruption(observation, size);
  const whole = idle ? [othersHealthy] : [healthy, ...(mends ? [] : [unacceptedLoss(relies)])];
  // Jobs are not listed while half of the members or fewer are present. Only the new template may bring the others
  // back, or make the jobs readable.
  const asked = mends || (idle && observation.jobs === undefined) ? [] : [jobsKnown];
  // A job that the previous operation has just resumed cannot be suspended yet, and the engine would suspend it when
  // the first member leaves.
  const started = idle ? [] : [jobsStarted];
  const gates = noPodRuns(observation) ? [] : [placesKnown, ...whole, ...asked, ...started, evictionsBlocked];
  const unmet = protectionNotRaisedAbove(observation, size) ?? firstUnmet(observation, gates);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = gates.length === 0 || idle || mends ? undefined : acceptedLoss(observation, relies);
  return writeTemplate(observation, ledger, accepted);
}

/**
 * Writes a template that changed again during the rolling update. Neither members that never become ready (a bad image,
 * or a configuration that the engine rejects) nor a possible loss of job state may block a rollback. It is enough that
 * all other members form one safe view. Stricter gates apply before each pod is replaced.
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
  // The jobs cannot be inspected until the rolling update has finished.
  const lossAccepted = mendsReading(observation) && { lossAccepted: size };
  // Reset the start time, because the maintenance window in which the previous template was written may have closed.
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
 * Replaces the members one at a time, after any scaling has finished.
 * @returns undefined if no member is to be replaced
 */
export function rollOut(observation: Observation, ledger: Ledger): Step | undefined {
  const { changing } = ledger;
  const size = observation.statefulSet?.replicas ?? 0;
  if (!changing?.rollout || isRolloutGivenUp(observation) || !isSizeNoted(ledger, size)) return undefined;
  if (podSpecChanged(observation) && !needsFullRestart(observation)) return correct(observation, ledger);
  const outdated = outdatedPods(observation);
  // Never replace the only member. It may have recovered by itself after the update began for a pod that could not run.
  if (outdated.length === 0 || size === 1 || isRepair(observation, changing)) return undefined;
  return replaceNext(observation, ledger, outdated);
}

/**
 * Whether to abandon the rolling update. A deletion does not wait for a template that may be rejected forever. A stop
 * or a full restart does not wait for a failing template, because all members stop anyway.
 */
export function isRolloutGivenUp(observation: Observation): boolean {
  if (observation.cluster.metadata.deletionTimestamp !== undefined) return true;
  if (!isStopRequested(observation) && !needsFullRestart(observation)) return false;
  return observation.pods.some((pod) => pod.readyButForSidecar) || placesKnown(observation) !== undefined;
}

/**
 * Whether the update began outside the maintenance windows for pods that could not run. Those pods run by now, so the
 * other members can wait for a window.
 */
function isRepair(observation: Observation, { since }: Changing): boolean {
  if (observation.pods.some((pod) => pod.readyButForSidecar)) return false;
  const began = { ...observation, now: Date.parse(since) };
  return nextWindow(observation) !== undefined && nextWindow(began) !== undefined && isHealthy(observation);
}

/**
 * A setting that all members must share cannot be applied by a rolling update, so it waits until the current update has
 * finished. A restart that keeps state needs all members too. Pods that cannot start must therefore be repaired first,
 * without that setting.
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

/** Replaces one outdated pod at a time. */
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
