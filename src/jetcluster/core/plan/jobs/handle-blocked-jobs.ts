/** Keeps a job that cannot take a final snapshot from holding up an operation (docs/design/jet-jobs.md#blocked-jobs). */

import {
  canSuspendForcefully,
  describeForcedSuspension,
  minBlockedMillis,
} from "../../../../hazelcast/blocked-jobs.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { nameAndId } from "../../model/jobs/job-status-queries.ts";
import { runningEngine } from "../../model/observed-ledger.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor } from "../step/step.ts";

/** Whether the job is blocked, and its execution may be ended without a final snapshot. */
export function isBlocked(context: ClusterContext, { snapshotDelay }: JobFacts): boolean {
  return snapshotDelay === "Blocked" && mayForce(context);
}

/** Whether a termination of the job makes no progress. Its execution ends when the next member leaves. */
export function isHanging(context: ClusterContext, job: JobFacts): boolean {
  return job.status === "COMPLETING" && isBlocked(context, job);
}

/** A user who sets a longer timeout for a stop wants the stop to wait that long for a final snapshot. */
function mayForce(context: ClusterContext): boolean {
  const { jobTimeoutSeconds = 0 } = context.cluster.spec.losslessRestart.archive;
  const waitsLonger = context.ledger?.operation?.kind === "Stop" && jobTimeoutSeconds * 1_000 > minBlockedMillis;
  return !waitsLonger && canSuspendForcefully(runningEngine(context).version);
}

/**
 * Handles a running job whose snapshot is delayed. A graceful request cannot be withdrawn, so it is not sent until the
 * snapshot has completed. A deletion has no time for that wait.
 * @returns undefined if the job is to be suspended gracefully
 */
export function suspendDelayedJob(context: LedgerContext, job: JobFacts): Step | undefined {
  if (isBlocked(context, job)) {
    const message = describeForcedSuspension(nameAndId(job), job.snapshot?.startedAt);
    return planEffect(
      context,
      { kind: "SuspendJob", job: job.id, mode: "SuspendForcefully" },
      message,
      "JobLeftBehind",
    );
  }
  if (job.snapshotDelay === undefined || !mayForce(context) || context.deleting) return undefined;
  return waitFor({
    check: "JobMoving",
    observed: `the snapshot of job ${nameAndId(job)} is late`,
    needed: "the job's current snapshot, unless it stops making progress",
    remedies: [{ action: "wait: a job that is blocked is suspended at its last snapshot" }],
  });
}
