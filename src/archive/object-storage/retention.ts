import type { StoredGeneration } from "./bucket-generations-and-owner.ts";
import { writerOf } from "./find-second-writer.ts";

export interface Retention {
  /** The number of complete generations to keep, at least 1. */
  readonly keep?: number;
  /** Complete generations that are older than this many days are removed. */
  readonly days?: number;
  /**
   * The nonce of the generation that the operator has recorded as good. It is kept, because a newer one may come from a
   * cluster that had just lost part of its data.
   */
  readonly noted?: string;
  /** The nonces of the backups that a user has asked to restore, which are never deleted. */
  readonly pinned?: readonly string[];
  /** The nonces of the backups that displace no other. They stay as long as an older one does. */
  readonly uncounted?: readonly string[];
  /** The nonces of the backups that only their age removes. */
  readonly unlimited?: readonly string[];
}

const dayMillis = 24 * 60 * 60 * 1_000;
/** An unfinished upload counts as abandoned after this time. A more recent one may still be in progress. */
export const abandonedAfterMillis = dayMillis;

/**
 * Returns the generations to remove, all of which are older than every retained one. Only complete generations count
 * toward the limits, and the newest of them is kept regardless of age. A damaged or interrupted generation therefore
 * never displaces another, and nothing is removed unless a complete one exists. Without limits, only interrupted
 * generations are removed.
 * Generations of an earlier JetCluster with the same name are neither counted nor removed. Otherwise a cluster that was
 * recreated empty, after the loss of its namespace or Kubernetes cluster, would displace the only remaining copies of
 * its data.
 * @param all sorted newest first
 * @param uploaded the nonce of the generation that was just uploaded. It is always kept, because the clock that dated
 * the others may be ahead.
 */
export function supersededGenerations(
  all: readonly StoredGeneration[],
  { keep, days, noted, pinned, uncounted, unlimited }: Retention,
  now: number,
  uploaded?: string,
): StoredGeneration[] {
  const currentUid = writerOf(all.find(({ nonce }) => nonce === uploaded));
  const generations = all.filter((each) => currentUid === undefined || (writerOf(each) ?? currentUid) === currentUid);
  const isBounded = keep !== undefined || days !== undefined;
  const ageMillis = ({ createdAt }: StoredGeneration) => now - createdAt.getTime();
  const counted = generations.filter(({ nonce }) => !uncounted?.includes(nonce));
  const ageless = keptDespiteAge(counted, noted);
  const isRetained = (generation: StoredGeneration, index: number) =>
    index < (keep ?? Infinity) && (index < ageless || ageMillis(generation) <= (days ?? Infinity) * dayMillis);
  const oldest = counted
    .filter(({ content }) => content.kind === "complete")
    .filter(isRetained)
    .at(-1);
  if (!oldest) return [];
  const isRemovable = (generation: StoredGeneration) =>
    generation.content.kind === "interrupted" ? ageMillis(generation) > abandonedAfterMillis : isBounded;
  return generations
    .slice(generations.indexOf(oldest) + 1)
    .filter(({ nonce }) => nonce !== uploaded && nonce !== noted && !pinned?.includes(nonce))
    .filter((each) => !unlimited?.includes(each.nonce) || ageMillis(each) > (days ?? Infinity) * dayMillis)
    .filter(isRemovable);
}

/**
 * Returns how many of the newest backups are kept however old they are. `noted` normally protects the previous backup,
 * but after a stop it names the stop's archive, which is not among the backups.
 */
export function keptDespiteAge(backups: readonly { readonly nonce: string }[], noted: string | undefined): number {
  return noted === undefined || backups.some(({ nonce }) => nonce === noted) ? 1 : 2;
}

/**
 * Returns the nonces of the requested backups that default ones must not displace. A requested backup counts only its own kind.
 * @param backups sorted newest first, beginning with the one that is being added
 */
export function keptDespiteDefaults(
  backups: readonly { readonly nonce: string; readonly isDefault: boolean }[],
  keep: number | undefined,
): string[] {
  if (!backups.some(({ isDefault }) => isDefault)) return [];
  const requested = backups.filter(({ isDefault }) => !isDefault).map(({ nonce }) => nonce);
  return backups[0]?.isDefault ? requested : requested.slice(0, keep);
}

/** Returns this JetCluster's archives of stops that are too old, and the uploads that a start has interrupted for good. */
export function expiredStops(
  stops: readonly StoredGeneration[],
  { days = Infinity, noted, pinned }: Retention,
  now: number,
  uid: string,
): StoredGeneration[] {
  return stops.filter((stop) => {
    const ageMillis = now - stop.createdAt.getTime();
    if (stop.content.kind === "interrupted") return ageMillis > abandonedAfterMillis;
    return (
      writerOf(stop) === uid && ageMillis > days * dayMillis && stop.nonce !== noted && !pinned?.includes(stop.nonce)
    );
  });
}
