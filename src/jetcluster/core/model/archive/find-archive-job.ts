/** Identifies the archive Job that belongs to an attempt to save, verify or restore. */

import type { ArchiveTask } from "../../desired/archive/archive-job.ts";
import type { StopOperation } from "../../ledger/operation.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { ArchiveJobFacts } from "./archive-pvc-and-job-types.ts";
import { archiveRunId, standbySuffix } from "./build-archive-record.ts";

/** One attempt to save or restore, as defined by the operation that it belongs to. */
export type ArchiveAttempt = Omit<ArchiveTask, "members" | "clusterName" | "mapStores">;

/** Returns the Job of this attempt in any phase, or undefined if it does not exist. */
export function findArchiveJob(
  { archive }: ClusterContext,
  { kind, nonce }: Pick<ArchiveAttempt, "kind" | "nonce">,
): ArchiveJobFacts | undefined {
  const { work } = archive ?? {};
  return work && !work.deleting && work.run?.replace(standbySuffix, "") === archiveRunId(kind, nonce)
    ? work
    : undefined;
}

/** Whether a Job that verifies a copy for the restore after a loss is running or has finished. */
export function isArchiveBeingChecked({ archive }: ClusterContext): boolean {
  return /^(check|search)\//.test(archive?.work?.run ?? "");
}

export const isImageCheck = (work: ArchiveJobFacts | undefined): boolean => work?.run?.startsWith("image/") ?? false;

export const isInterimBackup = (work: ArchiveJobFacts | undefined): boolean =>
  work?.run?.startsWith("backup/") ?? false;

export const isUpload = (work: Pick<ArchiveJobFacts, "run"> | undefined): boolean =>
  work?.run?.startsWith("upload/") ?? false;

export const saveTask = ({ archive = "", from }: StopOperation): ArchiveAttempt => ({
  kind: "save",
  nonce: archive,
  size: from,
});

/** Returns the save Job of this attempt, or undefined if it does not exist yet. */
export function findSaveJob(context: ClusterContext, operation: StopOperation): ArchiveJobFacts | undefined {
  return findArchiveJob(context, saveTask(operation));
}
