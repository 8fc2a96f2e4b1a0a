import { releaseMemory } from "../release-memory.ts";
import { MalformedError } from "./errors.ts";
import { flag, headerBytes } from "./frames.ts";

/** One entry as the engine keeps it: key and value serialised. */
export interface RawEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

/**
 * Entries in their order, any number of times. Most sources make each only when it is asked for: thousands that live at
 * once cost the garbage collector more than everything else that is done with them.
 */
export interface RawEntries extends Iterable<RawEntry> {
  readonly length: number;
  /** Of entries as a member sent them: all in one piece, a few bytes between each two. */
  readonly frames?: Buffer;
  /** Where each of them is in `frames`. */
  places?(): EntryPlaces;
}

/** Goes from entry to entry without making an object of any: an object and two views of each are most of the work on small ones. */
export interface EntryPlaces {
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueStart: number;
  readonly valueEnd: number;
  /** Goes on to the first entry, then to the next. @returns whether there is one */
  next(): boolean;
}

/** Entries in memory of their own, which is given back when they are disposed of: no view of it may be in use any more. */
export type OwnedEntries = RawEntries & Disposable;

/** Keys and values in turn, each a frame, as a member sends them. Of what has no keys only values: their keys are empty here. */
export class FramedEntries implements OwnedEntries {
  readonly length: number;
  readonly frames: Buffer;
  readonly #haveKeys: boolean;

  /** @param list a list's frames, from its BEGIN on. @throws MalformedError when it holds no pairs, or has no end */
  constructor(list: Buffer, haveKeys = true) {
    if (list.length === 0 || (list.readUInt16LE(4) & flag.structBegin) === 0) throw notPairs();
    const headers = new DataView(list.buffer, list.byteOffset, list.length);
    const framesOfEach = haveKeys ? 2 : 1;
    let at = headerBytes;
    let frames = 0;
    for (const end = list.length; !isEnd(headers, at, end); frames++) at += headers.getInt32(at, true);
    if (frames % framesOfEach !== 0) throw notPairs();
    this.length = frames / framesOfEach;
    this.frames = list.subarray(headerBytes, at);
    this.#haveKeys = haveKeys;
  }

  [Symbol.dispose](): void {
    releaseMemory(this.frames);
  }

  places(): EntryPlaces {
    return new FramePlaces(this.frames, this.length, this.#haveKeys);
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

class FramePlaces implements EntryPlaces {
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  readonly #lengths: DataView;
  readonly #haveKeys: boolean;
  #left: number;

  constructor(frames: Buffer, count: number, haveKeys: boolean) {
    if (frames.length === 0 && count > 0) {
      throw new Error("entries were used after they had been disposed of: this is a defect");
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

/** Whether the list ends at `at`, where else there must be a frame with a content. */
function isEnd(headers: DataView, at: number, end: number): boolean {
  if (at >= end) throw notPairs();
  const flags = headers.getUint16(at + 4, true);
  if ((flags & flag.structEnd) !== 0) return true;
  if ((flags & notContent) !== 0) throw notPairs();
  return false;
}

const notContent = flag.structBegin | flag.null;
const notPairs = () => new MalformedError("a list of keys and values expected");
