import type { CatalogEntry } from "./backup-catalog-and-ids.ts";

/** A backup copies the jobs' last snapshots and then the data, whereas a stop suspends all jobs first. */
export function describeRepeatedWrites({ kind, shortId, content }: CatalogEntry): string[] {
  if (kind !== "backup" || !content?.jobs) return [];
  return [
    `Note: the data in ${shortId} is newer than the snapshots of the jobs that were running, so those jobs write some results again.`,
    "Lists, map sinks that merge or update, and jobs that read the journal of another job's map then count those results twice.",
    "For a consistent copy, suspend the writing jobs during the backup, or use the archive of a stop.",
  ];
}
