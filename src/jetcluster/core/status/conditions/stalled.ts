import { findCondition, waitDeadlineMillis } from "../../../../api/common/condition-and-blocker-entries.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { isArchiveBeingChecked } from "../../model/archive/find-archive-job.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/stop-or-restart-needed.ts";
import { type Assessment, explainCheckWithOperation, lastSaveFailure } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

/**
 * The Stalled condition, which follows the kstatus convention that True is the abnormal state. It is True if the
 * operator cannot continue without the user, or has waited longer than a step should take.
 */
export function stalled(assessment: Assessment): ConditionResult {
  const type = "Stalled";
  const first = assessment.blockers[0];
  if (assessment.step.kind === "blocked" && first) {
    return { type, status: "True", reason: first.check, message: explainCheckWithOperation(assessment, first) };
  }
  if (first && !isCopying(assessment, first.check) && waitedMillis(assessment, first.check) > waitDeadlineMillis) {
    return {
      type,
      status: "True",
      reason: first.check,
      message: `Waiting for more than ${waitDeadlineMillis / 60_000} minutes. ${explainCheckWithOperation(assessment, first)}`,
    };
  }
  const failed = previousAttemptFailure(assessment);
  if (failed) return { type, status: "True", ...failed };
  return { type, status: "False", reason: "Progressing", message: "Nothing is blocking progress." };
}

/**
 * Reports a failed save or restore until an attempt succeeds. Each attempt is a separate, short wait, so it would never
 * reach the deadline.
 */
function previousAttemptFailure(assessment: Assessment): Pick<ConditionResult, "reason" | "message"> | undefined {
  const { context, ledger, cluster } = assessment;
  const failure = lastSaveFailure(assessment);
  const isStopPending = usesArchive(context) && (isStopRequested(context) || needsFullRestart(context));
  if (isStopPending && failure !== undefined) {
    return { reason: "SaveFailed", message: `The last stop failed and is being retried: ${failure}.` };
  }
  const previous = findCondition(cluster, "Stalled");
  const tried = ledger?.operation?.step === "Loading" || isArchiveBeingChecked(context);
  const isStillFailing = tried && previous?.status === "True" && previous.reason === "RestoreFailed";
  return isStillFailing ? { reason: "RestoreFailed", message: previous.message } : undefined;
}

/**
 * Whether a save or restore is copying data, which does not count as stalled. If it stops making progress, the user's
 * timeout or the Job's own timeout ends it.
 */
function isCopying({ context }: Assessment, check: string): boolean {
  return context.archiveProgress?.known === true && (check === "Archiving" || check === "Restoring");
}

/** Returns how long the same check has been failing, according to the status. */
function waitedMillis(assessment: Assessment, check: string): number {
  const since = assessment.cluster.status?.blockedBy?.find((b) => b.check === check)?.since;
  return since === undefined ? 0 : assessment.context.now - Date.parse(since);
}
