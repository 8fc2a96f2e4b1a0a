/** Spreads test files over parallel workers by the seconds in durations.json, which `npm run test:durations` updates. */
import committed from "./durations.json" with { type: "json" };
import type { FileResult } from "./results.ts";

/** Seconds by path relative to the repository root. */
export type Durations = Readonly<Record<string, number>>;

/** The guess for a file that has not been measured. */
const unknownSeconds = 60;

export function secondsOf(file: string, durations: Durations = committed): number {
  return durations[file] ?? unknownSeconds;
}

/** Gives each file, the slowest first, to the share that has the least work so far. No share is empty. */
export function balancedShares(files: readonly string[], count: number, durations: Durations = committed): string[][] {
  const shares = Array.from({ length: count }, () => ({ seconds: 0, files: [] as string[] }));
  for (const file of files.toSorted((a, b) => secondsOf(b, durations) - secondsOf(a, durations))) {
    const lightest = shares.reduce((least, share) => (share.seconds < least.seconds ? share : least));
    lightest.files.push(file);
    lightest.seconds += secondsOf(file, durations);
  }
  return shares.map((share) => share.files).filter((share) => share.length > 0);
}

/**
 * Returns the durations of `files` after these results, of which the last one counts. A file that failed keeps its
 * previous duration, because it either ended early or waited for a timeout.
 */
export function updatedDurations(
  files: readonly string[],
  results: readonly FileResult[],
  previous: Durations = committed,
): Durations {
  const passed = results.filter(({ tests }) => tests.every((test) => test.passed));
  const entries = files.toSorted().flatMap((file) => {
    const seconds = passed.findLast((result) => result.file === file)?.seconds ?? previous[file];
    return seconds === undefined ? [] : [[file, Math.ceil(seconds)]];
  });
  return Object.fromEntries(entries);
}
