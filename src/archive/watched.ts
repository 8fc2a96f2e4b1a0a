import { setTimeout as pause } from "node:timers/promises";
import { inParallel } from "./parallel.ts";

export interface Watch {
  /** Throws if the work should be aborted. */
  look(): Promise<void>;
  /** The interval between checks, in milliseconds. */
  readonly every: number;
  readonly signal: AbortSignal;
}

/**
 * Runs long work and periodically checks whether it is still useful. If the work completes although a check has failed,
 * its result is still returned for the caller to judge, because its output would otherwise be left behind.
 * @throws the error of `look`, after the work has ended
 */
export async function watched<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { look, every, signal }: Watch,
): Promise<T> {
  const over = new AbortController();
  const results: T[] = [];
  const watch = async (stop: AbortSignal) => {
    const ending = AbortSignal.any([stop, over.signal]);
    while (!ending.aborted) {
      await pause(every, undefined, { signal: ending }).catch(() => {});
      if (!ending.aborted) await look().catch((error: unknown) => over.signal.aborted || Promise.reject(error));
    }
  };
  const done = async (stop: AbortSignal) => {
    results.push(await work(stop).finally(() => over.abort()));
  };
  await inParallel([done, watch], 2, signal).catch((error: unknown) => {
    if (results.length === 0) throw error;
  });
  return results[0] as T;
}
