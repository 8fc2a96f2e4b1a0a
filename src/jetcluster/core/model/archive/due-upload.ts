/** Says what the bucket still has to learn after a stop or a restore. */

import type { IncompleteMap } from "../../../../api/jetcluster/incomplete-map-schema.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { type Archive, archiveKind } from "../../ledger/archive-record-schema.ts";
import { hasRestoredState, type Ledger } from "../../ledger/ledger.ts";
import { lastGoodCopy } from "../../ledger/loss-record.ts";
import type { MapRestore } from "../../ledger/map-restore-record.ts";
import { isPassedOver, type UploadDue } from "../../ledger/upload-record.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { observationTime } from "../observation.ts";

export type DueUpload = UploadDue & { readonly copy: Archive };

export function dueUpload(context: Pick<ClusterContext, "cluster" | "ledger">): DueUpload | undefined {
  const { ledger, cluster } = context;
  const copy = lastGoodCopy(ledger);
  if (!ledger?.uploadDue || !cluster.spec.backup?.to || !usesArchive(context) || !copy) return undefined;
  return copy.doubtful || copy.lacks || copy.unreadable !== undefined ? undefined : { ...ledger.uploadDue, copy };
}

/**
 * Returns a copy on the volume that a recovery from the bucket alone would miss. An uploaded archive is missed if the cluster
 * looks like a drill, as it does between a recovery from a backup and its own first backup. A cluster that began empty beside
 * another writer does not count, because a recovery should miss its state.
 */
export function copyMissedByRecovery(context: Pick<ClusterContext, "cluster" | "ledger">): Archive | undefined {
  const { ledger, cluster } = context;
  if (!cluster.spec.backup?.to || !usesArchive(context)) return undefined;
  const lastGood = lastGoodCopy(ledger);
  if (dueUpload(context) || (hasRestoredState(ledger) && isPassedOver(ledger))) return lastGood;
  return [lastGood, ledger?.archive].find((copy) => copy && copy.location === undefined && !copy.volumeDeleted);
}

/** @param next the ledger that records the stop's archive */
export function withUploadAfterStop(context: ClusterContext, next: Ledger): Ledger {
  if (!context.cluster.spec.backup?.to || next.archive?.doubtful) return next;
  const { abandoned } = next.uploadDue ?? {};
  return { ...next, uploadDue: { since: observationTime(context), ...(abandoned && { abandoned }) } };
}

/** @param next the ledger that names the chosen copy */
export function withUploadAfterRestore(context: ClusterContext, next: Ledger): Ledger {
  if (!context.cluster.spec.backup?.to || !next.archive || next.archive.doubtful) return next;
  const since = observationTime(context);
  return { ...next, uploadDue: { since, abandoned: { after: next.archive.at, until: since } } };
}

/**
 * Uploads a backup that is only on the volume, such as an interim one. No copy is marked as discarded, because the user has
 * given up none of those that the search could not use or reach.
 * @param next the ledger that names the copy to restore
 */
export function withUploadAfterTotalLoss(context: ClusterContext, next: Ledger): Ledger {
  const copy = lastGoodCopy(next);
  const isLocalBackup = copy && archiveKind(copy) === "backup" && copy.location === undefined;
  if (!context.cluster.spec.backup?.to || !isLocalBackup) return next;
  if (next.uploadDue && !next.uploadDue.adopted) return next;
  return { ...next, uploadDue: { since: observationTime(context) } };
}

export const toIncompleteMap = ({ target, source, since }: MapRestore): IncompleteMap => ({ target, source, since });
