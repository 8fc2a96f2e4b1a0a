import { setTimeout as pause } from "node:timers/promises";
import { inParallel } from "./parallel.ts";

export interface WatchdogOptions {
  /** Throws if the work should be aborted. */
  check(): Promise<void>;
  /** The interval between checks, in milliseconds. */
  readonly intervalMillis: number;
  readonly signal: AbortSignal;
}

/**
 * Runs long work, calls `check` periodically, and aborts the work if a check throws. If the work completes despite a
 * failed check, its result is still returned, because the caller could otherwise neither use nor remove the output.
 * @throws the error of `check`, after the work has ended
 */
export async function withWatchdog<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { check, intervalMillis, signal }: WatchdogOptions,
): Promise<T> {
  const workFinished = new AbortController();
  const results: T[] = [];
  const watch = async (stop: AbortSignal) => {
    const stopWatching = AbortSignal.any([stop, workFinished.signal]);
    while (!stopWatching.aborted) {
      await pause(intervalMillis, undefined, { signal: stopWatching }).catch(() => {});
      if (!stopWatching.aborted)
        await check().catch((error: unknown) => workFinished.signal.aborted || Promise.reject(error));
    }
  };
  const runAndRecord = async (stop: AbortSignal) => {
    results.push(await work(stop).finally(() => workFinished.abort()));
  };
  await inParallel([runAndRecord, watch], 2, signal).catch((error: unknown) => {
    if (results.length === 0) throw error;
  });
  return results[0] as T;
}
