import { setTimeout as sleep } from "node:timers/promises";
import { port } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";

export interface JobListSampler {
  /** Returns, for each list that was read, the IDs of the jobs that had not ended. */
  stop(): Promise<string[][]>;
}

/** Reads the engine's job list five times a second. The cluster must have no NetworkPolicy and keep its first member. */
export async function sampleActiveJobs(cluster: TestedCluster): Promise<JobListSampler> {
  const jobs = createEngineJobs();
  const [pod] = await cluster.pods();
  const target = { address: { host: pod?.status.podIP ?? "", port: port.member }, clusterName: cluster.name };
  const samples: string[][] = [];
  let stopped = false;
  const sample = async () => {
    while (!stopped) {
      const list = await jobs.list(target, AbortSignal.timeout(10_000));
      if (list.known) {
        const active = list.value.jobs.filter(({ status }) => status !== "FAILED" && status !== "COMPLETED");
        samples.push(active.map(({ id }) => id));
      }
      await sleep(200);
    }
  };
  const sampling = sample();
  return {
    async stop() {
      stopped = true;
      await sampling;
      return samples;
    },
  };
}
