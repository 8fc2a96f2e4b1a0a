/** Reads the event journals of maps, and writes journals through the agent's `RestoreJournal` task. */

import { randomUUID } from "node:crypto";
import { offset } from "../frames.ts";
import { DataReader, objectReader, readLong } from "../hazelcast-serialization.ts";
import type { Message } from "../message.ts";
import { allBytesAt, bytesAt, intField, longField, uuidField } from "../message-field-codec.ts";
import { int, serializeAgentObject, withLength } from "./agent-objects.ts";
import type { DistributedObject } from "./maps.ts";

/** Consecutive events of one partition. Each has its type, followed by the key, the new value and the old value. */
export interface JournalPart {
  readonly partition: number;
  readonly firstSequence: bigint;
  readonly events: readonly Buffer[];
  /** Whether the partition's journal begins with this part. Otherwise it continues the previous part. */
  readonly replaces: boolean;
}

export function journalBounds(map: string, partition: number): Message<{ oldest: bigint; next: bigint }> {
  return {
    type: 0x014100,
    partition,
    fields: [Buffer.from(map)],
    read: (fixed) => ({ oldest: resultAt(fixed, 0), next: resultAt(fixed, 8) + 1n }),
  };
}

/** Does not wait for events. If `from` has left the journal, the response begins with the oldest event. */
export function journalEvents(
  map: string,
  { partition, from, count }: { readonly partition: number; readonly from: bigint; readonly count: number },
): Message<{ events: Buffer[]; next: bigint }> {
  return {
    type: 0x014200,
    partition,
    fixed: [longField(from), intField(0), intField(count)],
    fields: [Buffer.from(map), null, null],
    read: (fixed, fields) => ({ events: allBytesAt(fields, 0).map(withoutClassHeader), next: resultAt(fixed, 4) }),
  };
}

function resultAt(fixed: Buffer, at: number): bigint {
  return bytesAt([fixed], 0, offset.responseFixed + at + 8).readBigInt64LE(offset.responseFixed + at);
}

/** The header has a type, flags, a factory and a class. The second flag announces two bytes of a version. */
function withoutClassHeader(data: Buffer): Buffer {
  const reader = objectReader(data);
  reader.int();
  reader.take((reader.byte() & 2) === 0 ? 8 : 10);
  return convertEvent(reader.rest(), (same) => same);
}

/**
 * Converts the key and the values of an event, and leaves out the fields that later engines have added.
 * @throws MalformedError
 */
export function convertEvent(event: Buffer, convert: (data: Buffer) => Buffer): Buffer {
  const reader = new DataReader(event);
  const field = () => {
    const length = reader.int();
    return length === -1 ? [int(length)] : withLength(convert(reader.take(length)));
  };
  return Buffer.concat([reader.take(4), ...field(), ...field(), ...field()]);
}

/** The response is false if the map or cache has no journal. */
export function writeJournal({ service, name }: DistributedObject, part: JournalPart): Message<boolean> {
  const task = serializeAgentObject("RestoreJournal", [
    ...withLength(Buffer.from(service)),
    ...withLength(Buffer.from(name)),
    int(part.partition),
    Buffer.of(part.replaces ? 1 : 0),
    longField(part.firstSequence).reverse(),
    ...withLength(Buffer.concat(part.events)),
  ]);
  return {
    type: 0x080500,
    partition: part.partition,
    fixed: [uuidField(randomUUID())],
    fields: [Buffer.from("__jet.operator.journals"), task],
    read: (_, fields) => readLong(bytesAt(fields, 0)) === 1n,
  };
}
