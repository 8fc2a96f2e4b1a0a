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

/** The archive program ends every error about a full volume with this text. Statuses store it, so it must not change. */
export const enlargeVolumeRemedy =
  "make the volume larger (spec.losslessRestart.archive.storage.size) or keep fewer archives";

/** Marks a backup that fitted on the volume, but was given up so that the next stop has room. */
export const reservedForStop = "for the archive of the next stop, in addition to this backup";

/** Whether a backup's error shows that the volume has too little free space for a stop as well. */
export function showsFullVolume(error: string): boolean {
  return error.includes(enlargeVolumeRemedy) && !error.includes(reservedForStop);
}
