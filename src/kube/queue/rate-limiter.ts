import { exponentialDelay } from "../../lib/backoff.ts";
import type { Clock } from "../clock.ts";

/** Computes how long a key waits after consecutive failures. */
export interface RateLimiter {
  /**
   * Records a failure.
   * @returns the delay in milliseconds.
   */
  failed(key: string): number;
  forget(key: string): void;
}

export interface RateLimiterOptions {
  readonly baseMillis?: number;
  readonly maxMillis?: number;
  readonly clock?: Clock;
}

const defaults = { baseMillis: 50, maxMillis: 120_000 };

/** The delay doubles from `baseMillis` up to `maxMillis`. Up to 25% jitter spreads out keys that failed together. */
export function createRateLimiter(options: RateLimiterOptions = {}): RateLimiter {
  const { baseMillis, maxMillis } = { ...defaults, ...options };
  const random = options.clock?.random ?? Math.random;
  const failures = new Map<string, number>();
  return {
    failed(key) {
      const before = failures.get(key) ?? 0;
      failures.set(key, before + 1);
      const wait = exponentialDelay(baseMillis, before, maxMillis);
      return wait * (1 - 0.25 * random());
    },
    forget: (key) => void failures.delete(key),
  };
}
