import { setTimeout as pause } from "node:timers/promises";
import type { JobId } from "../../engine/job-id.ts";
import { liveJobs, type OpenCluster } from "../cluster.ts";
import { isStill } from "../save.ts";
import type { NotedJob } from "../saved-jobs.ts";

const askMillis = 200;
/** Each list and each look is a connection, of which the members' logs tell: every second while jobs may still come, then less often. */
const asksAtFirst = 300;
const asksBetweenLists = { atFirst: 5, later: 150 };

/** The jobs that there are, as the engine names them now. @throws as `liveJobs` */
export async function noteJobs(cluster: OpenCluster): Promise<NotedJob[]> {
  return (await liveJobs(cluster)).map(({ id, status }) => ({ id, status }));
}

/**
 * Waits until the cluster is in a state in which it is copied. Until the operator keeps clients out, more jobs may come: these are noted, too. One that was suspended when it was first seen counts as suspended, whatever the cause: only the operator knows
 * which ones it has suspended itself, and lets no others go on after a restore.
 * @param whileWaiting Called after each list of jobs, as long as the cluster has not stopped.
 * @returns the noted jobs, and those that came since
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
    // After the look: to a PASSIVE cluster no job comes any more. A list that is not had fails nothing yet: who is in none of them is
    // refused when it is copied.
    for (const job of isListed ? await noteJobs(cluster).catch(() => []) : []) {
      if (tellsMore(job, all.get(job.id))) all.set(job.id, job);
    }
    if (state && isStill(state, busy)) return [...all.values()];
    if (isDue && asks > 0) await whileWaiting();
    await pause(askMillis, undefined, { signal: cluster.signal });
  }
}

/** A job that was on its way to run, and does. What was suspended when it was noted stays so. */
function tellsMore(now: NotedJob, before: NotedJob | undefined): boolean {
  return before === undefined || (now.status === "RUNNING" && before.status !== "SUSPENDED");
}
