import { expect, test } from "vitest";
import { assessLiveLoad, type TimedLoad } from "../../../../src/dashboard/views/backlog.ts";
import type { JobLoad } from "../../../../src/hazelcast/job-load.ts";

const lagOf = (millis: number) => ({ lag: { kind: "Measured", millis } }) as const;

/** Returns samples five seconds apart, by default of a job with a full queue and a growing lag. */
function samples(count: number, change: (index: number) => Partial<JobLoad> = () => ({})): TimedLoad[] {
  return Array.from({ length: count }, (_, index) => ({
    atMillis: index * 5_000,
    load: {
      ...{ executionId: "1", collectedAt: 0, vertices: [], edges: [], itemsInPerSecond: 9, itemsOutPerSecond: 9 },
      ...{ queueFill: 1, slowStage: "lookup", ...lagOf(index * 2_000), ...change(index) },
    },
  }));
}

test.each([
  ["a full queue for ten seconds", samples(3), "Unknown"],
  ["a full queue and a growing lag for 15 seconds", samples(4), "FallingBehind"],
  ["a full queue and a falling lag", samples(30, (index) => lagOf(99_000 - index * 2_000)), "CatchingUp"],
  ["one full queue", samples(30, (index) => (index === 29 ? {} : { slowStage: undefined, ...lagOf(0) })), "KeepingUp"],
  ["a growing lag and no full queue", samples(30, () => ({ slowStage: undefined })), "FallingBehind"],
  [
    "a full queue for the last minute only",
    samples(99, (index) => (index > 86 ? {} : { slowStage: undefined })),
    "FallingBehind",
  ],
])("assesses a job with %s", (_, history, state) => {
  expect(assessLiveLoad(history, undefined).state).toBe(state);
});

test("a new execution does not inherit the verdict on the previous one", () => {
  const history = samples(10, (index) => (index === 9 ? { executionId: "2" } : {}));
  expect(assessLiveLoad(history, { state: "FallingBehind", slowStage: "lookup" }).state).toBe("Unknown");
});
