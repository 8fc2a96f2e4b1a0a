/** Scans data in Hazelcast's Compact serialization format for the IDs of the schemas that it refers to. */

import type { CompactSchema } from "../protocol/messages/compact-schemas.ts";

/**
 * The positions of nested Compact values within a Compact value.
 * A Compact value carries only the ID of its schema, and the schema itself exists only in the members' memory. A
 * program that saves such values must therefore save their schemas too. The format is that of the engine's client
 * libraries (5.2 to 5.7).
 */
export interface CompactLayout {
  /**
   * The indexes of the fields that hold one nested Compact value. An index counts only the variable-size fields, and
   * selects an entry of the offset table that follows the value's data.
   */
  readonly values: readonly number[];
  /** The indexes of the fields that hold a list of Compact values, counted in the same way. */
  readonly lists: readonly number[];
}

/** The engine's numeric IDs of field kinds. */
const kind = { value: 29, list: 30 } as const;
/** BOOLEAN, INT8, INT16, INT32, INT64, FLOAT32, FLOAT64. */
const fixedSizeKinds: readonly number[] = [1, 3, 7, 9, 11, 13, 15];

export function compactLayout({ fields }: CompactSchema): CompactLayout {
  const variable = fields
    .filter((field) => !fixedSizeKinds.includes(field.kind))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((field) => field.kind);
  const indexesOfKind = (wanted: number) => variable.flatMap((each, index) => (each === wanted ? [index] : []));
  return { values: indexesOfKind(kind.value), lists: indexesOfKind(kind.list) };
}

/** The Compact type ID, -55. It precedes every serialized Compact value that is not nested in another Compact value. */
const marker = Buffer.from([0xff, 0xff, 0xff, 0xc9]);
const idBytes = 8;

/**
 * Returns the schema IDs in these bytes that are not in `known`. Unrelated bytes can look like a Compact value, which
 * yields an ID that belongs to no schema.
 * @param known layouts by schema ID, with undefined for an ID that no member knows
 */
export function newSchemaIds(bytes: Buffer, known: ReadonlyMap<bigint, CompactLayout | undefined>): Set<bigint> {
  const unknown = new Set<bigint>();
  const visit = (at: number) => {
    if (at < 0 || at + idBytes > bytes.length) return;
    const id = bytes.readBigInt64BE(at);
    const layout = known.get(id);
    if (layout) for (const inner of nestedValues(bytes, at + idBytes, layout)) visit(inner);
    else if (!known.has(id)) unknown.add(id);
  };
  // Searching backward is faster, because it examines a position only at the marker's last byte, 0xc9. A forward search
  // would do so at each 0xff, and every key and value contains three of those.
  for (let at = bytes.lastIndexOf(marker); at >= 0; at = at > 0 ? bytes.lastIndexOf(marker, at - 1) : -1) {
    visit(at + marker.length);
  }
  return unknown;
}

/** Yields the start positions of the Compact values that are nested in the value at `at`. */
function* nestedValues(bytes: Buffer, at: number, { values, lists }: CompactLayout): Generator<number, void, void> {
  if (values.length + lists.length === 0) return;
  const start = at + 4;
  const offsets = { start, length: int(bytes, at) };
  for (const index of values) {
    const offset = offsetAt(bytes, offsets, index);
    if (offset !== undefined) yield start + offset;
  }
  for (const index of lists) {
    const offset = offsetAt(bytes, offsets, index);
    if (offset !== undefined) yield* valuesInList(bytes, start + offset);
  }
}

function* valuesInList(bytes: Buffer, at: number): Generator<number, void, void> {
  const length = int(bytes, at);
  const count = int(bytes, at + 4);
  const start = at + 8;
  // Without this check, bytes that only look like a list could be read as a very long one.
  if (start + length + count > bytes.length) return;
  for (let index = 0; index < count; index += 1) {
    const offset = offsetAt(bytes, { start, length }, index);
    if (offset !== undefined) yield start + offset;
  }
}

interface DataRange {
  readonly start: number;
  readonly length: number;
}

/**
 * Reads an entry of the offset table that follows the data. The width of an entry grows with the length of the data. An
 * entry with all bits set means null.
 */
function offsetAt(bytes: Buffer, { start, length }: DataRange, index: number): number | undefined {
  const width = length < 0xff ? 1 : length < 0xffff ? 2 : 4;
  const at = start + length + width * index;
  if (length < 0 || at < 0 || at + width > bytes.length) return undefined;
  const offset = bytes.readUIntBE(at, width);
  return offset === 2 ** (8 * width) - 1 ? undefined : offset;
}

const int = (bytes: Buffer, at: number) => (at >= 0 && at + 4 <= bytes.length ? bytes.readInt32BE(at) : -1);
