/** Poll intervals that grow with a wait, so that a short wait ends promptly and a long one costs few polls. */

import type { Millis } from "../lib/millis.ts";

export interface GrowingInterval {
  readonly minMillis: Millis;
  readonly maxMillis: Millis;
  /** The interval as a share of the time waited so far. Polling prolongs a long wait by at most this share. */
  readonly share: number;
}

/** If the bounds contradict each other, the upper one applies. */
export function pollInterval({ minMillis, maxMillis, share }: GrowingInterval, waitedMillis: Millis): Millis {
  return Math.min(maxMillis, Math.max(minMillis, waitedMillis * share));
}
