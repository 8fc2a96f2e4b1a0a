import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { until } from "../../test/cluster/run.ts";
import type { EngineClient } from "../../test/e2e/support/clients/clients.ts";
import { type JobProgress, type SampleJob, waitForCount } from "../../test/e2e/support/jobs/sample-job.ts";

const keys = 10;
const settings = { keys, rate: 100, snapshotMillis: 1_000 };

/** One job of each kind that a stop and start handles differently. Each job writes to a map with its own name. */
export const demoJobs = {
  /** The JetJob. Its program calls `newJob(pipeline)`, so all its settings are the operator's defaults. */
  count: { ...settings, name: "count", map: "count", plain: true },
  fixed: { ...settings, name: "fixed", map: "fixed", autoScaling: false },
  guarded: { ...settings, name: "guarded", map: "guarded", protected: true },
  /** The demo suspends this job as a user would. */
  resting: { ...settings, name: "resting", map: "resting" },
} as const satisfies Record<string, SampleJob>;

type DemoJob = keyof typeof demoJobs;

/** The progress of each job, by job name. */
export type ProgressByJob = ReadonlyMap<DemoJob, JobProgress>;

const countTimeoutMillis = 900_000;

/** Waits until each job has counted 300 more numbers, and prints its progress. */
export async function waitForJobProgress(
  client: EngineClient,
  jobs: readonly DemoJob[],
  print: (line: string) => void,
): Promise<ProgressByJob> {
  const count = async (job: DemoJob) => {
    const wanted = { map: demoJobs[job].map, keys, timeoutMillis: countTimeoutMillis };
    const first = await waitForCount(client, { ...wanted, count: 1 });
    const now = await waitForCount(client, { ...wanted, count: first.count + 300 });
    print(`job "${job}" has counted ${now.count} numbers over ${now.keys} keys; lost or repeated updates: ${now.bad}`);
    return [job, now] as const;
  };
  return new Map(await Promise.all(jobs.map(count)));
}

/**
 * Returns a summary of each job's progress between the two readings.
 * @throws Error if a job did not continue from its earlier position with every update applied exactly once
 */
export function verifyProgress(before: ProgressByJob, after: ProgressByJob): string {
  return [...before]
    .map(([job, earlier]) => {
      const later = after.get(job);
      if (later?.origin !== earlier.origin || later.bad !== 0 || later.count <= earlier.count) {
        throw new Error(`job ${job} restarted without its state or lost an update: this is a bug, please report it`);
      }
      return `${job} ${earlier.count} → ${later.count}`;
    })
    .join(", ");
}

/** The job statuses once all jobs are submitted and one is suspended. A stop and start must not change them. */
const expectedStatuses = "count RUNNING, fixed RUNNING, guarded RUNNING, resting SUSPENDED";

/**
 * Waits until the cluster's status reports the expected job statuses, and returns them.
 * @throws Error if it does not do so within two minutes
 */
export async function waitForJobStatuses(read: () => Promise<JetCluster>): Promise<string> {
  const matchStatuses = async () => {
    const { status } = await read();
    const seen = (status?.jobs ?? []).map(({ name, id, status: state }) => `${name ?? id} ${state}`);
    return seen.sort().join(", ") === expectedStatuses ? expectedStatuses : undefined;
  };
  return await until(`the jobs to be as expected, ${expectedStatuses}`, matchStatuses, {
    timeoutMillis: 120_000,
    everyMillis: 1_000,
  });
}
