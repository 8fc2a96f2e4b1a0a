/**
 * A pinned copy stays in addition to `keep`, often until a newer backup exists. On a volume without room for one more copy,
 * that backup would never succeed.
 */

import { totalStoredBytes } from "../format/manifest.ts";
import { listGenerations, removeGeneration } from "../volume/generation-directories.ts";
import type { BackupTask } from "./arguments.ts";
import { bytesForStop, freeBytes } from "./prune-and-check-free-space.ts";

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
  let missingBytes = (await bytesForStop(volume, backupBytes)) - (await freeBytes(volume));
  const displaced = [];
  for (const backup of removable.toReversed().slice(0, additional.length)) {
    if (missingBytes <= 0) break;
    displaced.push(backup);
    missingBytes -= backup.bytes;
  }
  if (missingBytes <= 0) for (const backup of displaced) await removeGeneration(backup);
}

async function verifiedCopies(directory: string) {
  return (await listGenerations(directory)).flatMap(({ content, ...generation }) =>
    content.kind === "complete" && content.verified
      ? [{ ...generation, bytes: totalStoredBytes(content.manifest) }]
      : [],
  );
}
