import { expect } from "vitest";
import { clusterHost } from "../../../cluster/cluster.ts";
import { type EngineClient, startClient } from "../clients/clients.ts";
import { type JobProgress, type JobTarget, type SampleJob, submitSampleJob, waitForCount } from "./sample-job.ts";

/** The sample job on a cluster, with a dedicated client that reads its output. */
export interface CountingJob {
  /**
   * Waits until the job has counted further. Fails if it restarted from empty state, or if any update was ever lost or
   * repeated, because a wrong count stays wrong.
   */
  expectProgress(): Promise<void>;
  stop(): Promise<void>;
}

const keys = 10;
const countMillis = 300_000;

/**
 * Waits until the sample job has counted `more` numbers beyond `before`. Fails if it restarted from empty state, or if
 * an update was lost or repeated.
 */
export async function waitForProgressSince(
  client: EngineClient,
  before: JobProgress,
  { more = 200, map = "out" }: { readonly more?: number; readonly map?: string } = {},
): Promise<JobProgress> {
  const now = await waitForCount(client, { map, keys, count: before.count + more, timeoutMillis: countMillis });
  expect({ origin: now.origin, bad: now.bad }).toEqual({ origin: before.origin, bad: 0 });
  return now;
}

/**
 * Like `waitForProgressSince`, but starts from the map's current count. A restored map may be ahead of `before` even if
 * no job is running.
 */
export async function waitForNewProgress(client: EngineClient, before: JobProgress, map = "out"): Promise<JobProgress> {
  const { count } = await waitForCount(client, { map, keys, count: 1, timeoutMillis: countMillis });
  return await waitForProgressSince(client, { ...before, count: Math.max(count, before.count) }, { map });
}

/** Submits the job and resolves once it is counting. */
export async function startCountingJob(target: JobTarget, job: SampleJob): Promise<CountingJob> {
  await submitSampleJob(clusterHost, target, { keys, ...job }, console.log);
  const reader = await startClient(clusterHost, {
    namespace: target.namespace,
    name: `${job.name}-reader`,
    labels: target.labels ?? {},
    engine: { clusterName: target.clusterName, address: target.address },
  });
  const until = (count: number) => waitForCount(reader, { count, keys, timeoutMillis: countMillis });
  let progress: JobProgress;
  try {
    progress = await until(100);
  } catch (error) {
    await reader.stop();
    throw error;
  }
  expect(progress.bad).toBe(0);
  return {
    async expectProgress() {
      const { count } = await until(progress.count);
      progress = await waitForProgressSince(reader, { ...progress, count }, { more: 100 });
    },
    stop: () => reader.stop(),
  };
}
