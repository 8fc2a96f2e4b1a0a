/** What the marker entries, of which each partition has one, show about lost data. */

import type { Ledger } from "../../ledger/ledger.ts";

export interface CountedMarkers {
  readonly kind: "Counted";
  readonly partitions: number;
  /** These markers are stored like job state: with `spec.backupCount` backups, and not merged after a split. */
  readonly missingInMap: number;
  /** These have one backup and are merged, like users' data by default. Undefined if the cluster has none. */
  readonly missingInMultiMap: number | undefined;
}

export type MarkerFacts =
  | { readonly kind: "Written"; readonly markers: NonNullable<Ledger["markers"]> }
  | CountedMarkers
  /** Markers are missing, but members that rejoined after a split may still be merging theirs. */
  | { readonly kind: "Unconfirmed" }
  | { readonly kind: "Failed"; readonly reason: string };

export function areMarkersMissing(count: Omit<CountedMarkers, "kind">): boolean {
  return count.missingInMap > 0 || (count.missingInMultiMap ?? 0) > 0;
}
