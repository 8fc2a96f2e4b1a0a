import type { StoredGeneration } from "./stored-generations.ts";

export interface Retention {
  /** So many good generations stay. */
  readonly keep?: number;
  /** Good generations that are older go. */
  readonly days?: number;
  /** Nonce of the one that the operator has noted as good, which stays: a newer one may be of a cluster that had just lost a part. */
  readonly noted?: string;
  /** Nonce of the backup that a user has asked to restore, which is never deleted. */
  readonly pinned?: string;
}

const dayMillis = 24 * 60 * 60 * 1_000;
/** What came later may belong to an upload that is under way. */
export const abandonedMillis = dayMillis;

/**
 * What is older than all that stay. Only good generations count, and the newest of them stays however old it is: so what is damaged or was
 * interrupted makes nothing else go, and without a good one nothing goes at all. Where nothing bounds them only interrupted ones go.
 *
 * Those of an earlier JetCluster of the same name neither count nor go: one that was made again empty, after its namespace or its Kubernetes
 * was lost, would push out all that is left of it.
 * @param all newest first
 * @param uploaded nonce of the one that was just brought, which stays: the clock that dated the others may be ahead
 */
export function superseded(
  all: readonly StoredGeneration[],
  { keep, days, noted, pinned }: Retention,
  now: number,
  uploaded?: string,
): StoredGeneration[] {
  const own = uidOf(all.find(({ nonce }) => nonce === uploaded));
  const generations = all.filter((each) => own === undefined || (uidOf(each) ?? own) === own);
  const isBounded = keep !== undefined || days !== undefined;
  const ageOf = ({ madeAt }: StoredGeneration) => now - madeAt.getTime();
  const stays = (generation: StoredGeneration, index: number) =>
    index === 0 || (index < (keep ?? Infinity) && ageOf(generation) <= (days ?? Infinity) * dayMillis);
  const oldest = generations
    .filter(({ content }) => content.kind === "complete")
    .filter(stays)
    .at(-1);
  if (!oldest) return [];
  const goes = (generation: StoredGeneration) =>
    generation.content.kind === "interrupted" ? ageOf(generation) > abandonedMillis : isBounded;
  return generations
    .slice(generations.indexOf(oldest) + 1)
    .filter(({ nonce }) => nonce !== uploaded && nonce !== noted && nonce !== pinned)
    .filter(goes);
}

function uidOf(generation: StoredGeneration | undefined): string | undefined {
  return generation?.content.kind === "complete" ? generation.content.manifest.cluster.uid : undefined;
}
