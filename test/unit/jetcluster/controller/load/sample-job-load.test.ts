import { expect, test } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { JobLoadClient } from "../../../../../src/engine/metrics/job-load-client.ts";
import {
  createLoadSource,
  type LoadRequest,
  type LoadSamplingState,
} from "../../../../../src/jetcluster/controller/load/sample-job-load.ts";
import { hasConcurrentCollector } from "../../../../../src/jetcluster/controller/load/sample-member-cpu.ts";
import { graphOf, sampleAt } from "../../../hazelcast/job-sample-fixture.ts";
import { manualClock } from "../../../kube/manual-clock.ts";
import { observe as observeCluster } from "../../core/observation-fixture.ts";

const vertex = "jdbcSink(jdbc:postgresql://db/shop?password=hunter2)";
const target = { address: { host: "10.0.0.1", port: 5701 }, clusterName: "orders" };
const request: LoadRequest = { windowMillis: 60_000, target, jobIds: ["1"] };

function createHarness(overrides: Partial<JobLoadClient> = {}) {
  const clock = manualClock();
  const calls: string[] = [];
  const lifetime = new AbortController();
  const state: LoadSamplingState = { key: "shop/orders", lifetime: lifetime.signal };
  const client: JobLoadClient = {
    async graph() {
      calls.push("graph");
      return known(graphOf([`source>${vertex}`]));
    },
    async sample() {
      calls.push("sample");
      return known(sampleAt(clock.wall() / 1_000, [{ vertex, items: clock.wall() / 10, queueSize: 1_000 }]));
    },
    cpu: async () => {
      calls.push("cpu");
      return known(undefined);
    },
    closeConnection: () => calls.push("close"),
    ...overrides,
  };
  const onSampled = () => calls.push("reconcile");
  const onError = () => calls.push("error");
  const source = createLoadSource({ client, clock, now: clock.wall, onSampled, onError });
  const observe = (next: LoadRequest | undefined) => source.observe(state, next);
  return { clock, calls, state, lifetime, observe, points: () => observe(request)?.get("1")?.points ?? [] };
}

test("samples every 15 seconds, reads the graph once and masks secrets in the stage's name", async () => {
  const { clock, calls, observe, points } = createHarness();
  observe(request);
  observe(request);
  await clock.pass(16_000);
  expect(calls).toEqual(["sample", "graph", "reconcile", "sample", "reconcile"]);
  expect(points()).toMatchObject([{ itemsPerSecond: undefined }, { itemsPerSecond: 100, queueFill: 1 }]);
  expect(points()[0]?.slowStage).toMatch(/^jdbcSink(?!.*hunter2)/);
});

test("keeps two windows of samples, also while the jobs are unknown, and forgets a job that has ended", async () => {
  const { clock, observe, points } = createHarness();
  observe(request);
  await clock.pass(300_000);
  observe({ ...request, target: undefined, jobIds: undefined });
  await clock.pass(30_000);
  expect(points()).toHaveLength(9);
  expect(observe({ ...request, jobIds: [] })?.size).toBe(0);
});

test("does nothing without load signals or without jobs", async () => {
  const { clock, calls, observe } = createHarness();
  expect(observe(undefined)).toBeUndefined();
  observe({ ...request, jobIds: [] });
  await clock.pass(60_000);
  expect(calls).toEqual([]);
});

test.each(["turned off", "deleted"])("stops when the cluster's load signals are %s", async (how) => {
  const { clock, calls, lifetime, observe } = createHarness();
  observe(request);
  await clock.pass(1_000);
  calls.length = 0;
  if (how === "deleted") lifetime.abort();
  else observe(undefined);
  await clock.pass(60_000);
  expect(calls).toEqual(how === "deleted" ? [] : ["close"]);
});

test.each<[string, JobLoadClient["sample"], number]>([
  ["a member that does not respond", async () => unknown("NoAnswer", "timed out"), 0],
  ["an unexpected error", () => Promise.reject(new Error("a bug")), 0],
  ["metrics that are no longer collected", async () => known(sampleAt(5, [{ vertex }])), 1],
])("records no new samples from %s, but keeps reconciling", async (_, sample, count) => {
  const { clock, calls, observe, points } = createHarness({ sample });
  observe(request);
  await clock.pass(31_000);
  expect(points()).toHaveLength(count);
  expect(calls.filter((call) => call === "reconcile")).toHaveLength(3);
});

test("with autoscaling, records CPU use as a share of the limit, but only while every member responds", async () => {
  const members = [target, { ...target, address: { host: "10.0.0.2", port: 5701 } }];
  let isDown = false;
  const { clock, observe, state } = createHarness({
    async cpu(member): ReturnType<JobLoadClient["cpu"]> {
      const collectedAt = clock.wall();
      const cores = member === target ? 1 : 0.5;
      const sample = {
        collectedAt,
        cpuMillis: cores * collectedAt,
        garbageCollectionMillis: collectedAt / 8,
        processors: 16,
      };
      return known(isDown && member === target ? undefined : sample);
    },
  });
  observe({ ...request, cpu: { members, limitCores: 2 } });
  await clock.pass(16_000);
  isDown = true;
  await clock.pass(30_000);
  expect(state.loadSampler?.cpuPoints).toMatchObject([
    { members: 2, mean: 0.375, busiest: 0.5, garbageCollection: 0.125 },
  ]);
});

test.each([
  ["-XX:+UseZGC", 0.125, 0.125],
  ["-XX:+UseZGC", undefined, undefined],
  ["-XX:+UseShenandoahGC", undefined, undefined],
  ["-XX:+UseG1GC", undefined, 0.75],
])(
  "with %s and pauses of %s from the agent, garbage collection takes %s of the time",
  async (option, paused, expected) => {
    const { clock, observe, state } = createHarness({
      async cpu(): ReturnType<JobLoadClient["cpu"]> {
        const at = clock.wall();
        return known({
          collectedAt: at,
          cpuMillis: at,
          garbageCollectionMillis: 0.75 * at,
          pauseMillis: paused && paused * at,
          processors: 2,
        });
      },
    });
    const { spec } = observeCluster({ spec: { jvm: { options: [option] } } }).cluster;
    observe({
      ...request,
      cpu: { members: [target], limitCores: 2, hasConcurrentCollector: hasConcurrentCollector(spec) },
    });
    await clock.pass(16_000);
    expect(state.loadSampler?.cpuPoints).toMatchObject([{ garbageCollection: expected }]);
  },
);
