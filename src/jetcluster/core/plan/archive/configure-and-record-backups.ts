/** Provides the settings for the backup CronJob, and records its newest good backup in the ledger. */

import type { ArchiveResult } from "../../../../api/archive/result.ts";
import { backupSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import { mapStoresFromSpec } from "../../../../api/jetcluster/maps/detect-map-stores.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { storageOf } from "../../../../api/jetcluster/spec/object-storage.ts";
import { longestPauseSeconds } from "../../../../lib/cron.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import type { BackupSource } from "../../desired/desired-state-inputs.ts";
import { retained } from "../../ledger/archive-record-schema.ts";
import { isLossRecorded, type Ledger, suspendedJobs } from "../../ledger/ledger.ts";
import { type Evidence, lastGoodCopy, totalLoss } from "../../ledger/loss-record.ts";
import { isMapIncomplete } from "../../ledger/map-restore-record.ts";
import { recordArchive } from "../../ledger/stop-transitions.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import type { ArchiveJobFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import { toArchiveRecord } from "../../model/archive/build-archive-record.ts";
import { currentMapRestores, mapRestoreSources } from "../../model/archive/current-map-restores.ts";
import { toIncompleteMap, withholdsUploads } from "../../model/archive/due-upload.ts";
import { lastPartialRollback } from "../../model/archive/last-partial-rollback.ts";
import { isRestoringPart, partialRestoreSource } from "../../model/archive/partial-restore.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { missingJobs } from "../../model/loss/detect-vanished-jobs.ts";
import { findLoss, hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { doubtAboutCopy, partialLossSinceArchive } from "../../model/loss/partial-loss-since-archive.ts";
import { membersBehind } from "../../model/settings/edit-in-place.ts";
import { runningClusterName } from "../../model/spec/stop-or-restart-needed.ts";
import { isNewBesideBucket } from "../ask-before-empty-start.ts";
import { backupBlocker, defaultBackupsLackVolume } from "../checks/archive/archive-volume-usable.ts";
import { checkMajorityActive, membersAccountedFor } from "../checks/cluster-health.ts";
import { passes } from "../checks/gates.ts";
import { nextLockRequest } from "../checks/jet-jobs-and-lock.ts";
import { markersCounted } from "../checks/unacknowledged-data-loss.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";
import { deletedVolumeText } from "./record-lost-volume.ts";

/** Returns what the backup CronJob should back up, or undefined if no backup can be made. */
export function backupSource(context: ClusterContext): BackupSource | undefined {
  const { ledger } = context;
  if (!usesArchive(context) || backupBlocker(context)) return undefined;
  // The plugin lists copies with the CronJob's pod, and a new cluster may be asking which of them it should start from.
  if (!ledger) return isNewBesideBucket(context) ? { ...connectionSettings(context), clusterId: undefined } : undefined;
  const partial = partialLossSinceArchive(context);
  const isLost = hasLoss(context, "Total") || partial?.certain || findLoss(context, "BeforeStop")?.certain;
  // Backups already pause for a request, so that none starts as the lock is granted and none keeps a JetJob waiting.
  const isJobBeingReplaced = ledger.jobLock !== undefined || nextLockRequest(context) !== undefined;
  // A backup would keep a removed entry that a member still has, as if a client had added it.
  const hasOtherSettings = membersBehind(context).length > 0;
  const pinned = [
    partialRestoreSource(context),
    ledger.archive?.repairSource?.nonce,
    ...mapRestoreSources(context),
  ].filter((nonce) => nonce !== undefined);
  const incompleteMaps = currentMapRestores(context).filter(isMapIncomplete).map(toIncompleteMap);
  return {
    ...prefixTakeOver(context),
    ...(defaultBackupsLackVolume(context) && { lacksVolume: true }),
    ...(incompleteMaps.length > 0 && { incompleteMaps }),
    ...(ledger.jobsOnHold && { held: ledger.jobsOnHold }),
    ...connectionSettings(context),
    ...(context.config?.running && { declared: context.config.running.declared }),
    clusterId:
      isRunningNormally(ledger) && !isLost && !isJobBeingReplaced && !isRestoringPart(context) && !hasOtherSettings
        ? ledger.clusterId
        : undefined,
    ...((partial || withholdsUploads(context)) && { staysOnVolume: true }),
    ...((partial || isLossRecorded(ledger)) && { doubtful: true }),
    ...retained(lastGoodCopy(ledger)),
    ...(pinned.length > 0 && { pinned }),
  };
}

function connectionSettings(context: ClusterContext): Pick<BackupSource, "clusterName" | "mapStores"> {
  const mapStores = context.statefulSet?.mapStores ?? mapStoresFromSpec(context.cluster.spec);
  return { clusterName: runningClusterName(context), mapStores };
}

/** Jobs that the operator suspended for a membership change would be copied as if the user had suspended them. */
function isRunningNormally(ledger: Ledger): boolean {
  return !ledger.stopped && !ledger.operation && suspendedJobs(ledger).length === 0;
}

/**
 * The same manifest may be applied as a drill while the original cluster still runs. That cluster has the same
 * schedule, so it counts as gone only when it has clearly missed a backup.
 */
function prefixTakeOver({ cluster, ledger }: ClusterContext): Pick<BackupSource, "takeOver"> {
  const { autoRestore } = cluster.spec.backup ?? {};
  if (!storageOf(cluster.spec.restoreFrom) || !autoRestore || !ledger?.restored) return {};
  const schedule = backupSchedule(cluster);
  const pause = schedule === undefined ? undefined : longestPauseSeconds(schedule);
  return { takeOver: { nonce: ledger.restored.nonce, afterSeconds: pause ? 1.5 * pause : autoRestore.maxAgeSeconds } };
}

/**
 * A backup during the restore of one map may hold half of it, and could displace the backup that the map comes from. A
 * finished Job is deleted too, because it would be recorded as soon as the restore's Job is gone.
 */
export function discardOverlappingBackup(context: LedgerContext): Step | undefined {
  const { partialRestore: restore, backups = [] } = context.archive ?? {};
  if (!restore) return undefined;
  const isRestoring = isRestoringPart(context);
  const overlaps = ({ phase, result, endedAt = context.now }: ArchiveJobFacts) => {
    if (!terminalPhases.includes(phase) && isRestoring) return true;
    if (!result || result.nonce === context.ledger.archive?.nonce || endedAt <= restore.createdAt) return false;
    return isRestoring || beganAt(result) < (restore.endedAt ?? 0);
  };
  const backup = backups.find((each) => !each.deleting && overlaps(each));
  if (!backup) return undefined;
  const { name, uid } = backup;
  const message = `canceling the backup ${name}, which overlaps the restore of one map or job`;
  return planEffect(context, { kind: "DeleteArchiveJob", name, uid }, message, "BackupFailed");
}

/** Records the newest good backup as the archive to restore from, if it is newer than the archive of the last stop. */
export function recordNewestBackup(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  if (backupBlocker(context) || !isRunningNormally(ledger)) return undefined;
  // While members come and go, it is not known yet whether the backup lacks partitions.
  if (
    ledger.changing &&
    ((!passes(context, membersAccountedFor) && !passes(context, checkMajorityActive)) ||
      !passes(context, markersCounted))
  )
    return undefined;
  const [newest] = (context.archive?.backups ?? [])
    .filter(({ deleting }) => !deleting)
    .flatMap(({ phase, result }) => (result && terminalPhases.includes(phase) ? [result] : []))
    .filter((result) => holdsIntactState(context, result.clusterId) && !overlapsOperation(ledger, result))
    .filter((result) => !overlapsJobLock(ledger, result))
    .sort((a, b) => beganAt(b) - beganAt(a));
  const lastRecorded = ledger.archive?.insteadOf ?? ledger.archive;
  if (!newest || beganAt(newest) <= Date.parse(lastRecorded?.at ?? "1970-01-01")) return undefined;
  // After a total loss, only backups of the lost cluster get here.
  return recordBackup(context, newest, totalLoss(ledger) ? undefined : doubtAboutCopy(context));
}

export function recordBackup(context: LedgerContext, newest: ArchiveResult, doubt: Evidence | undefined): Step {
  const { ledger } = context;
  const at = new Date(beganAt(newest)).toISOString();
  const { jobs, quorum = 0, names, dropped } = newest;
  const copied = toArchiveRecord(newest, context, { at, jobs: [] });
  const waiting = (findLoss(context, "Total") ?? ledger.jobs)?.waiting;
  const live = {
    jobs,
    quorum,
    ...(names && { names }),
    ...(dropped && { dropped }),
    ...(waiting?.length && { waiting }),
  };
  const isOnOldVolume =
    ledger.archive?.unreadable !== undefined && beganAt(newest) < (context.archive?.claim?.createdAt ?? 0);
  const backup = {
    ...copied,
    clusterId: newest.clusterId,
    live,
    ...(isOnOldVolume && { unreadable: { cause: "VolumeDeleted" as const, says: deletedVolumeText(context) } }),
  };
  const next = recordArchive(ledger, backup, doubt);
  const message = `backup ${newest.generation} of ${at} is written and verified (${newest.entries} entries, ${formatCount(jobs, "job")})`;
  return planEffect(context, { kind: "WriteLedger", ledger: withUploadNotes(next, newest) }, message);
}

function withUploadNotes(ledger: Ledger, { notRemoved, otherWriter }: ArchiveResult): Ledger {
  if (!ledger.inBucket) return ledger;
  return {
    ...ledger,
    inBucket: { ...ledger.inBucket, ...(notRemoved && { notRemoved }), ...(otherWriter && { otherWriter }) },
  };
}

/** A Failed Job with a result could not upload the backup to the bucket, but the copy on the volume is good. */
const terminalPhases: readonly ArchiveJobFacts["phase"][] = ["Succeeded", "Failed"];

const beganAt = ({ since = "" }: ArchiveResult) => Date.parse(since) || 0;
const beganBefore = (backup: ArchiveResult, time = "1970-01-01") => beganAt(backup) < Date.parse(time);

/**
 * Whether the backup may have started during an earlier operation, which a membership change can replace without ending
 * it. Jobs that the operator had suspended would then look suspended by the user, and maps may have been incomplete.
 */
function overlapsOperation({ lastOperation, changing }: Ledger, backup: ArchiveResult): boolean {
  return beganBefore(backup, changing?.since ?? lastOperation?.finishedAt);
}

/** Whether a JetJob may have been replacing its job during the backup, which would then lack that job. */
function overlapsJobLock({ jobLock, jobLockReleasedAt }: Ledger, backup: ArchiveResult): boolean {
  return jobLock !== undefined || beganBefore(backup, jobLockReleasedAt);
}

/**
 * Whether the backup holds the state that is worth restoring. After a total loss, a backup of the lost cluster may be
 * reported late and is the one that the user wants, while a backup of the replacement cluster is useless. After a
 * partial loss, it is unknown whether the backup still has the lost data. The same applies while a job is missing but
 * not yet recorded as lost.
 */
function holdsIntactState(context: LedgerContext, clusterId: string): boolean {
  const { ledger } = context;
  const total = findLoss(context, "Total");
  if (total) return clusterId === total.clusterId;
  if (clusterId !== ledger.clusterId || partialLossSinceArchive(context)) return false;
  return context.jobs?.known === true && missingJobs(context).length === 0;
}

/** The restore's Job is deleted when it has ended, and the JetJobs are unknown for a moment after an operator restart. */
export function recordPartialRollback(context: LedgerContext): Step | undefined {
  const partialRollback = lastPartialRollback(context);
  if (!usesArchive(context) || partialRollback?.at === context.ledger.partialRollback?.at) return undefined;
  const ledger = { ...withNextEpoch(context.ledger), partialRollback };
  return planEffect(context, { kind: "WriteLedger", ledger }, "recording the rollback of one map or job");
}
