import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { isInCurrentBucket } from "../../jetcluster/core/messages/lost-volume-advice.ts";
import type { FoundCopy } from "./run-backup-listing-job.ts";

/**
 * Reports that the bucket no longer has the copy that the status names. The operator does not notice that by itself.
 * @param found a listing that includes the cluster's own bucket, and that was made after the cluster was read
 */
export function describeMissingCopy(cluster: JetCluster, found: readonly FoundCopy[]): string[] {
  const { backupInBucket } = cluster.status ?? {};
  if (!backupInBucket || !isInCurrentBucket(cluster, backupInBucket.location)) return [];
  const { location, copiedSince } = backupInBucket;
  const inBucket = found.filter(({ place }) => place === "bucket");
  if (inBucket.some(({ nonce }) => location.includes(nonce))) return [];
  // Retention may have removed the copy in favor of one that the status does not name yet.
  if (inBucket.some(({ content }) => content && Date.parse(content.time) > Date.parse(copiedSince))) return [];
  return [
    `The bucket no longer has ${location}, which status.backupInBucket names. ` +
      "Check whether a lifecycle rule has deleted it, and make a new backup.",
  ];
}
