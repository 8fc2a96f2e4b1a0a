import { describe, expect, test } from "vitest";
import { findBottleneck } from "../../../src/hazelcast/job-bottleneck.ts";
import { appendSample, computeJobLoad } from "../../../src/hazelcast/job-load.ts";
import type { JobSample, WatermarkLag } from "../../../src/hazelcast/job-sample.ts";
import { graphOf, sampleAt } from "./job-sample-fixture.ts";

const pair = graphOf(["source>sink"]);
const sinkAt = (second: number, items: number, own: Partial<JobSample> = {}) =>
  sampleAt(second, [{ vertex: "sink", items }], own);
const throughput = (history: readonly JobSample[], rateMillis = 0) =>
  computeJobLoad(pair, history, rateMillis)?.itemsInPerSecond;

describe("rates", () => {
  test("are computed for each vertex and for the job", () => {
    const at = (second: number) =>
      sampleAt(second, [
        { vertex: "filter", items: 100 * second },
        { vertex: "audit", items: 100 * second },
        { vertex: "sink", items: 10 * second },
      ]);
    const load = computeJobLoad(graphOf(["source>filter", "source>audit", "filter>sink"]), [at(5), at(10)]);
    expect(load).toMatchObject({ itemsInPerSecond: 100, itemsOutPerSecond: 110 });
    expect(load?.vertices[1]).toMatchObject({ name: "filter", itemsInPerSecond: 100, itemsOutPerSecond: 10 });
  });

  test("use each member's own collection times", () => {
    const at = (second: number, other: number) =>
      sampleAt(second, [
        { vertex: "sink", items: 10 * second },
        { vertex: "sink", index: 1, items: 10 * other, collectedAt: 1_000 * other },
      ]);
    expect(throughput([at(5, 1), at(10, 6), at(15, 6)])).toBe(20);
  });

  test.each([
    ["only one sample", [sinkAt(5, 50)]],
    ["the same collection twice", [sinkAt(5, 50), sinkAt(5, 50)]],
    ["a restart", [sinkAt(5, 50), sinkAt(10, 80, { executionId: "second" })]],
    ["a counter reset", [sinkAt(5, 50), sinkAt(10, 20)]],
    ["a clock that went back", [sinkAt(10, 50), sinkAt(5, 80)]],
  ])("are unknown after %s", (_, history) => {
    expect(throughput(history)).toBeUndefined();
  });

  test("are averaged over the requested time", () => {
    const history = [sinkAt(0, 0), sinkAt(5, 0), sinkAt(10, 0), sinkAt(15, 300)];
    expect([0, 10_000, 60_000].map((millis) => throughput(history, millis))).toEqual([60, 30, 20]);
  });

  test("count a broadcast item once", () => {
    const at = (second: number) =>
      sampleAt(
        second,
        [0, 1, 2, 3].map((index) => ({ vertex: "sink", index, items: 10 * second })),
      );
    const graph = graphOf(["source>sink"], { routing: "broadcast", distributed: true });
    expect(computeJobLoad(graph, [at(0), at(5)])?.itemsInPerSecond).toBe(10);
  });
});

describe("the slow stage", () => {
  const graph = graphOf(["source>parse", "parse>lookup", "parse>audit", "lookup>sink"]);

  test.each([
    ["is absent without a full queue", { parse: 800, lookup: 300 }, undefined],
    ["is the most downstream full vertex", { parse: 1_000, lookup: 900 }, "lookup"],
    ["is found beyond a vertex that is not full", { parse: 1_000, lookup: 100, sink: 850 }, "sink"],
    ["is the fullest of several branches", { parse: 1_000, lookup: 850, audit: 950 }, "audit"],
  ])("%s", (_, sizes, expected) => {
    const sample = sampleAt(
      5,
      Object.entries(sizes).map(([vertex, queueSize]) => ({ vertex, queueSize })),
    );
    expect(computeJobLoad(graph, [sample])?.slowStage).toBe(expected);
  });

  test("is found when only one of its processors is full", () => {
    const sample = sampleAt(5, [{ vertex: "lookup" }, { vertex: "lookup", index: 1, queueSize: 1_000 }]);
    expect(computeJobLoad(graph, [sample])).toMatchObject({ slowStage: "lookup", queueFill: 1 });
  });

  test("is found from the batch size if the engine measures queues after draining them", () => {
    const at = (second: number, receivedBatches: number) =>
      sampleAt(second, [{ vertex: "lookup", items: 990 * receivedBatches, receivedBatches }], {
        queuesMeasured: "AfterDraining",
      });
    expect(computeJobLoad(graph, [at(0, 1), at(5, 2), at(10, 2)])?.slowStage).toBe("lookup");
  });
});

test.each<[WatermarkLag[], WatermarkLag]>([
  [
    [{ kind: "Measured", millis: 5 }, { kind: "Measured", millis: 9 }, { kind: "Idle" }],
    { kind: "Measured", millis: 9 },
  ],
  [[{ kind: "NoWatermark" }, { kind: "Idle" }], { kind: "Idle" }],
  [[{ kind: "NoWatermark" }], { kind: "NoWatermark" }],
])("the lag of a job is the worst of its processors: %j", (lags, expected) => {
  const sample = sampleAt(
    5,
    lags.map((lag, index) => ({ vertex: "sink", index, lag })),
  );
  expect(computeJobLoad(pair, [sample])?.lag).toEqual(expected);
});

test("the history keeps a minute of distinct collections of one execution", () => {
  const seconds = (samples: readonly JobSample[]) =>
    samples.reduce<JobSample[]>(appendSample, []).map(({ processors }) => processors[0]!.collectedAt / 1_000);
  expect(seconds([0, 30, 30, 60, 90].map((second) => sinkAt(second, 0)))).toEqual([30, 60, 90]);
  expect(seconds([sinkAt(0, 0), sinkAt(500, 0)])).toEqual([0, 500]);
  expect(seconds([sinkAt(0, 0), sinkAt(5, 0, { executionId: "second" })])).toEqual([5]);
});

test("the queues of readers without a partition do not hide a full queue", () => {
  const load = (counts: readonly number[]) => {
    const readers = counts.map((count, index) => ({ vertex: "source", index, emitted: new Map([[0, count]]) }));
    return computeJobLoad(pair, [sampleAt(5, [...readers, { vertex: "sink", queueSize: 500 }])]);
  };
  expect(load([9, 9, 0, 0])).toMatchObject({ queueFill: 1, slowStage: "sink" });
  expect(load([9, 9, 9, 9])).toMatchObject({ queueFill: 0.5, slowStage: undefined });
});

describe("what keeps a slow stage from using more members", () => {
  const byKey = { routing: "partitioned", distributed: true };
  const rebalanced = { distributed: true };

  test.each([
    ["even keys", byKey, [90, 0, 0], [30, 30, 30], undefined],
    ["a hot key", byKey, [30, 30, 30], [80, 5, 5], "HotKey"],
    ["one partition", {}, [90, 0, 0], [90, 0, 0], "SourceLimited"],
    ["one partition that is rebalanced", rebalanced, [90, 0, 0], [30, 30, 30], undefined],
    ["input for every reader", {}, [30, 30, 30], [30, 30, 30], undefined],
    ["no input", byKey, [0, 0, 0], [0, 0, 0], undefined],
  ])("with %s", (_, edge, emitted, received, kind) => {
    const graph = graphOf(["source>slow"], edge);
    const history = [1, 2].map((second) => {
      const readers = emitted.map((rate, index) => ({
        vertex: "source",
        index,
        emitted: new Map([[0, rate * second]]),
      }));
      const workers = received.map((rate, index) => ({
        vertex: "slow",
        index,
        items: rate * second,
        queueSize: 1_000,
      }));
      return sampleAt(second, [...readers, ...workers], { members: 3 });
    });
    const found = findBottleneck(graph, history, computeJobLoad(graph, history)!);
    expect([found?.stage, found?.limit?.kind]).toEqual(["slow", kind]);
  });
});
