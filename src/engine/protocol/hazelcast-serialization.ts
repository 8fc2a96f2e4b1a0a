/**
 * Reads and writes values in Hazelcast's binary serialization format, and computes the partition of a serialized key.
 */

import { gunzipSync } from "node:zlib";
import { MalformedError } from "./errors.ts";
import { toDataView } from "./fast-buffer-copy.ts";

/** A serialized object starts with a partition hash (0 for none) and a type ID, both big-endian. */
const typeIds = { null: 0, identified: -2, long: -8, string: -11, bytes: -12, java: -100 } as const;
const headerBytes = 8;
const gzip = Buffer.from([0x1f, 0x8b]);
/** The size limit for a decompressed Java object. Only enums are decompressed, and they take a few hundred bytes. */
const maxOutputLength = 65_536;

/**
 * Decompresses the bytes, and also returns how much of the input was consumed. The remaining input belongs to the next
 * field.
 */
function unzip(bytes: Buffer): { readonly buffer: Buffer; readonly engine: { readonly bytesWritten: number } } {
  try {
    return gunzipSync(bytes, { info: true, maxOutputLength }) as unknown as ReturnType<typeof unzip>;
  } catch (error) {
    throw new MalformedError(`expected a compressed Java object: ${error instanceof Error ? error.message : error}`);
  }
}

/**
 * Reads a serialized object field by field. The data is big-endian, unlike the frames that contain it.
 * @throws MalformedError from every method
 */
export class DataReader {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  int(): number {
    return this.take(4).readInt32BE(0);
  }

  long(): bigint {
    return this.take(8).readBigInt64BE(0);
  }

  double(): number {
    return this.take(8).readDoubleBE(0);
  }

  byte(): number {
    return this.take(1).readUInt8(0);
  }

  boolean(): boolean {
    return this.byte() !== 0;
  }

  /**
   * Reads an element count, and checks that this many elements of at least `minBytes` each fit into the remaining data.
   */
  count(minBytes: number): number {
    const count = this.int();
    if (count < 0 || count * minBytes > this.#bytes.length - this.#at)
      throw new MalformedError(`invalid list length ${count}`);
    return count;
  }

  rest(): Buffer {
    return this.take(this.#bytes.length - this.#at);
  }

  take(length: number): Buffer {
    if (length < 0 || this.#at + length > this.#bytes.length) throw new MalformedError("truncated serialized data");
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  /** Reads a string field: an int length followed by UTF-8. A length of -1 means null. */
  text(): string | undefined {
    const length = this.int();
    return length === -1 ? undefined : this.take(length).toString("utf8");
  }

  /** Reads a string that was written as an object. */
  textObject(): string | undefined {
    const type = this.int();
    if (type === typeIds.null) return undefined;
    if (type !== typeIds.string) throw new MalformedError(`expected a string, found type ${type}`);
    return this.text();
  }

  /**
   * Reads the header that precedes the fields of an `IdentifiedDataSerializable` object with the given factory and
   * class IDs. Returns false if the object is null.
   */
  identified(factory: number, classId: number): boolean {
    const type = this.int();
    if (type === typeIds.null) return false;
    const found = type === typeIds.identified ? [this.take(1)[0], this.int(), this.int()] : [];
    if (found[0] !== 1 || found[1] !== factory || found[2] !== classId) {
      throw new MalformedError(`expected class ${classId} of factory ${factory}`);
    }
    return true;
  }

  /**
   * Reads the name of a Java enum constant that was written as an object. This is a Java serialization stream, which
   * has no length prefix.
   */
  javaEnum(): string {
    const type = this.int();
    if (type !== typeIds.java) throw new MalformedError(`expected a Java object, found type ${type}`);
    const start = this.#bytes.subarray(this.#at, this.#at + gzip.length);
    return start.equals(gzip) ? new DataReader(this.#unzipped()).#enumStream() : this.#enumStream();
  }

  /** With `enable-compression`, members compress each Java-serialized object separately. */
  #unzipped(): Buffer {
    const { buffer, engine } = unzip(this.#bytes.subarray(this.#at));
    this.take(engine.bytesWritten);
    return buffer;
  }

  #enumStream(): string {
    const stream = { magic: this.take(4).toString("hex"), kind: this.take(1)[0] };
    if (stream.magic !== "aced0005" || stream.kind !== 0x7e) throw new MalformedError("expected a Java enum");
    this.#javaClass();
    if (this.take(1)[0] !== 0x74) throw new MalformedError("expected the name of a Java enum constant");
    return this.#javaText();
  }

  /**
   * Skips the class descriptors up to the one without a parent. Each has a name, a version, flags, an empty field list
   * and an end-of-annotations marker.
   */
  #javaClass(): void {
    for (let depth = 0; depth < 3; depth++) {
      if (this.take(1)[0] === 0x70) return;
      this.#javaText();
      this.take(8 + 1 + 2 + 1);
    }
    throw new MalformedError("a Java enum with too many parents");
  }

  #javaText(): string {
    return this.take(this.take(2).readUInt16BE(0)).toString("utf8");
  }
}

/** Returns a reader that is positioned at the type ID of a serialized object, after its partition hash. */
export function objectReader(data: Buffer): DataReader {
  const reader = new DataReader(data);
  reader.int();
  return reader;
}

/** Serializes a Java `Long`, which is the form of a job ID as a map key. */
export function serializeLong(value: bigint): Buffer {
  const bytes = Buffer.alloc(headerBytes + 8);
  bytes.writeInt32BE(typeIds.long, 4);
  bytes.writeBigInt64BE(value, headerBytes);
  return bytes;
}

/** Serializes a Java `String`. */
export function serializeString(value: string): Buffer {
  return serializeWithLength(typeIds.string, Buffer.from(value));
}

export function serializeByteArray(bytes: Buffer): Buffer {
  return serializeWithLength(typeIds.bytes, bytes);
}

function serializeWithLength(typeId: number, content: Buffer): Buffer {
  const head = Buffer.alloc(headerBytes + 4);
  head.writeInt32BE(typeId, 4);
  head.writeInt32BE(content.length, headerBytes);
  return Buffer.concat([head, content]);
}

/**
 * Reads a `Long` that `serializeLong` produced.
 * @throws MalformedError
 */
export function readLong(data: Buffer): bigint {
  const reader = objectReader(data);
  const type = reader.int();
  if (type !== typeIds.long) throw new MalformedError(`expected a long, found type ${type}`);
  return reader.long();
}

/**
 * Reads a Java `byte[]`.
 * @throws MalformedError
 */
export function readByteArray(data: Buffer): Buffer {
  const reader = objectReader(data);
  const type = reader.int();
  if (type !== typeIds.bytes) throw new MalformedError(`expected a byte array, found type ${type}`);
  return reader.take(reader.int());
}

/**
 * Returns the partition of a key. The hash comes from the key's header if it has one, as a key made for a specific
 * partition does. Otherwise it is the MurmurHash3 (x86, 32-bit) of the content without the header.
 */
export function partitionForKey(key: Buffer, partitionCount: number): number {
  return partitionForKeyAt(toDataView(key), 0, key.length, partitionCount);
}

/** Like `partitionForKey`, for a key within a larger buffer. */
export function partitionForKeyAt(bytes: DataView, start: number, end: number, partitionCount: number): number {
  const headerHash = end - start >= headerBytes ? bytes.getInt32(start) : 0;
  const hash = headerHash === 0 ? murmur(bytes, Math.min(end, start + headerBytes), end) : headerHash;
  return hash === -0x8000_0000 ? 0 : Math.abs(hash) % partitionCount;
}

const seed = 0x0100_0193;

function murmur(bytes: DataView, start: number, end: number): number {
  let hash = seed;
  const blocksEnd = end - ((end - start) % 4);
  for (let at = start; at < blocksEnd; at += 4) {
    hash ^= scramble(bytes.getInt32(at, true));
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe654_6b64) | 0;
  }
  let tail = 0;
  for (let at = end - 1; at >= blocksEnd; at--) tail = (tail << 8) | bytes.getUint8(at);
  if (blocksEnd < end) hash ^= scramble(tail);
  hash ^= end - start;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return hash ^ (hash >>> 16);
}

function scramble(block: number): number {
  const mixed = Math.imul(block, 0xcc9e_2d51);
  return Math.imul((mixed << 15) | (mixed >>> 17), 0x1b87_3593);
}
