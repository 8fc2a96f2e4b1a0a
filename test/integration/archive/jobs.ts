import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs, type Job, type JobStatus } from "../../../src/engine/jobs/client.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { eventually } from "../engine/eventually.ts";
import type { TestCluster } from "../engine/members.ts";

const addresses = podOrLoopbackAddresses();
const jobs = createEngineJobs({ addresses });
const rest = createEngineRest({ addresses });
const signal = new AbortController().signal;

function requireKnown<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

/** Controls the jobs of a test cluster. Requests go to the last member, because a test may have killed the first. */
export interface JobControl {
  list(): Promise<readonly Job[]>;
  /** Returns the status of each job, by name. */
  statuses(): Promise<Record<string, JobStatus>>;
  reaches(name: string, status: JobStatus): Promise<void>;
  /** Returns the number of members that the job needs to start. */
  quorum(name: string): Promise<number | undefined>;
  /** Requests the suspension without waiting for it. */
  beginToSuspend(name: string): Promise<void>;
  suspend(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  changeState(to: "ACTIVE" | "NO_MIGRATION" | "PASSIVE"): Promise<void>;
  /** Waits until the cluster has `size` members and each of them reports that the partitions are safe. */
  safe(size: number): Promise<void>;
}

export function createJobControl(cluster: TestCluster): JobControl {
  const target = () => ({ address: cluster.members.at(-1)!.address, clusterName: cluster.name });
  const list = async () => requireKnown(await jobs.list(target(), signal)).jobs;
  const statuses = async () => Object.fromEntries((await list()).map(({ name = "", status }) => [name, status]));
  const findJobId = async (name: string) => {
    const job = (await list()).find((each) => each.name === name);
    if (!job) throw new Error(`no job ${name}`);
    return job.id;
  };
  const reaches = async (name: string, status: JobStatus) => {
    await eventually(statuses, (now) => now[name] === status);
  };
  const beginToSuspend = async (name: string) => {
    requireKnown(await jobs.suspend(target(), await findJobId(name), signal));
  };
  return {
    list,
    statuses,
    reaches,
    async quorum(name) {
      const id = await findJobId(name);
      const details = requireKnown(await jobs.details(target(), [id], signal)).get(id);
      return details && requireKnown(details.record)?.quorumSize;
    },
    beginToSuspend,
    async suspend(name) {
      await beginToSuspend(name);
      await reaches(name, "SUSPENDED");
    },
    async resume(name) {
      requireKnown(await jobs.resume(target(), await findJobId(name), signal));
      await reaches(name, "RUNNING");
    },
    async changeState(to) {
      const change = { clusterName: cluster.name, to, deadlineMillis: 120_000 };
      requireKnown(await rest.changeState(target().address, change, signal));
    },
    async safe(size) {
      for (const { address } of cluster.members.slice(-size)) {
        await eventually(
          () => rest.health(address, signal),
          (health) => health.known && health.value.clusterSafe && health.value.clusterSize === size,
        );
      }
    },
  };
}

/** What the sample job has written for one key. */
export interface SampleCount {
  readonly number: number;
  readonly right: boolean;
  readonly origin: string;
}

/** Reads the sample job's output map, which Java prints as `[0=120:13:ok:1700000000000, …]`. */
export async function readSampleCounts(cluster: TestCluster, map: string): Promise<Map<string, SampleCount>> {
  const text = await cluster.members.at(-1)!.command(`show ${map}`);
  const entries = [...text.matchAll(/(\d+)=(\d+):(\d+):(ok|BAD):(\d+)/g)];
  return new Map(
    entries.map(([, key = "", number, , verdict, origin = ""]) => {
      return [key, { number: Number(number), right: verdict === "ok", origin }];
    }),
  );
}

/** Waits until the count of every key is higher than in `before`, and returns the new counts. */
export function waitForHigherCounts(cluster: TestCluster, map: string, before: ReadonlyMap<string, SampleCount>) {
  return eventually(
    () => readSampleCounts(cluster, map),
    (now) => now.size >= before.size && [...now].every(([key, { number }]) => number > (before.get(key)?.number ?? -1)),
  );
}
