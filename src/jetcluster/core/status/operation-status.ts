/** Builds `status.operation` and `status.lastOperation`. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { operationStartTime } from "../ledger/transition-helpers.ts";
import { secondsLeft } from "../model/archive/archive-job-progress.ts";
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
        step: jobStepName(assessment) ?? running.step,
        startedAt: operationStartTime(running),
        stepStartedAt: running.startedAt,
        ...(first && { waitingFor: truncateText(`${first.check}: ${first.observed}`, statusLimit.text) }),
        ...progressStatus(assessment),
      },
    }),
    ...(last && { lastOperation: lastOperationStatus(last) }),
  };
}

/**
 * Derives the step name from the planned effect, because the ledger does not record whether a membership change is
 * suspending jobs, refreshing their quorum or resuming them.
 */
function jobStepName({ ledger, step }: Assessment): string | undefined {
  if (!ledger?.changing || step.kind !== "effect") return undefined;
  const stepByEffectKind: Partial<Record<typeof step.effect.kind, string>> = {
    SuspendJob: "SuspendingJobs",
    SetJobProtection: "RefreshingQuorum",
    ResumeJob: "ResumingJobs",
  };
  return stepByEffectKind[step.effect.kind];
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
