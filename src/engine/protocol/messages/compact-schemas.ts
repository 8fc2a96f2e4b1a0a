import type { Message } from "../message.ts";
import { bytesAt, type Field, intField, structListAt, textAt } from "../message-field-codec.ts";

/** The fields of a class in Compact serialization. The engine derives the schema ID from the whole schema. */
export interface CompactSchema {
  readonly typeName: string;
  /** `kind` is the engine's numeric ID of the field kind. */
  readonly fields: readonly { readonly name: string; readonly kind: number }[];
}

/**
 * Fetches a schema. The response is undefined if no member has a schema with this ID. This also works in a PASSIVE
 * cluster.
 */
export function fetchSchema(id: bigint): Message<CompactSchema | undefined> {
  const fixed = Buffer.alloc(8);
  fixed.writeBigInt64LE(id);
  return { type: 0x001400, fixed: [fixed], read: (_, fields) => (fields[0] ? parseSchema(fields) : undefined) };
}

function parseSchema(fields: readonly Field[]): CompactSchema {
  const [schema = []] = structListAt([fields], 0);
  const described = structListAt(schema, 1).map((field) => ({
    name: textAt(field, 1),
    kind: bytesAt(field, 0, 4).readInt32LE(0),
  }));
  return { typeName: textAt(schema, 0), fields: described };
}

/** Registers the schema with all members. Sending a schema that they already have is harmless. */
export function sendSchema({ typeName, fields }: CompactSchema): Message<undefined> {
  const described = fields.map(({ name, kind }) => [intField(kind), Buffer.from(name)]);
  return { type: 0x001300, fields: [[Buffer.from(typeName), described]], read: () => undefined };
}
