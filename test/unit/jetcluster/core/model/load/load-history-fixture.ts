import type { LoadHistory, LoadPoint } from "../../../../../../src/jetcluster/core/model/load/load-history.ts";

/** Describes a job's load as a function of the seconds since sampling began. Undefined is a failed sample. */
export type LoadCurve = (second: number) => Partial<LoadPoint> | undefined;

export const healthy: LoadCurve = () => ({});
export const overloaded: LoadCurve = (second) => ({ queueFill: 1, slowStage: "lookup", lagMillis: 500 * second });
export const catchingUp: LoadCurve = (second) => ({ ...overloaded(second), lagMillis: 9e6 - 2_000 * second });
export const withoutWatermark: LoadCurve = (second) => ({ ...overloaded(second), lagMillis: undefined });

/** Returns what the sampler has after this many seconds, if it began at `since`. */
export function historyOf(curve: LoadCurve, seconds: number, since = 0): LoadHistory {
  const points: LoadPoint[] = [];
  for (let second = 0; second <= seconds; second += 15) {
    const own = seconds - second <= 600 ? curve(second) : undefined;
    const idle = { executionId: "first", queueFill: 0, lagMillis: 200, slowStage: undefined };
    if (own) points.push({ at: since + 1_000 * second, itemsPerSecond: second ? 1_234 : undefined, ...idle, ...own });
  }
  return { since, points };
}
