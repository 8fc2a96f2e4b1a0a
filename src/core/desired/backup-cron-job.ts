import type { V1CronJob, V1CronJobSpec, V1PodFailurePolicyRule } from "@kubernetes/client-node";
import { annotation, archiveContainerName, childNames, port, uploadContainerName } from "../../api/names.ts";
import { kubernetesSchedule } from "../evidence/cron.ts";
import { type ArchiveStep, archiveDirectory, archivePod, backupDirectory } from "./archive-pod.ts";
import type { BackupSource, DesiredContext } from "./context.ts";
import { hashOf } from "./hash.ts";
import { memberService } from "./join.ts";
import { childMetadata } from "./metadata.ts";
import { storageArguments } from "./object-storage.ts";
import { podAdmission } from "./pod-admission.ts";
import { numberOf } from "./quantity.ts";
import { pinArguments } from "./requested-restore.ts";

/** February 30, which never occurs. Kubernetes requires a schedule even for a CronJob that is only started manually. */
const never = "0 0 30 2 *";
/** A backup fails when members join or leave. Kubernetes then retries it after 10 s, 20 s and so on. */
const retries = 5;

/** The highest rate limit that the archive program accepts. No backup copies this much in a second. */
const mostBytes = 999_999_999;

/**
 * Builds the CronJob that backs up the running cluster. Kubernetes handles the schedule and the retries. Users can
 * start an additional backup with `kubectl create job --from=cronjob/NAME-backup`.
 */
export function backupCronJob(context: DesiredContext, source: BackupSource): V1CronJob {
  const { metadata, spec } = context.cluster;
  const own = childMetadata(context, childNames(metadata.name).backupCronJob);
  // Include the user's labels, because a Job queueing system selects its Jobs by label.
  const labels = { ...podAdmission(spec).labels, ...own.labels };
  const cronJob = cronJobSpec(context, source, labels);
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    // Drift detection compares only the fields that the operator sets, so without the hash a removed node selector
    // would stay.
    metadata: { ...own, labels, annotations: { [annotation.backupHash]: hashOf(cronJob) } },
    spec: cronJob,
  };
}

function cronJobSpec(context: DesiredContext, source: BackupSource, labels: Record<string, string>): V1CronJobSpec {
  const { spec } = context.cluster;
  const { schedule, timeZone = "UTC" } = spec.backup ?? {};
  const steps = stepsOf(context, source);
  return {
    schedule: schedule === undefined ? never : kubernetesSchedule(schedule),
    timeZone,
    suspend: schedule === undefined || source.clusterId === undefined,
    concurrencyPolicy: "Forbid",
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
    jobTemplate: {
      metadata: { labels },
      spec: {
        backoffLimit: retries,
        podFailurePolicy: { rules: [retryAfterDisruption, ...lasting(steps)] },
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
 * Fails the Job at once for errors that a retry cannot fix: invalid arguments, and a bucket that rejects requests. The
 * archive program itself retries when the bucket is temporarily unavailable.
 */
function lasting(steps: readonly ArchiveStep[]): V1PodFailurePolicyRule[] {
  return steps.map(({ name, storage }) => ({
    action: "FailJob",
    onExitCodes: { containerName: name, operator: "In", values: storage ? [1, 2] : [2] },
  }));
}

function stepsOf(context: DesiredContext, source: BackupSource): [...ArchiveStep[], ArchiveStep] {
  const copy = { name: archiveContainerName, args: argumentsOf(context, source) };
  const { to } = context.cluster.spec.backup ?? {};
  // Without a cluster ID, the cluster may be empty or partly restored, so skip the upload. A manual backup of it would
  // become the newest one in the bucket, and a new cluster would start from it.
  if (!to || source.clusterId === undefined) return [copy];
  const args = [
    "upload",
    ...storageArguments(context, to.s3, "spec.backup.to.s3"),
    `--directory=${backupDirectory}`,
    ...retentionOf(context, source),
  ];
  return [copy, { name: uploadContainerName, args, storage: to.s3 }];
}

/** Returns the retention arguments, which are the same for the volume and the bucket. */
function retentionOf(context: DesiredContext, { noted }: BackupSource): string[] {
  const { keep = 1, keepDays } = context.cluster.spec.backup ?? {};
  return [
    `--keep=${keep}`,
    ...(keepDays === undefined ? [] : [`--keep-days=${keepDays}`]),
    ...(noted === undefined ? [] : [`--noted=${noted}`]),
    ...pinArguments(context),
  ];
}

function argumentsOf(context: DesiredContext, source: BackupSource): string[] {
  const { clusterName, mapStores, clusterId } = source;
  const { metadata, spec } = context.cluster;
  const { bytesPerSecond } = spec.backup ?? {};
  const bytes = numberOf(String(bytesPerSecond ?? ""));
  return [
    "backup",
    `--directory=${archiveDirectory}`,
    `--namespace=${metadata.namespace}`,
    `--name=${metadata.name}`,
    `--uid=${metadata.uid}`,
    `--health-port=${port.archiveHealth}`,
    `--cluster-name=${clusterName}`,
    `--map-stores=${JSON.stringify(mapStores)}`,
    // Resolve the members when the backup runs, because they may have been replaced since the CronJob was written.
    `--members-of=${memberService(context)}:${port.member}`,
    ...retentionOf(context, source),
    ...(clusterId === undefined ? [] : [`--cluster-id=${clusterId}`]),
    ...(bytes === undefined ? [] : [`--bytes-per-second=${Math.min(mostBytes, Math.round(bytes))}`]),
    ...spec.losslessRestart.archive.maps.exclude.map((name) => `--exclude=${name}`),
    ...(spec.losslessRestart.archive.maps.include ?? []).map((name) => `--include=${name}`),
    ...(source.declared ? [`--declared=${JSON.stringify(source.declared)}`] : []),
  ];
}
