/** Returns the delay before a retry. It starts at `firstMillis` and doubles with each earlier retry, up to `maxMillis`. */
export function exponentialDelay(firstMillis: number, earlierRetries: number, maxMillis: number): number {
  return Math.min(maxMillis, firstMillis * 2 ** Math.min(earlierRetries, 30));
}
