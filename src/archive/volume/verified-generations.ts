/**
 * A generation is one numbered archive on a volume. This module creates, verifies and prunes generations for a save,
 * and opens a verified generation for a restore.
 */

import { ArchiveError } from "../format/errors.ts";
import type { Manifest } from "../format/manifest.ts";
import {
  completeGeneration,
  createGeneration,
  findGeneration,
  type Generation,
  markVerified,
  prune,
  removeGeneration,
  removeInterrupted,
} from "./generation-directories.ts";
import { requireVerified, type VerifyOptions } from "./verify-generation-files.ts";
import {
  checkVolume,
  claimVolume,
  findBackupDirectories,
  listDirectories,
  type VolumeOwner,
} from "./volume-ownership.ts";

export interface ArchiveVolume {
  /** The mount path of the volume. */
  readonly directory: string;
  readonly owner: VolumeOwner;
}

/** Identifies an archive permanently. The operator records it before it stops the archived cluster. */
export interface ArchiveName {
  readonly number: number;
  readonly nonce: string;
  /** The digest of the manifest. */
  readonly digest: string;
}

export interface WrittenGeneration extends ArchiveName {
  readonly manifest: Manifest;
  /** The numbers of the older generations that were pruned. */
  readonly removed: readonly number[];
  /** The reason why pruning failed. The new archive is still valid, and pruning is retried after the next save. */
  readonly notRemoved?: ArchiveError;
}

/**
 * Creates a generation from the files that `copy` writes, verifies it, and only then prunes older generations. After a
 * failure, the new generation is removed and the older ones are unchanged. No other save may be running.
 * @param copy writes the files, syncs them to disk and returns their manifest
 * @throws ArchiveError, and any error of `copy`
 */
export async function writeVerifiedGeneration(
  { directory, owner }: ArchiveVolume,
  keep: number,
  options: VerifyOptions & {
    readonly copy: (generation: Generation) => Promise<Manifest>;
    /** Lets the caller identify the generation later. Defaults to a random value. */
    readonly nonce?: string;
    /**
     * The nonce of the generation that the ledger (the operator's stored record of the cluster) names. Pruning keeps
     * this generation.
     */
    readonly noted?: string | undefined;
    /** Nonce of the generation that a user has asked to restore, which is never deleted. */
    readonly pinned?: readonly string[] | undefined;
    readonly retained?: readonly string[] | undefined;
  },
): Promise<WrittenGeneration> {
  await claimVolume(directory, owner);
  await removeInterrupted(directory);
  const generation = await createGeneration(directory, options.nonce);
  const { number, nonce } = generation;
  let manifest: Manifest;
  let digest: string;
  try {
    manifest = await options.copy(generation);
    digest = await completeGeneration(generation, manifest);
    await requireVerified(generation, manifest, options);
    await markVerified(generation, digest);
  } catch (error) {
    // Without its `verified` marker file the generation does not count as an archive. If this removal fails, it is
    // repeated before the next save.
    await removeGeneration(generation).catch(() => {});
    throw error;
  }
  return {
    number,
    nonce,
    digest,
    manifest,
    ...(await tryPrune(directory, keep, [
      nonce,
      options.noted,
      ...(options.pinned ?? []),
      ...(options.retained ?? []),
    ])),
  };
}

/** Like `prune`, but returns a failed removal in the result instead of throwing. */
export async function tryPrune(
  directory: string,
  keep: number,
  protectedNonces: readonly (string | undefined)[],
): Promise<Pick<WrittenGeneration, "removed" | "notRemoved">> {
  const nonces = protectedNonces.filter((nonce) => nonce !== undefined);
  try {
    return { removed: (await prune(directory, keep, nonces)).map(({ number }) => number) };
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    return { removed: [], notRemoved: error };
  }
}

/** A generation on the volume whose manifest has been verified. */
export interface VerifiedGeneration extends Pick<Generation, "directory" | "digests"> {
  readonly manifest: Manifest;
}

/**
 * Returns the directory that contains the generation. Backups have their own directory, and the recorded name does not
 * show whether a generation is a backup.
 */
export async function findParentDirectory(volume: string, { number, nonce }: ArchiveName): Promise<string> {
  for (const backups of await findBackupDirectories(volume)) {
    if ((await listDirectories(backups)).includes(`generation-${number}-${nonce}`)) return backups;
  }
  return volume;
}

/**
 * Opens exactly the recorded archive and verifies its manifest. `readMapFile` verifies each file as it reads it.
 * @throws ArchiveError if the volume belongs to another cluster, or if the archive is missing or different
 */
export async function openManifest(
  { directory, owner }: ArchiveVolume,
  name: ArchiveName,
): Promise<VerifiedGeneration & Generation> {
  await checkVolume(directory, owner);
  return await findGeneration(await findParentDirectory(directory, name), name);
}

/**
 * Opens exactly the recorded archive and verifies all of its bytes. It does not modify the volume.
 * @throws ArchiveError if the volume belongs to another cluster, or if the archive is missing, different or damaged
 */
export async function openGeneration(
  volume: ArchiveVolume,
  name: ArchiveName,
  options: VerifyOptions & {
    /** Called with the manifest before verification starts. */
    readonly onFound?: (manifest: Manifest) => void;
  } = {},
): Promise<VerifiedGeneration & Generation> {
  const generation = await openManifest(volume, name);
  options.onFound?.(generation.manifest);
  await requireVerified(generation, generation.manifest, { ...options, wasVerified: true });
  return generation;
}
