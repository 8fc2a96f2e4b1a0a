import { describe, expect, test } from "vitest";
import {
  formatTables,
  type Measurement,
  summarizeAgainstRelease,
  summarizeMeasurements,
} from "../../../scripts/bench/downtime/report.ts";
import { operationNames, parseSettings, planClusters } from "../../../scripts/bench/downtime/settings.ts";
import { divideOperation, parseOperatorEvents } from "../../../scripts/bench/downtime/steps.ts";
import { totalPauseMillis } from "../../../scripts/bench/job-upgrade/gaps.ts";

describe("parseSettings", () => {
  test("runs every operation on both sides by default", () => {
    const sides = ["operator", "baseline"];
    expect(parseSettings([])).toMatchObject({
      rounds: 5,
      workloads: ["small", "maps", "entries", "keys"],
      operations: operationNames,
      sides,
      json: undefined,
    });
  });

  test("adds an earlier release as a third side", () => {
    expect(parseSettings(["--against=8b0364fd"]).sides).toEqual(["operator", "baseline", "release"]);
    expect(parseSettings(["--against=8b0364fd", "--sides=release,operator"]).sides).toEqual(["release", "operator"]);
  });

  test.each([
    ["stop-start,engine-upgrade", ["engine-upgrade", "stop-start"]],
    ["scale-up", ["scale-up", "scale-down"]],
    ["scale-down", ["scale-up", "scale-down"]],
    ["job-upgrade,scale-up", ["scale-up", "scale-down", "job-upgrade"]],
    ["stop-start-20-jobs", ["stop-start", "stop-start-20-jobs"]],
  ])("orders and completes the operations %s", (list, chain) => {
    expect(parseSettings([`--operations=${list}`]).operations).toEqual(chain);
  });

  test.each([
    ["--operations=scale-up,drain", /--operations "drain": expected any of engine-upgrade, /],
    ["--operations=", /--operations "": expected any of /],
    ["--sides=both", /--sides "both": expected any of operator, baseline/],
    ["--workloads=big", /--workloads "big": expected any of small, maps, entries, keys/],
    ["--rounds=0", /--rounds "0": expected a positive integer/],
  ])("rejects %s", (argument, message) => {
    expect(() => parseSettings([argument])).toThrow(message);
  });

  test("reuses a cluster for everything but an engine upgrade, and lets the sides take turns", () => {
    const plans = planClusters(
      parseSettings(["--rounds=2", "--workloads=maps", "--operations=engine-upgrade,rolling-update,scale-up"]),
    );
    const chain = "engine-upgrade 2,rolling-update 1,rolling-update 2,scale-up 1,scale-down 1,scale-up 2,scale-down 2";
    expect(
      plans.map(({ side, runs }) => `${side}: ${runs.map(({ operation, round }) => `${operation} ${round}`)}`),
    ).toEqual(["operator: engine-upgrade 1", "baseline: engine-upgrade 1", `baseline: ${chain}`, `operator: ${chain}`]);
  });
});

test("the paused time omits short gaps and those outside the window", () => {
  expect(totalPauseMillis([0, 900, 1_500, 1_520, 1_700, 3_700, 9_000], { from: 1_000, to: 3_000 })).toBe(2_600);
});

describe("parseOperatorEvents", () => {
  const line = (message: string) => JSON.stringify({ time: new Date(1_000).toISOString(), message });

  test.each([
    ["suspending job 0a1b-2c3d-4e5f-0001 to copy its state", "suspend and copy"],
    ["suspending job counter (0a1b-2c3d-4e5f-0001)", "suspend jobs"],
    ["the Job that saves the archive is ready: suspending jobs", undefined],
    ["writing the new pod template", "write template"],
    ["writing the new pod template while no member runs", undefined],
    ["starting 3 members, to restore archive 1 into them", "start members"],
  ])("takes the step from the message: %s", (message, begins) => {
    const log = `(node:1) Warning: not JSON\n${line(message)}\n`;
    expect(parseOperatorEvents(log)).toEqual([{ at: 1_000, message, begins }]);
  });
});

describe("divideOperation", () => {
  test("adds up repeated steps, and divides the gap among them", () => {
    const events = [
      { at: 90, begins: "add members" },
      { at: 110, begins: "remove member" },
      { at: 130, begins: undefined },
      { at: 150, begins: "remove member" },
      { at: 210, begins: "resume jobs" },
    ] as const;
    expect(divideOperation(events, { from: 100, to: 200 }, { from: 105, to: 160 })).toEqual([
      { step: "before the first call", millis: 10, gapMillis: 5 },
      { step: "remove member", millis: 90, gapMillis: 50 },
    ]);
  });

  test("reports a gap that follows the operation as a step of its own", () => {
    const events = [{ at: 100, begins: "add members" }] as const;
    expect(divideOperation(events, { from: 100, to: 200 }, { from: 280, to: 300 })).toEqual([
      { step: "add members", millis: 100, gapMillis: 0 },
      { step: "after the operation", millis: 100, gapMillis: 20 },
    ]);
  });
});

describe("the report", () => {
  const measured = (side: Measurement["side"], operation: Measurement["operation"], seconds: number): Measurement => ({
    ...{ round: 1, side, operation, requestedAt: 0, timeline: [] },
    durationMillis: 1_000 * (seconds + 10),
    gapMillis: 1_000 * seconds,
    pausedMillis: 2_000 * seconds,
    clientWaitMillis: 500 * seconds,
    fullCollections: 0,
    restarts: 3,
    workload: "small",
    steps: [{ step: "save", millis: 200 * seconds, gapMillis: 100 * seconds }],
  });

  test("compares the medians of the sides, and 20 jobs with one", () => {
    const summary = summarizeMeasurements([
      ...[40, 90, 30].map((seconds) => measured("operator", "stop-start", seconds)),
      measured("baseline", "stop-start", 10),
      { ...measured("operator", "stop-start", 50), workload: "maps" },
      measured("operator", "stop-start-20-jobs", 60),
    ]);
    const lines = formatTables(summary).split("\n");
    expect(lines).toEqual(
      expect.arrayContaining([
        "| stop-start | 40.00 (30.00 to 90.00) | 10.00 | 4.00 | 50.00 (40.00 to 100.00) | 20.00 | 2.50 |",
        "| stop-start-20-jobs | 60.00 | – | – | 70.00 | – | – |",
        "| stop-start | 80.00 (60.00 to 180.00) | 20.00 | 3 | 3 | 1.00 | 2.25 | 20.00 (15.00 to 45.00) | 5.00 | 0 |",
        "| stop-start | 100.00 | – | 3 | – | 1.25 | 1.00 | 25.00 | – | 0 |",
        "| operator | 1.50 | 1.40 |",
        "| baseline | – | – |",
        "| stop-start | save | 8.00 | 4.00 | 2.00 | 1.00 |",
      ]),
    );
  });

  test("compares the operator with the script and with a release separately", () => {
    const rounds = [
      measured("operator", "scale-up", 4),
      measured("baseline", "scale-up", 8),
      measured("release", "scale-up", 2),
    ];
    expect(summarizeMeasurements(rounds)).toMatchObject([{ operations: [{ ratios: { gap: 0.5 } }] }]);
    expect(summarizeAgainstRelease(rounds)).toMatchObject([{ operations: [{ ratios: { gap: 2 } }] }]);
  });

  test("counts a step as 0 in the rounds that lack it", () => {
    const round = measured("operator", "scale-up", 1);
    const { operations, manyJobs } = summarizeMeasurements([
      round,
      { ...round, steps: [] },
      { ...round, steps: [] },
    ])[0]!;
    expect(operations).toMatchObject([{ operator: { rounds: 3, steps: [{ step: "save", millis: 0, gapMillis: 0 }] } }]);
    expect(manyJobs).toBeUndefined();
  });
});
