/** Estimates the sizes of queues, lists, sets and ringbuffers from outside, for members whose agent does not report them. */

import type { CollectionSize } from "../../hazelcast/heap-sample.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { EngineError } from "../protocol/errors.ts";
import { partitionForKey, serializeString } from "../protocol/hazelcast-serialization.ts";
import { intField, longField } from "../protocol/message-field-codec.ts";
import { distributedObjects } from "../protocol/messages/maps.ts";
import { ringbufferTail, structureServiceName, structureSize } from "../protocol/messages/non-map-structures.ts";

const kinds = ["queue", "list", "set", "ringbuffer"] as const;

interface Collection {
  readonly kind: (typeof kinds)[number];
  readonly name: string;
  readonly partition: number;
  readonly items: number;
}

const maxCounted = 1_000;
const maxSampled = 32;
/** The ID, length and type that a migration writes with each item. */
const itemOverheadBytes = 28;

/** @param found receives the results as they arrive, so that an item beyond the session's limit does not discard them */
export async function sampleCollectionSizes(session: ProtocolSession, found: CollectionSize[]): Promise<void> {
  const named = (await session.request(distributedObjects)).flatMap(({ service, name }) =>
    kinds.filter((kind) => structureServiceName(kind) === service).map((kind) => ({ kind, name })),
  );
  const counted: (Collection & CollectionSize)[] = [];
  for (const { kind, name } of named.slice(0, maxCounted)) {
    const partition = partitionForKey(serializeString(name.slice(name.indexOf("@") + 1)), session.peer.partitionCount);
    const items = await session.request(structureSize({ kind, name, partition })).catch(ignoreRefusal);
    if (items) counted.push({ kind, name, partition, items });
  }
  const longest = counted.sort((a, b) => b.items - a.items).slice(0, maxSampled);
  found.push(...longest);
  for (const collection of longest) {
    const bytes = await readItemBytes(session, collection).catch(ignoreRefusal);
    if (bytes !== undefined) collection.bytes = collection.items * (bytes + itemOverheadBytes);
  }
}

/** An item can disappear between two requests, and split-brain protection can refuse a read. */
function ignoreRefusal(error: unknown): undefined {
  if (error instanceof EngineError) return undefined;
  throw error;
}

const itemMessages = { queuePeek: 0x030700, listGet: 0x050f00, ringbufferReadOne: 0x170700 };

async function readItemBytes(session: ProtocolSession, collection: Collection): Promise<number | undefined> {
  const { kind, name, partition, items } = collection;
  const read = (type: number, ...fixed: Buffer[]) =>
    session.request({ type, partition, fixed, fields: [Buffer.from(name)], read: (_, [item]) => item?.length ?? 0 });
  switch (kind) {
    case "queue":
      return read(itemMessages.queuePeek);
    case "list":
      return read(itemMessages.listGet, intField(Math.floor(items / 2)));
    case "ringbuffer":
      return read(itemMessages.ringbufferReadOne, longField(await session.request(ringbufferTail(collection))));
    case "set":
      return undefined;
  }
}
