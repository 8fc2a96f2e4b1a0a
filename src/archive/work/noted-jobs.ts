import { setTimeout as pause } from "node:timers/promises";
import type { JobId } from "../../engine/job-id.ts";
import { liveJobs, type OpenCluster } from "../cluster.ts";
import { isStill } from "../save.ts";
import type { NotedJob } from "../saved-jobs.ts";

const askMillis = 200;
/**
 * Each job list and each cluster check opens a connection, which the members log. They therefore run every second while
 * new jobs may still arrive, and less often after this many polls.
 */
const asksAtFirst = 300;
const asksBetweenLists = { atFirst: 5, later: 150 };

/**
 * Returns the current jobs with their engine status.
 * @throws the same errors as `liveJobs`
 */
export async function noteJobs(cluster: OpenCluster): Promise<NotedJob[]> {
  return (await liveJobs(cluster)).map(({ id, status }) => ({ id, status }));
}

/**
 * Waits until the cluster is in a state in which it can be saved. More jobs may be submitted until the operator blocks
 * clients, and these are recorded too. A job that was suspended when first observed is recorded as suspended, whatever
 * the cause. Only the operator knows which jobs it suspended itself, and it resumes no others after a restore.
 * @param whileWaiting called after each job list, as long as the cluster has not stopped
 * @returns the given jobs and those that were submitted since
 */
export async function untilStill(
  cluster: OpenCluster,
  noted: readonly NotedJob[],
  busy: readonly JobId[],
  whileWaiting: () => Promise<void> = async () => {},
): Promise<NotedJob[]> {
  const all = new Map(noted.map((job) => [job.id, job]));
  for (let asks = 0; ; asks += 1) {
    const isDue = asks % (asks < asksAtFirst ? asksBetweenLists.atFirst : asksBetweenLists.later) === 0;
    const isListed = isDue || isStill(await cluster.maps.state(), busy);
    const state = isListed ? (await cluster.maps.look()).state : undefined;
    // List the jobs after reading the state, because a PASSIVE cluster accepts no new jobs. A failed list is not an
    // error yet: the copy rejects any job that appeared in no list.
    for (const job of isListed ? await noteJobs(cluster).catch(() => []) : []) {
      if (tellsMore(job, all.get(job.id))) all.set(job.id, job);
    }
    if (state && isStill(state, busy)) return [...all.values()];
    if (isDue && asks > 0) await whileWaiting();
    await pause(askMillis, undefined, { signal: cluster.signal });
  }
}

/**
 * Whether to update the record: the job is new, or it was starting and now runs. A job that was recorded as suspended
 * stays so.
 */
function tellsMore(now: NotedJob, before: NotedJob | undefined): boolean {
  return before === undefined || (now.status === "RUNNING" && before.status !== "SUSPENDED");
}
