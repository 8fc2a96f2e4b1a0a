/** Compares the last good copy with what the bucket is known to hold, and says what remains to be uploaded. */

import type { IncompleteMap } from "../../../../api/jetcluster/incomplete-map-schema.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { type Archive, archiveKind, isVolumeDeleted } from "../../ledger/archive-record-schema.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { lastGoodCopy } from "../../ledger/loss-record.ts";
import type { MapRestore } from "../../ledger/map-restore-record.ts";
import { isPassedOver, type UploadDue } from "../../ledger/upload-record.ts";
import { isInCurrentBucket } from "../../messages/lost-volume-advice.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { observationTime } from "../observation.ts";

export type DueUpload = UploadDue & { readonly copy: Archive };

type ClusterAndLedger = Pick<ClusterContext, "cluster" | "ledger">;

/** Whether the spec names a bucket, and the copy is not known to be there. */
export function isMissingFromBucket(cluster: ClusterContext["cluster"], { location }: Archive): boolean {
  return cluster.spec.backup?.to !== undefined && (location === undefined || !isInCurrentBucket(cluster, location));
}

/**
 * A drill that has kept production's `spec.backup.to` would supersede production's copies. Only the release of its jobs shows
 * that it is a real recovery.
 */
export function withholdsUploads({ cluster, ledger }: ClusterAndLedger): boolean {
  return ledger?.trialOf !== undefined && isInCurrentBucket(cluster, ledger.trialOf);
}

/** A copy from before the encryption would show its passwords in the bucket, which the user has turned it on to prevent. */
export function withholdsPlainCopy({ cluster, ledger }: ClusterAndLedger): boolean {
  const copy = lastGoodCopy(ledger);
  const { encryption } = cluster.spec.losslessRestart.archive;
  if (!copy || !encryption || encryption.allowUnencrypted) return false;
  return copy.encryptedWith === undefined && isMissingFromBucket(cluster, copy);
}

function copyForBucket(context: ClusterAndLedger): Archive | undefined {
  const copy = lastGoodCopy(context.ledger);
  if (!context.cluster.spec.backup?.to || !usesArchive(context) || !copy || withholdsUploads(context)) return undefined;
  if (withholdsPlainCopy(context)) return undefined;
  return copy.doubtful || copy.lacks || copy.unreadable !== undefined ? undefined : copy;
}

export function dueUpload(context: ClusterAndLedger): DueUpload | undefined {
  const { ledger, cluster } = context;
  const copy = copyForBucket(context);
  if (!copy) return undefined;
  const isMissing = isMissingFromBucket(cluster, copy);
  // The spec may name another bucket since a check has failed.
  if (ledger?.uploadDue && !(ledger.uploadDue.kind === "Check" && isMissing)) return { ...ledger.uploadDue, copy };
  return isMissing && !isFromOtherCluster(cluster, copy) ? { kind: "Upload", since: copy.at, copy } : undefined;
}

/** The extra hour lets a daily backup make the check unnecessary. */
const checkIntervalMillis: Millis = 25 * 3_600_000;

/**
 * A lifecycle rule or a user can delete a copy, which nothing else would notice while the cluster is stopped or has no
 * schedule. A prefix with a second writer is reported already, and a check could only take it from that writer.
 * Another JetCluster may have discarded its copy on purpose, so that is not checked.
 */
export function dueCheck(context: ClusterContext): DueUpload | undefined {
  const { ledger, cluster, now } = context;
  const copy = copyForBucket(context);
  if (!copy || isMissingFromBucket(cluster, copy) || ledger?.inBucket?.otherWriter !== undefined) return undefined;
  if (isFromOtherCluster(cluster, copy)) return undefined;
  const times = [copy.at, ledger?.bucketCheckedAt];
  if (times.some((time = "") => Math.abs(now - Date.parse(time)) < checkIntervalMillis)) return undefined;
  return { kind: "Check", since: ledger?.bucketCheckedAt ?? copy.at, copy };
}

/** In this cluster's prefix, a downloaded copy would look like the work of a second writer, and hold back the next stop's archive. */
function isFromOtherCluster({ metadata }: ClusterContext["cluster"], { location, at }: Archive): boolean {
  return location !== undefined && Date.parse(at) < Date.parse(metadata.creationTimestamp ?? "");
}

/**
 * Returns a copy on the volume that a recovery from the bucket alone would miss. An uploaded archive is missed if the cluster
 * looks like a drill, as it does between a recovery from a backup and its own first backup.
 */
export function copyMissedByRecovery(context: ClusterAndLedger): Archive | undefined {
  const { ledger, cluster } = context;
  if (!cluster.spec.backup?.to || !usesArchive(context)) return undefined;
  const lastGood = lastGoodCopy(ledger);
  if (dueUpload(context) || withholdsPlainCopy(context) || isPassedOver(ledger)) return lastGood;
  return [lastGood, ledger?.archive].find((copy) => copy && copy.location === undefined && !isVolumeDeleted(copy));
}

/**
 * Whether the volume may have a newer copy than the ledger knows, such as a backup whose upload is being retried or the archive
 * of an aborted save. Only a finished stop or a search of the volume rules that out.
 */
export function mayHaveUnrecordedCopy(context: ClusterAndLedger): boolean {
  const { formedSize, stopped, search, skippedCopies } = context.ledger ?? {};
  if (!context.cluster.spec.backup?.to || !usesArchive(context) || formedSize === undefined) return false;
  return !stopped?.lossless && (search?.state !== "Done" || skippedCopies !== undefined);
}

/** @param next the ledger that names the chosen copy */
export function withUploadAfterRestore(context: ClusterContext, next: Ledger): Ledger {
  if (!context.cluster.spec.backup?.to || !next.archive || next.archive.doubtful) return next;
  const since = observationTime(context);
  return { ...next, uploadDue: { kind: "Upload", since, abandoned: { after: next.archive.at, until: since } } };
}

/**
 * The cluster now continues from this backup, so it is wanted even if an earlier JetCluster has discarded it. No copy is marked
 * as discarded, because the user has given up none of those that the search could not use or reach.
 * @param next the ledger that names the copy to restore
 */
export function withUploadAfterTotalLoss(next: Ledger): Ledger {
  const copy = lastGoodCopy(next);
  const { uploadDue, ...rest } = next;
  return uploadDue?.kind === "Adopted" && copy && archiveKind(copy) === "backup" && copy.location === undefined
    ? rest
    : next;
}

export const toIncompleteMap = ({ target, source, since }: MapRestore): IncompleteMap => ({ target, source, since });
