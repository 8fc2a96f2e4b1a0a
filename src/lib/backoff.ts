/**
 * Returns the delay before a retry. It starts at `firstMillis` and doubles with each earlier retry, up to `maxMillis`.
 * The exponent is capped so that the product cannot become Infinity times 0. 2^30 is far above any maximum.
 */
export function exponentialDelay(firstMillis: number, earlierRetries: number, maxMillis: number): number {
  return Math.min(maxMillis, firstMillis * 2 ** Math.min(earlierRetries, 30));
}
