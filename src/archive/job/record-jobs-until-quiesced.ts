/**
 * Records the status of each Jet job while a save waits for the cluster to be quiesced, which means that the operator
 * has suspended the jobs and changed the cluster state so that the data can be copied.
 */

import { setTimeout as pause } from "node:timers/promises";
import type { JobId } from "../../engine/jobs/job-id.ts";
import { liveJobs, type OpenCluster } from "../cluster/connection.ts";
import { isQuiesced } from "../save/copy-quiesced-cluster.ts";
import type { RecordedJob } from "../save/read-jobs-and-verify-copies.ts";

const pollMillis = 200;
/**
 * Listing the jobs and checking the cluster each open a connection, which the members log. Both therefore happen every
 * second at first, while new jobs may still arrive, and less often after this many polls.
 */
const initialPolls = 300;
const pollsBetweenLists = { atFirst: 5, later: 150 };

/**
 * Returns the current jobs with their engine status.
 * @throws the same errors as `liveJobs`
 */
export async function recordJobs(cluster: OpenCluster): Promise<RecordedJob[]> {
  return (await liveJobs(cluster)).map(({ id, status }) => ({ id, status }));
}

/**
 * Waits until the cluster is in a state in which it can be saved. More jobs may be submitted until the operator blocks
 * clients, and these are recorded too. A job that was suspended when first observed is recorded as suspended, whatever
 * the cause. Only the operator knows which jobs it suspended itself, and it resumes no others after a restore.
 * @param whileWaiting called after each job list, as long as the cluster has not stopped
 * @returns the given jobs and those that were submitted since
 */
export async function waitUntilQuiesced(
  cluster: OpenCluster,
  recordedJobs: readonly RecordedJob[],
  busy: readonly JobId[],
  whileWaiting: () => Promise<void> = async () => {},
): Promise<RecordedJob[]> {
  const all = new Map(recordedJobs.map((job) => [job.id, job]));
  for (let polls = 0; ; polls += 1) {
    const isDue = polls % (polls < initialPolls ? pollsBetweenLists.atFirst : pollsBetweenLists.later) === 0;
    const isListed = isDue || isQuiesced(await cluster.maps.state(), busy);
    const state = isListed ? (await cluster.maps.readView()).state : undefined;
    // List the jobs after reading the state, because a PASSIVE cluster accepts no new jobs. A failed list is not an
    // error yet: the copy rejects any job that appeared in no list.
    for (const job of isListed ? await recordJobs(cluster).catch(() => []) : []) {
      if (shouldUpdateRecord(job, all.get(job.id))) all.set(job.id, job);
    }
    if (state && isQuiesced(state, busy)) return [...all.values()];
    if (isDue && polls > 0) await whileWaiting();
    await pause(pollMillis, undefined, { signal: cluster.signal });
  }
}

/**
 * Whether to update the record: the job is new, or it was starting and now runs. A job that was recorded as suspended
 * stays so.
 */
function shouldUpdateRecord(now: RecordedJob, before: RecordedJob | undefined): boolean {
  return before === undefined || (now.status === "RUNNING" && before.status !== "SUSPENDED");
}
