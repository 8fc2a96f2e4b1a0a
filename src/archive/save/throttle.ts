import { setTimeout as pause } from "node:timers/promises";

/**
 * Accounts for copied bytes, and resolves when the rate limit allows the next bytes to be copied.
 * @throws the signal's reason if it is aborted
 */
export type Throttle = (copied: number, signal: AbortSignal) => Promise<void>;

/** Limits the combined rate of all streams. Idle time does not build up credit for a later burst. */
export function createThrottle(bytesPerSecond: number): Throttle {
  let nextAllowedAt = 0;
  return async (copied, signal) => {
    const now = performance.now();
    nextAllowedAt = Math.max(nextAllowedAt, now) + (1_000 * copied) / bytesPerSecond;
    await pause(nextAllowedAt - now, undefined, { signal }).catch(() => signal.throwIfAborted());
  };
}
