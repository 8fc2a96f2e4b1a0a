/**
 * An interim backup is one of the series that the operator makes of deleted members. It displaces only others of its kind.
 * A cluster without scheduled backups would never prune it, so any later save or backup removes it once it is superseded.
 */

import {
  type FoundGeneration,
  isInterim,
  listGenerations,
  removeGeneration,
} from "../volume/generation-directories.ts";
import { findBackupDirectories } from "../volume/volume-ownership.ts";
import type { ArchivingTask } from "./arguments.ts";

type Retention = Pick<ArchivingTask, "directory" | "interim" | "noted" | "pinned" | "retained">;

/** @throws ArchiveIoError */
export async function retainOrdinaryBackups<Task extends Retention>(task: Task): Promise<Task> {
  if (!task.interim) return task;
  const ordinary = (await listGenerations(task.directory)).filter((each) => !isInterim(each));
  return { ...task, retained: [...(task.retained ?? []), ...ordinary.map(({ nonce }) => nonce)] };
}

/**
 * Returns the nonce of the newest verified interim backup, if there is one.
 * @throws ArchiveIoError
 */
export async function newestInterimBackup(directory: string): Promise<string[]> {
  return (await listGenerations(directory))
    .filter(({ content }) => content.kind === "complete" && content.verified && content.interim)
    .slice(0, 1)
    .map(({ nonce }) => nonce);
}

/**
 * Removes the interim backups that are older than the copy that the ledger names. A newer one may have been recorded since
 * this Job was created.
 * @throws ArchiveIoError
 */
export async function removeSupersededInterimBackups({
  directory,
  noted,
  pinned = [],
  retained = [],
}: Retention): Promise<void> {
  const directories = [directory, ...(await findBackupDirectories(directory))];
  const copies = (await Promise.all(directories.map((each) => listGenerations(each)))).flat();
  const recorded = copies.find(({ nonce }) => nonce === noted);
  if (recorded?.content.kind !== "complete" || recorded.content.doubtful) return;
  // What cannot be removed reduces the free space, which the caller checks.
  for (const copy of copies.filter((each) => isInterim(each) && createdAt(each) < createdAt(recorded)))
    if (![...pinned, ...retained].includes(copy.nonce)) await removeGeneration(copy).catch(() => {});
}

function createdAt({ content }: FoundGeneration): number {
  return content.kind === "complete" ? Date.parse(content.manifest.createdAt) : Number.NaN;
}
