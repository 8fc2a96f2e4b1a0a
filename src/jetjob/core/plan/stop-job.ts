/**
 * Suspends or cancels a job, whether or not it can take a final snapshot (docs/design/jet-jobs.md#blocked-jobs). A blocked job is suspended at
 * its last snapshot, as a failure would do.
 */

import { isTestedVersion } from "../../../api/common/tested-versions.ts";
import { canSuspendForcefully, describeForcedSuspension } from "../../../hazelcast/blocked-jobs.ts";
import { type JobLedger, nextLedger } from "../ledger/ledger.ts";
import { type JobContext, timeOf } from "../model/job-context.ts";
import type { EngineJob, HelperFacts } from "../model/observation.ts";
import { awaitTransition } from "./checks/job-in-transition.ts";
import { readJobLog } from "./step/kubectl-commands.ts";
import { act, inProgress, type JobEffect, type JobStep, normal, waitFor, warning } from "./step/step.ts";

/** The time that the pod gets to end a hanging job, before the rollout gives up the lock and the user is asked. */
const forceMillis = 120_000;
const retryMillis = { afterFailure: 180_000, otherwise: 600_000 };

/** Returns the next step towards the suspension of a job that is not suspended yet. */
export function suspendJob(context: JobContext, job: EngineJob, message: string): JobStep {
  if (isHanging(job)) return endHangingJob(context, job, "Suspending");
  if (job.status !== "RUNNING") return awaitTransition(job, "Suspending");
  if (job.snapshotDelay === "Blocked" && canSuspendForcefully(context.cluster.version)) {
    return force(context, job, { kind: "SuspendForcefully", jobId: job.id });
  }
  return awaitLateSnapshot(job) ?? act({ kind: "Suspend", jobId: job.id }, message, normal("Suspending"));
}

/** The engine rejects the cancellation of a job that is already being suspended or restarted. */
export function cancelJob(context: JobContext, job: EngineJob): JobStep {
  if (isHanging(job)) return endHangingJob(context, job, "Canceling");
  if (job.status === "COMPLETING") return awaitTransition(job, "Canceling");
  return act({ kind: "Cancel", jobId: job.id }, `canceling job ${job.id}`, normal("Canceling"));
}

/** A graceful request cannot be withdrawn, and its snapshot would only queue behind the late one. */
export function awaitLateSnapshot({ id, status, snapshotDelay }: EngineJob): JobStep | undefined {
  if (status !== "RUNNING" || snapshotDelay !== "Late") return undefined;
  const needed = "the job's current snapshot, unless it stops making progress";
  return inProgress("Suspending", `the snapshot of job ${id} is late`, needed);
}

/** Whether a termination of the job was requested and makes no progress. */
export function isHanging({ status, snapshotDelay }: EngineJob): boolean {
  return status === "COMPLETING" && snapshotDelay === "Blocked";
}

/** No request of a client ends a hanging job, so a pod does it from inside the members. */
export function endHangingJob(context: JobContext, job: EngineJob, check: "Suspending" | "Canceling"): JobStep {
  const helper = findForceHelper(context);
  const obstacle = whyJobKeepsHanging(context);
  if (!helper && obstacle === undefined) {
    const task = { task: "force", jobId: job.id, snapshotId: job.details?.snapshot?.id } as const;
    return force(context, job, { kind: "CreateHelper", task });
  }
  if (helper && !helper.deleting && isRetryDue(context, helper)) {
    const { name, uid } = helper;
    return act({ kind: "DeleteHelper", name, uid, attempt: undefined }, `deleting the Job ${name} to try again`);
  }
  const observed = `job ${job.id} is COMPLETING, and one of its stages is blocked`;
  const needed = "the end of the blocked job";
  if (obstacle === undefined) return inProgress(check, `${observed}; the Job ${helper?.name} is stopping it`, needed);
  return waitFor({
    check,
    observed: `${observed}; the operator cannot stop it, because ${obstacle}`,
    needed,
    remedies: [
      { action: "repair the system that the stage is waiting for" },
      {
        action: "if other members hold backups of its data, delete the pod of the member in which the stage is blocked",
      },
      readJobLog(context.jetJob),
    ],
  });
}

/** @returns undefined for as long as the operator expects to end the hanging job soon. */
export function whyJobKeepsHanging(context: JobContext): string | undefined {
  const { cluster, now } = context;
  if (!canSuspendForcefully(cluster.version)) return `that could damage its snapshot on version ${cluster.version}`;
  if (!isTestedVersion(cluster.version ?? "")) return `that was not tested on version ${cluster.version}`;
  if (cluster.refusesUploads) return "spec.resourceUpload of the JetCluster is false";
  const helper = findForceHelper(context);
  if (helper?.failure !== undefined) return `the Job ${helper.name} failed: ${helper.failure}`;
  if (!helper || now - helper.createdAt <= forceMillis) return undefined;
  return helper.succeeded ? "the stage does not react to an interrupt" : `the Job ${helper.name} has not finished`;
}

function findForceHelper({ helpers }: JobContext): HelperFacts | undefined {
  return helpers.find(({ task }) => task === "force");
}

function isRetryDue({ now }: JobContext, { createdAt, failure }: HelperFacts): boolean {
  return now - createdAt > (failure === undefined ? retryMillis.otherwise : retryMillis.afterFailure);
}

type ForcingEffect = Extract<JobEffect, { kind: "SuspendForcefully" | "CreateHelper" }>;

function force(context: JobContext, { id, details }: EngineJob, effect: ForcingEffect): JobStep {
  const message = describeForcedSuspension(id, details?.snapshot?.stats?.startedAt);
  const ledger = withReport(context, message, `${id}/${details?.snapshot?.id ?? -1}`);
  return act({ ...effect, ...(ledger && { ledger }) }, message, warning("SuspendingForcefully"));
}

/** The ledger of a deleted JetJob may be gone, and the error that has caused a rollback is the more useful one. */
function withReport(context: JobContext, message: string, forcedAt: string): JobLedger | undefined {
  const { ledger, jetJob } = context;
  const mayBeGone = jetJob.metadata.deletionTimestamp !== undefined && ledger.retainedIn === undefined;
  if (mayBeGone || ledger.rollout?.kind === "Rollback") return undefined;
  if (!ledger.job || ledger.lastError?.forcedAt === forcedAt) return undefined;
  return nextLedger(ledger, {
    lastError: { at: timeOf(context), revision: ledger.job.revision.number, message, forcedAt },
  });
}
