/** The client protocol messages that read a replicated map in parts. */

import { offset } from "../frames.ts";
import type { Message } from "../message.ts";
import { bytesAt, type Field, intField, structListAt, uuidAt, uuidField } from "../message-field-codec.ts";
import type { RawEntry } from "../serialized-entries.ts";

/** An iteration over one partition, which its owner keeps until it is ended. */
interface Iteration {
  readonly name: string;
  readonly partition: number;
  /** A UUID that the client chooses. */
  readonly id: string;
}

interface Page {
  /** Fewer than requested only at the end of the partition. */
  readonly entries: RawEntry[];
  readonly cursor: string | undefined;
}

/** @param cursor that of the previous page, or undefined to begin the iteration */
export function replicatedPage(
  { name, partition, id }: Iteration,
  cursor: string | undefined,
  count: number,
): Message<Page> {
  const begins = Buffer.from([cursor === undefined ? 1 : 0]);
  return {
    type: 0x0d1400,
    partition,
    fixed: [uuidField(cursor ?? id), begins, intField(partition), intField(count)],
    fields: [Buffer.from(name)],
    read: (fixed, fields) => ({
      entries: structListAt(fields, 0).map((view) => ({ key: bytesAt(view, 1), value: bytesAt(view, 2) })),
      cursor: uuidAt(fixed, offset.responseFixed),
    }),
  };
}

export function endIteration({ name, partition, id }: Iteration): Message<undefined> {
  return { type: 0x0d1500, partition, fixed: [uuidField(id)], fields: [Buffer.from(name)], read: () => undefined };
}

/** Requests all keys from the partition's owner, in one response of unbounded length. Use it with `streamList`. */
export function replicatedKeys(name: string, partition: number): Message<undefined> {
  return { type: 0x0d0f00, partition, fields: [Buffer.from(name)], read: () => undefined };
}

export function replicatedValue(name: string, key: Buffer, partition: number): Message<Buffer | undefined> {
  const read = (_: Buffer, fields: readonly Field[]) => (fields[0] === null ? undefined : bytesAt(fields, 0));
  return { type: 0x0d0600, partition, fields: [Buffer.from(name), key], read };
}
