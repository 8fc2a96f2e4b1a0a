import { releaseMemory } from "../free-buffer-memory.ts";
import { withLocation } from "../protocol/errors.ts";
import { partitionForKey } from "../protocol/hazelcast-serialization.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import type { Message } from "../protocol/message.ts";
import {
  type EntryView,
  entryViews,
  fetchKeys,
  fetchWithExpiry,
  findExpiringKeys,
  putExpiring,
} from "../protocol/messages/map-entry-expiry.ts";
import { firstPointers, type IterationPointers } from "../protocol/messages/maps.ts";
import { type ExpiringEntry, withLifetime } from "../protocol/packed-entries.ts";
import type { RawEntries, RawEntry } from "../protocol/serialized-entries.ts";
import { askAgent } from "./ask-agent.ts";
import { BatchSizer, type BatchSizing } from "./batch-sizer.ts";

/**
 * A batch of map entries, grouped by whether they expire. Disposing of the batch frees its memory, after which no view
 * of that memory may be used.
 */
export interface EntriesByExpiry extends Disposable {
  /** Entries that never expire, and would not expire if they were written without a time to live. */
  readonly permanent: RawEntries;
  /**
   * Entries whose values begin with their lifetime. It is unlimited for an entry that never expires in a map whose entries
   * expire by default.
   */
  readonly expiring: RawEntries;
  /** Set if each entry has cost the members a request. */
  readonly wasReadSingly?: true;
  /** The number of expired entries that the engine still counts but no longer returns to clients. */
  readonly expired: number;
}

/**
 * Reads and writes the entries of one map with their times to live. Without the agent, each entry needs its own
 * request, whereas a `MapReader` reads thousands per request. Reading works in a PASSIVE cluster.
 * @throws EngineError, MalformedError or NoAnswerError from every method, each naming the member and the map
 */
export interface MapExpiry {
  /** The size of the largest batch so far, in bytes, or 0 before the first batch. */
  readonly largestBatch: number;
  /**
   * Yields the entries of a partition in batches.
   * @param maxEntries the maximum number of entries per batch
   */
  partition(index: number, maxEntries?: number): AsyncGenerator<EntriesByExpiry, void, void>;
  /** Whether the agents of all members return entries with their lifetimes in batches. */
  readsInBulk(): Promise<boolean>;
  /** Reads the entries with these keys. Missing ones count as expired. */
  entries(partition: number, keys: readonly Buffer[]): Promise<EntriesByExpiry>;
  /**
   * Returns the CRC-32 of each expiring key of a partition, without the key's header.
   * @returns undefined if the owner's agent is missing, or cannot name the keys
   */
  expiringKeys(partition: number): Promise<readonly number[] | undefined>;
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
  readonly sizing?: BatchSizing;
}

export interface MapExpiryTarget extends ExpiryOptions {
  readonly name: string;
  readonly partitionCount: number;
  channelFor(partition: number): Channel;
  /** Returns the current time on the cluster's clock. */
  now(): Promise<number>;
  readonly batchBytes: number;
  /** The members that are not sent each request of the agent. See `askAgent`. */
  readonly withoutAgent: Readonly<Record<"keys" | "batches", Set<Channel>>>;
}

const maxKeysPerBatch = 1_024;
const maxEntriesPerBatch = 4_096;
/** Limits the entry requests in flight, because the engine may return more keys than were requested. */
const maxViewsInFlight = 256;
const maxPutsInFlight = 128;

interface Batch {
  readonly entries: EntriesByExpiry;
  readonly next: IterationPointers | undefined;
}

export function mapExpiry(target: MapExpiryTarget): MapExpiry {
  const {
    name,
    partitionCount,
    channelFor,
    now,
    batchBytes,
    withoutAgent,
    expiresByDefault = false,
    isRunning = false,
  } = target;
  const rejectWithLocation = (error: unknown) => Promise.reject(withLocation(`map ${name}`, error));
  const ask = <T>(partition: number, message: Message<T>) =>
    channelFor(partition).request(message).catch(rejectWithLocation);
  const entryViewRequest = entryViews(name);
  const sizer = new BatchSizer(batchBytes, target.sizing);
  let referenceTime: Promise<number> | undefined;

  function timeOfRead(): Promise<number> {
    if (isRunning || !referenceTime) referenceTime = now();
    return referenceTime;
  }

  async function readEntries(partition: number, keys: readonly Buffer[]) {
    const at = await timeOfRead();
    const views: (EntryView | undefined)[] = [];
    for (let from = 0; from < keys.length; from += maxViewsInFlight) {
      const requests = keys.slice(from, from + maxViewsInFlight).map((key) => entryViewRequest(partition, key));
      views.push(...(await channelFor(partition).requestAll(requests).catch(rejectWithLocation)));
    }
    return groupByExpiry(views, at, expiresByDefault);
  }

  async function askForBatch(partition: number, pointers: IterationPointers, count: number) {
    const since = isRunning ? 0 : await timeOfRead();
    const request = fetchWithExpiry(name, partition, { pointers, count, since, expiresByDefault });
    return askAgent(channelFor(partition), withoutAgent.batches, request).catch(rejectWithLocation);
  }

  async function batch(partition: number, from: IterationPointers, count: number): Promise<Batch> {
    const packed = await askForBatch(partition, from, count);
    if (packed === null) return readSingly(partition, from, Math.min(count, maxKeysPerBatch));
    const { next, permanent = [], expiring = [], expired = 0 } = packed ?? {};
    if (packed)
      sizer.record(permanent.length + expiring.length + expired, packed.permanent.bytes + packed.expiring.bytes);
    // Both kinds of entries are views of one buffer.
    return {
      entries: { permanent, expiring, expired, [Symbol.dispose]: () => packed?.permanent[Symbol.dispose]() },
      next,
    };
  }

  async function readSingly(partition: number, from: IterationPointers, count: number): Promise<Batch> {
    const { keys, next } = await ask(partition, fetchKeys(name, partition, from, count));
    const entries = await readEntries(partition, keys);
    const sizes = [...entries.permanent, ...entries.expiring].map(({ key, value }) => key.length + value.length);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    sizer.record(keys.length, bytes);
    return { entries, next };
  }

  return {
    get largestBatch() {
      return sizer.largestBatch;
    },
    async *partition(index, maxEntries = maxEntriesPerBatch) {
      let pointers: IterationPointers | undefined = firstPointers;
      while (pointers) {
        const { entries, next }: Batch = await batch(index, pointers, sizer.nextCount(maxEntries));
        yield entries;
        pointers = next;
      }
    },
    entries: readEntries,
    async readsInBulk() {
      const partitions = new Map(Array.from({ length: partitionCount }, (_, each) => [channelFor(each), each]));
      const answers = await Promise.all([...partitions.values()].map((each) => askForBatch(each, firstPointers, 1)));
      // An empty partition does not run the agent's code, so it proves nothing.
      return answers.some(Boolean) && !answers.includes(null);
    },
    async expiringKeys(partition) {
      const request = findExpiringKeys(name, partition);
      const checksums = await askAgent(channelFor(partition), withoutAgent.keys, request).catch(rejectWithLocation);
      return checksums === null ? undefined : (checksums ?? []);
    },
    async put(entries) {
      for (let from = 0; from < entries.length; from += maxPutsInFlight) {
        const requests = entries
          .slice(from, from + maxPutsInFlight)
          .map((entry) => putExpiring(name, partitionForKey(entry.key, partitionCount), entry, entry.expiry));
        const byChannel = Map.groupBy(requests, ({ partition = 0 }) => channelFor(partition));
        await Promise.all(Array.from(byChannel, ([channel, own]) => channel.requestAll(own))).catch(rejectWithLocation);
      }
    },
  };
}

function groupByExpiry(
  views: readonly (EntryView | undefined)[],
  now: number,
  expiresByDefault: boolean,
): EntriesByExpiry {
  const permanent: RawEntry[] = [];
  const expiring: RawEntry[] = [];
  for (const view of views) {
    if (!view || view.endsAt <= now) continue;
    const { key, value, expiry } = view;
    const { ttlMillis, maxIdleMillis } = expiry;
    if (ttlMillis === 0 && maxIdleMillis === 0 && !expiresByDefault) permanent.push({ key, value });
    else
      expiring.push(withLifetime({ key, value, expiry: { ttlMillis: remainingTtlMillis(view, now), maxIdleMillis } }));
  }
  const dispose = () => {
    // The key and the value are views of the same response buffer.
    for (const view of views) if (view) releaseMemory(view.value);
  };
  const expired = views.length - permanent.length - expiring.length;
  return { permanent, expiring, expired, wasReadSingly: true, [Symbol.dispose]: dispose };
}

/** Returns 0 for an entry without a time to live. */
function remainingTtlMillis(
  { expiry: { ttlMillis, maxIdleMillis }, updatedAt, endsAt }: EntryView,
  now: number,
): number {
  if (ttlMillis === 0) return 0;
  if (updatedAt > 0) return Math.max(1, updatedAt + ttlMillis - now);
  // Without the time of the last update, only the expiration time is left. An idle timeout may have set it, and then the
  // time to live starts again, because keeping an entry too long is better than losing it.
  return maxIdleMillis === 0 ? Math.min(ttlMillis, endsAt - now) : ttlMillis;
}
