/** Builds the Job that restores one map or job. The operator finds it by its name, and coordinates its own work with it. */

import type { V1Job } from "@kubernetes/client-node";
import type { TaskInput } from "../../api/archive/task.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import {
  annotation,
  archiveContainerName,
  childNames,
  jetClusterKind,
  label,
  managedBy,
  port,
} from "../../api/jetcluster/labels-annotations-and-names.ts";
import { namedSnapshot } from "../../api/jetjob/snapshot-request.ts";
import { detachedSnapshotName } from "../../hazelcast/detached-snapshots.ts";
import { fullBackupId, type RestoreRequest } from "../../jetcluster/core/model/archive/restore-request-annotation.ts";
import type { BackupCronJob } from "./helper-kubernetes-job.ts";
import { jobFromBackupPod, locate } from "./job-from-backup-pod.ts";
import type { RestoredPart } from "./parse-restored-part.ts";

/** A snapshot's name has the full ID, because the numbers of two clusters' backups overlap. */
export function targetName({ kind, as, isDetached }: RestoredPart, copy: RestoreRequest): string {
  if (kind === "map") return as;
  const snapshot = namedSnapshot(as, fullBackupId(copy));
  return isDetached ? detachedSnapshotName(snapshot) : snapshot;
}

/**
 * @param currentClusterId Used while the CronJob lacks the cluster ID, as it does during an operation or after a loss.
 * @returns undefined without a cluster ID
 */
export function partialRestoreJob(
  cluster: JetCluster,
  cronJob: BackupCronJob,
  copy: RestoreRequest,
  part: RestoredPart,
  currentClusterId?: string,
): V1Job | undefined {
  const { clusterName, membersOf, encryption, clusterId = currentClusterId } = cronJob.task;
  if (clusterId === undefined) return undefined;
  const { place, storage } = locate(cluster, copy.source);
  const task: TaskInput<"restore-one"> = {
    kind: "restore-one",
    ...{ place, generation: copy.number, nonce: copy.nonce, digest: copy.digest, encryption },
    ...{ clusterName, membersOf, clusterId, beginPort: port.archiveHealth },
    ...{ part: part.kind, name: part.name, target: targetName(part, copy) },
    ...{ replace: part.replace, allowSideEffects: part.allowSideEffects },
  };
  const { deadlineSeconds } = cluster.spec.losslessRestart.archive;
  const step = { name: archiveContainerName, task, storage };
  const { metadata, spec, ...job } = jobFromBackupPod(cluster, cronJob, [step], deadlineSeconds);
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
      activeDeadlineSeconds: deadlineSeconds,
      template: { ...spec?.template, metadata: { ...pod, labels: { ...pod?.labels, ...watched } } },
    },
  };
}
