/** Limits how long a controller may leave out status writes that the next reconcile would replace at once. */

import type { Millis } from "../lib/millis.ts";

export interface StatusDelayState {
  /** Since when the published status has been out of date. */
  statusDelayedSince?: Millis | undefined;
}

/**
 * Records that the published status is out of date.
 * @returns how much longer it may stay so. A jump of the clock in either direction counts as elapsed time.
 */
export function delayStatus(state: StatusDelayState, now: Millis, maxMillis: Millis): Millis {
  state.statusDelayedSince ??= now;
  return Math.max(0, maxMillis - Math.abs(now - state.statusDelayedSince));
}

/** Records that the published status is current, so that the next change gets a full delay. */
export function endStatusDelay(state: StatusDelayState): void {
  state.statusDelayedSince = undefined;
}
