import { expect, test } from "vitest";
import { type ArchiveResults, missedTargets, type Round } from "../../../scripts/bench/archive-results.ts";

const round = (more: Partial<Round> = {}): Round => ({
  jobMillis: 1_000,
  fileMillis: 900,
  clientMillis: 300,
  rawMillis: 200,
  jobCpuMillis: 1_500,
  ...more,
});

const archiveResults = (more: Partial<ArchiveResults> = {}): ArchiveResults => ({
  kind: "save",
  valueBytes: 100,
  bytes: 1e9,
  rounds: [round()],
  peaks: [120e6, 130e6, 125e6],
  ...more,
});

test("compares a Job with the slower of the plain file and plain client baselines", () => {
  expect(missedTargets(archiveResults())).toEqual([]);
  expect(missedTargets(archiveResults({ rounds: [round({ fileMillis: 300, clientMillis: 900 })] }))).toEqual([]);
});

test("a Job below 0.8 of both baselines misses the target, but a single slow round does not", () => {
  const slow = round({ fileMillis: 790 });
  const missed = ["save of values of 100 B: 0.79 of the slower baseline; the target is 0.8"];
  expect(missedTargets(archiveResults({ rounds: [slow] }))).toEqual(missed);
  expect(missedTargets(archiveResults({ rounds: [slow, round(), round()] }))).toEqual([]);
  expect(missedTargets(archiveResults({ rounds: [] })), "nothing measured is nothing shown").toHaveLength(1);
});

test("memory that exceeds the limit and memory that grows with the archive each miss a target", () => {
  expect(missedTargets(archiveResults({ peaks: [200e6, 230e6, 260e6] }))).toEqual([
    "save of values of 100 B: 200, 230, 260 MB, promised below 256",
  ]);
  expect(missedTargets(archiveResults({ peaks: [80e6, 100e6, 130e6] }))).toEqual([
    "save of values of 100 B: memory grows with the archive: 80, 100, 130 MB",
  ]);
});
