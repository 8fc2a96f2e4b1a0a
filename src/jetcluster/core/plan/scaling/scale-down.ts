import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import { suspendedJobs } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { countLastThatCannotJoin, firstThatCannotJoin } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { targetReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { isStopRequested } from "../../model/spec/stop-or-restart-needed.ts";
import { isHealthy, remainingMembersHealthy, scaleDownGates } from "../checks/cluster-health.ts";
import { fitsAfterScaleDown } from "../checks/data-fits-in-memory.ts";
import { firstBlocker, passes } from "../checks/gates.ts";
import {
  membershipChangeReliance,
  noUnacceptedSnapshotLoss,
  snapshotLossAcceptance,
} from "../checks/job-snapshots-complete.ts";
import { jobsKnown, jobsStarted, jobsWouldStrand } from "../checks/job-status-and-quorum.ts";
import { noUnsavedJobState } from "../checks/jobs/unsaved-job-state.ts";
import { evictionsBlocked } from "../checks/pods-ready-or-terminated.ts";
import { runningProtectionMet } from "../checks/split-brain-minimum-size.ts";
import { masterStaysDuringSuspicion } from "../checks/splits/merges-and-suspicions.ts";
import { noLossDuringChange } from "../checks/unacknowledged-data-loss.ts";
import { jobsToSuspendForScaleDown, suspendBeforeMemberLeaves } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { backupCountsKnown, countMembersToRemove } from "./choose-leaving-group.ts";

/**
 * Removes a group of members with the highest ordinals, then waits until all partition backups are restored. Removing
 * groups in quick succession can exhaust memory or lose data.
 * @returns undefined if some members have already left and a job or the data needs the rest. Only the user can resolve
 * that, which may take long, so the jobs that were suspended for the scale-down are resumed in the meantime. The same
 * applies while a suspicion keeps the master from leaving, which a later rule reports.
 */
export function scaleDown(context: LedgerContext, desiredSize: number): Step | undefined {
  const size = context.replicas;
  const nonMemberCount = countLastThatCannotJoin(context);
  if (nonMemberCount > 0) return removeNonMemberPod(context, Math.max(desiredSize, size - nonMemberCount));
  const masterMayLeave = masterStaysDuringSuspicion(size - 1);
  if (!passes(context, masterMayLeave) && isHealthy(context)) return undefined;
  // Check again before each member leaves. A member that crashes and rejoins while its old entry is still in the member
  // list makes the cluster look larger, which raises the job quorums.
  const jobs = jobsToSuspendForScaleDown(context, desiredSize);
  const jobsCanRestart = (seen: ClusterContext) => jobsWouldStrand(seen, desiredSize, jobs);
  const reliance = membershipChangeReliance(context, desiredSize);
  const staysUsable = [jobsKnown, jobsCanRestart, runningProtectionMet(desiredSize)];
  const gates = [
    ...scaleDownGates(context, desiredSize),
    masterMayLeave,
    noLossDuringChange,
    ...staysUsable,
    noUnacceptedSnapshotLoss(reliance),
    fitsAfterScaleDown(desiredSize),
    noUnsavedJobState,
    evictionsBlocked,
    backupCountsKnown,
  ];
  const blocker = firstBlocker(context, gates);
  const needsAllMembers = blocker?.check === "JobsWouldStrand" || blocker?.check === "NotEnoughMemory";
  if (needsAllMembers && context.ledger.changing && isHealthy(context)) return undefined;
  if (blocker) return waitOrBlocked(blocker);
  const accepted = snapshotLossAcceptance(context, reliance);
  const suspension = suspendBeforeMemberLeaves(context, { jobs, size: desiredSize, accepted });
  if (suspension) return suspension;
  const starting = firstBlocker(context, [jobsStarted]);
  return starting ? waitOrBlocked(starting) : removeGroup(context, desiredSize, accepted);
}

function removeGroup(context: LedgerContext, desiredSize: number, accepted: string | undefined): Step {
  const size = context.replicas;
  const replicas = size - countMembersToRemove(context, desiredSize);
  const next = recordMembershipChange(
    context.ledger,
    { replicas, to: desiredSize },
    observationTime(context),
    accepted,
  );
  const isGroup = replicas < size - 1;
  const leaving = isGroup ? `members ${replicas} to ${size - 1} leave` : `member ${replicas} leaves`;
  const message = `scaling down from ${size} to ${formatCount(desiredSize, "member")}: ${leaving}`;
  return planEffect(
    context,
    { kind: "Scale", from: size, to: replicas, ledger: next, ...(isGroup && { isGroup }) },
    message,
  );
}

/**
 * Removes pods that are not members, such as unschedulable ones. They hold no data, so this skips the gates that could
 * pass only if these pods joined.
 */
function removeNonMemberPod(context: LedgerContext, to: number): Step {
  const { ledger } = context;
  const jobsCanRestart = (seen: ClusterContext) => jobsWouldStrand(seen, to, suspendedJobs(ledger));
  const blocker = firstBlocker(context, [remainingMembersHealthy, jobsKnown, jobsCanRestart, evictionsBlocked]);
  if (blocker) return waitOrBlocked(blocker);
  const size = context.replicas;
  // If a scale-down is in progress, the surplus members leave after this pod, with the same jobs suspended.
  const targetSize = Math.min(to, ledger.changing?.to ?? to);
  const next = recordMembershipChange(ledger, { replicas: size - 1, to: targetSize }, observationTime(context));
  const message = `scaling down from ${size} to ${formatCount(to, "pod")}: pod ${size - 1} never joined`;
  return planEffect(context, { kind: "Scale", from: size, to: size - 1, ledger: next }, message);
}

/**
 * Returns how many members should remain. A stop queries every member for its data, and a pod that cannot run never
 * responds. The stop would wait for capacity that never comes, and a deletion would end with nothing saved, so such
 * pods are removed first. No member is removed before a stop for any other reason.
 */
export function sizeToKeep(context: LedgerContext): number {
  const { changing, formedSize } = context.ledger;
  const desiredSize = targetReplicas(context);
  if (!isStopRequested(context)) return desiredSize;
  const size = context.replicas;
  // Members that were about to leave, or that have only just joined, may also be removed if a pod with a lower ordinal
  // cannot run.
  const staying = changing ? Math.min(desiredSize || size, formedSize ?? size) : size;
  const sizeWithoutNonMembers = usesArchive(context) ? size - countLastThatCannotJoin(context) : size;
  return firstThatCannotJoin(context, staying) ?? sizeWithoutNonMembers;
}
