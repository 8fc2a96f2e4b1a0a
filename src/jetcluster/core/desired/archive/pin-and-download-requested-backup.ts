/** Builds the archive program's arguments for a backup that the user has asked to restore. */

import { archiveContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { storageOf } from "../../../../api/jetcluster/spec/object-storage.ts";
import { currentRestoreRequest, type RestoreRequest } from "../../model/archive/restore-request-annotation.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { type ArchiveStep, backupDirectory } from "./archive-pod.ts";
import { storageArguments } from "./storage-arguments-and-mounts.ts";

/**
 * Returns the arguments that protect the sources of restores from being deleted as too old. Without them, stopping the
 * cluster before a restore could delete the requested backup.
 */
export function pinArguments({ cluster, backups }: DesiredContext): string[] {
  const nonces = new Set([currentRestoreRequest(cluster.metadata)?.nonce, ...(backups?.pinnedNonces ?? [])]);
  return [...nonces].flatMap((nonce) => (nonce ? [`--pinned=${nonce}`] : []));
}

/**
 * Returns the step that downloads and verifies the requested backup, or undefined if the backup is read from the
 * volume.
 */
export function downloadStep(context: DesiredContext, request: RestoreRequest): ArchiveStep | undefined {
  const { metadata, spec } = context.cluster;
  const storage = storageOf(spec.backup?.to);
  if (request.source !== "bucket" || !storage) return undefined;
  const args = [
    "download",
    ...storageArguments(context, storage, "spec.backup.to"),
    `--directory=${backupDirectory}`,
    `--owner=${metadata.namespace}/${metadata.name}`,
    `--name=${request.number}-${request.nonce}`,
  ];
  return { name: archiveContainerName, args, storage };
}
