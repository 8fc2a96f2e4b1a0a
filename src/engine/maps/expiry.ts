import { mapInBatches } from "../batches.ts";
import type { Channel } from "../protocol/channel.ts";
import { partitionOf } from "../protocol/data.ts";
import { withLocation } from "../protocol/errors.ts";
import { type EntryView, type Expiry, entryViews, fetchKeys, putExpiring } from "../protocol/expiry-messages.ts";
import { firstPointers, type Pointers } from "../protocol/map-messages.ts";
import type { Message } from "../protocol/message.ts";
import type { RawEntry } from "../protocol/raw-entries.ts";
import { releaseMemory } from "../release-memory.ts";

export type ExpiringEntry = RawEntry & { readonly expiry: Expiry };

/**
 * A batch of map entries, grouped by whether they expire. Disposing of the batch frees its memory, after which no view
 * of that memory may be used.
 */
export interface EntriesByExpiry extends Disposable {
  /** Entries that never expire, and would not expire if they were written without a time to live. */
  readonly permanent: readonly RawEntry[];
  /**
   * Entries with their remaining time to live. It is 0 for an entry that never expires in a map whose entries expire by
   * default.
   */
  readonly expiring: readonly ExpiringEntry[];
  /** The number of expired entries that the engine still counts but no longer returns to clients. */
  readonly expired: number;
}

/**
 * Reads and writes the entries of one map with their times to live. Each entry needs its own request, whereas a
 * `MapReader` reads thousands per request. Reading works in a PASSIVE cluster.
 * @throws EngineError, MalformedError or NoAnswerError from every method, each naming the member and the map
 */
export interface MapExpiry {
  /** The size of the largest batch so far, in bytes, or 0 before the first batch. */
  readonly largestBatch: number;
  /**
   * Yields the entries of a partition in batches.
   * @param maxEntries the maximum number of entries per batch
   */
  partition(index: number, most?: number): AsyncGenerator<EntriesByExpiry, void, void>;
  put(entries: readonly ExpiringEntry[]): Promise<void>;
}

export interface ExpiryOptions {
  /** True if the map's configuration expires entries that are written without a time to live. */
  readonly expiresByDefault?: boolean;
  /**
   * True if clients are still writing. An entry's remaining time is then measured from when it is read, rather than
   * from when the first entry was read.
   */
  readonly isRunning?: boolean;
}

export interface MapExpiryTarget extends ExpiryOptions {
  readonly name: string;
  readonly partitionCount: number;
  channelOf(partition: number): Channel;
  /** Returns the current time on the cluster's clock. */
  now(): Promise<number>;
  readonly batchBytes: number;
}

const mostKeys = 1_024;
/** Limits the entry requests in flight, because the engine may return more keys than were requested. */
const viewsAtOnce = 256;

export function mapExpiry(target: MapExpiryTarget): MapExpiry {
  const { name, partitionCount, channelOf, now, batchBytes, expiresByDefault = false, isRunning = false } = target;
  const located = (error: unknown) => Promise.reject(withLocation(`map ${name}`, error));
  const ask = <T>(partition: number, message: Message<T>) => channelOf(partition).ask(message).catch(located);
  const viewOf = entryViews(name);
  const seen = { entries: 0, bytes: 0, largestBatch: 0 };
  let stoodStillAt: Promise<number> | undefined;

  async function batch(partition: number, from: Pointers, count: number) {
    if (isRunning || !stoodStillAt) stoodStillAt = now();
    const at = await stoodStillAt;
    const { keys, next } = await ask(partition, fetchKeys(name, partition, from, count));
    const views: (EntryView | undefined)[] = [];
    for (let from = 0; from < keys.length; from += viewsAtOnce) {
      const questions = keys.slice(from, from + viewsAtOnce).map((key) => viewOf(partition, key));
      views.push(...(await channelOf(partition).askAll(questions).catch(located)));
    }
    const entries = byExpiry(views, at, expiresByDefault);
    const sizes = [...entries.permanent, ...entries.expiring].map(({ key, value }) => key.length + value.length);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    seen.bytes += bytes;
    seen.entries += views.length;
    seen.largestBatch = Math.max(seen.largestBatch, bytes);
    return { entries, next };
  }

  /**
   * Chooses the size of the next batch. It is at most twice the number of entries read so far, so that thousands of
   * large values never arrive at once.
   */
  const count = (most: number) => {
    const fitting = Math.floor((batchBytes * seen.entries) / Math.max(1, seen.bytes));
    return Math.max(1, Math.min(fitting, 2 * seen.entries, most));
  };

  return {
    get largestBatch() {
      return seen.largestBatch;
    },
    async *partition(index, most = mostKeys) {
      let pointers: Pointers | undefined = firstPointers;
      while (pointers) {
        const { entries, next }: Awaited<ReturnType<typeof batch>> = await batch(index, pointers, count(most));
        yield entries;
        pointers = next;
      }
    },
    async put(entries) {
      await mapInBatches(entries, async (entry) => {
        const partition = partitionOf(entry.key, partitionCount);
        await ask(partition, putExpiring(name, partition, entry, entry.expiry));
      });
    },
  };
}

function byExpiry(views: readonly (EntryView | undefined)[], now: number, expiresByDefault: boolean): EntriesByExpiry {
  const [permanent, expiring]: [RawEntry[], ExpiringEntry[]] = [[], []];
  for (const view of views) {
    if (!view || view.endsAt <= now) continue;
    const { key, value, expiry, updatedAt } = view;
    const { ttlMillis, maxIdleMillis } = expiry;
    if (ttlMillis === 0 && maxIdleMillis === 0 && !expiresByDefault) permanent.push({ key, value });
    else {
      const left = ttlMillis === 0 ? 0 : Math.max(1, updatedAt + ttlMillis - now);
      expiring.push({ key, value, expiry: { ttlMillis: left, maxIdleMillis } });
    }
  }
  const dispose = () => {
    // The key and the value are views of the same response buffer.
    for (const view of views) if (view) releaseMemory(view.value);
  };
  const expired = views.length - permanent.length - expiring.length;
  return { permanent, expiring, expired, [Symbol.dispose]: dispose };
}
