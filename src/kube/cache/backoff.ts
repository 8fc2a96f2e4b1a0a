import { exponentialDelay } from "../../lib/backoff.ts";
import type { Clock } from "../clock.ts";

/**
 * Exponential backoff for one operation. The delay doubles up to a maximum, and jitter picks a value between half of it
 * and all of it.
 */
export interface Backoff {
  /** Returns the next delay in milliseconds. */
  next(): number;
  reset(): void;
}

export function createBackoff(
  clock: Clock,
  limits: { readonly firstMillis: number; readonly maxMillis: number },
): Backoff {
  let failures = 0;
  return {
    next() {
      const delay = exponentialDelay(limits.firstMillis, failures, limits.maxMillis);
      failures += 1;
      return delay * (0.5 + 0.5 * clock.random());
    },
    reset() {
      failures = 0;
    },
  };
}
