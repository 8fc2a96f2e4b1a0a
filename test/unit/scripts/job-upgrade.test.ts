import { describe, expect, test } from "vitest";
import { divideGap, longestGap } from "../../../scripts/bench/job-upgrade/gaps.ts";
import { formatTables, summarizeRounds } from "../../../scripts/bench/job-upgrade/report.ts";
import { parseSettings, workloadFor } from "../../../scripts/bench/job-upgrade/settings.ts";
import { isSmallSnapshot } from "../../../src/jetcluster/core/model/jobs/snapshot-completeness.ts";

describe("longestGap", () => {
  test("ignores longer gaps outside the window, in results of any order", () => {
    const times = [9_000, 0, 5_000, 5_010, 5_900, 5_910];
    expect(longestGap(times, { from: 5_000, to: 5_910 })).toEqual({ from: 5_010, to: 5_900 });
  });

  test("includes a gap that begins before the window", () => {
    expect(longestGap([90, 800, 810], { from: 100, to: 810 })).toEqual({ from: 90, to: 800 });
  });

  test("fails if no results surround any part of the window", () => {
    expect(() => longestGap([10, 20], { from: 100, to: 200 })).toThrow("no results");
  });
});

describe("divideGap", () => {
  const line = (at: number, message: string) => JSON.stringify({ time: new Date(at).toISOString(), message });
  const upgrade = (at: number) => [
    line(at + 500, "the job's state is copied to counter.r2"),
    line(at + 550, "canceling job 0001"),
    line(at + 650, "the old job has ended"),
    line(at + 750, "submitting revision 2 from counter.r2"),
  ];
  const log = [...upgrade(0), "Warning: plain text", "null", ...upgrade(1_000), ""].join("\n");

  test("uses the log lines of the upgrade that caused the gap", () => {
    const steps = { suspend: 200, copy: 300, cancel: 150, submit: 100, start: 250 };
    expect(divideGap({ from: 1_000, to: 2_000 }, 1_200, log)).toEqual(steps);
  });

  test("adds up to the gap if the end of a step was noticed late", () => {
    const steps = { suspend: 500, copy: 0, cancel: 150, submit: 50, start: 0 };
    expect(divideGap({ from: 1_000, to: 1_700 }, 1_600, log)).toEqual(steps);
  });

  test("returns nothing if the log lacks a step", () => {
    expect(divideGap({ from: 1_600, to: 2_000 }, 1_700, log)).toBeUndefined();
  });
});

test("formats the medians, the ranges, the ratio and the steps", () => {
  const steps = { suspend: 200, copy: 300, cancel: 150, submit: 100, start: 250 };
  const small = summarizeRounds(10, [
    { snapshotBytes: 10_100_000, upgradeMillis: 1_500, baselineMillis: 400, steps: undefined },
    { snapshotBytes: 10_100_000, upgradeMillis: 1_000, baselineMillis: 350, steps },
    { snapshotBytes: 10_100_000, upgradeMillis: 900, baselineMillis: 700, steps },
  ]);
  const large = summarizeRounds(500, [
    { snapshotBytes: 5e8, upgradeMillis: 9_000, baselineMillis: 6_000, steps: undefined },
  ]);
  expect(formatTables([small, large]).split("\n")).toEqual([
    "| Snapshot (MB) | Upgrade, median (s) | Range (s) | Baseline, median (s) | Range (s) | Ratio |",
    "|---|---|---|---|---|---|",
    "| 10.1 | 1.00 | 0.90 to 1.50 | 0.40 | 0.35 to 0.70 | 2.5 |",
    "| 500.0 | 9.00 | 9.00 to 9.00 | 6.00 | 6.00 to 6.00 | 1.5 |",
    "",
    "| Snapshot (MB) | Suspend (s) | Copy (s) | Cancel (s) | Submit (s) | Start (s) |",
    "|---|---|---|---|---|---|",
    "| 10.1 | 0.20 | 0.30 | 0.15 | 0.10 | 0.25 |",
    "| 500.0 | unknown | unknown | unknown | unknown | unknown |",
  ]);
});

describe("settings", () => {
  const machineBytes = 24e9;

  test("sizes the members for the largest state", () => {
    const expected = { megabytes: [10, 500], rounds: 3, members: 3, memberMebibytes: 4_183 };
    expect(parseSettings([], machineBytes)).toMatchObject(expected);
  });

  test.each([
    ["--megabytes=10,x", '--megabytes "x": expected a positive integer'],
    ["--rounds=0", '--rounds "0": expected a positive integer'],
    ["--members=2", '--members "2": expected an odd number'],
    ["--megabytes=9001", '--megabytes "9001": expected at most 9000'],
    ["--megabytes=2000", "MiB are accepted on this machine"],
  ])("rejects %s", (argument, message) => {
    expect(() => parseSettings([argument], machineBytes)).toThrow(message);
  });

  test.each([1, 3, 5])("keeps 500 MB on %i members below the size at which snapshots are checked", (members) => {
    const { keys, stateBytes } = workloadFor(500, members);
    expect((keys * stateBytes) / 1e6).toBeCloseTo(500);
    expect(isSmallSnapshot({ chunks: keys + 10 * members, members })).toBe(true);
  });
});
