/**
 * The preparation of an SQL JetJob submits a job that the engine suspends before it processes anything, and then
 * cancels it. While that job is suspended, it is saved like any other. While it starts or ends, it cannot be saved, but
 * it has no state and must not fail a save or make a backup look incomplete.
 */

import { dryRunJobName, dryRunSnapshotPrefix } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { Job } from "../../engine/jobs/client.ts";
import { formatJobId, type JobId } from "../../engine/jobs/job-id.ts";
import type { RawEntries } from "../../engine/maps/client.ts";
import { readLong } from "../../engine/protocol/hazelcast-serialization.ts";
import { hasEnded } from "../../hazelcast/job-status.ts";
import { allJobs, type OpenCluster } from "../cluster/connection.ts";
import { executionRecordsMap, recordsMap } from "../cluster/select-archive-contents.ts";

/**
 * The name alone proves nothing, because a user may have chosen it. It suffices for a job that has ended, whose
 * statement is no longer listed and which is never saved anyway.
 */
function isDryRun(job: Job): boolean {
  if (!job.name?.endsWith(dryRunJobName(""))) return false;
  return hasEnded(job) || (job.statement?.includes(`'${dryRunSnapshotPrefix}`) ?? false);
}

/** Returns the dry runs, including those that have ended. */
export async function listDryRuns(cluster: OpenCluster): Promise<Job[]> {
  return (await allJobs(cluster)).filter(isDryRun);
}

/** Returns the dry runs that were starting or ending when the cluster was quiesced, unless they are saved as stuck. */
export async function unsavableDryRuns(cluster: OpenCluster, busy: readonly JobId[]): Promise<ReadonlySet<JobId>> {
  const unsavable = (await listDryRuns(cluster)).filter(
    ({ id, status }) => status !== "SUSPENDED" && !busy.includes(id),
  );
  return new Set(unsavable.map(({ id }) => id));
}

/** Removes the records of the given jobs from a batch of any map. */
export function withoutRecordsOf(jobs: ReadonlySet<JobId>, map: string, entries: RawEntries): RawEntries {
  if (jobs.size === 0 || (map !== recordsMap && map !== executionRecordsMap)) return entries;
  return Array.from(entries).filter(({ key }) => !jobs.has(formatJobId(readLong(key))));
}
