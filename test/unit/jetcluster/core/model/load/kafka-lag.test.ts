import { expect, test } from "vitest";
import { kafkaLags } from "../../../../../../src/hazelcast/kafka/kafka-lag.ts";
import { demandAt } from "../../../../../../src/jetcluster/core/autoscaling/summarize-window.ts";
import {
  assessJobLoad,
  lagDecline,
  secondsToCatchUp,
} from "../../../../../../src/jetcluster/core/model/load/assess-job-load.ts";
import { sampleAt } from "../../../../hazelcast/job-sample-fixture.ts";
import { historyOf, type LoadCurve } from "./load-history-fixture.ts";

const windowMillis = 300_000;
const lagging = (records: number) => ({
  itemsPerSecond: 100,
  lagMillis: undefined,
  kafkaLag: [{ source: "orders", records }],
});
const slowSource: LoadCurve = (second) => lagging(100 * second);
const replay: LoadCurve = (second) => ({
  ...lagging(90_000 - 50 * second),
  lagMillis: 1_000 * second,
  slowStage: "sum",
});

test.each<[string, string, LoadCurve]>([
  ["a slow source without timestamps", "FallingBehind", slowSource],
  ["a replay whose watermark stands still", "CatchingUp", replay],
  ["a replay without new input", "CatchingUp", (second) => lagging(90_000 - 100 * second)],
  ["a backlog that stays", "FallingBehind", () => lagging(90_000)],
  ["input in bursts", "KeepingUp", (second) => lagging(second % 60 === 0 ? 5_000 : 0)],
  ["one low sample", "FallingBehind", (second) => lagging(second === 570 ? 0 : 90_000)],
  ["a second, slow source", "FallingBehind", (second) => ({ ...lagging(3), lagMillis: 500 * second })],
  ["brokers that do not answer", "Unknown", () => ({ kafkaLag: [{ source: "orders" }] })],
  ["input without any lag", "Unknown", () => ({ lagMillis: undefined })],
  ["no input", "KeepingUp", () => ({ lagMillis: undefined, itemsPerSecond: 0 })],
])("a job with %s is %s", (_, state, curve) => {
  expect(assessJobLoad({ history: historyOf(curve, 600), previous: undefined, windowMillis, now: 600_000 }).state).toBe(
    state,
  );
});

test("autoscaling derives the input from the growth of the backlog", () => {
  expect(demandAt(-lagDecline(historyOf(slowSource, 300).points)!)).toBeCloseTo(2);
});

test("the time left follows from the speed at which the backlog shrinks", () => {
  expect(secondsToCatchUp(historyOf(replay, 600), windowMillis)).toBe(1_200);
});

test.each([
  [7, [{ source: "orders", records: 12 }]],
  ["NoAnswer", [{ source: "orders" }]],
  ["NotMeasured", undefined],
] as const)("a lag of 5 in one member and %s in another is %j", (other, expected) => {
  const { processors } = sampleAt(0, [
    { vertex: "orders", kafkaLag: 5 },
    { vertex: "orders", kafkaLag: other },
  ]);
  expect(kafkaLags(processors)).toEqual(expected);
});
