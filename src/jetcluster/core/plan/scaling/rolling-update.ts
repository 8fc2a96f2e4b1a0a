import { isSizeRecorded, type MembershipChange } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { anyCannotJoin, nonMembers, noPodRuns } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import { whySettingsNeedRestart } from "../../model/settings/edit-in-place.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import {
  isStopRequested,
  needsFullRestart,
  podSpecChanged,
  revertsSerializationChange,
} from "../../model/spec/stop-or-restart-needed.ts";
import { isUpdateHeldBySuspicion, nextToReplace, outdatedPods } from "../checks/choose-next-outdated-pod.ts";
import { healthy, isHealthy, remainingMembersHealthy } from "../checks/cluster-health.ts";
import { fitsDuringRollingUpdate } from "../checks/data-fits-in-memory.ts";
import { firstBlocker, passes } from "../checks/gates.ts";
import {
  membershipChangeReliance,
  noUnacceptedSnapshotLoss,
  snapshotLossAcceptance,
} from "../checks/job-snapshots-complete.ts";
import { jobsKnown, jobsStarted } from "../checks/job-status-and-quorum.ts";
import { noUnsavedJobState } from "../checks/jobs/unsaved-job-state.ts";
import { remainingMembersSafe } from "../checks/members-connected-and-safe.ts";
import { allNodesReachable, evictionsBlocked } from "../checks/pods-ready-or-terminated.ts";
import { protectionNotRaisedAbove } from "../checks/split-brain-minimum-size.ts";
import { noLossDuringChange } from "../checks/unacknowledged-data-loss.ts";
import { placementKnown } from "../checks/zone-and-address-assigned.ts";
import { holdForSnapshots } from "../jobs/block-or-accept-snapshot-loss.ts";
import { jobsToSuspend, suspendBeforeMemberLeaves } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Begins a rolling update by writing the new template. Any pod that is recreated for another reason gets that template,
 * so the write needs the same gates as removing a member.
 */
export function beginRollingUpdate(context: LedgerContext): Step {
  const size = context.replicas;
  // A pod that is not a member, such as an unschedulable one, may need exactly this template, and it holds no data.
  const hasIdlePod = hasNonMember(context);
  const revertsSerialization = revertsSerializationChange(context);
  const reliance = membershipChangeReliance(context, size);
  const healthGates = hasIdlePod
    ? [remainingMembersHealthy]
    : [
        healthy,
        noLossDuringChange,
        ...(revertsSerialization ? [] : [noUnacceptedSnapshotLoss(reliance), fitsDuringRollingUpdate]),
      ];
  // Jobs are not listed while half of the members or fewer are present. The job list is not required then, because the
  // new template may be the only way to bring the missing members back. The same applies to a template that reverts a
  // serialization change, which may be the only way to make the jobs readable.
  const jobListGates = revertsSerialization || (hasIdlePod && context.jobs === undefined) ? [] : [jobsKnown];
  // Wait for jobs that the previous operation has just resumed. The operator does not suspend a job that is still
  // starting, and a member that leaves meanwhile can make the job hang (see `jobsStarted`).
  const jobStartGates = hasIdlePod ? [] : [jobsStarted];
  const replacesMembers = context.pods.some(({ templateHash }) => templateHash !== context.templateHash);
  const isRepair = hasIdlePod || revertsSerialization;
  const jobStateGates = replacesMembers && !isRepair ? [noUnsavedJobState] : [];
  const gates = noPodRuns(context)
    ? []
    : [placementKnown, ...healthGates, ...jobListGates, ...jobStateGates, ...jobStartGates, evictionsBlocked];
  const blocker = protectionNotRaisedAbove(context, size) ?? firstBlocker(context, gates);
  if (blocker) return waitOrBlocked(blocker);
  const accepted = gates.length === 0 || isRepair ? undefined : snapshotLossAcceptance(context, reliance);
  return writeTemplate(context, accepted);
}

/**
 * Writes a template that changed again during the rolling update. Neither members that never become ready (a bad image,
 * or a configuration that the engine rejects) nor a possible loss of job state may block a rollback. It is enough that
 * the remaining members form one safe view. Stricter gates apply before each pod is replaced.
 */
function rewriteTemplate(context: LedgerContext): Step {
  const others = noPodRuns(context) ? [] : [placementKnown, allNodesReachable, remainingMembersSafe, evictionsBlocked];
  const size = context.replicas;
  const blocker = protectionNotRaisedAbove(context, size) ?? firstBlocker(context, others);
  return blocker ? waitOrBlocked(blocker) : writeTemplate(context);
}

function writeTemplate(context: LedgerContext, accepted?: string): Step {
  const size = context.replicas;
  const at = observationTime(context);
  // While a serialization change is being reverted, the jobs and their snapshots cannot be inspected, so a possible
  // loss counts as accepted until the rolling update has finished.
  const lossAccepted = revertsSerializationChange(context) && { lossAccepted: size };
  const lackedPod = !context.ledger.changing && anyCannotJoin(context) && ({ lackedPod: true } as const);
  // Reset the start time, because the maintenance window in which the previous template was written may have closed.
  const next = recordMembershipChange(
    context.ledger,
    { since: at, rollout: true, ...lossAccepted, ...lackedPod },
    at,
    accepted,
  );
  const { version } = context.engine;
  return planEffect(
    context,
    { kind: "WriteTemplate", ledger: { ...next, version } },
    `writing the new pod template${whySettingsNeedRestart(context)}`,
  );
}

function hasNonMember(context: ClusterContext): boolean {
  return nonMembers(context).length > 0 || anyCannotJoin(context);
}

/**
 * Replaces the members one at a time, after any scaling has finished.
 * @returns undefined if no member is to be replaced
 */
export function continueRollingUpdate(context: LedgerContext): Step | undefined {
  const { changing } = context.ledger;
  const size = context.replicas;
  if (!changing?.rollout || isRolloutAbandoned(context) || !isSizeRecorded(context.ledger, size)) return undefined;
  if (podSpecChanged(context) && !needsFullRestart(context)) return rewriteTemplate(context);
  const outdated = outdatedPods(context);
  // Never replace the only member. It may have recovered by itself after the update began for a pod that could not run.
  if (outdated.length === 0 || size === 1 || isFinishedRepair(context, changing)) return undefined;
  return isUpdateHeldBySuspicion(context) ? undefined : replaceNext(context, outdated);
}

/**
 * Whether to abandon the rolling update. A deletion does not wait for a template that may be rejected forever. A stop
 * or a full restart does not wait for a failing template or for memory, because all members stop anyway. Nor does it
 * wait at an even size, which remains after a stop has removed an absent pod: one of two members would hold the only copy.
 */
export function isRolloutAbandoned(context: ClusterContext): boolean {
  if (!stopPolicy(context).finishesRollingUpdate) return true;
  if (!isStopRequested(context) && !needsFullRestart(context)) return false;
  return (
    context.replicas % 2 === 0 ||
    context.pods.some((pod) => pod.readyButForSidecar) ||
    !passes(context, placementKnown) ||
    fitsDuringRollingUpdate(context)?.check === "NotEnoughMemory"
  );
}

/**
 * Whether the update began outside the maintenance windows for pods that could not run. Those pods run by now, so the
 * other members can wait for a window.
 */
function isFinishedRepair(context: ClusterContext, { since }: MembershipChange): boolean {
  if (context.pods.some((pod) => pod.readyButForSidecar)) return false;
  const began = { cluster: context.cluster, now: Date.parse(since) };
  return nextWindow(context) !== undefined && nextWindow(began) !== undefined && isHealthy(context);
}

/** Replaces one outdated pod at a time. */
function replaceNext(context: LedgerContext, outdated: readonly PodFacts[]): Step {
  const size = context.replicas;
  const next = nextToReplace(context, outdated);
  if (!next) throw new RangeError("no pod has an outdated template");
  const blocker = firstBlocker(context, [
    healthy,
    noLossDuringChange,
    placementKnown,
    fitsDuringRollingUpdate,
    evictionsBlocked,
  ]);
  if (blocker) return waitOrBlocked(blocker);
  const held =
    holdForSnapshots(context, membershipChangeReliance(context, size)) ??
    suspendBeforeMemberLeaves(context, { jobs: jobsToSuspend(context, undefined), size });
  if (held) return held;
  const starting = firstBlocker(context, [jobsStarted]);
  if (starting) return waitOrBlocked(starting);
  return planEffect(
    context,
    { kind: "DeletePod", name: next.name, uid: next.uid },
    `replacing ${next.name}: ${outdated.length} of ${size} to go`,
  );
}
