import type { JetCluster } from "../../src/api/jet-cluster.ts";
import { until } from "../../test/cluster/run.ts";
import type { EngineClient } from "../../test/e2e/clients.ts";
import { type JobProgress, type SampleJob, waitForCount } from "../../test/e2e/sample-job.ts";

const keys = 10;
const settings = { keys, rate: 100, snapshotMillis: 1_000 };

/** One job of each kind that a stop and a start treat in a way of its own. Each writes a map of its name. */
export const demoJobs = {
  count: { ...settings, name: "count", map: "count" },
  fixed: { ...settings, name: "fixed", map: "fixed", autoScaling: false },
  guarded: { ...settings, name: "guarded", map: "guarded", protected: true },
  /** Its user suspends it. */
  resting: { ...settings, name: "resting", map: "resting" },
} as const satisfies Record<string, SampleJob>;

type DemoJob = keyof typeof demoJobs;

/** How far each job was, by its name. */
export type Counted = ReadonlyMap<DemoJob, JobProgress>;

const patienceMillis = 900_000;

/** Waits until each of these jobs has counted on by 300 numbers, and says how far. */
export async function countOn(
  client: EngineClient,
  jobs: readonly DemoJob[],
  say: (line: string) => void,
): Promise<Counted> {
  const count = async (job: DemoJob) => {
    const wanted = { map: demoJobs[job].map, keys, timeoutMillis: patienceMillis };
    const first = await waitForCount(client, { ...wanted, count: 1 });
    const now = await waitForCount(client, { ...wanted, count: first.count + 300 });
    say(`job "${job}" has counted ${now.count} numbers over ${now.keys} keys; lost or repeated updates: ${now.bad}`);
    return [job, now] as const;
  };
  return new Map(await Promise.all(jobs.map(count)));
}

/** What each job did since. @throws Error when one has not gone on from where it was, with every update applied once */
export function wentOn(before: Counted, after: Counted): string {
  return [...before]
    .map(([job, was]) => {
      const is = after.get(job);
      if (is?.origin !== was.origin || is.bad !== 0 || is.count <= was.count) {
        throw new Error(`job ${job} restarted from nothing or lost an update: this is a bug, please report it`);
      }
      return `${job} ${was.count} → ${is.count}`;
    })
    .join(", ");
}

/** How they stand from the moment when all are submitted and one is suspended; a stop and a start change nothing of it. */
const states = "count RUNNING, fixed RUNNING, guarded RUNNING, resting SUSPENDED";

/** Waits until status says so of the jobs. @returns what it says @throws Error when it says something else for two minutes */
export async function untilAllStand(read: () => Promise<JetCluster>): Promise<string> {
  const stand = async () => {
    const { status } = await read();
    const seen = (status?.jobs ?? []).map(({ name, id, status: state }) => `${name ?? id} ${state}`);
    return seen.sort().join(", ") === states ? states : undefined;
  };
  return await until(`the jobs to be as expected, ${states}`, stand, { timeoutMillis: 120_000, everyMillis: 1_000 });
}
