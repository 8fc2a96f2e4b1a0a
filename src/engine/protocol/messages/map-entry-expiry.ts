/** The client protocol messages that read and write map entries together with their expiry settings. */

import { MalformedError } from "../errors.ts";
import { flag, headerBytes } from "../frames.ts";
import { readByteArray } from "../hazelcast-serialization.ts";
import type { Message } from "../message.ts";
import { allBytesAt, bytesAt, type Field, intField, longField } from "../message-field-codec.ts";
import { type Expiry, PackedEntries } from "../packed-entries.ts";
import type { RawEntry } from "../serialized-entries.ts";
import { int, serializeAgentObject, withLength } from "./agent-objects.ts";
import { firstPointers, type IterationPointers } from "./maps.ts";

/** An entry with the engine's timestamps, in milliseconds since the epoch on the member's clock. */
export interface EntryView extends RawEntry {
  readonly expiry: Expiry;
  /** The time of the last update. Jet 4.5 reports -1 unless the map has per-entry statistics. */
  readonly updatedAt: number;
  /** The expiration time, or Infinity if the entry never expires. */
  readonly endsAt: number;
}

export interface KeyBatch {
  readonly keys: readonly Buffer[];
  /** Undefined if the whole partition has been read. */
  readonly next: IterationPointers | undefined;
}

/**
 * Fetches about `count` keys of a partition, starting at `pointers`. Keys of expired entries are included. Does not
 * create a proxy.
 */
export function fetchKeys(
  name: string,
  partition: number,
  pointers: IterationPointers,
  count: number,
): Message<KeyBatch> {
  return {
    type: 0x013700,
    partition,
    fixed: [intField(count)],
    fields: [Buffer.from(name), pointers],
    read(_, fields) {
      // Copy the pointers, because a view would keep the whole response in memory.
      const next = Buffer.from(bytesAt(fields, 0, 8));
      const keys = allBytesAt(fields, 1);
      return { keys, next: keys.length === 0 || next.readInt32LE(next.length - 8) < 0 ? undefined : next };
    },
  };
}

const threadId = longField(1n);
/**
 * Byte offsets within the ten 64-bit numbers that precede the key of an entry view. `live` is the time to live, and
 * `idle` is the maximum idle time.
 */
export const viewOffset = { createdAt: 8, endsAt: 16, accessedAt: 32, updatedAt: 48, live: 64, idle: 72 } as const;

/**
 * Returns a function that builds the request for a single map entry. The response is undefined if the entry does not
 * exist. The request does not count as an access and does not create a proxy.
 */
export function entryViews(name: string): (partition: number, key: Buffer) => Message<EntryView | undefined> {
  const fixed = [threadId];
  const map = Buffer.from(name);
  return (partition, key) => ({ type: 0x011d00, partition, fixed, fields: [map, key], readFrames: parseEntryView });
}

export const numbersBytes = 80;
const notContent = flag.structBegin | flag.structEnd | flag.null;

/**
 * Parses an entry view, which is either null or a structure that starts with ten numbers (see `viewOffset`), the key
 * and the value. The frames are read without copying, because this function runs once per entry.
 * @throws MalformedError
 */
function parseEntryView(frames: Buffer): EntryView | undefined {
  if (frames.length === 0 || (frames.readUInt16LE(4) & flag.null) !== 0) return undefined;
  if ((frames.readUInt16LE(4) & flag.structBegin) === 0) throw invalidViewError();
  const numbersAt = frames.readInt32LE(0);
  const keyAt = endOfContent(frames, numbersAt, numbersBytes);
  const valueAt = endOfContent(frames, keyAt, 0);
  const end = endOfContent(frames, valueAt, 0);
  const numbers = numbersAt + headerBytes;
  return {
    key: frames.subarray(keyAt + headerBytes, valueAt),
    value: frames.subarray(valueAt + headerBytes, end),
    expiry: {
      ttlMillis: timeAt(frames, numbers + viewOffset.live),
      maxIdleMillis: timeAt(frames, numbers + viewOffset.idle),
    },
    updatedAt: numberAt(frames, numbers + viewOffset.updatedAt),
    endsAt: timeAt(frames, numbers + viewOffset.endsAt) || Number.POSITIVE_INFINITY,
  };
}

function endOfContent(frames: Buffer, from: number, minBytes: number): number {
  if (from >= frames.length || (frames.readUInt16LE(from + 4) & notContent) !== 0) throw invalidViewError();
  const length = frames.readInt32LE(from);
  if (length < headerBytes + minBytes) throw invalidViewError();
  return from + length;
}

const invalidViewError = () => new MalformedError("expected an entry with timestamps, key and value");
const numberAt = (bytes: Buffer, from: number) => bytes.readInt32LE(from + 4) * 2 ** 32 + bytes.readUInt32LE(from);

/**
 * Reads a time, and returns 0 for unlimited. The engine writes its maximum value for unlimited, and 0 or -1 if no time
 * was set.
 */
function timeAt(bytes: Buffer, from: number): number {
  const isLargest = bytes.readInt32LE(from + 4) === 0x7fff_ffff && bytes.readInt32LE(from) === -1;
  return isLargest ? 0 : Math.max(0, numberAt(bytes, from));
}

/** Puts an entry with the given lifetime, regardless of the map's configuration. Does not create a proxy. */
export function putExpiring(
  name: string,
  partition: number,
  { key, value }: RawEntry,
  { ttlMillis, maxIdleMillis }: Expiry,
): Message<undefined> {
  const fixed = [threadId, longField(BigInt(ttlMillis)), longField(BigInt(maxIdleMillis))];
  return { type: 0x014700, partition, fixed, fields: [Buffer.from(name), key, value], read: () => undefined };
}

/**
 * Runs one of the agent's classes as the projection and the predicate of a query for one entry.
 * @returns a request whose response is null if the agent has no result, and undefined if the partition is empty
 */
function agentQuery<T>(name: string, partition: number, query: Buffer, parse: (result: Buffer) => T) {
  const read: (fixed: Buffer, fields: readonly Field[]) => T | null | undefined = (_, [results]) =>
    Array.isArray(results) ? results[0] && parse(readByteArray(bytesAt(results, 0))) : null;
  return {
    type: 0x014000,
    partition,
    fixed: [intField(1)],
    fields: [Buffer.from(name), firstPointers, query, query],
    read,
  };
}

/** Asks src/agent/jetagent/FindExpiringKeys.java for the CRC-32 of each expiring key, without the key's header. */
export function findExpiringKeys(name: string, partition: number): Message<number[] | null | undefined> {
  const query = serializeAgentObject("FindExpiringKeys", [...withLength(Buffer.from(name)), int(partition)]);
  return agentQuery(name, partition, query, (checksums) =>
    Array.from({ length: checksums.length / 4 }, (_, index) => checksums.readUInt32BE(4 * index)),
  );
}

export interface ExpiryRequest {
  readonly pointers: IterationPointers;
  readonly count: number;
  /** The time from which lifetimes count, or 0 for the time of the request. */
  readonly since: number;
  readonly expiresByDefault: boolean;
}

export interface ExpiryBatch {
  readonly permanent: PackedEntries;
  readonly expiring: PackedEntries;
  readonly expired: number;
  readonly next: IterationPointers | undefined;
}

/** Asks src/agent/jetagent/FetchWithExpiry.java for about `count` entries with their lifetimes. */
export function fetchWithExpiry(
  name: string,
  partition: number,
  { pointers, count, since, expiresByDefault }: ExpiryRequest,
): Message<ExpiryBatch | null | undefined> {
  const query = serializeAgentObject("FetchWithExpiry", [
    ...[...withLength(Buffer.from(name)), int(partition), ...withLength(pointers), int(count)],
    ...[longField(BigInt(since)).reverse(), Buffer.of(Number(expiresByDefault))],
  ]);
  return agentQuery(name, partition, query, parseExpiryBatch);
}

/** @throws MalformedError */
export function parseExpiryBatch(bytes: Buffer): ExpiryBatch {
  const countsAt = bytes.length < 4 ? 0 : 4 + 8 * bytes.readUInt32LE(0);
  if (countsAt < 12 || bytes.length < countsAt + 8) throw new MalformedError("truncated iteration pointers");
  const expiringAt = countsAt + 8 + bytes.readUInt32LE(countsAt + 4);
  const permanent = expiringAt <= bytes.length && PackedEntries.parse(bytes.subarray(countsAt + 8, expiringAt));
  const expiring = PackedEntries.parse(bytes.subarray(expiringAt));
  if (!permanent || !expiring) throw new MalformedError("expected entries with their lengths");
  const expired = bytes.readUInt32LE(countsAt);
  const isLast = permanent.length + expiring.length + expired === 0 || bytes.readInt32LE(countsAt - 8) < 0;
  // Copy the pointers, because a view would keep the whole response in memory.
  return { permanent, expiring, expired, next: isLast ? undefined : Buffer.from(bytes.subarray(4, countsAt)) };
}
