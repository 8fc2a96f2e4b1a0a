import type { ClusterMaps, RawEntries } from "../../../engine/maps/client.ts";
import { inParallel } from "../../async/parallel.ts";
import type { Throttle } from "../throttle.ts";

/** The number of entries that are sampled from a map that is larger than this. */
const sampleSize = 50_000;
/**
 * For entries of at least this many bytes, a request per entry costs little compared with transferring the value.
 * Requesting a smaller entry puts as much load on the members as requesting one of this size, so the rate limit counts
 * it as this many bytes.
 */
export const largeEntryBytes = 4_096;
const partitionsAtOnce = 8;

export interface SampleOptions {
  readonly expiresByDefault?: boolean;
  readonly signal: AbortSignal;
  /** Limits the read rate. By default it is unlimited. */
  readonly throttle?: Throttle;
}

/**
 * Decides whether a map is read with the lifetimes of its entries. Without the agent, that takes a request for each
 * entry, which is ten times slower for small ones.
 * For a large map of small entries, a sample from all partitions decides. The sample detects expiry if at least one
 * entry in 5,000 expires. It cannot be taken earlier, because clients may set a time to live on any entry until they
 * are blocked. Rarer ones are left to separate-expiring-entries.ts.
 */
export async function needsLifetimes(
  maps: ClusterMaps,
  { name, size }: { readonly name: string; readonly size: number },
  { expiresByDefault = false, signal, throttle }: SampleOptions,
): Promise<boolean> {
  if (size <= sampleSize || expiresByDefault) return true;
  const expiry = maps.expiry(name);
  if (await expiry.readsInBulk()) return true;
  const perPartition = Math.ceil(sampleSize / maps.partitionCount);
  let needsEntryReads = false;
  const sampleTasks = Array.from({ length: maps.partitionCount }, (_, partition) => async (stop: AbortSignal) => {
    let entries = 0;
    let bytes = 0;
    if (needsEntryReads) return;
    for await (using batch of expiry.partition(partition, perPartition)) {
      const { permanent, expiring, expired } = batch;
      if (expiring.length + expired > 0) needsEntryReads = true;
      entries += permanent.length;
      bytes += totalBytes(permanent);
      await throttle?.(largeEntryBytes * permanent.length, stop);
      if (needsEntryReads || entries >= perPartition) break;
    }
    // The entries are too large to read thousands of them at once.
    if (bytes > largeEntryBytes * entries) needsEntryReads = true;
  });
  await inParallel(sampleTasks, partitionsAtOnce, signal);
  return needsEntryReads;
}

function totalBytes(entries: RawEntries): number {
  return [...entries].reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}
