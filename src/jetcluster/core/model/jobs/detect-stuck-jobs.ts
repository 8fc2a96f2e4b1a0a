/**
 * Decides which jobs a stop does not wait for. These are the stuck jobs, which stay neither running nor suspended
 * beyond a timeout. src/jetcluster/core/plan/archive/skip-stuck-jobs-in-save.ts explains why a stop skips them.
 */

import type { Millis } from "../../../../lib/millis.ts";
import type { StopOperation } from "../../ledger/operation.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { stopPolicy } from "../spec/deletion-waivers.ts";
import type { JobFacts } from "./engine-job-facts.ts";
import { unfinishedJobs } from "./job-status-queries.ts";

/**
 * The default for `losslessRestart.archive.jobTimeoutSeconds`. Clients can connect during the wait, so there is no
 * hurry.
 */
export const defaultJobTimeoutSeconds = 300;

/**
 * The timeout is at least this multiple of the previous snapshot's duration. A job processes its in-flight items before
 * its last snapshot, so that snapshot can take about as long as the previous one.
 */
const snapshotDurationFactor = 5;

/** The minimum wait for any job, however close a deletion is to its deadline. */
const minJobTimeoutMillis: Millis = 10_000;

/** Whether the job is neither running nor suspended, and its timeout has expired or it is known to hang. */
export function isJobStuck(context: ClusterContext, { transition, snapshot, snapshotDelay }: JobFacts): boolean {
  if (!transition) return false;
  const { cluster } = context;
  if (!stopPolicy(context).waitsFullJobTimeout) return transition.forMillis > minJobTimeoutMillis;
  const { archive } = cluster.spec.losslessRestart;
  // A user who sets a timeout wants the stop to wait that long for a final snapshot.
  if (snapshotDelay === "Blocked" && archive.jobTimeoutSeconds === undefined) return true;
  const { jobTimeoutSeconds = defaultJobTimeoutSeconds } = archive;
  const lastSnapshotMillis = snapshot ? snapshot.endedAt - snapshot.startedAt : 0;
  return transition.idleMillis > Math.max(jobTimeoutSeconds * 1_000, snapshotDurationFactor * lastSnapshotMillis);
}

/** Returns the jobs that a stop would not wait for if it began now. */
export function stuckJobs(context: ClusterContext): JobFacts[] {
  return unfinishedJobs(context).filter((job) => isJobStuck(context, job));
}

/**
 * Whether the operation has recorded that it does not wait for this job, and the job is still neither running nor
 * suspended.
 */
export function isSkippedAsStuck({ id, status }: JobFacts, { busy = [] }: StopOperation): boolean {
  return status !== "SUSPENDED" && status !== "RUNNING" && busy.some((job) => job.id === id);
}

export function staysSuspended({ id }: JobFacts, { busy = [] }: StopOperation): boolean {
  return busy.some((job) => job.id === id && job.stays);
}

/**
 * Returns the cluster state in which the archive is saved. PASSIVE rejects client writes, but it waits for every job
 * without a timeout, so it cannot be used with stuck jobs.
 */
export function quiescedState({ busy = [] }: Pick<StopOperation, "busy">): "PASSIVE" | "NO_MIGRATION" {
  return busy.length > 0 ? "NO_MIGRATION" : "PASSIVE";
}

/** A job that shows no progress for this long may be stuck. Until then it is waited for like any other job. */
const suspectedStuckMillis: Millis = 60_000;

/** Whether any job has been idle for so long that its transition may never finish. */
export function mayBeStuck(context: ClusterContext): boolean {
  return unfinishedJobs(context).some(({ transition }) => transition && transition.idleMillis > suspectedStuckMillis);
}
