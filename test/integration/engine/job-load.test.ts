import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { createJobLoadClient } from "../../../src/engine/metrics/job-load-client.ts";
import { appendSample, computeJobLoad, type JobLoad } from "../../../src/hazelcast/job-load.ts";
import type { JobSample } from "../../../src/hazelcast/job-sample.ts";
import { versionedJobJar } from "../../images/sample-job.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "./members.ts";

const client = createJobLoadClient({ addresses: podOrLoopbackAddresses() });
const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const { signal } = new AbortController();

function expectKnown<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

const lagMillis = (load: JobLoad | undefined) => (load?.lag.kind === "Measured" ? load.lag.millis : Number.NaN);

describe.each(enginesToTest())("the load of jobs on two real %s members", (version) => {
  let cluster: TestCluster;
  let healthy: string;
  const target = () => ({ address: cluster.members[0]!.address, clusterName });
  const submit = (name: string, rate: number, lookupMillis: number) =>
    cluster.members[0]!.command(`lookup ${lookupMillis} name=${name} map=${name} rate=${rate}`);

  /** Returns a function that takes another sample and computes the load over the last ten seconds. */
  async function watch(id: string): Promise<() => Promise<JobLoad | undefined>> {
    const readGraph = async () => expectKnown(await client.graph(target(), id, signal));
    const graph = (await eventually(readGraph, (found) => found !== undefined))!;
    let history: JobSample[] = [];
    return async () => {
      const sample = expectKnown(await client.sample(target(), id, signal));
      if (sample) history = appendSample(history, sample);
      return computeJobLoad(graph, history, 10_000);
    };
  }

  async function loadsOverTime(next: () => Promise<JobLoad | undefined>): Promise<JobLoad[]> {
    const loads: JobLoad[] = [];
    while (loads.length < 12) {
      await sleep(1_200);
      loads.push((await next())!);
    }
    return loads;
  }

  beforeAll(async () => {
    const jar = await versionedJobJar(version.startsWith("4.") ? "jet" : "platform", () => undefined);
    cluster = await startCluster({ version, size: 2, partitions: 31, classPath: [jar] });
    healthy = await submit("healthy", 20, 0);
  }, 400_000);

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
  });

  test("has a graph with the stages in order and the kind of each edge", async () => {
    await watch(healthy);
    const graph = expectKnown(await client.graph(target(), healthy, signal));
    expect(graph?.vertices.map(({ name }) => name)).toEqual(["numbers", "lookup", "count", "mapSink(healthy)"]);
    expect(graph?.vertices[1]).toEqual({ name: "lookup", localParallelism: 1 });
    expect(graph?.edges.find(({ to }) => to === "lookup")).toMatchObject({ from: "numbers", distributed: false });
    expect(graph?.edges.find(({ to }) => to === "count")).toMatchObject({ routing: "partitioned", distributed: true });
    expect(expectKnown(await client.graph(target(), "0000-0000-0000-0001", signal))).toBeUndefined();
  });

  test("shows the offered rate, a small lag and no slow stage for a job that keeps up", async () => {
    const next = await watch(healthy);
    await eventually(next, (load) => lagMillis(load) < 3_000);
    const loads = await loadsOverTime(next);
    expect(loads.flatMap(({ slowStage }) => slowStage ?? [])).toEqual([]);
    const last = loads.at(-1);
    for (const rate of [last?.itemsInPerSecond, last?.itemsOutPerSecond]) expect(Math.abs(rate! - 20)).toBeLessThan(7);
    expect(lagMillis(last)).toBeLessThan(5_000);
  });

  test("names the slow stage of an overloaded job, whose lag grows", async () => {
    const next = await watch(await submit("overloaded", 500, 10));
    await eventually(next, (load) => load?.slowStage !== undefined && lagMillis(load) > 0);
    const loads = await loadsOverTime(next);
    expect(loads.filter(({ slowStage }) => slowStage === "lookup").length).toBeGreaterThan(9);
    expect(loads.at(-1)?.itemsOutPerSecond).toBeLessThan(130);
    expect(lagMillis(loads.at(-1))).toBeGreaterThan(lagMillis(loads[0]) + 3_000);
  });

  test("has no sample while the job is suspended, and starts over when it resumes", async () => {
    const next = await watch(healthy);
    const before = await next();
    expectKnown(await jobs.suspend(target(), healthy, signal));
    const status = async () => expectKnown(await jobs.list(target(), signal)).jobs.find(({ id }) => id === healthy);
    await eventually(status, (job) => job?.status === "SUSPENDED");
    expect(expectKnown(await client.sample(target(), healthy, signal))).toBeUndefined();
    expectKnown(await jobs.resume(target(), healthy, signal));
    const after = await eventually(next, (load) => load?.executionId !== before?.executionId);
    expect(after?.itemsInPerSecond).toBeUndefined();
  });
});
