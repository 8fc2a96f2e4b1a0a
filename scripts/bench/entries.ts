import { randomFillSync } from "node:crypto";
import type { RawEntry } from "../../src/engine/maps/client.ts";

/** Amount of distinct data before values repeat under other keys. It is much larger than one archive block. */
const poolBytes = 16_000_000;
const batchBytes = 500_000;
/**
 * The engine's serialization type IDs for a Java `Long` and a `byte[]`. The ID follows a four-byte partition hash,
 * which is left unset.
 */
const typeIds = { long: -8, bytes: -12 } as const;
const keyBytes = 16;
const valueHeadBytes = 12;

/** Describes the benchmark entries. Keys are sequential. Half of each value is random and half is repeating text. */
export interface EntryKind {
  /** Size of a value, excluding the engine's header. */
  readonly valueBytes: number;
}

/** Returns the serialized size of a key and its value. */
export function entryBytes({ valueBytes }: EntryKind): number {
  return keyBytes + valueHeadBytes + valueBytes;
}

/**
 * Returns a source of entry batches. It allocates all memory up front, so that the measured time excludes the
 * allocation.
 */
export function batchSource(kind: EntryKind): (first: number, end: number) => Batches {
  const perBatch = Math.max(1, Math.floor(batchBytes / entryBytes(kind)));
  const batches = Math.ceil(poolBytes / (perBatch * entryBytes(kind)));
  const pool = Array.from({ length: batches }, () => createBatch(kind, perBatch));
  return (first, end) => numberedBatches(pool, first, end);
}

type Batches = Generator<readonly RawEntry[], void, void>;

/**
 * Yields the entries with keys from `first` (inclusive) to `end` (exclusive). A batch is valid only until the next one
 * is requested, because its memory is reused.
 */
function* numberedBatches(pool: readonly RawEntry[][], first: number, end: number): Batches {
  for (let next = first, turn = 0; next < end; turn++) {
    const batch = pool[turn % pool.length] ?? [];
    for (const { key } of batch) key.writeUInt32BE(next++, keyBytes - 4);
    yield next <= end ? batch : batch.slice(0, batch.length - (next - end));
  }
}

function createBatch(kind: EntryKind, entries: number): RawEntry[] {
  const size = entryBytes(kind);
  const bytes = Buffer.alloc(entries * size, "sample.KeyState{count=1,sum=2,last=3}");
  for (let at = 0; at < bytes.length; at += 100) randomFillSync(bytes, at, Math.min(50, bytes.length - at));
  return Array.from({ length: entries }, (_, index) => {
    const key = bytes.subarray(index * size, index * size + keyBytes).fill(0);
    key.writeInt32BE(typeIds.long, 4);
    const value = bytes.subarray(index * size + keyBytes, (index + 1) * size);
    value.writeInt32BE(0, 0);
    value.writeInt32BE(typeIds.bytes, 4);
    value.writeInt32BE(kind.valueBytes, 8);
    return { key, value };
  });
}
