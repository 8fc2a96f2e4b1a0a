/**
 * Entries as the blocks of an archive and the agent's batches hold them. Each has the lengths of its key and its value as
 * little-endian 32-bit numbers, and then both. The value of an expiring entry begins with its lifetime.
 */

import { releaseMemory } from "../free-buffer-memory.ts";
import { toDataView } from "./fast-buffer-copy.ts";
import type { EntryCursor, OwnedEntries, RawEntry } from "./serialized-entries.ts";

/** The size of the two length fields that precede each key. */
export const entryHeadBytes = 8;

/** The remaining time to live and the maximum idle time in milliseconds, as 64-bit numbers. 0 means unlimited. */
export const lifetimeBytes = 16;
/** More than 8,000 years. Durations are capped because the engine adds the current time to them. */
export const maxLifetimeMillis = 2 ** 48;

/** The lifetime of a map entry, in milliseconds. 0 means unlimited. */
export interface Expiry {
  readonly ttlMillis: number;
  /** How long the entry lives without being accessed. */
  readonly maxIdleMillis: number;
}

export type ExpiringEntry = RawEntry & { readonly expiry: Expiry };

export function withLifetime({ key, value, expiry }: ExpiringEntry): RawEntry {
  const head = Buffer.alloc(lifetimeBytes);
  head.writeBigUInt64LE(BigInt(Math.min(expiry.ttlMillis, maxLifetimeMillis)), 0);
  head.writeBigUInt64LE(BigInt(Math.min(expiry.maxIdleMillis, maxLifetimeMillis)), 8);
  return { key, value: Buffer.concat([head, value]) };
}

export class PackedEntries implements OwnedEntries {
  readonly frames: Buffer;
  readonly length: number;
  /** The total size of the keys and values. */
  readonly bytes: number;

  private constructor(frames: Buffer, length: number) {
    this.frames = frames;
    this.length = length;
    this.bytes = frames.length - length * entryHeadBytes;
  }

  /** @returns undefined if an entry's length points beyond the end */
  static parse(raw: Buffer): PackedEntries | undefined {
    const lengths = toDataView(raw);
    // Read the length only once, because the access is slower for buffers that can be detached.
    const end = raw.length;
    let entries = 0;
    let at = 0;
    for (; at < end; entries++) {
      if (end - at < entryHeadBytes) return undefined;
      at += entryHeadBytes + lengths.getUint32(at, true) + lengths.getUint32(at + 4, true);
    }
    return at === end ? new PackedEntries(raw, entries) : undefined;
  }

  [Symbol.dispose](): void {
    releaseMemory(this.frames);
  }

  places(): EntryCursor {
    return new PackedCursor(this.frames, this.length);
  }

  *[Symbol.iterator](): Generator<RawEntry, void, void> {
    const { frames } = this;
    const places = this.places();
    while (places.next()) {
      const { keyStart, keyEnd, valueEnd } = places;
      yield { key: frames.subarray(keyStart, keyEnd), value: frames.subarray(keyEnd, valueEnd) };
    }
  }
}

class PackedCursor implements EntryCursor {
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  readonly #lengths: DataView;
  #left: number;

  constructor(frames: Buffer, count: number) {
    this.#lengths = toDataView(frames);
    this.#left = count;
  }

  next(): boolean {
    if (this.#left === 0) return false;
    this.#left -= 1;
    const at = this.valueEnd;
    this.keyStart = at + entryHeadBytes;
    this.keyEnd = this.keyStart + this.#lengths.getUint32(at, true);
    this.valueStart = this.keyEnd;
    this.valueEnd = this.keyEnd + this.#lengths.getUint32(at + 4, true);
    return true;
  }
}
