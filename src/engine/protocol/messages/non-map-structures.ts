/**
 * The client protocol messages that read and write the data structures other than maps: queues, lists, sets,
 * ringbuffers, multimaps and replicated maps.
 */

import { offset } from "../frames.ts";
import type { Message } from "../message.ts";
import { allBytesAt, bytesAt, type Field, intField, longField, textAt } from "../message-field-codec.ts";
import type { RawEntry } from "../serialized-entries.ts";
import type { DistributedObject } from "./maps.ts";

/** The engine's service name and the message types for one kind of structure. */
interface KindMessages {
  readonly service: string;
  readonly size: number;
  /** The message that returns the entire content. */
  readonly content: number;
  /** The message that appends entries. */
  readonly put: number;
}

/** The structures, other than maps, whose entries the client protocol can read and write. */
const kinds = {
  queue: { service: "hz:impl:queueService", size: 0x030300, content: 0x030800, put: 0x031000 },
  list: { service: "hz:impl:listService", size: 0x050100, content: 0x050a00, put: 0x050600 },
  set: { service: "hz:impl:setService", size: 0x060100, content: 0x060a00, put: 0x060600 },
  ringbuffer: { service: "hz:impl:ringbufferService", size: 0x170100, content: 0x170900, put: 0x170800 },
  multimap: { service: "hz:impl:multiMapService", size: 0x020a00, content: 0x020600, put: 0x021700 },
  "replicated map": { service: "hz:impl:replicatedMapService", size: 0x0d0200, content: 0x0d1100, put: 0x0d0800 },
} as const satisfies Record<string, KindMessages>;

export type StructureKind = keyof typeof kinds;

export function isStructureKind(kind: string): kind is StructureKind {
  return Object.hasOwn(kinds, kind);
}

export function structureServiceName(kind: StructureKind): string {
  return kinds[kind].service;
}

/** Returns true if entries of this kind of structure have keys. */
export function hasKeys(kind: StructureKind): boolean {
  return kind === "multimap" || kind === "replicated map";
}

/** A structure, and the partition that a request is routed to. */
export interface StructureTarget {
  readonly kind: StructureKind;
  readonly name: string;
  /** If undefined, the queried member sends the request to all partitions. */
  readonly partition: number | undefined;
}

function addressedTo({ name, partition }: StructureTarget) {
  return { ...(partition !== undefined && { partition }), fields: [Buffer.from(name)] };
}

/**
 * Counts the entries. For a multimap, it counts the values. Unlike the official client, it does not register the
 * structure in the cluster's list of objects (Hazelcast calls that creating a proxy).
 */
export function structureSize(target: StructureTarget): Message<number> {
  return { type: kinds[target.kind].size, ...addressedTo(target), read: intResult };
}

/**
 * Requests the entire content in one response of unbounded length. Use it with `streamList`. It does not register
 * the structure in the cluster's list of objects.
 */
export function structureContent(target: StructureTarget): Message<undefined> {
  return { type: kinds[target.kind].content, ...addressedTo(target), read: () => undefined };
}

interface RingbufferPage {
  readonly items: readonly Buffer[];
  /** The sequence number that follows the last item. */
  readonly next: bigint;
}

/** Requests up to `count` items, starting at sequence number `from`, or at the oldest item if that one is gone. */
export function ringbufferItems(target: StructureTarget, from: bigint, count: number): Message<RingbufferPage> {
  const nextAt = offset.responseFixed + 4;
  const { fields, ...routing } = addressedTo(target);
  const waitsForNone = intField(0);
  const noFilter = null;
  return {
    type: kinds.ringbuffer.content,
    ...routing,
    fixed: [longField(from), waitsForNone, intField(count)],
    fields: [...fields, noFilter],
    read: (fixed, results) => ({
      items: allBytesAt(results, 0),
      next: bytesAt([fixed], 0, nextAt + 8).readBigInt64LE(nextAt),
    }),
  };
}

/** Requests the keys of a multimap in one response of unbounded length. Use it with `streamList`. */
export function multimapKeys(name: string): Message<undefined> {
  return { type: 0x020400, fields: [Buffer.from(name)], read: () => undefined };
}

const anyThread = longField(0n);

export function multimapValueCount(name: string, key: Buffer, partition: number): Message<number> {
  return { type: 0x020c00, partition, fixed: [anyThread], fields: [Buffer.from(name), key], read: intResult };
}

/** Returns the values of one multimap key, in order and with duplicates. */
export function multimapValues(name: string, key: Buffer, partition: number): Message<readonly Buffer[]> {
  const read = (_: Buffer, fields: readonly Field[]) => allBytesAt(fields, 0);
  return { type: 0x020200, partition, fixed: [anyThread], fields: [Buffer.from(name), key], read };
}

/** Returns the sequence number of a ringbuffer's oldest item. */
export function ringbufferHead(target: StructureTarget): Message<bigint> {
  return { type: 0x170300, ...addressedTo(target), read: longResult };
}

/** Returns the sequence number of a ringbuffer's newest item, or -1 if no item was ever added. */
export function ringbufferTail(target: StructureTarget): Message<bigint> {
  return { type: 0x170200, ...addressedTo(target), read: longResult };
}

const overwritesOldest = intField(0);

/** Appends either all items, or none if they exceed the configured capacity. */
export function appendItems(target: StructureTarget, items: readonly Buffer[]): Message<undefined> {
  const { fields, ...routing } = addressedTo(target);
  const fixed = target.kind === "ringbuffer" ? [overwritesOldest] : [];
  return { type: kinds[target.kind].put, ...routing, fixed, fields: [...fields, items], read: () => undefined };
}

/**
 * Puts entries into a replicated map or a multimap. In a multimap, they are added to the existing values of their keys.
 */
export function putEntries(target: StructureTarget, entries: readonly RawEntry[]): Message<undefined> {
  const { fields, ...routing } = addressedTo(target);
  const flat = entries.flatMap(({ key, value }): Field[] => [key, target.kind === "multimap" ? [value] : value]);
  return { type: kinds[target.kind].put, ...routing, fields: [...fields, flat], read: () => undefined };
}

/** Destroys a structure and its content on every member. */
export function destroyProxy({ service, name }: DistributedObject): Message<undefined> {
  return { type: 0x000500, fields: [Buffer.from(name), Buffer.from(service)], read: () => undefined };
}

/** Returns the member's configuration as XML, including what was added at run time. Secrets are masked. */
export const memberConfig: Message<string> = { type: 0x200500, read: (_, fields) => textAt(fields, 0) };

function intResult(fixed: Buffer): number {
  return bytesAt([fixed], 0, offset.responseFixed + 4).readInt32LE(offset.responseFixed);
}

function longResult(fixed: Buffer): bigint {
  return bytesAt([fixed], 0, offset.responseFixed + 8).readBigInt64LE(offset.responseFixed);
}
