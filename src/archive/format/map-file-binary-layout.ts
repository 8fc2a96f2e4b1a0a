import { crc32 } from "node:zlib";
import type { EntryCursor } from "../../engine/maps/client.ts";
import type { CipherContext } from "./cipher.ts";
import { DamagedFileError, UnknownFormatError, WrongFileError } from "./errors.ts";

/**
 * The binary format of a map file. A file consists of a header followed by records, the last of which is the footer.
 * All numbers are little-endian, and sizes in parentheses are in bytes.
 * - header: magic(8), version(4), length(4), nonce(8), map name(length - 8, UTF-8), CRC-32 of the preceding bytes(4)
 * - record: kind(4), entries(4), raw bytes(4), stored bytes(4), CRC-32 of the payload(4), CRC-32 of this head(4),
 * payload
 * - block: a record whose payload is zstd-compressed entries, each as key length(4), value length(4), key, value
 * - footer: a record whose payload is entries(8), bytes of keys and values(8), SHA-256 of the file before the
 * footer(32)
 * An encrypted file has version 2, and no map name in its header. The payload of each of its blocks is encrypted after the
 * compression, and ends with an authentication tag(16). The tag replaces the payload's CRC-32, which is 0.
 * See docs/design/archives.md#format for the rationale.
 */
const versions = { plain: 1, encrypted: 2 };

const magic = Buffer.from("\x89JETARC\n", "latin1");
const fixedHeaderBytes = magic.length + 8;
const nonceBytes = 8;
const crcBytes = 4;
/** The maximum length of a map name, in UTF-8 bytes. */
const maxNameBytes = 65_535;

export const recordHeadBytes = 24;
export const footerPayloadBytes = 48;
/**
 * The maximum combined size of an entry's key and value, in bytes. Larger entries are rejected. The engine's practical
 * limit is much lower.
 */
export const maxEntryBytes = 256 * 1024 * 1024;
/** The header that identifies a map file. */
export interface MapFileHeader {
  /** The generation's nonce, as 16 hexadecimal digits. */
  readonly nonce: string;
  /** The name of the map. */
  readonly map: string;
  /** The key of an encrypted file, in hexadecimal. It is not part of the file. */
  readonly key?: string | undefined;
}

export interface Entry {
  /** The serialized form, as the engine stores it. */
  readonly key: Buffer;
  readonly value: Buffer;
}

/** An ordered batch of entries that can be iterated repeatedly. Most implementations create each entry lazily. */
export interface Entries extends Iterable<Entry> {
  readonly length: number;
  /**
   * The raw client protocol frames, if the entries came from a member. `places` gives the position of each entry in
   * them.
   */
  readonly frames?: Buffer;
  places?(): EntryCursor;
}

export interface FileTotals {
  readonly entries: number;
  /** The total size of the keys and values before compression. */
  readonly bytes: number;
  /** The size of the file in bytes. */
  readonly storedBytes: number;
  /** The SHA-256 of the file up to its footer, in hexadecimal. */
  readonly digest: string;
}

const kinds = { block: 0x4b434c42, footer: 0x544f4f46 } as const;

type RecordKind = keyof typeof kinds;

export interface RecordHead {
  readonly kind: RecordKind;
  readonly entries: number;
  readonly rawBytes: number;
  readonly storedBytes: number;
  readonly crc: number;
}

/** @throws RangeError if the format cannot represent the nonce or the name */
export function encodeHeader({ nonce, map, key }: MapFileHeader): Buffer {
  const name = Buffer.from(key === undefined ? map : "");
  if (!/^[0-9a-f]{16}$/.test(nonce)) throw new RangeError(`nonce "${nonce}": must be 16 hexadecimal digits`);
  if (name.length > maxNameBytes) {
    throw new RangeError(`the map name is ${name.length} bytes long; the limit is ${maxNameBytes}`);
  }
  const bytes = Buffer.alloc(fixedHeaderBytes + nonceBytes + name.length + crcBytes);
  magic.copy(bytes);
  bytes.writeUInt32LE(key === undefined ? versions.plain : versions.encrypted, magic.length);
  bytes.writeUInt32LE(nonceBytes + name.length, magic.length + 4);
  bytes.write(nonce, fixedHeaderBytes, "hex");
  name.copy(bytes, fixedHeaderBytes + nonceBytes);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, -crcBytes)), bytes.length - crcBytes);
  return bytes;
}

/** The number of bytes that `headerLength` needs. */
export const headerStartBytes = fixedHeaderBytes;

/**
 * @param start the first `headerStartBytes` bytes of the file
 * @returns the length of the whole header in bytes
 */
export function headerLength(file: string, start: Buffer): number {
  if (!start.subarray(0, magic.length).equals(magic)) {
    throw new DamagedFileError(file, {
      offset: 0,
      found: start.toString("hex", 0, magic.length),
      expected: `${magic.toString("hex")}, the beginning of a map file`,
    });
  }
  const version = start.readUInt32LE(magic.length);
  const known = Object.values(versions);
  if (!known.includes(version)) throw new UnknownFormatError(file, version, known.join(", "));
  const length = start.readUInt32LE(magic.length + 4);
  if (length < nonceBytes || length > nonceBytes + maxNameBytes) {
    throw new DamagedFileError(file, {
      offset: magic.length + 4,
      found: `a header of ${length} bytes`,
      expected: `${nonceBytes} to ${nonceBytes + maxNameBytes}`,
    });
  }
  return fixedHeaderBytes + length + crcBytes;
}

export function isEncrypted(header: Buffer): boolean {
  return header.readUInt32LE(magic.length) === versions.encrypted;
}

/**
 * @param bytes the whole header
 * @throws DamagedFileError or WrongFileError if it is not the expected header
 */
export function checkHeader(file: string, bytes: Buffer, expected: MapFileHeader): void {
  checkCrc(file, 0, bytes.readUInt32LE(bytes.length - crcBytes), bytes.subarray(0, -crcBytes));
  const nonce = bytes.toString("hex", fixedHeaderBytes, fixedHeaderBytes + nonceBytes);
  if (nonce !== expected.nonce)
    throw new WrongFileError(file, "the generation", { found: nonce, expected: expected.nonce });
  // Only its key and its digest tie an encrypted file to its map.
  if (isEncrypted(bytes)) return;
  if (expected.key !== undefined) throw new WrongFileError(file, "the file", { found: "plain", expected: "encrypted" });
  const map = bytes.toString("utf8", fixedHeaderBytes + nonceBytes, bytes.length - crcBytes);
  if (map !== expected.map) {
    throw new WrongFileError(file, "the map", { found: JSON.stringify(map), expected: JSON.stringify(expected.map) });
  }
}

/** Ties the payload of an encrypted block to its file, its position and its head. */
export function blockContext(
  key: string,
  position: number,
  head: Pick<RecordHead, "entries" | "rawBytes">,
): CipherContext {
  const associated = Buffer.alloc(8);
  associated.writeUInt32LE(head.entries, 0);
  associated.writeUInt32LE(head.rawBytes, 4);
  return { key: Buffer.from(key, "hex"), position, associated };
}

export function encodeRecordHead(head: RecordHead): Buffer {
  const bytes = Buffer.allocUnsafe(recordHeadBytes);
  bytes.writeUInt32LE(kinds[head.kind], 0);
  bytes.writeUInt32LE(head.entries, 4);
  bytes.writeUInt32LE(head.rawBytes, 8);
  bytes.writeUInt32LE(head.storedBytes, 12);
  bytes.writeUInt32LE(head.crc, 16);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 20)), 20);
  return bytes;
}

/**
 * Decodes a record head. Its checksum is verified before any length in it is trusted.
 * @throws DamagedFileError
 */
export function decodeRecordHead(file: string, offset: number, bytes: Buffer): RecordHead {
  checkCrc(file, offset, bytes.readUInt32LE(20), bytes.subarray(0, 20));
  const number = bytes.readUInt32LE(0);
  const kind = number === kinds.block ? "block" : number === kinds.footer ? "footer" : undefined;
  if (kind === undefined) {
    throw new DamagedFileError(file, {
      offset,
      found: `a record of kind ${number}`,
      expected: "a block or the footer",
    });
  }
  return {
    kind,
    entries: bytes.readUInt32LE(4),
    rawBytes: bytes.readUInt32LE(8),
    storedBytes: bytes.readUInt32LE(12),
    crc: bytes.readUInt32LE(16),
  };
}

/**
 * @param offset the position of the bytes in the file
 * @param stored the checksum that was written with them
 * @throws DamagedFileError if the bytes do not match the checksum
 */
export function checkCrc(file: string, offset: number, stored: number, bytes: Buffer): void {
  const computed = crc32(bytes);
  if (computed === stored) return;
  throw new DamagedFileError(file, { offset, found: `checksum ${hex(computed)}`, expected: hex(stored) });
}

/** Encodes the footer record, including its head. */
export function encodeFooter({ entries, bytes, digest }: Omit<FileTotals, "storedBytes">): Buffer {
  const payload = Buffer.alloc(footerPayloadBytes);
  payload.writeBigUInt64LE(BigInt(entries), 0);
  payload.writeBigUInt64LE(BigInt(bytes), 8);
  payload.write(digest, 16, "hex");
  const size = { rawBytes: footerPayloadBytes, storedBytes: footerPayloadBytes };
  return Buffer.concat([encodeRecordHead({ kind: "footer", entries: 0, ...size, crc: crc32(payload) }), payload]);
}

export function decodeFooter(payload: Buffer): Omit<FileTotals, "storedBytes"> {
  return {
    entries: Number(payload.readBigUInt64LE(0)),
    bytes: Number(payload.readBigUInt64LE(8)),
    digest: payload.toString("hex", 16, footerPayloadBytes),
  };
}

function hex(crc: number): string {
  return crc.toString(16).padStart(8, "0");
}
