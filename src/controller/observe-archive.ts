import type { JetCluster } from "../api/jet-cluster.ts";
import { usesArchive } from "../api/lossless-restart.ts";
import { childNames } from "../api/names.ts";
import type { ArchiveFacts, ArchiveWork } from "../core/evidence/archive.ts";
import { archiveClaimFacts, archiveWorkFacts, backupFacts } from "../core/evidence/archive-objects.ts";
import { belongsTo } from "../core/evidence/belongs-to.ts";
import type { Caches } from "./caches.ts";

/**
 * Reads the archive PVC and the Jobs that use it from the caches. Returns undefined if neither the PVC nor the archive
 * Job exists and the cluster's mode does not use an archive.
 */
export function archiveFacts(caches: Caches, cluster: JetCluster, withoutImage = false): ArchiveFacts | undefined {
  const { metadata } = cluster;
  const names = childNames(metadata.name);
  const claim = caches.persistentVolumeClaims.get(metadata.namespace, names.archiveClaim);
  const job = caches.jobs.get(metadata.namespace, names.archiveJob);
  if (!claim && !job && !usesArchive({ cluster })) return undefined;
  return {
    withoutImage,
    claim: claim && archiveClaimFacts(claim, metadata.uid),
    work:
      job && belongsTo(metadata, job) ? archiveWorkFacts(job, caches.pods.ownedBy(job.metadata?.uid ?? "")) : undefined,
    backups: backupsOf(caches, cluster),
  };
}

function backupsOf(caches: Caches, { metadata }: JetCluster): ArchiveWork[] {
  const cronJob = caches.cronJobs.get(metadata.namespace, childNames(metadata.name).backupCronJob);
  if (!cronJob || !belongsTo(metadata, cronJob)) return [];
  const jobs = caches.jobs.ownedBy(cronJob.metadata?.uid ?? "");
  return jobs.map((job) => backupFacts(job, caches.pods.ownedBy(job.metadata?.uid ?? "")));
}
