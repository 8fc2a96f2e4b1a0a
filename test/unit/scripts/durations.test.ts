import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { balancedShares, updatedDurations } from "../../../scripts/test/durations.ts";
import { readRuns, writeReport } from "../../../scripts/test/report.ts";

const passed = (file: string, seconds: number) => ({ file, seconds, tests: [{ name: "a", passed: true, seconds }] });

test("shares files by their duration instead of their number", () => {
  expect(balancedShares(["a", "b", "c", "d"], 2, { a: 10, b: 20, c: 60, d: 30 })).toEqual([["c"], ["d", "b", "a"]]);
});

test("includes files that were never measured", () => {
  expect(balancedShares(["a", "b", "new"], 2, { a: 10, b: 20 })).toEqual([["new"], ["b", "a"]]);
});

test("returns no empty share, for which Vitest would run every file", () => {
  expect(balancedShares(["a"], 2, {})).toEqual([["a"]]);
});

test("keeps the duration of a file that failed or did not run, and forgets a deleted file", () => {
  const failed = { file: "a", seconds: 600, tests: [{ name: "a", passed: false, seconds: 600 }] };
  expect(updatedDurations(["a", "b", "new"], [failed], { a: 1, b: 2, deleted: 3 })).toEqual({ a: 1, b: 2 });
});

test("takes each duration from the newest report that has the file", () => {
  const directory = mkdtempSync(join(tmpdir(), "jet-reports-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "logs"));
  const run = { task: "test:cluster", commit: "abc" };
  writeReport({ ...run, startedAt: new Date(2_000), files: [passed("a", 4.2)] }, directory);
  writeReport({ ...run, startedAt: new Date(1_000), files: [passed("a", 9), passed("b", 7)] }, directory);
  const results = readRuns(directory).flatMap(({ files }) => files);
  expect(updatedDurations(["a", "b"], results, { a: 1 })).toEqual({ a: 5, b: 7 });
});
