/** The highest `spec.losslessRestart.archive.keep`. */
export const maxKeptArchives = 10;

/** A safety margin, because the cluster's state may grow between one stop and the next. */
const growthFactor = 1.5;
/** Bytes reserved for the manifest and file system overhead. */
const reservedBytes = 16 * 1024 * 1024;

/**
 * Returns the free space that the archive volume needs before a save, assuming that the next archive is up to 1.5 times
 * the size of the newest. With less, the archive Job refuses to start and LosslessReady is False.
 */
export function requiredFreeBytes(newestBytes: number): number {
  return reservedBytes + growthFactor * newestBytes;
}

/** Small journals are always worth their space. */
export function areJournalsNegligible(journalBytes: number, copyBytes: number): boolean {
  return journalBytes <= Math.max(1024 * 1024, 0.05 * copyBytes);
}

/**
 * Returns the size of the volume on which a copy keeps its journals. Archives and backups share it, so each kind leaves as
 * much room as it takes. What the archives do not use lets the maps grow, so only journals that take at most a tenth of the
 * volume may reduce that room to what the archives of stops can need.
 */
export function capacityForJournals(journalBytes: number, copyBytes: number, keep: number): number {
  const withRoomFor = (others: number) => (keep + others) * copyBytes + requiredFreeBytes(copyBytes);
  return Math.min(withRoomFor(keep), Math.max(withRoomFor(maxKeptArchives), 10 * keep * journalBytes));
}
