import { isSizeRecorded, type Ledger, type MembershipChange } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { Observation, PodFacts } from "../../model/observation.ts";
import { anyCannotJoin, nonMembers, noPodRuns, replaceablePods } from "../../model/pods/pod-slots.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import {
  isStopRequested,
  needsFullRestart,
  podSpecChanged,
  revertsSerializationChange,
} from "../../model/spec/spec-diff.ts";
import {
  allNodesReachable,
  evictionsBlocked,
  firstBlocker,
  type Gate,
  healthy,
  isHealthy,
  jobsKnown,
  jobsStarted,
  remainingMembersHealthy,
  remainingMembersSafe,
} from "../checks/gates.ts";
import { nextToReplace, outdatedPods } from "../checks/outdated-pods.ts";
import { placementKnown } from "../checks/placement.ts";
import {
  holdForSnapshots,
  membershipChangeReliance,
  noUnacceptedSnapshotLoss,
  snapshotLossAcceptance,
} from "../checks/snapshots.ts";
import { protectionNotRaisedAbove } from "../checks/split-brain-protection.ts";
import { jobsToSuspend, suspendBeforeMemberLeaves } from "../jobs/suspend-jobs.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Begins a rolling update by writing the new template. Any pod that is recreated for another reason gets that template,
 * so the write needs the same gates as removing a member.
 */
export function beginRollingUpdate(observation: Observation, ledger: Ledger): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  // A pod that is not a member, such as an unschedulable one, may need exactly this template, and it holds no data.
  const hasIdlePod = hasNonMember(observation);
  const revertsSerialization = revertsSerializationChange(observation);
  const reliance = membershipChangeReliance(observation, size);
  const healthGates = hasIdlePod
    ? [remainingMembersHealthy]
    : [healthy, ...(revertsSerialization ? [] : [noUnacceptedSnapshotLoss(reliance)])];
  // Jobs are not listed while half of the members or fewer are present. Only the new template may bring the others
  // back, or make the jobs readable.
  const jobListGates = revertsSerialization || (hasIdlePod && observation.jobs === undefined) ? [] : [jobsKnown];
  // A job that the previous operation has just resumed cannot be suspended yet, and the engine would suspend it when
  // the first member leaves.
  const jobStartGates = hasIdlePod ? [] : [jobsStarted];
  const gates = noPodRuns(observation)
    ? []
    : [placementKnown, ...healthGates, ...jobListGates, ...jobStartGates, evictionsBlocked];
  const blocker = protectionNotRaisedAbove(observation, size) ?? firstBlocker(observation, gates);
  if (blocker) return waitOrBlocked(blocker);
  const accepted =
    gates.length === 0 || hasIdlePod || revertsSerialization
      ? undefined
      : snapshotLossAcceptance(observation, reliance);
  return writeTemplate(observation, ledger, accepted);
}

/**
 * Writes a template that changed again during the rolling update. Neither members that never become ready (a bad image,
 * or a configuration that the engine rejects) nor a possible loss of job state may block a rollback. It is enough that
 * all other members form one safe view. Stricter gates apply before each pod is replaced.
 */
function rewriteTemplate(observation: Observation, ledger: Ledger): Step {
  const others = noPodRuns(observation)
    ? []
    : [placementKnown, allNodesReachable, remainingMembersSafe, evictionsBlocked];
  const size = observation.statefulSet?.replicas ?? 0;
  const blocker = protectionNotRaisedAbove(observation, size) ?? firstBlocker(observation, others);
  return blocker ? waitOrBlocked(blocker) : writeTemplate(observation, ledger);
}

function writeTemplate(observation: Observation, ledger: Ledger, accepted?: string): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  const at = observationTime(observation);
  // The jobs cannot be inspected until the rolling update has finished.
  const lossAccepted = revertsSerializationChange(observation) && { lossAccepted: size };
  // Reset the start time, because the maintenance window in which the previous template was written may have closed.
  const next = recordMembershipChange(ledger, { since: at, rollout: true, ...lossAccepted }, at, accepted);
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
export function continueRollingUpdate(observation: Observation, ledger: Ledger): Step | undefined {
  const { changing } = ledger;
  const size = observation.statefulSet?.replicas ?? 0;
  if (!changing?.rollout || isRolloutAbandoned(observation) || !isSizeRecorded(ledger, size)) return undefined;
  if (podSpecChanged(observation) && !needsFullRestart(observation)) return rewriteTemplate(observation, ledger);
  const outdated = outdatedPods(observation);
  // Never replace the only member. It may have recovered by itself after the update began for a pod that could not run.
  if (outdated.length === 0 || size === 1 || isFinishedRepair(observation, changing)) return undefined;
  return replaceNext(observation, ledger, outdated);
}

/**
 * Whether to abandon the rolling update. A deletion does not wait for a template that may be rejected forever. A stop
 * or a full restart does not wait for a failing template, because all members stop anyway.
 */
export function isRolloutAbandoned(observation: Observation): boolean {
  if (observation.cluster.metadata.deletionTimestamp !== undefined) return true;
  if (!isStopRequested(observation) && !needsFullRestart(observation)) return false;
  return observation.pods.some((pod) => pod.readyButForSidecar) || placementKnown(observation) !== undefined;
}

/**
 * Whether the update began outside the maintenance windows for pods that could not run. Those pods run by now, so the
 * other members can wait for a window.
 */
function isFinishedRepair(observation: Observation, { since }: MembershipChange): boolean {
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
    observed: `${stuck.map((pod) => `${pod.name}: ${pod.trouble}`).join("; ")}, while the spec requires a restart of all members`,
    needed: "every pod running before the full restart",
    remedy:
      "revert the settings that all members share (clusterName, backupCount, the partition count, the minor version) and keep the change that lets the pod run; change them again when all pods are running",
  };
};

/** Replaces one outdated pod at a time. */
function replaceNext(observation: Observation, ledger: Ledger, outdated: readonly PodFacts[]): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  const blocker = firstBlocker(observation, [healthy, placementKnown, evictionsBlocked]);
  if (blocker) return waitOrBlocked(blocker);
  const held =
    holdForSnapshots(observation, ledger, membershipChangeReliance(observation, size)) ??
    suspendBeforeMemberLeaves(observation, ledger, { jobs: jobsToSuspend(observation, undefined), size });
  if (held) return held;
  const starting = firstBlocker(observation, [jobsStarted]);
  if (starting) return waitOrBlocked(starting);
  const next = nextToReplace(observation, outdated);
  if (!next) throw new RangeError("no pod has an outdated template");
  return planEffect(
    observation,
    { kind: "DeletePod", name: next.name, uid: next.uid },
    `replacing ${next.name}: ${outdated.length} of ${size} to go`,
  );
}
