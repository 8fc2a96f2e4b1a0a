import { statfs } from "node:fs/promises";
import { roomForNext } from "../../api/archive-room.ts";
import { ArchiveError, ioError } from "../errors.ts";
import { listGenerations, removeInterrupted, removeUnverified } from "../generations.ts";
import { removeOlder } from "../keep-generation.ts";
import { storedBytesOf } from "../manifest.ts";
import { backupsOn, claimVolume, requireWritable } from "../volume.ts";
import type { Archiving, BackupTask } from "./arguments.ts";

/**
 * Before anything is stopped: the volume is this cluster's, takes files, and has room for one more archive. What interrupted
 * saves have left goes first, and what is too many by `keep`: a user who has lowered it to make room has that room now. The
 * newest good one stays, and the noted one.
 * @returns bytes of the files of each verified archive on it, newest first
 * @throws ArchiveError that names the volume, with what helps
 */
export async function makeRoom({ directory, owner, keep, noted, pinned }: Archiving): Promise<number[]> {
  await claimVolume(directory, owner);
  for (const each of [directory, ...(await backupsOn(directory))]) {
    await removeInterrupted(each);
    await removeUnverified(each, noted);
  }
  // One that cannot be removed takes room, which is measured below.
  await removeOlder(directory, keep, [noted, pinned]);
  await requireWritable(directory);
  const sizes = await verifiedSizes(directory);
  const needed = roomForNext(sizes[0] ?? 0);
  await requireRoom(directory, needed, "for an archive half as large again as the newest");
  return sizes;
}

/**
 * A stop that finds no room is refused, so a backup must not take it. Asked when the backup is written, for nobody knows before how large
 * the first one gets.
 * @throws ArchiveError
 */
export async function leaveRoomForStop(volume: string, backupBytes: number): Promise<void> {
  const [newest = 0] = await verifiedSizes(volume);
  const needed = roomForNext(Math.max(newest, backupBytes));
  await requireRoom(volume, needed, "beside this backup, for the archive of the next stop");
}

const dayMillis = 24 * 60 * 60 * 1_000;

/** After a good backup, so that age alone never leaves a cluster without one. @throws ArchiveError */
export async function removeAged(
  {
    directory,
    keepDays,
    nonce,
    noted,
    pinned,
  }: Pick<BackupTask, "directory" | "keepDays" | "nonce" | "noted" | "pinned">,
  now: number,
): Promise<void> {
  if (keepDays === undefined) return;
  const young = (await listGenerations(directory)).filter(
    ({ content }) =>
      content.kind === "complete" && now - Date.parse(content.manifest.createdAt) <= keepDays * dayMillis,
  );
  await removeOlder(directory, 1, [nonce, noted, pinned, ...young.map((each) => each.nonce)]);
}

async function verifiedSizes(volume: string): Promise<number[]> {
  const verified = (await listGenerations(volume)).flatMap(({ content }) =>
    content.kind === "complete" && content.verified ? [content.manifest] : [],
  );
  return verified.map(storedBytesOf);
}

/** The first archive has nothing to be compared with; a volume that fills up while it is written ends the save, and the cluster goes on. */
async function requireRoom(volume: string, needed: number, why: string): Promise<void> {
  const free = await freeBytes(volume);
  if (free >= needed) return;
  const mebibytes = (bytes: number) => `${Math.ceil(bytes / 1024 / 1024)} MiB`;
  const problem = `${mebibytes(free)} are free, ${mebibytes(needed)} are needed ${why}; make the volume larger (spec.losslessRestart.archive.storage.size) or keep fewer archives`;
  throw new ArchiveError(volume, problem);
}

async function freeBytes(volume: string): Promise<number> {
  try {
    const { bavail, bsize } = await statfs(volume);
    return bavail * bsize;
  } catch (error) {
    throw ioError(volume, "cannot be read", error);
  }
}
