import { describe, expect, test } from "vitest";
import { SnapshotWatch } from "../../../../src/engine/jobs/detect-lost-snapshot-entries.ts";
import type { MemberMeasurements } from "../../../../src/engine/metrics/parse-job-metrics.ts";

/** Snapshot n runs from n·10,000 to n·10,000 + 2,000 ms. */
const snapshot = (snapshotId: number, keys: number) => ({
  snapshotId,
  keys,
  startedAt: snapshotId * 10_000,
  endedAt: snapshotId * 10_000 + 2_000,
  bytes: 0,
  chunks: 0,
});

function measurement(member: string, collectedAt: number, emitted: number, exec = "e1"): MemberMeasurements {
  const tags = (ordinal: string) =>
    new Map([
      ["member", member],
      ["exec", exec],
      ["vertex", "v"],
      ["ordinal", ordinal],
    ]);
  return {
    collectedAt,
    measurements: [
      { metric: "emittedCount", value: emitted, tags: tags("snapshot") },
      { metric: "emittedCount", value: 999_999, tags: tags("0") },
      { metric: "receivedCount", value: 999_999, tags: tags("snapshot") },
    ],
  };
}

function watchResult(snapshots: readonly ReturnType<typeof snapshot>[], rounds: readonly MemberMeasurements[][]) {
  const watch = new SnapshotWatch();
  for (const round of rounds) watch.recordMetrics(round);
  for (const stats of snapshots) watch.recordSnapshot(stats);
  return watch.result();
}

const threeSnapshots = (keys: number) => [snapshot(1, 100), snapshot(2, keys), snapshot(3, 100)];

describe("a snapshot between two measurements of every member", () => {
  test("is complete when as many items were stored as emitted", () => {
    const rounds = [
      [measurement("a", 15_000, 60), measurement("b", 16_000, 40)],
      [measurement("a", 25_000, 120), measurement("b", 26_000, 80)],
    ];
    expect(watchResult(threeSnapshots(100), rounds)).toEqual({
      firstSnapshotId: 2,
      lastSnapshotId: 2,
      emitted: 100,
      stored: 100,
    });
  });

  test("shows how many items were lost", () => {
    const rounds = [[measurement("a", 15_000, 100)], [measurement("a", 25_000, 200)]];
    expect(watchResult(threeSnapshots(87), rounds)).toMatchObject({ emitted: 100, stored: 87 });
  });

  test("is compared together with all adjacent snapshots that can be compared", () => {
    const rounds = [[measurement("a", 15_000, 100)], [measurement("a", 25_000, 200)], [measurement("a", 35_000, 300)]];
    const snapshots = [...threeSnapshots(100), snapshot(4, 100)];
    expect(watchResult(snapshots, rounds)).toEqual({
      firstSnapshotId: 2,
      lastSnapshotId: 3,
      emitted: 200,
      stored: 200,
    });
  });

  test("is compared as part of a range when no single snapshot has measurements on both sides", () => {
    const rounds = [[measurement("a", 15_000, 100)], [measurement("a", 21_000, 150)], [measurement("a", 35_000, 300)]];
    const snapshots = [...threeSnapshots(100), snapshot(4, 100)];
    expect(watchResult(snapshots, rounds)).toEqual({
      firstSnapshotId: 2,
      lastSnapshotId: 3,
      emitted: 200,
      stored: 200,
    });
  });
});

describe("there is no result", () => {
  test.each<[string, ReturnType<typeof snapshot>[], MemberMeasurements[][]]>([
    ["without any count", threeSnapshots(100), []],
    ["without any snapshot", [], [[measurement("a", 15_000, 100)], [measurement("a", 25_000, 200)]]],
    [
      "while the later snapshot may still be in progress",
      [snapshot(1, 100), snapshot(2, 100)],
      [[measurement("a", 15_000, 1)], [measurement("a", 25_000, 2)]],
    ],
    [
      "when a count was taken during a snapshot",
      threeSnapshots(100),
      [[measurement("a", 15_000, 100)], [measurement("a", 21_000, 150)]],
    ],
    [
      "when a count lies too close to a snapshot to trust two clocks",
      threeSnapshots(100),
      [[measurement("a", 12_050, 100)], [measurement("a", 25_000, 200)]],
    ],
    [
      "when one member counted on one side only",
      threeSnapshots(100),
      [
        [measurement("a", 15_000, 60), measurement("b", 16_000, 40)],
        [measurement("a", 25_000, 120), measurement("b", 31_000, 80)],
      ],
    ],
    [
      "when a snapshot in between was not seen or failed",
      [snapshot(1, 100), snapshot(2, 100), snapshot(4, 100), snapshot(5, 100)],
      [[measurement("a", 15_000, 100)], [measurement("a", 45_000, 400)]],
    ],
    [
      "when the job was restarted in between",
      threeSnapshots(100),
      [[measurement("a", 15_000, 100)], [measurement("a", 25_000, 200, "e2")]],
    ],
    [
      "about a job without metrics",
      threeSnapshots(100),
      [[{ collectedAt: 15_000, measurements: [] }], [{ collectedAt: 25_000, measurements: [] }]],
    ],
  ])("%s", (_, snapshots, rounds) => {
    expect(watchResult(snapshots, rounds)).toBeUndefined();
  });
});
