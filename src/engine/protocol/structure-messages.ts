import { allBytesAt, bytesAt, type Field, intField, longField, textAt } from "./fields.ts";
import { offset } from "./frames.ts";
import type { DistributedObject } from "./map-messages.ts";
import type { Message } from "./message.ts";
import type { RawEntry } from "./raw-entries.ts";

/** Numbers of the messages about one kind of structure, and the engine's name for it. */
interface Kind {
  readonly service: string;
  readonly size: number;
  /** Answers with all that is in it. */
  readonly content: number;
  /** Puts entries into it, behind those that are there. */
  readonly put: number;
}

/** Structures whose entries the client protocol can read and write, all but maps. */
const kinds = {
  queue: { service: "hz:impl:queueService", size: 0x030300, content: 0x030800, put: 0x031000 },
  list: { service: "hz:impl:listService", size: 0x050100, content: 0x050a00, put: 0x050600 },
  set: { service: "hz:impl:setService", size: 0x060100, content: 0x060a00, put: 0x060600 },
  ringbuffer: { service: "hz:impl:ringbufferService", size: 0x170100, content: 0x170900, put: 0x170800 },
  multimap: { service: "hz:impl:multiMapService", size: 0x020a00, content: 0x020600, put: 0x021700 },
  "replicated map": { service: "hz:impl:replicatedMapService", size: 0x0d0200, content: 0x0d1100, put: 0x0d0800 },
} as const satisfies Record<string, Kind>;

export type StructureKind = keyof typeof kinds;

export function isStructureKind(kind: string): kind is StructureKind {
  return Object.hasOwn(kinds, kind);
}

export function serviceOf(kind: StructureKind): string {
  return kinds[kind].service;
}

/** Whether its entries have keys. */
export function hasKeys(kind: StructureKind): boolean {
  return kind === "multimap" || kind === "replicated map";
}

/** A structure, and the partition that the question is for. */
export interface StructureTarget {
  readonly kind: StructureKind;
  readonly name: string;
  /** Undefined: the member asked asks all of them. */
  readonly partition: number | undefined;
}

function questionTo({ name, partition }: StructureTarget) {
  return { ...(partition !== undefined && { partition }), fields: [Buffer.from(name)] };
}

/** Entries in it; of a multimap its values. No proxy is made. */
export function structureSize(target: StructureTarget): Message<number> {
  return { type: kinds[target.kind].size, ...questionTo(target), read: intResult };
}

/** All that is in it, in one answer of any length: for `streamList`. No proxy is made. */
export function structureContent(target: StructureTarget): Message<undefined> {
  return { type: kinds[target.kind].content, ...questionTo(target), read: () => undefined };
}

/** The same of a ringbuffer: so many items from the oldest on, whose number is `head`, or fewer where some have expired meanwhile. */
export function ringbufferContent(target: StructureTarget, head: bigint, size: number): Message<undefined> {
  const { fields, ...to } = questionTo(target);
  const [waitsForNone, noFilter] = [intField(0), null];
  return {
    type: kinds.ringbuffer.content,
    ...to,
    fixed: [longField(head), waitsForNone, intField(size)],
    fields: [...fields, noFilter],
    read: () => undefined,
  };
}

/** The keys of a multimap, in one answer of any length: for `streamList`. */
export function multimapKeys(name: string): Message<undefined> {
  return { type: 0x020400, fields: [Buffer.from(name)], read: () => undefined };
}

/** The values of one key of a multimap, in their order and with their duplicates. */
export function multimapValues(name: string, key: Buffer, partition: number): Message<readonly Buffer[]> {
  const anyThread = longField(0n);
  const read = (_: Buffer, fields: readonly Field[]) => allBytesAt(fields, 0);
  return { type: 0x020200, partition, fixed: [anyThread], fields: [Buffer.from(name), key], read };
}

/** Number of a ringbuffer's oldest item. */
export function ringbufferHead(target: StructureTarget): Message<bigint> {
  return { type: 0x170300, ...questionTo(target), read: longResult };
}

/** Number of its newest item; −1 before the first. */
export function ringbufferTail(target: StructureTarget): Message<bigint> {
  return { type: 0x170200, ...questionTo(target), read: longResult };
}

const overwritesOldest = intField(0);

/** Puts items behind those that are there: all of them, or none where they are more than its configuration lets in. */
export function appendItems(target: StructureTarget, items: readonly Buffer[]): Message<undefined> {
  const { fields, ...to } = questionTo(target);
  const fixed = target.kind === "ringbuffer" ? [overwritesOldest] : [];
  return { type: kinds[target.kind].put, ...to, fixed, fields: [...fields, items], read: () => undefined };
}

/** Puts entries into a multimap, to the values that their keys have, or into a replicated map. */
export function putEntries(target: StructureTarget, entries: readonly RawEntry[]): Message<undefined> {
  const { fields, ...to } = questionTo(target);
  const flat = entries.flatMap(({ key, value }): Field[] => [key, target.kind === "multimap" ? [value] : value]);
  return { type: kinds[target.kind].put, ...to, fields: [...fields, flat], read: () => undefined };
}

/** Removes a structure with all that is in it, on every member. */
export function destroyProxy({ service, name }: DistributedObject): Message<undefined> {
  return { type: 0x000500, fields: [Buffer.from(name), Buffer.from(service)], read: () => undefined };
}

/** The member's own configuration as XML, with what was added at run time. Secrets are masked. */
export const memberConfig: Message<string> = { type: 0x200500, read: (_, fields) => textAt(fields, 0) };

function intResult(fixed: Buffer): number {
  return bytesAt([fixed], 0, offset.responseFixed + 4).readInt32LE(offset.responseFixed);
}

function longResult(fixed: Buffer): bigint {
  return bytesAt([fixed], 0, offset.responseFixed + 8).readBigInt64LE(offset.responseFixed);
}
