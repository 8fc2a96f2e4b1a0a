import { statfs } from "node:fs/promises";
import { requiredFreeBytes } from "../../api/jetcluster/required-archive-free-space.ts";
import { ArchiveError, enlargeVolumeRemedy, ioError } from "../format/errors.ts";
import { totalStoredBytes } from "../format/manifest.ts";
import { keptDespiteAge } from "../object-storage/retention.ts";
import { listGenerations, removeInterrupted, removeUnverified } from "../volume/generation-directories.ts";
import { tryPrune } from "../volume/verified-generations.ts";
import { claimVolume, findBackupDirectories, requireWritable } from "../volume/volume-ownership.ts";
import type { ArchivingTask, BackupTask } from "./arguments.ts";
import { newestInterimBackup, removeSupersededInterimBackups } from "./interim-backups.ts";

/**
 * Checks, before anything is stopped, that the volume belongs to this cluster, is writable and has space for another
 * archive. It first removes the leftovers of interrupted saves and the archives beyond `keep`, so that lowering `keep`
 * frees space immediately. The newest verified archive and those that `noted` and `pinned` name are
 * always kept.
 * @returns the size in bytes of each verified archive, newest first
 * @throws ArchiveError that names the volume and a remedy
 */
export async function prepareVolume({
  directory,
  owner,
  keep,
  noted,
  pinned = [],
  retained = [],
}: ArchivingTask): Promise<number[]> {
  await claimVolume(directory, owner);
  for (const each of [directory, ...(await findBackupDirectories(directory))]) {
    await removeInterrupted(each);
    await removeUnverified(each, noted);
  }
  await removeSupersededInterimBackups({ directory, pinned, retained, ...(noted && { noted }) });
  // An archive that cannot be removed reduces the free space, which is checked below.
  await tryPrune(directory, keep, [noted, ...pinned, ...retained]);
  await requireWritable(directory);
  const sizes = await verifiedSizes(directory);
  const needed = requiredFreeBytes(sizes[0] ?? 0);
  await requireFreeSpace(directory, needed, "for an archive 1.5 times the size of the newest one", "VolumeFull");
  return sizes;
}

/**
 * Checks that a backup leaves enough space for the next stop, which would otherwise be refused. The check runs after
 * the backup is written, because the size of the first backup is not known in advance.
 * @throws ArchiveError
 */
export async function requireSpaceForStop(volume: string, backupBytes: number): Promise<void> {
  const needed = await bytesForStop(volume, backupBytes);
  // This is not VolumeFull, because the backup is given up and the stop then has room.
  await requireFreeSpace(volume, needed, "for the archive of the next stop, in addition to this backup");
}

export async function bytesForStop(volume: string, backupBytes: number): Promise<number> {
  const [newest = 0] = await verifiedSizes(volume);
  return requiredFreeBytes(Math.max(newest, backupBytes));
}

type Retention = Pick<ArchivingTask, "directory" | "keep" | "doubtful" | "retained">;

/**
 * A doubtful backup displaces only other doubtful ones. They share the places that the good backups leave free, and
 * have at least one, so that a long doubt cannot fill the volume. The newest interim backup stays too, because the ledger
 * may have recorded it since this Job was created.
 * @throws ArchiveIoError
 */
export async function countDoubtfulApart<Task extends Retention>(task: Task): Promise<Task> {
  if (!task.doubtful) return task;
  const good = await newestGoodCopies(task);
  const retained = [...(task.retained ?? []), ...good, ...(await newestInterimBackup(task.directory))];
  return { ...task, keep: Math.max(1, task.keep - good.length), retained };
}

/**
 * Keeps a doubtful archive, which may be empty, from displacing good ones. Unlike a backup, a save may be the only chance
 * for the remaining state. The good archives therefore stay only if there is room for this save, a backup and the next stop.
 * @throws ArchiveIoError
 */
export async function retainGoodArchives<Task extends Retention>(task: Task): Promise<Task> {
  if (!task.doubtful) return task;
  const directories = [task.directory, ...(await findBackupDirectories(task.directory))];
  const largest = Math.max(0, ...(await Promise.all(directories.map(verifiedSizes))).flat());
  if ((await freeBytes(task.directory)) < 2 * largest + requiredFreeBytes(largest)) return task;
  return { ...task, retained: [...(task.retained ?? []), ...(await newestGoodCopies(task))] };
}

/** Returns the nonces of the newest `keep` copies that are not doubtful, apart from those that are retained anyway. */
async function newestGoodCopies({ directory, keep, retained = [] }: Retention): Promise<string[]> {
  return (await listGenerations(directory))
    .filter(({ content }) => content.kind === "complete" && content.verified && !content.doubtful && !content.interim)
    .map(({ nonce }) => nonce)
    .filter((nonce) => !retained.includes(nonce))
    .slice(0, keep);
}

const dayMillis = 24 * 60 * 60 * 1_000;

/**
 * Removes backups that are older than `keepDays`. It runs after a successful backup, so that age alone never leaves a
 * cluster without one.
 * @throws ArchiveError
 */
export async function removeExpiredBackups(
  {
    directory,
    keepDays,
    nonce,
    noted,
    pinned = [],
    retained = [],
  }: Pick<BackupTask, "directory" | "keepDays" | "nonce" | "noted" | "pinned" | "retained">,
  now: number,
): Promise<void> {
  if (keepDays === undefined) return;
  const generations = await listGenerations(directory);
  const recent = generations.filter(
    ({ content }) =>
      content.kind === "complete" && now - Date.parse(content.manifest.createdAt) <= keepDays * dayMillis,
  );
  await tryPrune(directory, keptDespiteAge(generations, noted), [
    nonce,
    noted,
    ...pinned,
    ...retained,
    ...recent.map((each) => each.nonce),
  ]);
}

async function verifiedSizes(volume: string): Promise<number[]> {
  const verified = (await listGenerations(volume)).flatMap(({ content }) =>
    content.kind === "complete" && content.verified ? [content.manifest] : [],
  );
  return verified.map(totalStoredBytes);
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

export async function freeBytes(volume: string): Promise<number> {
  try {
    const { bavail, bsize } = await statfs(volume);
    return bavail * bsize;
  } catch (error) {
    throw ioError(volume, "cannot be read", error);
  }
}
