import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { IndexFunction } from "../../../kube/cache/store.ts";
import { controllerOf } from "../../../kube/resource-types.ts";

import type { ArchiveFacts } from "../../core/model/archive/archive-pvc-and-job-types.ts";
import { partialRestoreFacts } from "../../core/model/archive/partial-restore.ts";
import { archiveClaimFacts, archiveJobFacts, backupFacts } from "../../core/model/archive/read-archive-pvc-and-jobs.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import type { Caches } from "../informer-caches.ts";

/**
 * Reads the archive PVC and the Jobs that use it from the caches. Returns undefined if neither the PVC nor the archive
 * Job exists and the cluster's lossless restart mode does not use an archive.
 */
export function archiveFacts(caches: Caches, cluster: JetCluster, withoutImage = false): ArchiveFacts | undefined {
  const { metadata } = cluster;
  const names = childNames(metadata.name);
  const claim = caches.persistentVolumeClaims.get(metadata.namespace, names.archiveClaim);
  const job = caches.jobs.get(metadata.namespace, names.archiveJob);
  if (!claim && !job && !usesArchive({ cluster })) return undefined;
  const restore = caches.jobs.get(metadata.namespace, names.partialRestoreJob);
  return {
    withoutImage,
    claim: claim && archiveClaimFacts(claim, metadata.uid),
    work:
      job && belongsTo(metadata, job) ? archiveJobFacts(job, caches.pods.ownedBy(job.metadata?.uid ?? "")) : undefined,
    ...(restore &&
      belongsTo(metadata, restore) && {
        partialRestore: partialRestoreFacts(restore, caches.pods.ownedBy(restore.metadata?.uid ?? "")),
      }),
    ...observeBackups(caches, cluster),
  };
}

/**
 * In most kubectl versions, `kubectl create job --from=cronjob/NAME` sets the CronJob as an owner but not as the
 * controller, so `ownedBy` would miss such a Job.
 */
const byOwningCronJob: IndexFunction = (job) =>
  (controllerOf(job) ?? job.metadata.ownerReferences?.find(({ kind }) => kind === "CronJob"))?.uid;

function observeBackups(caches: Caches, { metadata }: JetCluster): Pick<ArchiveFacts, "backups" | "scheduledSince"> {
  const cronJob = caches.cronJobs.get(metadata.namespace, childNames(metadata.name).backupCronJob);
  if (!cronJob || !belongsTo(metadata, cronJob)) return { backups: [] };
  const jobs = caches.jobs.byIndex(byOwningCronJob, cronJob.metadata?.uid ?? "");
  return {
    backups: jobs.map((job) => backupFacts(job, caches.pods.ownedBy(job.metadata?.uid ?? ""))),
    scheduledSince: new Date(cronJob.metadata?.creationTimestamp ?? 0).getTime(),
  };
}
