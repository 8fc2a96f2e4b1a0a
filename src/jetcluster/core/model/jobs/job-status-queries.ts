/** Selects and classifies the observed Jet jobs by their status, snapshots and quorum. */

import { hasEnded, isDamagedSnapshotMessage, knownJobs } from "../../../../hazelcast/job-status.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { Observation } from "../observation.ts";
import type { JobFacts } from "./engine-job-facts.ts";

/**
 * Returns the jobs that have not ended. COMPLETING jobs are included, because a job that is being suspended also has
 * that status.
 */
export function unfinishedJobs({ jobs }: Pick<Observation, "jobs">): JobFacts[] {
  return knownJobs(jobs).filter((job) => !hasEnded(job));
}

/**
 * Returns whether the job may hold state that is newer than its last snapshot. A suspended job has taken its final
 * snapshot.
 */
export function isRunningOrStarting({ status }: JobFacts): boolean {
  return status === "RUNNING" || status === "STARTING";
}

/**
 * How long a job may take to start. A member can take eleven minutes to leave. This timeout adds a few minutes to that.
 * A job that has not started this long after a membership change, or after it was resumed, may never start.
 */
const jobStartTimeoutMillis: Millis = 15 * 60_000;

/**
 * Returns the jobs with snapshots that are waiting to start after a membership change or after an operation resumed
 * them. Jobs whose quorum exceeds the cluster size are excluded, because they cannot start.
 */
export function startingJobs(context: ClusterContext): JobFacts[] {
  const { now, pods, ledger, replicas } = context;
  const { operation, changing, lastOperation } = ledger ?? {};
  const operations = [operation?.startedAt, changing?.at, lastOperation?.finishedAt].map(
    (at = "") => Date.parse(at) || 0,
  );
  // Ignore times far in the future. They come from a clock that has since been corrected.
  const plausibleTimes = operations.filter((at) => at - now <= jobStartTimeoutMillis);
  if (now - Math.max(...pods.map((pod) => pod.createdAt), ...plausibleTimes) > jobStartTimeoutMillis) return [];
  return unfinishedJobs(context).filter(
    ({ status, keepsState, quorum = 0 }) => status === "NOT_RUNNING" && keepsState !== false && quorum <= replicas,
  );
}

/** Returns whether the engine found the job's snapshot incomplete when starting from it. */
export function hasDamagedSnapshot({ status, suspension, failure }: JobFacts): boolean {
  const engineMessage = status === "SUSPENDED" ? suspension : status === "FAILED" ? failure : undefined;
  return engineMessage !== undefined && isDamagedSnapshotMessage(engineMessage);
}

export function jobById(context: ClusterContext, id: string): JobFacts | undefined {
  return context.jobsById.get(id);
}

/**
 * Returns the protected jobs that could not restart with `size` members. The engine never lowers a job's quorum, which
 * follows the largest cluster that the job has seen. Scaling down slowly does not help (observed on real engines).
 */
export function jobsStrandedAtSize(observation: Observation, size: number): JobFacts[] {
  return unfinishedJobs(observation).filter((job) => (job.quorum ?? 0) > size);
}

/**
 * Returns the protected jobs whose quorum would exceed a majority after a scale-down to `size`. They would tolerate
 * fewer failures.
 */
export function jobsNeedingMoreThanMajority(observation: Observation, size: number): JobFacts[] {
  return unfinishedJobs(observation).filter((job) => (job.quorum ?? 0) > majorityOf(size));
}

/**
 * Returns the jobs that may be protected but whose quorum is unknown, because their record cannot be read. An unknown
 * quorum must not be treated as zero.
 */
export function jobsWithUnknownQuorum(observation: Pick<Observation, "jobs">): JobFacts[] {
  return unfinishedJobs(observation).filter((job) => job.quorum === undefined && job.protected !== false);
}

/** Formats a job as `orders (0123-4567)`, or as its ID if it has no name. */
export function nameAndId(job: { readonly id: string; readonly name?: string | undefined }): string {
  return job.name ? `${job.name} (${job.id})` : job.id;
}
