/**
 * Nobody has asked for the backups of the default schedule, so they must cost nobody a copy. They displace only each
 * other, and give up their room on the volume to a save or a newer backup.
 */

import { ArchiveError } from "../format/errors.ts";
import { totalStoredBytes } from "../format/manifest.ts";
import { keptDespiteDefaults } from "../object-storage/retention.ts";
import { listGenerations, removeGeneration } from "../volume/generation-directories.ts";
import { findBackupDirectories } from "../volume/volume-ownership.ts";
import type { ArchivingTask } from "./arguments.ts";
import { removeUntilStopFits } from "./make-room-for-pins.ts";
import { bytesForStop, freeBytes } from "./prune-and-check-free-space.ts";

type Protection = Pick<ArchivingTask, "noted" | "pinned" | "retained">;
type Retention = Pick<ArchivingTask, "directory" | "keep" | "default" | "retained">;

/** @throws ArchiveIoError */
export async function retainRequestedBackups<Task extends Retention>(task: Task): Promise<Task> {
  const backups = (await verifiedBackups([task.directory])).filter(({ isRegular }) => isRegular);
  const kept = keptDespiteDefaults([{ nonce: "", isDefault: task.default === true }, ...backups], task.keep);
  return { ...task, retained: [...(task.retained ?? []), ...kept] };
}

/**
 * Removes the oldest default backups, but only if that lets the backup that was just written stay.
 * @throws ArchiveIoError
 */
export async function makeRoomForBackup(task: Protection, volume: string, backupBytes: number): Promise<void> {
  await removeUntilStopFits(await removableBackups(task, volume), volume, backupBytes);
}

/** The state may have grown since the last backup, and a save for deleted pods may have time for only one attempt. */
const growthSinceBackup = 2;

/** @throws ArchiveIoError */
export async function makeRoomForSave(task: Protection, volume: string): Promise<void> {
  const [newest] = await verifiedBackups(await findBackupDirectories(volume));
  const neededBytes = await bytesForStop(volume, growthSinceBackup * (newest?.bytes ?? 0));
  for (const backup of await removableBackups(task, volume))
    if ((await freeBytes(volume)) < neededBytes) await removeGeneration(backup);
}

/**
 * If the volume fills up during the work, this removes the default backups, so that the next attempt has their room.
 * @throws the errors of the work
 */
export async function freeingRoomOnFailure<T>(task: Protection, volume: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof ArchiveError && error.reason === "VolumeFull")
      for (const backup of await removableBackups(task, volume)) await removeGeneration(backup);
    throw error;
  }
}

/** Returns the default backups, oldest first. The newest backup and the protected ones stay. */
async function removableBackups({ noted, pinned = [], retained = [] }: Protection, volume: string) {
  return (await verifiedBackups(await findBackupDirectories(volume)))
    .slice(1)
    .filter(({ nonce, isDefault }) => isDefault && ![noted, ...pinned, ...retained].includes(nonce))
    .toReversed();
}

async function verifiedBackups(directories: readonly string[]) {
  const found = (await Promise.all(directories.map((each) => listGenerations(each)))).flat();
  return found.flatMap(({ content, ...generation }) => {
    if (content.kind !== "complete" || !content.verified) return [];
    const facts = { isDefault: content.default === true, isRegular: !content.doubtful && !content.interim };
    return [{ ...generation, ...facts, bytes: totalStoredBytes(content.manifest) }];
  });
}
