/** How much of a member's heap can hold data. docs/design/scaling.md#memory-check has the reasons. */

/** The share of a heap that a change may fill. Partition migrations and the garbage collector need the rest. */
export const maxHeapShare = 0.75;

/** Migration buffers of up to this share of a heap are part of that rest. */
export const bufferReserveShare = 0.05;

/** What each copy of a map entry takes in addition to its key and value. */
export const heapBytesPerEntry = 110;

/** A buffer is a Java array, so more than this cannot migrate with any heap. */
export const maxUnitBytes = 2 ** 31 - 9;

/** A suggested size stays well below the maximum, so that it still works after the data has grown a little. */
const suggestedHeapShare = 0.6;
const mebibyte = 1024 * 1024;
const stepMebibytes = 128;

/** Returns a memory limit, as a Kubernetes quantity, with which a member has room for this much live data. */
export function memoryLimitFor(neededBytes: number, heapPercent: number): string {
  const limitBytes = neededBytes / suggestedHeapShare / (heapPercent / 100);
  const mebibytes = Math.ceil(limitBytes / mebibyte / stepMebibytes) * stepMebibytes;
  return mebibytes % 1024 === 0 || mebibytes > 8192 ? `${Math.ceil(mebibytes / 1024)}Gi` : `${mebibytes}Mi`;
}

/** An upload below this share of a heap is always allowed, because it may be the fix for a job that fills the heap. */
const negligibleHeapShare = 0.01;

export function roomForUpload({
  heapBytes,
  usedBytes,
}: {
  readonly heapBytes: number;
  readonly usedBytes: number;
}): number {
  return Math.floor(Math.max(heapBytes * maxHeapShare - usedBytes, heapBytes * negligibleHeapShare));
}
