import { withLocation } from "../protocol/errors.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { type Batch, fetchEntries, firstPointers, type IterationPointers } from "../protocol/messages/maps.ts";
import type { OwnedEntries } from "../protocol/serialized-entries.ts";

/** Reads one map, partition by partition. Several partitions may be read at once. */
export interface MapReader {
  /** The size of the largest batch so far, in bytes, or 0 before the first batch. */
  readonly largestBatch: number;
  /**
   * Yields the entries of a partition in batches of about the requested size.
   * @throws EngineError, MalformedError, NoAnswerError
   */
  partition(index: number): AsyncGenerator<OwnedEntries, void, void>;
}

export interface ReaderTarget {
  readonly name: string;
  /** Returns the channel to the partition's owner. */
  channelFor(partition: number): Channel;
}

const maxEntriesPerBatch = 4_096;

export function createMapReader(target: ReaderTarget, batchBytes: number): MapReader {
  const seen = { entries: 0, bytes: 0, largestBatch: 0 };
  /**
   * Chooses the number of entries for the next batch. The engine takes a count rather than a size, so the reader learns
   * the entry size: it starts with one entry, and never requests more than twice as many as it has read. It uses the
   * average size, because keys are distributed by hash and a few large values should not force the rest to be read one
   * by one.
   */
  const count = () => {
    const { entries, bytes } = seen;
    return entries === 0
      ? 1
      : clamp(Math.floor((batchBytes * entries) / bytes), 1, Math.min(2 * entries, maxEntriesPerBatch));
  };
  return {
    get largestBatch() {
      return seen.largestBatch;
    },
    async *partition(index) {
      let pointers: IterationPointers | undefined = firstPointers;
      while (pointers) {
        const request = fetchEntries(target.name, index, pointers, count());
        const batch: Batch = await target
          .channelFor(index)
          .request(request)
          .catch((error: unknown) => Promise.reject(withLocation(`map ${target.name}`, error)));
        seen.entries += batch.entries.length;
        seen.bytes += batch.entries.frames.length;
        seen.largestBatch = Math.max(seen.largestBatch, batch.entries.frames.length);
        if (batch.entries.length > 0) yield batch.entries;
        pointers = batch.next;
      }
    },
  };
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
