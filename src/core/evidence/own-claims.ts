import { keepsStateOnMemberVolumes, usesArchive } from "../../api/lossless-restart.ts";
import type { Ledger } from "../ledger.ts";
import type { ArchiveFacts } from "./archive.ts";
import { isOfThisCluster } from "./memory.ts";
import type { ClaimFacts, Observation } from "./observation.ts";

export type AnyClaim = ClaimFacts | NonNullable<ArchiveFacts["claim"]>;

/**
 * Returns whether the archive PVC holds an archive that this cluster was not restored from, such as one with another
 * cluster name or from an earlier JetCluster. Only the PVC records that archive, and new archives would displace it. A
 * PVC without an archive may be used by whichever JetCluster has its name.
 */
export function isForeignArchive(observation: Observation): boolean {
  const claim = observation.archive?.claim;
  const { archive, uid } = claim?.stamp ?? {};
  if (!claim || !archive || uid === observation.cluster.metadata.uid) return false;
  if (!isOfThisCluster(claim, observation)) return true;
  const ledger = ledgerIn(observation);
  // A cluster that was restored from the archive continues its generation numbers.
  return ledger !== undefined && (ledger.archive?.generation ?? 0) < archive.generation;
}

/**
 * Returns the PVCs whose stamp, owner and size this JetCluster may write. Without a ledger, these are only the PVCs
 * that it has stamped itself. An archive PVC that it stamped is included even after the mode has changed, so that the
 * stamp does not go stale.
 */
export function ownClaims(observation: Observation): readonly AnyClaim[] {
  const { cluster, archive, claims, statefulSet } = observation;
  // A newer operator's stamps may have fields that this version cannot read and would drop.
  if (statefulSet?.ledger.kind === "tooNew") return [];
  const isAtWork = ledgerIn(observation) !== undefined;
  const isStamped = ({ stamp }: AnyClaim) => stamp?.uid === cluster.metadata.uid;
  const mounts = isAtWork && keepsStateOnMemberVolumes(observation);
  const isFree = (claim: AnyClaim) => mounts && (!claim.stamp || isOfThisCluster(claim, observation));
  const ofMembers = claims.filter((claim) => isStamped(claim) || isFree(claim));
  const takesArchives = isAtWork && usesArchive(observation) && !isForeignArchive(observation);
  const ofArchives = archive?.claim && (isStamped(archive.claim) || takesArchives) ? [archive.claim] : [];
  return [...ofMembers, ...ofArchives].filter((claim) => !claim.deleting);
}

function ledgerIn({ statefulSet }: Observation): Ledger | undefined {
  return statefulSet?.ledger.kind === "ledger" ? statefulSet.ledger.ledger : undefined;
}
