import { expect, test } from "vitest";
import { type ArchiveResults, missedTargets, type Round } from "../../../scripts/bench/archive-figures.ts";

const round = (more: Partial<Round> = {}): Round => ({
  ...{ jobMillis: 1_000, fileMillis: 900, clientMillis: 300, rawMillis: 200, jobCpuMillis: 1_500 },
  ...more,
});

const figures = (more: Partial<ArchiveResults> = {}): ArchiveResults => ({
  ...{ does: "save", valueBytes: 100, bytes: 1e9, rounds: [round()], peaks: [120e6, 130e6, 125e6] },
  ...more,
});

test("the slower of plain file and plain client is what a Job is compared with", () => {
  expect(missedTargets(figures())).toEqual([]);
  expect(missedTargets(figures({ rounds: [round({ fileMillis: 300, clientMillis: 900 })] }))).toEqual([]);
});

test("a Job that is slower than 0.8 of both breaks the promise, one slow round does not", () => {
  const slow = round({ fileMillis: 790 });
  const broken = ["save of values of 100 B: 0.79 of the slower of the two, promised 0.8"];
  expect(missedTargets(figures({ rounds: [slow] }))).toEqual(broken);
  expect(missedTargets(figures({ rounds: [slow, round(), round()] }))).toEqual([]);
  expect(missedTargets(figures({ rounds: [] })), "nothing measured is nothing shown").toHaveLength(1);
});

test("memory that is too much, or grows with the archive, breaks a promise each", () => {
  expect(missedTargets(figures({ peaks: [200e6, 230e6, 260e6] }))).toEqual([
    "save of values of 100 B: 200, 230, 260 MB, promised below 256",
  ]);
  expect(missedTargets(figures({ peaks: [80e6, 100e6, 130e6] }))).toEqual([
    "save of values of 100 B: memory grows with the archive: 80, 100, 130 MB",
  ]);
});
