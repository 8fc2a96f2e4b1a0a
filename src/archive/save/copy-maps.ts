import { hasMapStore as isConfigured } from "../../api/jetcluster/maps/detect-map-stores.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { createSemaphore, type Semaphore } from "../../lib/semaphore.ts";
import { inParallel, type Task } from "../async/parallel.ts";
import { prefetchInOrder } from "../async/prefetch.ts";
import type { SelectedMap } from "../cluster/select-archive-contents.ts";
import type { ArchivedFile } from "../format/manifest.ts";
import { type CopyOptions, copyStream } from "./copy-batches-to-file.ts";
import { copyByExpiry } from "./expiry/copy-expiring-entries.ts";
import { needsLifetimes } from "./expiry/sample-for-expiring-entries.ts";
import { separateExpiring } from "./expiry/separate-expiring-entries.ts";

export type SizedMap = SelectedMap & { readonly size: number };

/**
 * A stream is one concurrent reader of a share of a map's partitions. Each stream writes its own file, which is not
 * worthwhile for fewer entries than this.
 */
const entriesPerStream = 500;
/**
 * The number of partitions that a stream reads concurrently. It is higher for small maps, whose partitions hold so
 * little that round trips dominate.
 */
const prefetchedPartitions = { small: 8, large: 2 };
/**
 * A stream prefetches at most this much. Larger batches are not prefetched, and only a few are held at once. Eight
 * streams of them would exceed the Job's memory limit, and the heap of a member that must serialize them.
 */
const largeBatchBytes = 4 * 1024 * 1024;
export const largeBatchesAtOnce = 2;

export interface CopiedMap {
  /** One file for each stream. An empty map has no files. */
  readonly files: ArchivedFile[];
  /** The files with entries that have a time to live or a maximum idle time. */
  readonly expiring: ArchivedFile[];
  /** The number of entries that were not written because they had already expired. */
  expired: number;
  /** Entries were copied as permanent on the evidence of a sample alone. */
  isSampled: boolean;
}

export interface MapsOptions extends CopyOptions {
  /** The number of streams that read partitions concurrently. */
  readonly streams: number;
  /** The file number of the first map. */
  readonly firstFile: number;
  /** Whether clients keep writing during the copy. */
  readonly isRunning?: boolean;
  /** Whether a sample may be used to conclude that a large map has no expiring entries. Defaults to true. */
  readonly isSampled?: boolean;
}

/**
 * Copies the maps partition by partition, into one file for each map and stream.
 * @returns the results by map name
 * @throws EngineError, MalformedError, NoAnswerError or ArchiveError, after removing the files of unfinished streams
 */
export async function copyMaps(
  maps: ClusterMaps,
  chosen: readonly SizedMap[],
  options: MapsOptions,
): Promise<ReadonlyMap<string, CopiedMap>> {
  const copied = new Map<string, CopiedMap>();
  const expiringMaps = await maps.expiringMaps();
  const large = createSemaphore(largeBatchesAtOnce);
  const { isRunning = false } = options;
  const tasks = chosen.flatMap(({ name, kind, size }, index): Task[] => {
    const reader = maps.reader(name);
    const expiresByDefault = isConfigured(expiringMaps, name);
    const expiry = maps.expiry(name, { expiresByDefault, isRunning });
    const skipsSampling = expiresByDefault || options.isSampled === false;
    const streams = Math.min(options.streams, Math.ceil(size / entriesPerStream));
    const file = String(options.firstFile + index).padStart(4, "0");
    const result: CopiedMap = { files: [], expiring: [], expired: 0, isSampled: false };
    copied.set(name, result);
    const onUnknown = () => {
      result.isSampled = true;
    };
    const readWithExpiry = (partition: number) => expiry.partition(partition);
    const readWithoutExpiry = (partition: number) =>
      separateExpiring(reader.partition(partition), { partition, expiry, isRunning, onUnknown });
    let expiring: Promise<boolean> | undefined;
    const copy = async (stream: number, signal: AbortSignal) => {
      const to = (number: number) => ({ name, path: `${file}-${number}.entries` });
      const filled = await nonEmptyPartitions(maps, { name, size });
      const partitions = partitionsForStream(stream, streams, maps.partitionCount).filter(
        (partition) => filled?.has(partition) ?? true,
      );
      const ahead = streams === 1 ? prefetchedPartitions.small : prefetchedPartitions.large;
      const limits = { ahead, large };
      if (kind !== "user") {
        const each = partitions.map((partition) => reader.partition(partition));
        result.files[stream] = await copyStream(readBatches(each, reader, limits), to(stream), { ...options, signal });
        return;
      }
      expiring ??= needsLifetimes(maps, { name, size }, { ...options, expiresByDefault: skipsSampling, signal });
      const [source, read] = (await expiring) ? [expiry, readWithExpiry] : [reader, readWithoutExpiry];
      const batches = readBatches(partitions.map(read), source, limits);
      const both = { permanent: to(stream), expiring: to(streams + stream) };
      const files = await copyByExpiry(batches, both, { ...options, signal });
      result.files[stream] = files.permanent;
      if (files.expiring) result.expiring.push(files.expiring);
      result.expired += files.expired;
    };
    return Array.from({ length: streams }, (_, stream) => (signal) => copy(stream, signal));
  });
  await inParallel(tasks, options.streams, options.signal);
  return copied;
}

/**
 * Yields all batches of the partitions. A batch that may be large is requested only when a slot is free, and holds that
 * slot until the next batch is requested.
 */
export async function* readBatches<T>(
  partitions: readonly AsyncGenerator<T, void, void>[],
  reader: { readonly largestBatch: number },
  { ahead, large }: { readonly ahead: number; readonly large: Semaphore },
): AsyncGenerator<T, void, void> {
  const isKnownSmall = () => reader.largestBatch > 0 && reader.largestBatch < largeBatchBytes;
  const depth = () => (isKnownSmall() ? Math.min(ahead, Math.floor(largeBatchBytes / reader.largestBatch)) : 0);
  const batches = prefetchInOrder(partitions, depth);
  try {
    for (;;) {
      const release = isKnownSmall() ? undefined : await large.acquire();
      try {
        const next = await batches.next();
        if (next.done) return;
        yield next.value;
      } finally {
        release?.();
      }
    }
  } finally {
    await batches.return();
  }
}

/**
 * Finds the partitions that hold a small map's entries, to avoid a request for each of the many empty ones.
 * @returns undefined if all partitions must be read
 */
async function nonEmptyPartitions(
  maps: ClusterMaps,
  { name, size }: Pick<SizedMap, "name" | "size">,
): Promise<ReadonlySet<number> | undefined> {
  if (size >= maps.partitionCount) return undefined;
  const { count, partitions } = await maps.keys(name);
  return count === size ? partitions : undefined;
}

export function partitionsForStream(stream: number, streams: number, count: number): number[] {
  const result: number[] = [];
  for (let partition = stream; partition < count; partition += streams) result.push(partition);
  return result;
}
