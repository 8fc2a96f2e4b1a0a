import type { CompactSchema } from "./protocol/schema-messages.ts";

/**
 * Values in Compact form carry the id of their schema, and only the members' memory has the schema itself: a program that keeps such
 * values has to keep that as well. The form is that of the engine's client libraries (5.2 to 5.7).
 */
export interface CompactLayout {
  /** Among the fields of variable size, which have their offsets at the end: those that hold other Compact values. */
  readonly values: readonly number[];
  readonly lists: readonly number[];
}

/** The engine's number for the kind of a field. */
const kind = { value: 29, list: 30 } as const;
/** BOOLEAN, INT8, INT16, INT32, INT64, FLOAT32, FLOAT64. */
const fixedSize: readonly number[] = [1, 3, 7, 9, 11, 13, 15];

export function layoutOf({ fields }: CompactSchema): CompactLayout {
  const variable = fields
    .filter((field) => !fixedSize.includes(field.kind))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((field) => field.kind);
  const placesOf = (wanted: number) => variable.flatMap((each, index) => (each === wanted ? [index] : []));
  return { values: placesOf(kind.value), lists: placesOf(kind.list) };
}

/** The type id of Compact, -55, as it stands before a value wherever one is serialised that is in no other Compact value. */
const marker = Buffer.from([0xff, 0xff, 0xff, 0xc9]);
const idBytes = 8;

/**
 * Ids of schemas in these bytes that `known` lacks. A few bytes of something else may look like one: its id is no schema's.
 * @param known undefined for an id that no member knows
 */
export function newSchemaIds(bytes: Buffer, known: ReadonlyMap<bigint, CompactLayout | undefined>): Set<bigint> {
  const unknown = new Set<bigint>();
  const visit = (at: number) => {
    if (at < 0 || at + idBytes > bytes.length) return;
    const id = bytes.readBigInt64BE(at);
    const layout = known.get(id);
    if (layout) for (const inner of valuesIn(bytes, at + idBytes, layout)) visit(inner);
    else if (!known.has(id)) unknown.add(id);
  };
  // Backwards the search stops at each 0xc9, forwards at each 0xff, of which every key and value has three.
  for (let at = bytes.lastIndexOf(marker); at >= 0; at = at > 0 ? bytes.lastIndexOf(marker, at - 1) : -1) {
    visit(at + marker.length);
  }
  return unknown;
}

/** Where the Compact values in the one at `at` begin. */
function* valuesIn(bytes: Buffer, at: number, { values, lists }: CompactLayout): Generator<number, void, void> {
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
  const [length, count, start] = [int(bytes, at), int(bytes, at + 4), at + 8];
  // What only looks like a list would else be a long one.
  if (start + length + count > bytes.length) return;
  for (let index = 0; index < count; index += 1) {
    const offset = offsetAt(bytes, { start, length }, index);
    if (offset !== undefined) yield start + offset;
  }
}

interface Part {
  readonly start: number;
  readonly length: number;
}

/** Offsets follow the data; the more data, the wider they are. All ones: there is no value. */
function offsetAt(bytes: Buffer, { start, length }: Part, index: number): number | undefined {
  const width = length < 0xff ? 1 : length < 0xffff ? 2 : 4;
  const at = start + length + width * index;
  if (length < 0 || at < 0 || at + width > bytes.length) return undefined;
  const offset = bytes.readUIntBE(at, width);
  return offset === 2 ** (8 * width) - 1 ? undefined : offset;
}

const int = (bytes: Buffer, at: number) => (at >= 0 && at + 4 <= bytes.length ? bytes.readInt32BE(at) : -1);
