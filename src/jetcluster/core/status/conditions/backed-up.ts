import {
  capitalizeSentence,
  describeRemedies,
  describeRemedy,
  obstacleMessage,
} from "../../../../api/common/obstacle-text.ts";
import { statusLimit } from "../../../../api/common/validation-limits.ts";
import { backupSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import type { JetClusterStatus } from "../../../../api/jetcluster/jet-cluster.ts";
import { archiveContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { RefusalReason } from "../../../../api/reasons/archive-errors.ts";
import { toApiTimestamp, truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import { describeEvidence, lastGoodCopy } from "../../ledger/loss-record.ts";
import { describeUncheckedExpiry } from "../../messages/describe-dropped-data.ts";
import { describeOtherRestoreSource } from "../../messages/describe-other-restore-source.ts";
import { describeCommand, logCommand } from "../../messages/kubectl-commands.ts";
import { lostZoneAdvice } from "../../messages/lost-volume-advice.ts";
import type { ArchiveJobFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import { type DueUpload, dueUpload, isMissingFromBucket, withholdsUploads } from "../../model/archive/due-upload.ts";
import { droppedByBackup, uncheckedByBackup } from "../../model/archive/list-state-lost-by-stop.ts";
import { findLoss } from "../../model/loss/list-unresolved-losses.ts";
import { archivePodAdmitted } from "../../plan/checks/archive/archive-pod-can-start.ts";
import { backupBlocker, defaultBackupsLackVolume } from "../../plan/checks/archive/archive-volume-usable.ts";
import { backupNameFree } from "../../plan/checks/preconditions.ts";
import { backUpNow, describeRecovery, returnsOtherCopy, uploadElsewhere } from "../archive/describe-recovery.ts";
import { describeIncompleteMap } from "../archive/incomplete-map.ts";
import { describeLockedCopies } from "../archive/locked-copies.ts";
import { overdueBackup } from "../archive/overdue-backup.ts";
import { sharedPrefixAdvice } from "../archive/shared-prefix.ts";
import { describeUndoneRollback } from "../archive/undone-rollback.ts";
import { unreachableVolume } from "../archive/unreachable-volume.ts";
import type { Assessment } from "../condition-inputs.ts";
import { type ConditionResult, reporting, type StatedNotice, withNotices } from "../condition-result.ts";

const type = "BackedUp";

/** Backups continue after the interrupted restore of a map, because all other data needs them, but they lack its entries. */
export function backedUp(assessment: Assessment): ConditionResult {
  const result = withLockedCopies(assessment, assessBackups(assessment));
  const incomplete = describeIncompleteMap(assessment.context);
  if (!incomplete) return result;
  const { map, ...obstacle } = incomplete;
  const notice: StatedNotice = { code: "MapIncomplete", detail: map };
  if (result.status === "False")
    return withNotices({ ...result, message: `${result.message} ${obstacleMessage(obstacle)}` }, [notice]);
  return { type, status: "False", reason: "RestoreFailed", ...reporting(obstacle), notices: [notice] };
}

/** The newest copy can be restored, so a missing key of earlier ones does not change the status. */
function withLockedCopies({ context }: Assessment, result: ConditionResult): ConditionResult {
  const locked = describeLockedCopies(context);
  return locked ? withNotices({ ...result, message: `${result.message} ${locked}` }, [{ code: "KeyMissing" }]) : result;
}

/** Reports whether a good copy exists that is as recent as the schedule promises, and the time of that copy. */
function assessBackups(assessment: Assessment): ConditionResult {
  const blockingReason = whyBackupsImpossible(assessment);
  if (blockingReason) return { type, status: "False", ...blockingReason };
  if (defaultBackupsLackVolume(assessment.context)) {
    const message = "Backups begin when the archive's PVC gets a volume: see the condition LosslessReady.";
    return { type, status: "Unknown", reason: "NoBackupYet", message };
  }
  const { text, bucketBehind } = describeRecovery(assessment);
  const result = assessNewestBackup(assessment, text);
  if (!result)
    return { type, status: "Unknown", reason: "NoBackupYet", message: describeFirstBackup(assessment.cluster) };
  if (!bucketBehind) return result;
  const isBackupAdvised = result.status === "Unknown" && bucketBehind.backUp === "Now";
  return withNotices(result, [
    ...(isBackupAdvised ? [{ code: "BackupAdvised" } as const] : []),
    { code: "BucketBehind", detail: bucketBehind.sentence },
  ]);
}

/** @returns a condition whose message has the text, or undefined if there is no backup yet and nothing has gone wrong. */
function assessNewestBackup(assessment: Assessment, newestBackupText: string): ConditionResult | undefined {
  const { ledger, cluster } = assessment;
  const { archive } = ledger ?? {};
  const failure = currentFailure(assessment) ?? earlierFailure(assessment);
  if (failure) {
    const command = "command" in failure ? ` (${failure.command})` : "";
    const advice = lostZoneAdvice(assessment.context, assessment.context.archive?.backups?.find(isBackupRunning));
    return {
      type,
      status: "False",
      reason: "LastBackupFailed",
      message: `${failure.message}${command}. ${newestBackupText}${advice ? ` ${capitalizeSentence(describeRemedy(advice))}` : ""}`,
    };
  }
  const undecided = pendingLossDecision(assessment) ?? pendingRelease(assessment);
  if (undecided) return { type, status: "False", ...undecided, message: `${undecided.message} ${newestBackupText}` };
  if (archive?.unreadable !== undefined) {
    const { name, namespace } = cluster.metadata;
    const message = `${newestBackupText} To back up now: kubectl jet backup create ${name} -n ${namespace}`;
    return { type, status: "False", reason: "ArchiveVolumeMissing", message };
  }
  const due = dueUpload(assessment.context);
  if (due?.failure)
    return {
      type,
      status: "False",
      reason: "LastBackupFailed",
      message: `${describeUploadFailure(due)} ${newestBackupText}`,
      notices: [{ code: "UploadFailed" }],
    };
  const overdue = overdueBackup(assessment);
  if (overdue) return { type, ...overdue, message: `${newestBackupText} ${overdue.message}` };
  const kept = archive && backupKept(assessment, newestBackupText);
  const obstacle = obstacleToNextBackup(assessment, kept);
  if (obstacle) return { type, ...obstacle, message: `${newestBackupText} ${obstacle.message}` };
  const reason = ledger?.inBucket && !uploadElsewhere(assessment) ? "BackupOutdated" : "NoBackupYet";
  if ((due || returnsOtherCopy(assessment)) && kept?.status !== "False")
    return { type, status: "Unknown", reason, message: newestBackupText };
  return kept;
}

/** A quota may have room again when the next backup is due, so a refusal only puts it in doubt. */
function obstacleToNextBackup(
  assessment: Assessment,
  kept: ConditionResult | undefined,
): Omit<ConditionResult, "type"> | undefined {
  if (kept?.status === "False") return undefined;
  const message = "The namespace would refuse the pod of the next backup: see the condition LosslessReady.";
  const isRefused = kept && archivePodAdmitted(assessment.context);
  return unreachableVolume(assessment) ?? (isRefused && { status: "Unknown", reason: "ArchivePodRefused", message });
}

function describeUploadFailure({ kind, failure }: DueUpload): string {
  return `The bucket could not be ${kind === "Check" ? "checked" : "updated"}, and the operator will retry: ${failure?.says}.`;
}

function describeFirstBackup(cluster: Assessment["cluster"]): string {
  const schedule = backupSchedule(cluster);
  return schedule === undefined
    ? "Backups run only on request."
    : `The first backup will run on the schedule "${schedule}".`;
}

/** Surplus backups endanger nothing, and are normal in a bucket that locks its objects. */
function backupKept(assessment: Assessment, newest: string): ConditionResult {
  const { ledger, cluster, context } = assessment;
  const { otherWriter, notRemoved } = (cluster.spec.backup?.to && ledger?.inBucket) ?? {};
  const unchecked = uncheckedByBackup(context);
  const otherSource = describeOtherRestoreSource(cluster);
  const notices = otherSource.length > 0 ? [{ code: "OtherRestoreSource" } as const] : [];
  const message = [
    newest,
    ...(unchecked.length > 0 ? [describeUncheckedExpiry(unchecked)] : []),
    ...(notRemoved ? [`The cleanup of the bucket is incomplete: ${notRemoved}.`] : []),
    ...otherSource,
  ].join(" ");
  if (!otherWriter || uploadElsewhere(assessment))
    return withNotices(lackingJournals(context, message) ?? keptUnlessOutdated(assessment, message), notices);
  const shared = `The bucket's prefix has a second writer: ${otherWriter}.`;
  return {
    type,
    status: "False",
    reason: "PrefixShared",
    message: `${shared} ${message} ${sharedPrefixAdvice(context)}`,
    notices,
  };
}

function keptUnlessOutdated(assessment: Assessment, newest: string): ConditionResult {
  if (!describeUndoneRollback(assessment.context))
    return { type, status: "True", reason: "BackupKept", message: newest };
  const message = `${newest} When you have checked the result, ${backUpNow(assessment)}.`;
  return { type, status: "Unknown", reason: "BackupOutdated", message, notices: [{ code: "BackupAdvised" }] };
}

function lackingJournals(context: Assessment["context"], newest: string): ConditionResult | undefined {
  const journals = droppedByBackup(context);
  if (journals.length === 0) return undefined;
  const message =
    `${newest} It lacks ${journals.join(", ")}, so after its restore, jobs miss the events that they had not read. ` +
    "A journal is left out if it needs too much room or time. Enlarge spec.losslessRestart.archive.storage.size, lower spec.backup.keep " +
    "or the journal's capacity, raise spec.backup.bytesPerSecond, or accept it in spec.losslessRestart.mayLose.";
  return { type, status: "False", reason: "StateNotKept", message };
}

export function backupInBucketStatus({ ledger, cluster }: Assessment): Pick<JetClusterStatus, "backupInBucket"> {
  if (!ledger?.inBucket || !cluster.spec.backup?.to) return {};
  return { backupInBucket: { copiedSince: ledger.inBucket.at, location: ledger.inBucket.location } };
}

const isBackupRunning = ({ phase }: ArchiveJobFacts) => phase === "Starting" || phase === "Ready";

/** The time allowed for scheduling the pod, mounting the volume and pulling the image. */
const backupStartTimeoutMillis = 300_000;

/**
 * Reports a backup Job that does not start. Kubernetes lets it wait until its deadline and starts no other backup
 * meanwhile.
 */
function startFailure({ context, cluster }: Assessment, backups: readonly ArchiveJobFacts[]): Failure | undefined {
  const late = backups.find(({ unstarted }) => unstarted && context.now - unstarted.since > backupStartTimeoutMillis);
  if (!late) return undefined;
  const { pod, name, unstarted } = late;
  const why = unstarted?.why ?? (pod ? "its pod may wait for a volume, a Secret or a ConfigMap" : "it has no pod");
  const ref = { namespace: cluster.metadata.namespace, name: pod?.name ?? name };
  return { message: `A backup does not start: ${why}`, command: describeCommand(pod ? "pod" : "job", ref) };
}

interface Failure {
  readonly reason?: string | undefined;
  readonly message: string;
  /** The command that shows the details. It works only while the Job exists. */
  readonly command: string;
}

function lastFinishedBackup({ context }: Assessment): ArchiveJobFacts | undefined {
  return (context.archive?.backups ?? [])
    .filter((backup) => !backup.deleting && !isBackupRunning(backup))
    .sort((x, y) => (y.endedAt ?? 0) - (x.endedAt ?? 0))[0];
}

/** Whether a later copy, or the one whose upload had failed, has since reached every place that the spec names. */
function isMadeUpFor(assessment: Assessment, failedAt: number): boolean {
  const copy = lastGoodCopy(assessment.ledger);
  if (!copy || copy.doubtful) return false;
  if (isMissingFromBucket(assessment.cluster, copy) && !withholdsUploads(assessment.context)) return false;
  const last = lastFinishedBackup(assessment);
  const isUploadRepeated = copy.location !== undefined && last?.phase === "Failed" && last.result?.nonce === copy.nonce;
  return Date.parse(copy.at) > failedAt || isUploadRepeated;
}

/** The failure of a backup Job that still exists. */
function currentFailure(assessment: Assessment): Failure | undefined {
  const backupJobs = (assessment.context.archive?.backups ?? []).filter(({ deleting }) => !deleting);
  const notStarted = startFailure(assessment, backupJobs.filter(isBackupRunning));
  if (notStarted) return notStarted;
  const stuck = backupJobs.find((backup) => isBackupRunning(backup) && backup.problem !== undefined);
  const last = lastFinishedBackup(assessment);
  const failed = stuck ?? (last?.phase === "Failed" ? last : undefined);
  if (!failed) return undefined;
  const { namespace } = assessment.cluster.metadata;
  const { name, problem = "its pod is gone", failedIn, endedAt = assessment.context.now } = failed;
  // @foreign Kubernetes
  const isInCopy = failedIn?.container === archiveContainerName && problem !== "OOMKilled";
  const reason = failed.refusal ?? (isInCopy ? "CopyFailed" : undefined);
  if (isResolvedByRestore(assessment, reason, endedAt)) return undefined;
  if (failed !== stuck && isMadeUpFor(assessment, endedAt)) return undefined;
  return {
    reason,
    message: `${failed === stuck ? "A backup is failing and is being retried" : "The last backup failed"}: ${problem}`,
    command: failedIn
      ? logCommand({ namespace, name: failedIn.pod }, failedIn.container)
      : describeCommand("job", { namespace, name }),
  };
}

/** The causes that lie in the members or their data. A restore repairs no volume, bucket or pod. */
const causesInMembers: readonly (RefusalReason | "CopyFailed")[] = [
  "ClusterChanged",
  "ClusterState",
  "CopyFailed",
  "JobRecordsIncomplete",
  "NoMembers",
  "OtherCluster",
  "SnapshotIncomplete",
];

function isResolvedByRestore({ ledger }: Assessment, reason: string | undefined, failedAt: number): boolean {
  return causesInMembers.some((cause) => cause === reason) && failedAt < Date.parse(ledger?.restored?.at ?? "");
}

/**
 * Returns the backup failure in the previous status, which is still reported after its Job is gone. Only a later copy
 * clears it, or a restore that removes its cause.
 */
function earlierFailure(assessment: Assessment): JetClusterStatus["lastBackupFailure"] {
  const { cluster, context } = assessment;
  const failure = cluster.status?.lastBackupFailure;
  if (!failure || isResolvedByRestore(assessment, failure.reason, Date.parse(failure.since))) return undefined;
  if (isMadeUpFor(assessment, Date.parse(failure.since))) return undefined;
  const succeeded = (context.archive?.backups ?? []).filter(({ phase }) => phase === "Succeeded");
  return succeeded.some(({ endedAt = 0 }) => endedAt >= Date.parse(failure.since)) ? undefined : failure;
}

export function lastBackupFailureStatus(assessment: Assessment): Pick<JetClusterStatus, "lastBackupFailure"> {
  if (!usesArchive(assessment)) return {};
  const current = currentFailure(assessment);
  const earlier = earlierFailure(assessment);
  if (!current) return earlier ? { lastBackupFailure: earlier } : {};
  const since = earlier?.since ?? toApiTimestamp(assessment.context.now);
  const message = truncateText(current.message, statusLimit.text);
  return { lastBackupFailure: { since, message, ...(current.reason && { reason: current.reason }) } };
}

type ReasonAndMessage = Pick<ConditionResult, "reason" | "message">;

function whyBackupsImpossible({ context }: Assessment): ReasonAndMessage | undefined {
  const blockingReason = backupBlocker(context) ?? backupNameFree(context);
  if (blockingReason)
    return {
      reason: blockingReason.check,
      message: `Backups cannot run: ${blockingReason.observed}. To fix this: ${describeRemedies(blockingReason)}.`,
    };
  const refused = context.rejectedRequests.find(({ object }) => object.startsWith("CronJob/"));
  if (!refused) return undefined;
  const message = `The API server does not accept ${refused.object}, which makes the backups: ${refused.message}`;
  return { reason: "ChildRefused", message };
}

function pendingRelease({ context }: Assessment): ReasonAndMessage | undefined {
  if (!withholdsUploads(context)) return undefined;
  const { namespace, name } = context.cluster.metadata;
  const message =
    "Nothing is uploaded while the jobs are on hold, because spec.backup.to is the prefix that this cluster was restored from. " +
    "If this is a drill, remove spec.backup.to or give it its own prefix. " +
    `If it replaces the original, resume its jobs, and with them its uploads (kubectl jet accept ${name} resume-jobs -n ${namespace}).`;
  return { reason: "PrefixShared", message };
}

function pendingLossDecision({ context, losses }: Assessment): ReasonAndMessage | undefined {
  const paused = (cause: string) =>
    `Automatic backups are paused until the loss is restored or acknowledged: ${cause}.`;
  if (losses.total) return { reason: "StateLost", message: paused("see StateLost") };
  if (findLoss(context, "BeforeStop")?.certain) return { reason: "StatePartlyLost", message: paused("see StateLost") };
  const partLost = losses.sinceArchive;
  if (!partLost) return undefined;
  const message = partLost.certain
    ? paused(`part of the state is lost (${describeEvidence(partLost)})`)
    : `Part of the state may be lost (${describeEvidence(partLost)}). ` +
      "Until that is resolved, new backups stay on the volume and are restored only by name.";
  return { reason: "StatePartlyLost", message };
}
