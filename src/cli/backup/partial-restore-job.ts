/** Builds the Job that restores one map or job. The operator finds it by its name, and coordinates its own work with it. */

import type { V1CronJob, V1Job } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import {
  annotation,
  archiveContainerName,
  childNames,
  jetClusterKind,
  label,
  managedBy,
} from "../../api/jetcluster/labels-annotations-and-names.ts";
import { namedSnapshot } from "../../api/jetjob/snapshot-request.ts";
import { fullBackupId, type RestoreRequest } from "../../jetcluster/core/model/archive/restore-request-annotation.ts";
import type { RestoredPart } from "./parse-restored-part.ts";
import { jobForCopy } from "./run-backup-listing-job.ts";

/** A snapshot's name has the full ID, because the numbers of two clusters' backups overlap. */
export function targetName({ kind, as }: RestoredPart, copy: RestoreRequest): string {
  return kind === "map" ? as : namedSnapshot(as, fullBackupId(copy));
}

/**
 * @param clusterId Used while the CronJob lacks the cluster ID, as it does during an operation or after a loss.
 * @returns undefined without a cluster ID
 */
export function partialRestoreJob(
  cluster: JetCluster,
  cronJob: V1CronJob,
  copy: RestoreRequest,
  part: RestoredPart,
  clusterId?: string,
): V1Job | undefined {
  const { initContainers = [], containers = [] } = cronJob.spec?.jobTemplate.spec?.template.spec ?? {};
  const backupArguments =
    [...initContainers, ...containers].find(({ name }) => name === archiveContainerName)?.args ?? [];
  const connection = backupArguments.filter((argument) => /^--(cluster-name|cluster-id|members-of)=/.test(argument));
  if (!connection.some((argument) => argument.startsWith("--cluster-id="))) {
    if (clusterId === undefined) return undefined;
    connection.push(`--cluster-id=${clusterId}`);
  }
  // Kubernetes expands $(NAME) in arguments unless the dollar sign is doubled.
  const names = [`--name=${part.name}`, `--target=${targetName(part, copy)}`].map((each) =>
    each.replaceAll("$", () => "$$"),
  );
  const args = ["restore-one", ...connection, `--part=${part.kind}`, ...names, ...part.flags];
  const { metadata, spec, ...job } = jobForCopy(cluster, cronJob, copy, { name: archiveContainerName, args });
  const { name, uid } = cluster.metadata;
  const watched = { [label.managedBy]: managedBy };
  const pod = spec?.template.metadata;
  return {
    ...job,
    metadata: {
      name: childNames(name).partialRestoreJob,
      labels: { ...metadata?.labels, ...watched },
      annotations: { [annotation.restore]: fullBackupId(copy) },
      ownerReferences: [
        { apiVersion: jetClusterKind.apiVersion, kind: jetClusterKind.kind, name, uid, controller: true },
      ],
    },
    spec: {
      // The Job has no time to live, because a failed one must stay until the user has seen it.
      backoffLimit: 0,
      activeDeadlineSeconds: cluster.spec.losslessRestart.archive.deadlineSeconds,
      template: { ...spec?.template, metadata: { ...pod, labels: { ...pod?.labels, ...watched } } },
    },
  };
}
