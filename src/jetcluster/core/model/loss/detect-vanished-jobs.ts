import { hasEnded, knownJobs } from "../../../../hazelcast/job-status.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { LedgerJobRecords } from "../../ledger/job-record-schemas.ts";
import { type ClusterContext, hasLedger, type LedgerContext } from "../cluster-context.ts";
import { hasDamagedSnapshot, jobById, nameAndId } from "../jobs/job-status-queries.ts";
import { jobsWithoutDryRuns } from "../jobs/managed-jobs.ts";
import { observationTime } from "../observation.ts";
import { findLoss } from "./list-unresolved-losses.ts";

/**
 * The engine keeps the results of 1,000 ended jobs for a week. Close to that limit, a job may have ended without a
 * trace.
 */
const maxRetainedResults = 900;

/**
 * The maximum age of the job list in the status. The engine keeps results for a week, and the status shows the jobs as
 * of the operator's last poll or up to a day earlier.
 */
const maxStatusAgeMillis: Millis = 6 * 86_400_000;

/**
 * The status of a job in `status.jobs` once the ledger records it as vanished. The job is then reported from the ledger
 * and does not count as a new loss.
 */
export const vanishedStatus = "VANISHED";

/** `cause` is the engine's error message for a job that ended because its snapshot is damaged. */
export interface MissingJob {
  readonly id: string;
  readonly name?: string | undefined;
  readonly cause?: string | undefined;
}

/**
 * Returns the jobs that the same cluster no longer lists, not even as ended, although the status last reported them as
 * active or they had not ended when the cluster stopped. Their records were lost with a partition, with the minority
 * side of a split (observed on real engines) or with the contents of a volume. The engine does not report such a loss.
 * The job list used here is confirmed by two equal reads. Jobs that ended because of a damaged snapshot are included
 * too.
 */
export function missingJobs(context: ClusterContext): MissingJob[] {
  if (!hasLedger(context)) return [];
  const { ledger, jobs } = context;
  const isOtherCluster = jobs?.known && ledger.clusterId !== undefined && jobs.clusterId !== ledger.clusterId;
  if (!jobs?.known || isOtherCluster || !retainsJobResults(context)) return [];
  // The record of a total loss names its own jobs. That record does not include a job that was submitted later and is
  // also missing.
  const lost = findLoss(context, "Total")?.jobs ?? [];
  return expectedJobs(context)
    .filter(({ id, name }) => !lost.includes(nameAndId({ id, name })) && isGone(context, id))
    .map(({ id, name }) => {
      const cause = jobById(context, id)?.failure;
      return { id, ...(name !== undefined && { name }), ...(cause !== undefined && { cause }) };
    });
}

/** Returns the jobs that had not ended when they were last observed, except those already recorded as vanished. */
function expectedJobs({ cluster: { status }, now, ledger: { jobs } }: LedgerContext): MissingJob[] {
  const isOld = status?.jobsListedAt !== undefined && now - Date.parse(status.jobsListedAt) > maxStatusAgeMillis;
  const reported = isOld ? [] : (status?.jobs ?? []).filter((job) => job.status !== vanishedStatus);
  const stopped = (jobs?.stopped ?? []).filter(({ id }) => !reported.some((job) => job.id === id));
  return [...reported, ...stopped].filter(({ id }) => !jobs?.vanished.some((known) => known.id === id));
}

/** The number of jobs that fit into the status. */
const maxStoppedJobs = 100;

/** Returns the jobs that a stopped cluster should have after it starts again. */
export function jobsExpectedAfterStart(context: LedgerContext): NonNullable<LedgerJobRecords["stopped"]> {
  const jobs = context.jobs?.known ? [...jobsWithoutDryRuns(context), ...missingJobs(context)] : expectedJobs(context);
  return jobs.slice(0, maxStoppedJobs).map(({ id, name }) => ({ id, ...(name !== undefined && { name }) }));
}

function isGone(context: ClusterContext, id: string): boolean {
  const job = jobById(context, id);
  return job === undefined || (job.status === "FAILED" && hasDamagedSnapshot(job));
}

/**
 * Returns the updated list of vanished jobs. The caller has checked that the cluster is complete and safe, so a job
 * that is missing now will not come back.
 */
export function currentVanishedJobs(
  context: LedgerContext,
  { vanished: before, waiting }: LedgerJobRecords,
): LedgerJobRecords["vanished"] {
  const kept = before.filter(({ id }) => isGone(context, id));
  const fresh = missingJobs(context).map((job) => {
    const waited = waiting.find(({ id }) => id === job.id);
    return { ...job, at: observationTime(context), ...(waited && { waited }) };
  });
  return [...kept, ...fresh];
}

/**
 * Whether the job list comes from the recorded cluster. If the cluster IDs differ, the operator is about to record
 * either a total loss or the new ID.
 */
export function isJobListFromRecordedCluster({ jobs, ledger }: LedgerContext): boolean {
  return jobs?.known === true && ledger.clusterId !== undefined && jobs.clusterId === ledger.clusterId;
}

/**
 * Whether the engine still has the results of all ended jobs. It must be below its limit, and not configured to discard
 * results earlier than by default.
 */
function retainsJobResults({ jobs, cluster }: ClusterContext): boolean {
  const listed = knownJobs(jobs);
  const ended = listed.filter(hasEnded).length;
  const properties = Object.keys(cluster.spec.config?.properties ?? {});
  return ended < maxRetainedResults && !properties.some((name) => name.includes("job.results"));
}
