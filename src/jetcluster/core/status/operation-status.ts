/** Builds `status.operation` and `status.lastOperation`. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { majorityOf } from "../../../hazelcast/majority-arithmetic.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import type { CurrentOperation, OperationStep } from "../ledger/current-operation.ts";
import type { Ledger, MembershipChange } from "../ledger/ledger.ts";
import { operationStartTime } from "../ledger/transition-helpers.ts";
import { secondsLeft } from "../model/archive/archive-job-progress.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { jobById } from "../model/jobs/job-status-queries.ts";
import { outdatedPods } from "../plan/checks/choose-next-outdated-pod.ts";
import { isHealthy } from "../plan/checks/cluster-health.ts";
import type { Effect } from "../plan/step/step.ts";
import type { Assessment } from "./condition-inputs.ts";

export function operationStatus(assessment: Assessment): Pick<JetClusterStatus, "operation" | "lastOperation"> {
  const running = assessment.currentOperation;
  const last = assessment.ledger?.lastOperation;
  const first = assessment.blockers[0];
  return {
    ...(running && {
      operation: {
        kind: running.kind,
        from: running.from,
        to: running.to,
        ...stepStatus(assessment, running),
        startedAt: operationStartTime(running),
        ...(first && { waitingFor: truncateText(`${first.check}: ${first.observed}`, statusLimit.text) }),
        ...progressStatus(assessment),
      },
    }),
    ...(last && { lastOperation: lastOperationStatus(last) }),
  };
}

/** A derived step starts when the status first reports it, and again with each progress that the ledger records. */
function stepStatus(assessment: Assessment, running: CurrentOperation) {
  const step = operationStep(assessment, running);
  const { startedAt: recordedAt } = running;
  const previous = assessment.cluster.status?.operation;
  if (!assessment.ledger?.changing || previous?.startedAt !== operationStartTime(running))
    return { step, stepStartedAt: recordedAt };
  const reportedAt =
    previous.step === step ? (previous.stepStartedAt ?? recordedAt) : new Date(assessment.context.now).toISOString();
  // biome-ignore lint/complexity/useMathMinMax: the operands are strings
  return { step, stepStartedAt: reportedAt > recordedAt ? reportedAt : recordedAt };
}

/**
 * The ledger records no step for a membership change, so it is derived from the members, the jobs and the next effect.
 * A scale-up is Joining, or Withdrawing if it is reverted. A scale-down and a rolling update go through SuspendingJobs,
 * Leaving or Replacing, RefreshingQuorum and ResumingJobs, and skip the steps that no job needs.
 */
function operationStep({ context, ledger, step }: Assessment, running: CurrentOperation): OperationStep {
  if (!ledger?.changing || running.kind === "Grow") return running.step;
  const { changing } = ledger;
  const planned = step.kind === "effect" ? stepOfEffect(step.effect, changing) : undefined;
  const memberStep = running.kind === "Shrink" ? "Leaving" : changing.rollout && "Replacing";
  return planned ?? observedStep(context, changing, memberStep);
}

function stepOfEffect(effect: Effect, { suspended }: MembershipChange): OperationStep | undefined {
  const listsJobs = !suspended && effect.kind === "WriteLedger" && effect.ledger.changing?.suspended;
  if (effect.kind === "SuspendJob" || listsJobs) return "SuspendingJobs";
  if (effect.kind === "SetJobProtection" || effect.kind === "LowerQuorums") return "RefreshingQuorum";
  const endsAfterResuming = suspended && effect.kind === "WriteLedger" && !effect.ledger.changing;
  return effect.kind === "ResumeJob" || endsAfterResuming ? "ResumingJobs" : undefined;
}

/** @param memberStep undefined if the change only refreshes quorums */
function observedStep(
  context: ClusterContext,
  changing: MembershipChange,
  memberStep: OperationStep | undefined,
): OperationStep {
  const { suspended = [], to, replicas } = changing;
  const isActive = ({ id }: { readonly id: string }) => {
    const status = jobById(context, id)?.status;
    return status === "STARTING" || status === "RUNNING" || status === "COMPLETING";
  };
  const hasMembersLeft = memberStep === "Leaving" ? to < replicas : outdatedPods(context).length > 0;
  if (memberStep && hasMembersLeft) {
    return isHealthy(context) && suspended.some(isActive) ? "SuspendingJobs" : memberStep;
  }
  // The last member's step lasts until the partition backups are restored.
  const hasReachedJobs = suspended.length > 0 && (isHealthy(context) || suspended.some(isActive));
  if (memberStep && !hasReachedJobs) return memberStep;
  const unrefreshed = suspended.filter(({ id, refresh }) => refresh && needsRefresh(context, id));
  if (unrefreshed.length === 0) return "ResumingJobs";
  return unrefreshed.some(isActive) ? "SuspendingJobs" : "RefreshingQuorum";
}

function needsRefresh(context: ClusterContext, id: string): boolean {
  const job = jobById(context, id);
  if (!job) return !context.jobs?.known;
  return job.protected === false || job.quorum === undefined || job.quorum > majorityOf(context.replicas);
}

function progressStatus({ context: { archiveProgress } }: Assessment) {
  if (!archiveProgress?.known || !archiveProgress.progress) return {};
  const { millisLeft: _, ...progress } = archiveProgress.progress;
  const left = secondsLeft(archiveProgress.progress);
  return { progress: { ...progress, ...(left !== undefined && { secondsLeft: left }) } };
}

function lastOperationStatus({ kind, result, finishedAt, message }: NonNullable<Ledger["lastOperation"]>) {
  return {
    kind,
    result,
    finishedAt,
    ...(message !== undefined && { message: truncateText(message, statusLimit.text) }),
  };
}
