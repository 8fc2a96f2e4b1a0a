/** Applies the rules of the load signals to the dashboard's own samples, so that a cluster need not opt in. */

import type { JobLoad } from "../../hazelcast/job-load.ts";
import { assessJobLoad, type LoadVerdict } from "../../jetcluster/core/model/load/assess-job-load.ts";
import type { LoadPoint } from "../../jetcluster/core/model/load/load-history.ts";
import type { Backlog } from "../api-types.ts";

export interface TimedLoad {
  /** On this machine's clock, which the browser shares. */
  readonly atMillis: number;
  readonly load: JobLoad;
}

/** Sampling begins when a page is opened, and the user is waiting, so the window starts short and then grows. */
const windowLimits = { leastMillis: 15_000, mostMillis: 60_000 };

/** @param previous the verdict on the history without its newest sample */
export function assessLiveLoad(history: readonly TimedLoad[], previous: LoadVerdict | undefined): LoadVerdict {
  const latest = history.at(-1);
  if (!latest) return { state: "Unknown" };
  const now = latest.atMillis;
  const points = history
    .filter(({ atMillis }) => now - atMillis <= windowLimits.mostMillis)
    .filter(({ load }) => load.executionId === latest.load.executionId)
    .map(toPoint);
  const since = points[0]?.at ?? now;
  const windowMillis = Math.max(windowLimits.leastMillis, now - since);
  return assessJobLoad({ history: { since, points }, previous: since < now ? previous : undefined, windowMillis, now });
}

function toPoint({ atMillis: at, load }: TimedLoad): LoadPoint {
  const { executionId, itemsInPerSecond: itemsPerSecond, queueFill, lag, kafkaLag, slowStage } = load;
  const lagMillis = lag.kind === "Measured" ? lag.millis : undefined;
  return { at, executionId, itemsPerSecond, queueFill, lagMillis, kafkaLag, slowStage };
}

export function toBacklog(state: string | undefined): Backlog | undefined {
  return (["FallingBehind", "CatchingUp", "BackPressured"] as const).find((each) => each === state);
}
