import type { V1CronJob, V1CronJobSpec, V1PodFailurePolicyRule } from "@kubernetes/client-node";
import type { TaskInput } from "../../../../api/archive/task.ts";
import { backupSchedule, usesDefaultSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import {
  annotation,
  archiveContainerName,
  childNames,
  port,
  uploadContainerName,
} from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { defaultKeep } from "../../../../api/jetcluster/spec/backup.ts";
import { storageOf } from "../../../../api/jetcluster/spec/object-storage.ts";
import { kubernetesSchedule } from "../../../../lib/cron.ts";
import { contentHash } from "../../../../lib/hash.ts";
import type { BackupSource, DesiredContext } from "../desired-state-inputs.ts";
import { discoveryDnsName } from "../engine-config/member-discovery-config.ts";
import { childMetadata } from "../labels-annotations-and-owner.ts";
import { podAdmission } from "../pod/shared-scheduling-and-security.ts";
import { type ArchiveStep, archivePod, backupDirectory } from "./archive-pod.ts";
import { bucketSettings } from "./bucket-settings-and-mounts.ts";
import { encryptionFields } from "./encryption-keys.ts";
import { rateLimit, saving, uploading } from "./fields-from-spec.ts";

/** February 30, which never occurs. Kubernetes requires a schedule even for a CronJob that is only started manually. */
const neverSchedule = "0 0 30 2 *";
/** A backup fails when members join or leave. Kubernetes then retries it after 10 s, 20 s and so on. */
const retries = 5;

/**
 * Builds the CronJob that backs up the running cluster. Kubernetes handles the schedule and the retries. Users can
 * start an additional backup with `kubectl create job --from=cronjob/NAME-backup`.
 */
export function backupCronJob(context: DesiredContext, source: BackupSource): V1CronJob {
  const { metadata, spec } = context.cluster;
  const baseMetadata = childMetadata(context, childNames(metadata.name).backupCronJob);
  // Include the user's labels, because a Job queueing system selects its Jobs by label.
  const labels = { ...podAdmission(spec).labels, ...baseMetadata.labels };
  const cronJob = cronJobSpec(context, source, labels);
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    // Drift detection compares only the fields that the operator sets, so without the hash a removed node selector
    // would stay.
    metadata: { ...baseMetadata, labels, annotations: { [annotation.backupHash]: contentHash(cronJob) } },
    spec: cronJob,
  };
}

function cronJobSpec(context: DesiredContext, source: BackupSource, labels: Record<string, string>): V1CronJobSpec {
  const { spec } = context.cluster;
  const schedule = backupSchedule(context.cluster);
  const steps = backupSteps(context, source);
  return {
    schedule: schedule === undefined ? neverSchedule : kubernetesSchedule(schedule),
    timeZone: spec.backup?.timeZone ?? "UTC",
    suspend: schedule === undefined || source.clusterId === undefined || source.lacksVolume === true,
    concurrencyPolicy: "Forbid",
    // The operator caches each finished Job and its pod, and most clusters have the default.
    successfulJobsHistoryLimit: usesDefaultSchedule(context.cluster) ? 1 : 3,
    failedJobsHistoryLimit: 1,
    jobTemplate: {
      metadata: { labels },
      spec: {
        backoffLimit: retries,
        podFailurePolicy: { rules: [retryAfterDisruption, ...permanentFailureRules(steps)] },
        activeDeadlineSeconds: spec.losslessRestart.archive.deadlineSeconds,
        template: archivePod(context, ...steps),
      },
    },
  };
}

/**
 * A drain or preemption is not a fault of the backup, so it neither fails the Job nor counts as an attempt. This rule
 * must come first, because the first matching rule wins.
 */
const retryAfterDisruption: V1PodFailurePolicyRule = {
  action: "Ignore",
  onPodConditions: [{ type: "DisruptionTarget", status: "True" }],
};

/**
 * Fails the Job at once for errors that a retry cannot fix: invalid arguments, data that is too large to read, and a
 * bucket that rejects requests. The archive program itself retries when the bucket is temporarily unavailable.
 */
function permanentFailureRules(steps: readonly ArchiveStep[]): V1PodFailurePolicyRule[] {
  return steps.map(({ name, storage }) => ({
    action: "FailJob",
    onExitCodes: { containerName: name, operator: "In", values: storage ? [1, 2] : [2] },
  }));
}

function backupSteps(context: DesiredContext, source: BackupSource): [...ArchiveStep[], ArchiveStep] {
  const copy = { name: archiveContainerName, task: backupTask(context, source) };
  const storage = storageOf(context.cluster.spec.backup?.to);
  // Without a cluster ID, the cluster may be empty or partly restored, so skip the upload. An incomplete backup would
  // become the newest one in the bucket, and a new cluster would start from it.
  if (!storage || source.clusterId === undefined || source.staysOnVolume) return [copy];
  const task = {
    kind: "upload",
    ...uploading(context, bucketSettings(context.cluster, storage)),
    ...retention(context, source),
    ...encryptionFields(context.cluster),
    directory: backupDirectory,
    takeOver: source.takeOver,
    incompleteMaps: source.incompleteMaps,
  } as const;
  return [copy, { name: uploadContainerName, task, storage }];
}

/** The retention is the same for the volume and the bucket. */
function retention({ cluster }: DesiredContext, { noted }: BackupSource) {
  const { keep = defaultKeep, keepDays } = cluster.spec.backup ?? {};
  return { keep, keepDays, noted };
}

/** The deadline must also suffice for the retries and the upload. */
function giveWayMillis({ cluster }: DesiredContext): number {
  return 1_000 * Math.min(300, Math.floor(cluster.spec.losslessRestart.archive.deadlineSeconds / 12));
}

function backupTask(context: DesiredContext, source: BackupSource): TaskInput<"backup"> {
  const { clusterName, clusterId, mapStores, declared, held, notedAt, doubtful } = source;
  return {
    kind: "backup",
    ...saving(context),
    ...retention(context, source),
    ...rateLimit(context),
    ...{ clusterName, clusterId, mapStores, declared, held, notedAt, doubtful },
    // Resolve the members when the backup runs, because they may have been replaced since the CronJob was written.
    membersOf: { name: discoveryDnsName(context), port: port.member },
    ...(usesDefaultSchedule(context.cluster) && { default: true, giveWayMillis: giveWayMillis(context) }),
  };
}
