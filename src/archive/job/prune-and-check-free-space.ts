/** Deletes what src/copies/prune.ts gives up on the volume, and checks that the rest leaves enough room. */

import { statfs } from "node:fs/promises";
import { requiredFreeBytes } from "../../api/jetcluster/required-archive-free-space.ts";
import { type Copy, isComplete, type Mark } from "../../copies/catalog.ts";
import { expendable, type Policy, prune } from "../../copies/prune.ts";
import { ArchiveError, enlargeVolumeRemedy, ioError } from "../format/errors.ts";
import { removeGeneration } from "../volume/generation-directories.ts";
import { listVolume, updateLineage, type VolumeCopy } from "../volume/volume-catalog.ts";
import { claimVolume, openBackups, requireWritable } from "../volume/volume-ownership.ts";
import type { ArchivingTask, BackupTask, SaveTask } from "./arguments.ts";

export interface VolumePolicy extends Policy {
  /** The mount path of the volume. */
  readonly volume: string;
  /** The directory for the new copy. */
  readonly folder: string;
}

export function marksOf(task: ArchivingTask): Mark[] {
  return (["default", "doubtful", "interim"] as const).filter((mark) => task[mark]);
}

/**
 * Checks that the volume belongs to this cluster, and returns the rules for the task's copy.
 * @throws ArchiveError
 */
export async function openVolume(task: SaveTask | BackupTask): Promise<VolumePolicy> {
  const { directory: volume, owner, keep, noted, pinned } = task;
  const folder = task.kind === "backup" ? await openBackups(volume, owner) : volume;
  await claimVolume(folder, owner);
  const marks = marksOf(task);
  const writers = await updateLineage(task);
  const common = { volume, folder, place: "volume", writers, keep, noted, pinned, now: Date.now() } as const;
  if (task.kind === "backup") return { ...common, kind: "backup", marks, days: task.keepDays };
  // A save may be the only chance for the remaining state, so a doubtful one spares the good archives only if there is room
  // for it, a backup and the next stop.
  const largest = Math.max(0, ...(await listVolume(volume)).filter(isComplete).map(({ bytes }) => bytes));
  const hasRoom = (await freeBytes(volume)) >= 2 * largest + requiredFreeBytes(largest);
  return { ...common, kind: "archive", marks: hasRoom ? marks : [], lastGood: task.lastGood };
}

/**
 * A copy that cannot be removed only reduces the free space, which is checked before the next one.
 * @throws ArchiveIoError
 */
export async function pruneVolume(policy: VolumePolicy): Promise<void> {
  for (const copy of prune(await listVolume(policy.volume), policy)) await removeGeneration(copy).catch(() => {});
}

/** The state may have grown since the last backup, and a save for deleted pods may have time for only one attempt. */
const growthSinceBackup = 2;

/**
 * Checks, before anything is stopped, that the volume is writable and has space for another copy. It prunes first, so that
 * lowering `keep` frees space immediately.
 * @returns the size in bytes of each verified copy of the same kind, newest first
 * @throws ArchiveError that names the volume and a remedy
 */
export async function prepareVolume(policy: VolumePolicy): Promise<number[]> {
  const { volume, folder, kind } = policy;
  await pruneVolume(policy);
  if (kind === "archive") {
    const [backupBytes = 0] = await sizesOf(volume, "backup");
    const needed = await bytesForStop(volume, growthSinceBackup * backupBytes);
    for (const backup of await defaultBackups(policy))
      if ((await freeBytes(volume)) < needed) await removeGeneration(backup);
    await makeRoomForStop(policy, 0);
  }
  await requireWritable(folder);
  const sizes = await sizesOf(volume, kind);
  const needed = requiredFreeBytes(sizes[0] ?? 0);
  await requireFreeSpace(folder, needed, "for an archive 1.5 times the size of the newest one", "VolumeFull");
  return sizes;
}

/**
 * Checks that a backup leaves enough space for the next stop, which would otherwise be refused. The check runs after
 * the backup is written, because the size of the first backup is not known in advance.
 * @throws ArchiveError
 */
export async function requireSpaceForStop(policy: VolumePolicy, backupBytes: number): Promise<void> {
  await makeRoomForStop(policy, backupBytes);
  const needed = await bytesForStop(policy.volume, backupBytes);
  // This is not VolumeFull, because the backup is given up and the stop then has room.
  await requireFreeSpace(policy.volume, needed, "for the archive of the next stop, in addition to this backup");
}

/** Removes nothing if all expendable copies together would not make enough room. */
async function makeRoomForStop(policy: VolumePolicy, backupBytes: number): Promise<void> {
  let missingBytes = (await bytesForStop(policy.volume, backupBytes)) - (await freeBytes(policy.volume));
  const displaced = [];
  for (const copy of expendable(await listVolume(policy.volume), policy)) {
    if (missingBytes <= 0) break;
    displaced.push(copy);
    missingBytes -= copy.bytes;
  }
  if (missingBytes <= 0) for (const copy of displaced) await removeGeneration(copy);
}

/**
 * If the volume fills up during the work, this removes the default backups, so that the next attempt has their room.
 * @throws the errors of the work
 */
export async function freeingRoomOnFailure<T>(policy: VolumePolicy, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof ArchiveError && error.reason === "VolumeFull")
      for (const backup of await defaultBackups(policy)) await removeGeneration(backup);
    throw error;
  }
}

async function defaultBackups(policy: VolumePolicy): Promise<VolumeCopy[]> {
  return expendable(await listVolume(policy.volume), policy).filter(({ marks }) => marks.includes("default"));
}

async function bytesForStop(volume: string, backupBytes: number): Promise<number> {
  const [newest = 0] = await sizesOf(volume, "archive");
  return requiredFreeBytes(Math.max(newest, backupBytes));
}

async function sizesOf(volume: string, kind: Copy["kind"]): Promise<number[]> {
  return (await listVolume(volume)).filter((copy) => copy.kind === kind && isComplete(copy)).map(({ bytes }) => bytes);
}

/**
 * No size estimate exists for the first archive. If the volume fills up while it is written, the save fails and the
 * cluster resumes.
 */
async function requireFreeSpace(volume: string, needed: number, purpose: string, reason?: "VolumeFull"): Promise<void> {
  const free = await freeBytes(volume);
  if (free >= needed) return;
  const mebibytes = (bytes: number) => `${Math.ceil(bytes / 1024 / 1024)} MiB`;
  const problem = `${mebibytes(free)} are free, ${mebibytes(needed)} are needed ${purpose}; ${enlargeVolumeRemedy}`;
  throw new ArchiveError(volume, problem, { reason });
}

async function freeBytes(volume: string): Promise<number> {
  try {
    const { bavail, bsize } = await statfs(volume);
    return bavail * bsize;
  } catch (error) {
    throw ioError(volume, "cannot be read", error);
  }
}
