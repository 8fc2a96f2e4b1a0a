/** Represents the entries of a data structure as serialized bytes, and iterates over them without copying. */

import { releaseMemory } from "../free-buffer-memory.ts";
import { MalformedError } from "./errors.ts";
import { flag, headerBytes } from "./frames.ts";

/** One entry as the engine stores it, with a serialized key and value. */
export interface RawEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

/**
 * An ordered sequence of entries that can be iterated repeatedly. Most implementations create each entry lazily,
 * because garbage collection of thousands of live entries would cost more than all other processing.
 */
export interface RawEntries extends Iterable<RawEntry> {
  readonly length: number;
  /** For entries as a member sent them or a file holds them: one buffer that contains all entries, separated by a few header bytes. */
  readonly frames?: Buffer;
  /** Returns a cursor over the positions of the entries in `frames`. */
  places?(): EntryCursor;
}

/**
 * Iterates over entries without allocating. For small entries, creating an object and two buffer views each would be
 * most of the cost.
 */
export interface EntryCursor {
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueStart: number;
  readonly valueEnd: number;
  /**
   * Advances to the next entry, or to the first one on the first call.
   * @returns false if there are no more entries
   */
  next(): boolean;
}

/** Entries that own their memory. Disposing of them frees it, after which no view of that memory may be used. */
export type OwnedEntries = RawEntries & Disposable;

/**
 * Entries as a member sends them: alternating key and value frames. A structure without keys has only value frames, and
 * its keys are empty here.
 */
export class FramedEntries implements OwnedEntries {
  readonly length: number;
  readonly frames: Buffer;
  readonly #haveKeys: boolean;

  /**
   * @param list the frames of a list, starting at its BEGIN frame
   * @throws MalformedError if the list does not consist of pairs, or has no end
   */
  constructor(list: Buffer, haveKeys = true) {
    if (list.length === 0 || (list.readUInt16LE(4) & flag.structBegin) === 0) throw invalidListError();
    const headers = new DataView(list.buffer, list.byteOffset, list.length);
    const framesPerEntry = haveKeys ? 2 : 1;
    let at = headerBytes;
    let frames = 0;
    for (const end = list.length; !isEnd(headers, at, end); frames++) at += headers.getInt32(at, true);
    if (frames % framesPerEntry !== 0) throw invalidListError();
    this.length = frames / framesPerEntry;
    this.frames = list.subarray(headerBytes, at);
    this.#haveKeys = haveKeys;
  }

  [Symbol.dispose](): void {
    releaseMemory(this.frames);
  }

  places(): EntryCursor {
    return new FrameCursor(this.frames, this.length, this.#haveKeys);
  }

  *[Symbol.iterator](): Generator<RawEntry, void, void> {
    const { frames } = this;
    const places = this.places();
    while (places.next()) {
      const { keyStart, keyEnd, valueStart, valueEnd } = places;
      yield { key: frames.subarray(keyStart, keyEnd), value: frames.subarray(valueStart, valueEnd) };
    }
  }
}

class FrameCursor implements EntryCursor {
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  readonly #lengths: DataView;
  readonly #haveKeys: boolean;
  #left: number;

  constructor(frames: Buffer, count: number, haveKeys: boolean) {
    if (frames.length === 0 && count > 0) {
      throw new Error("internal error: entries were used after they had been disposed of");
    }
    this.#lengths = new DataView(frames.buffer, frames.byteOffset, frames.length);
    this.#haveKeys = haveKeys;
    this.#left = count;
  }

  next(): boolean {
    if (this.#left === 0) return false;
    this.#left -= 1;
    const at = this.valueEnd;
    const valueAt = this.#haveKeys ? at + this.#lengths.getInt32(at, true) : at;
    this.keyStart = this.#haveKeys ? at + headerBytes : at;
    this.keyEnd = valueAt;
    this.valueStart = valueAt + headerBytes;
    this.valueEnd = valueAt + this.#lengths.getInt32(valueAt, true);
    return true;
  }
}

/** Returns true if the list ends at `at`. Otherwise there must be a content frame at that position. */
function isEnd(headers: DataView, at: number, end: number): boolean {
  if (at >= end) throw invalidListError();
  const flags = headers.getUint16(at + 4, true);
  if ((flags & flag.structEnd) !== 0) return true;
  if ((flags & notContent) !== 0) throw invalidListError();
  return false;
}

const notContent = flag.structBegin | flag.null;
const invalidListError = () => new MalformedError("expected a list of keys and values");
