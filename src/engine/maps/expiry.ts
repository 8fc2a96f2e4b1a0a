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

/** Entries of a map by whether they end, in memory that is given back when they are disposed of: no view of it may be used any more. */
export interface EntriesByExpiry extends Disposable {
  /** Those that never expire, and would not if they were put without a time. */
  readonly permanent: readonly RawEntry[];
  /** With the time that is left. It is 0 for an entry that never expires in a map whose entries expire by default. */
  readonly expiring: readonly ExpiringEntry[];
  /** Entries that the engine still counts, and returns to no client. */
  readonly expired: number;
}

/**
 * The entries of one map with their times to live. Each takes a request of its own, where a `MapReader` gets thousands by one. Reading works
 * in a PASSIVE cluster. Every method @throws EngineError, MalformedError, NoAnswerError, each naming the member and the map.
 */
export interface MapExpiry {
  /** Size of the largest batch so far, in bytes; 0 before the first. */
  readonly largestBatch: number;
  /** Entries of the partition, in batches. @param most in one of them */
  partition(index: number, most?: number): AsyncGenerator<EntriesByExpiry, void, void>;
  put(entries: readonly ExpiringEntry[]): Promise<void>;
}

export interface ExpiryOptions {
  /** By the map's configuration an entry that is put without a time expires. */
  readonly expiresByDefault?: boolean;
  /** Clients go on writing: what is left of an entry's time counts from when it is read, and not from when the first one was. */
  readonly isRunning?: boolean;
}

export interface MapExpiryTarget extends ExpiryOptions {
  readonly name: string;
  readonly partitionCount: number;
  channelOf(partition: number): Channel;
  /** By the cluster's clock. */
  now(): Promise<number>;
  readonly batchBytes: number;
}

const mostKeys = 1_024;
/** The engine may give more keys than were asked for. */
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

  /** No more than twice as many as are known, so that large values do not come by thousands. */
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
    // Key and value are views of one answer.
    for (const view of views) if (view) releaseMemory(view.value);
  };
  const expired = views.length - permanent.length - expiring.length;
  return { permanent, expiring, expired, [Symbol.dispose]: dispose };
}
