/**
 * A pinned copy stays in addition to `keep`, often until a newer backup exists. On a volume without room for one more copy,
 * that backup would never succeed, and neither would a save.
 */

import { ArchiveError } from "../format/errors.ts";
import { totalStoredBytes } from "../format/manifest.ts";
import { listGenerations, removeGeneration } from "../volume/generation-directories.ts";
import type { ArchivingTask, BackupTask } from "./arguments.ts";
import { bytesForStop, freeBytes, prepareVolume } from "./prune-and-check-free-space.ts";

/**
 * Removes at most one old backup for each additional copy, and only if that lets the backup that was just written stay.
 * The newest verified backup and all protected ones remain.
 * @throws ArchiveIoError
 */
export async function makeRoomForPins(
  { directory, keep, noted, pinned = [], retained = [] }: BackupTask,
  volume: string,
  backupBytes: number,
): Promise<void> {
  if (pinned.length === 0) return;
  const [backups, archives] = await Promise.all([verifiedCopies(directory), verifiedCopies(volume)]);
  // A backup does not know the `keep` of archives, so it assumes the lowest.
  const additional = [...backups.slice(keep), ...archives.slice(1)].filter(({ nonce }) => pinned.includes(nonce));
  const removable = backups.slice(1).filter(({ nonce }) => ![noted, ...pinned, ...retained].includes(nonce));
  await removeUntilStopFits(removable.toReversed().slice(0, additional.length), volume, backupBytes);
}

/**
 * Prepares the volume for a save. If a pinned archive takes its room, the oldest other archive gives way.
 * @returns the same as `prepareVolume`
 * @throws ArchiveError
 */
export async function prepareVolumeDespitePins(task: ArchivingTask): Promise<number[]> {
  try {
    return await prepareVolume(task);
  } catch (error) {
    if (!(error instanceof ArchiveError && error.reason === "VolumeFull")) throw error;
  }
  const { directory, keep, noted, pinned = [], retained = [] } = task;
  const archives = await verifiedCopies(directory);
  const mayGo = ({ nonce }: VerifiedCopy) => nonce !== noted && !retained.includes(nonce);
  const additional = archives.slice(keep).filter((each) => mayGo(each) && pinned.includes(each.nonce));
  const unpinned = archives.slice(1).filter((each) => mayGo(each) && !pinned.includes(each.nonce));
  await removeUntilStopFits(unpinned.toReversed().slice(0, additional.length), directory, 0);
  return await prepareVolume(task);
}

/** Removes nothing if all candidates together would not make enough room. */
export async function removeUntilStopFits(
  candidates: readonly VerifiedCopy[],
  volume: string,
  backupBytes: number,
): Promise<void> {
  let missingBytes = (await bytesForStop(volume, backupBytes)) - (await freeBytes(volume));
  const displaced = [];
  for (const copy of candidates) {
    if (missingBytes <= 0) break;
    displaced.push(copy);
    missingBytes -= copy.bytes;
  }
  if (missingBytes <= 0) for (const copy of displaced) await removeGeneration(copy);
}

type VerifiedCopy = Awaited<ReturnType<typeof verifiedCopies>>[number];

async function verifiedCopies(directory: string) {
  return (await listGenerations(directory)).flatMap(({ content, ...generation }) =>
    content.kind === "complete" && content.verified
      ? [{ ...generation, bytes: totalStoredBytes(content.manifest) }]
      : [],
  );
}
