/**
 * The client protocol messages that list distributed objects, read and write maps, and report the partition table. A
 * proxy is the handle under which members register a distributed object. Only objects with a proxy are listed.
 */

import { MalformedError } from "../errors.ts";
import { headerBytes, offset } from "../frames.ts";
import type { Incoming, Message } from "../message.ts";
import {
  allBytesAt,
  bytesAt,
  intField,
  longField,
  structListAt,
  textAt,
  uuidAt,
  uuidBytes,
} from "../message-field-codec.ts";
import { FramedEntries } from "../serialized-entries.ts";

/** A distributed object that the queried member knows, such as a map or a queue. */
export interface DistributedObject {
  /** The engine's service name for this kind of object, such as `hz:impl:mapService`. */
  readonly service: string;
  readonly name: string;
}

/**
 * Lists the distributed objects that the queried member knows. Only objects with a proxy are listed, and a new name may
 * still be missing on some members.
 */
export const distributedObjects: Message<DistributedObject[]> = {
  type: 0x000800,
  read: (_, fields) =>
    structListAt(fields, 0).map((object) => ({ service: textAt(object, 0), name: textAt(object, 1) })),
};

/** Creates the object's proxy on every member. A PASSIVE cluster rejects the request. */
export function createProxy({ service, name }: DistributedObject): Message<undefined> {
  return { type: 0x000400, fields: [Buffer.from(name), Buffer.from(service)], read: () => undefined };
}

export const mapService = "hz:impl:mapService";

/**
 * The member responds when the map's MapStore has written everything that is queued now. A PASSIVE cluster rejects the
 * request.
 */
export function flushMap(name: string): Message<undefined> {
  return { type: 0x010a00, fields: [Buffer.from(name)], read: () => undefined };
}

/** Removes all entries that are not locked. `Clear` also deletes them in a MapStore, and `Evict` does not. */
export function emptyMap(name: string, how: "Clear" | "Evict"): Message<undefined> {
  return { type: how === "Clear" ? 0x012d00 : 0x011f00, fields: [Buffer.from(name)], read: () => undefined };
}

/** Counts the entries in all partitions. Does not create a proxy. */
export function mapSize(name: string): Message<number> {
  const read = (fixed: Buffer) => bytesAt([fixed], 0, offset.responseFixed + 4).readInt32LE(offset.responseFixed);
  return { type: 0x012a00, fields: [Buffer.from(name)], read };
}

/** Returns all keys. Does not create a proxy. */
export function mapKeys(name: string): Message<readonly Buffer[]> {
  return { type: 0x012200, fields: [Buffer.from(name)], read: (_, fields) => allBytesAt(fields, 0) };
}

/** Removes one entry and returns its serialized value, or undefined if there was none. Does not create a proxy. */
export function mapRemove(name: string, key: Buffer, partition: number): Message<Buffer | undefined> {
  const threadId = longField(1n);
  return {
    type: 0x010300,
    partition,
    fixed: [threadId],
    fields: [Buffer.from(name), key],
    read: (_, fields) => (fields[0] === null ? undefined : bytesAt(fields, 0)),
  };
}

/** Like `mapRemove`, but the member does not send the value back. */
export function mapDelete(name: string, key: Buffer, partition: number): Message<undefined> {
  return { type: 0x010900, partition, fixed: [longField(1n)], fields: [Buffer.from(name), key], read: () => undefined };
}

const evictionPolicyNone = 2;

/** Returns whether the map's configuration expires entries by age or idle time, or evicts them. */
export function mapExpiresOrEvicts(name: string): Message<boolean> {
  return {
    type: 0x200300,
    fields: [Buffer.from(name)],
    read(fixed) {
      // The results start with three numbers that are not needed here. They are followed by the time to live and the
      // maximum idle time in seconds, the maximum size and its policy, the read-from-backups flag and the eviction
      // policy.
      const results = bytesAt([fixed], 0, offset.responseFixed + 33).subarray(offset.responseFixed);
      return (
        results.readInt32LE(12) > 0 || results.readInt32LE(16) > 0 || results.readInt32LE(29) !== evictionPolicyNone
      );
    },
  };
}

/** The position at which reading a partition continues: pairs of index and table size, as the engine returned them. */
export type IterationPointers = Buffer;
export const firstPointers: IterationPointers = Buffer.concat([intField(0x7fff_ffff), intField(-1)]);

export interface Batch {
  readonly entries: FramedEntries;
  /** Undefined if the whole partition has been read. */
  readonly next: IterationPointers | undefined;
}

/** Fetches about `count` entries of a partition, starting at `pointers`. Does not create a proxy. */
export function fetchEntries(
  name: string,
  partition: number,
  pointers: IterationPointers,
  count: number,
): Message<Batch> {
  const fields = [Buffer.from(name), pointers];
  return { type: 0x013800, partition, fixed: [intField(count)], fields, readFrames: parseBatch };
}

function parseBatch(frames: Buffer): Batch {
  const pointersEnd = frames.length === 0 ? 0 : frames.readInt32LE(0);
  // Copy the pointers, because a view would keep the whole response in memory.
  const pointers = Buffer.from(frames.subarray(headerBytes, pointersEnd));
  if (pointers.length === 0 || pointers.length % 8 !== 0) throw new MalformedError("truncated iteration pointers");
  const entries = new FramedEntries(frames.subarray(pointersEnd));
  const isLast = entries.length === 0 || pointers.readInt32LE(pointers.length - 8) < 0;
  return { entries, next: isLast ? undefined : pointers };
}

/** Puts the entries of an `EntryList` into one partition, and overwrites existing entries. Does not create a proxy. */
export function putAll(name: string, partition: number, list: Buffer): Message<undefined> {
  const withoutMapLoader = Buffer.from([0]);
  const fields = [Buffer.from(name)];
  return { type: 0x012c00, partition, fixed: [withoutMapLoader], fields, encoded: list, read: () => undefined };
}

/** Like `putAll` for a list of entry views. It needs Hazelcast 5.3, and listeners see a merge. */
export function putAllWithLifetimes(name: string, partition: number, list: Buffer): Message<undefined> {
  return { type: 0x014900, partition, fields: [Buffer.from(name)], encoded: list, read: () => undefined };
}

/** Makes a cluster that was never used assign its partitions. It has no effect on any other. */
export const assignPartitions: Message<undefined> = { type: 0x001000, read: () => undefined };

/**
 * The partition table event. It arrives with the member list once partitions have been assigned, and again on every
 * change.
 */
export const partitionsEvent = 0x000303;

/**
 * Returns the UUID of the member that owns each partition.
 * @throws MalformedError if a partition has no owner
 */
export function readPartitions({ fields }: Incoming): string[] {
  const lists = fields[0];
  const uuids = bytesAt(fields, 1);
  if (!Array.isArray(lists) || uuids.length !== uuidBytes * lists.length)
    throw new MalformedError("no partition table");
  const owners = new Map<number, string>();
  for (const index of lists.keys()) {
    const partitions = bytesAt(lists, index);
    const owner = uuidAt(uuids, uuidBytes * index);
    for (let at = 0; owner !== undefined && at + 4 <= partitions.length; at += 4) {
      owners.set(partitions.readInt32LE(at), owner);
    }
  }
  return Array.from({ length: owners.size }, (_, partition) => {
    const owner = owners.get(partition);
    if (owner === undefined) throw new MalformedError(`partition ${partition} has no owner`);
    return owner;
  });
}
