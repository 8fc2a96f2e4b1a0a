import { intField } from "../message-field-codec.ts";

/** Serializes an instance of one of the agent's `DataSerializable` classes. */
export function serializeAgentObject(className: string, fields: readonly Buffer[]): Buffer {
  // The header has no partition hash, the type of a `DataSerializable`, and the flag for a class that is given by name.
  return Buffer.concat([int(0), int(-2), Buffer.of(0), ...withLength(Buffer.from(`jetagent.${className}`)), ...fields]);
}

/** Serialized objects are big-endian, unlike the fields of a message. */
export function int(value: number): Buffer {
  return intField(value).reverse();
}

export function withLength(bytes: Buffer): Buffer[] {
  return [int(bytes.length), bytes];
}
