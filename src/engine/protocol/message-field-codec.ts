import { MalformedError } from "./errors.ts";
import { type Frame, flag } from "./frames.ts";

/** The content of one frame, or of the frames between the BEGIN and END markers of a structure or list. */
export type Field = Buffer | null | readonly Field[];

const depthLimit = 16;

/**
 * Converts the frames of a message to a tree, in order. Lists and structures have the same wire format and both become
 * arrays, so fields that a later version appends are harmless.
 * @throws MalformedError
 */
export function parseFields(frames: readonly Frame[]): readonly Field[] {
  const root: Field[] = [];
  const open: Field[][] = [root];
  for (const { flags, content } of frames) {
    const current = open.at(-1);
    if ((flags & flag.structEnd) !== 0) open.pop();
    else if ((flags & flag.structBegin) !== 0) {
      const inner: Field[] = [];
      current?.push(inner);
      open.push(inner);
    } else current?.push((flags & flag.null) === 0 ? content : null);
    if (open.length === 0 || open.length > depthLimit) throw new MalformedError("invalid nesting of structures");
  }
  if (open.length !== 1) throw new MalformedError("unterminated structure");
  return root;
}

/** @throws MalformedError if the field is not a frame of at least `minBytes` bytes */
export function bytesAt(fields: readonly Field[], index: number, minBytes = 0): Buffer {
  const field = fields[index];
  if (!Buffer.isBuffer(field) || field.length < minBytes) {
    throw new MalformedError(`field ${index}: expected at least ${minBytes} bytes`);
  }
  return field;
}

export function textAt(fields: readonly Field[], index: number): string {
  return bytesAt(fields, index).toString("utf8");
}

/** Returns undefined for null, and for a field that an older version does not send. */
export function optionalTextAt(fields: readonly Field[], index: number): string | undefined {
  return fields[index] === null || fields[index] === undefined ? undefined : textAt(fields, index);
}

function listAt(fields: readonly Field[], index: number): readonly Field[] {
  const field = fields[index];
  if (!isList(field)) throw new MalformedError(`field ${index}: expected a list`);
  return field;
}

/** Reads a list whose elements are byte buffers. */
export function allBytesAt(fields: readonly Field[], index: number): readonly Buffer[] {
  const list = listAt(fields, index);
  return list.map((_, at) => bytesAt(list, at));
}

/** Reads a list whose elements are structures. */
export function structListAt(fields: readonly Field[], index: number): readonly (readonly Field[])[] {
  return listAt(fields, index).map((element) => {
    if (!isList(element)) throw new MalformedError(`field ${index}: expected a list of structures`);
    return element;
  });
}

function isList(field: Field | undefined): field is readonly Field[] {
  return Array.isArray(field);
}

/** The size of a nullable UUID: a one-byte null flag followed by two little-endian int64 values. */
export const uuidBytes = 17;

export function uuidAt(bytes: Buffer, at: number): string | undefined {
  if (bytes.length < at + uuidBytes) throw new MalformedError("truncated UUID");
  if (bytes[at] !== 0) return undefined;
  const hex = Buffer.from(bytes.subarray(at + 1, at + uuidBytes))
    .swap64()
    .toString("hex");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

export function uuidField(uuid: string | undefined): Buffer {
  const bytes = Buffer.alloc(uuidBytes);
  if (uuid === undefined) {
    bytes[0] = 1;
    return bytes;
  }
  const hex = uuid.replaceAll("-", "");
  bytes.writeBigUInt64LE(BigInt(`0x${hex.slice(0, 16)}`), 1);
  bytes.writeBigUInt64LE(BigInt(`0x${hex.slice(16)}`), 9);
  return bytes;
}

export function longField(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(value, 0);
  return bytes;
}

export function intField(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value, 0);
  return bytes;
}
