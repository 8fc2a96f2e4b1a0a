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
