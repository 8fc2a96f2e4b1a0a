/** Spaces out automatic scale-ups whose pods find no room, because JetJobs wait during each attempt. */

import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { ClusterContext } from "../model/cluster-context.ts";

type Backoff = NonNullable<Ledger["scaleUpBackoff"]>;

const firstPauseMillis = 30 * 60_000;
const longestPauseMillis = 8 * 3_600_000;

export function activeBackoff({ ledger, now }: ClusterContext): Backoff | undefined {
  const backoff = ledger?.scaleUpBackoff;
  return backoff && now < Date.parse(backoff.until) ? backoff : undefined;
}

/** The pause doubles with each failure, unless the previous pause ended long ago. */
export function nextBackoff({ ledger, now }: ClusterContext): Backoff {
  const last = ledger?.scaleUpBackoff;
  const earlier = last && now - Date.parse(last.until) < longestPauseMillis ? last.failures : 0;
  const pause = Math.min(longestPauseMillis, firstPauseMillis * 2 ** earlier);
  return { until: toApiTimestamp(now + pause), failures: earlier + 1 };
}
