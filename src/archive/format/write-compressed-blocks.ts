/**
 * Compresses blocks of entries and writes them to a map file, with bounded memory.
 * src/archive/format/map-file-binary-layout.ts describes the layout.
 */

import { type FileHandle, open, rm } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { releaseMemory } from "../../engine/free-buffer-memory.ts";
import { entryHeadBytes } from "../../engine/protocol/packed-entries.ts";
import { encrypt } from "./cipher.ts";
import { Compressor } from "./compression.ts";
import { type ArchiveError, ioError } from "./errors.ts";
import { FileDigests, type NewFileDigest } from "./file-digests.ts";
import {
  blockContext,
  type Entry,
  encodeFooter,
  encodeHeader,
  encodeRecordHead,
  type FileTotals,
  type MapFileHeader,
} from "./map-file-binary-layout.ts";

export interface BlockFileOptions {
  /** The approximate size of a block before compression. A larger entry gets a block of its own. */
  readonly blockBytes?: number;
  /** The most memory, in bytes, that pending writes may still hold when `store` resolves. */
  readonly maxPendingBytes?: number;
  /** Records the file's digest, so that the file can be verified faster when it is read back. */
  readonly digests?: FileDigests;
}

/**
 * With these defaults, the writer waits for each full block. Eight concurrent files already keep a disk busy, and each
 * additional pending block per file would cost another eight megabytes (docs/design/archives.md#copying).
 */
const defaults = { blockBytes: 1024 * 1024, maxPendingBytes: 1024 * 1024 };
/**
 * Writeback is started after this many bytes. Otherwise the kernel would cache the data for seconds while the disk is
 * idle, and all streams would wait for the disk at the end.
 */
const writeBackBytes = 8 * 1024 * 1024;

/** A map file that is written one block at a time. */
export interface BlockFile {
  /** The buffer to fill with entries. */
  readonly block: Buffer;
  /**
   * Compresses and writes the first `bytes` bytes of the block. Resolves when the file can accept more data, so memory
   * stays bounded as long as the caller awaits it.
   * @throws ArchiveIoError if this write or an earlier one failed
   */
  store(bytes: number, entries: number): Promise<void>;
  /** Like `store`, for a single entry that does not fit into the block. */
  storeLarge(entry: Entry): Promise<void>;
  /** Writes the footer and syncs the file to disk with fdatasync. The directory entry is not synced. */
  finish(content: FileContent): Promise<FileTotals>;
  /** Removes the file. It is safe to call at any time, including after a failure. */
  abort(): Promise<void>;
}

type FileContent = Pick<FileTotals, "entries" | "bytes">;

/**
 * Creates a new map file and writes its header.
 * @throws ArchiveIoError if the file already exists or cannot be created
 * @throws RangeError if the format cannot represent the header
 */
export async function createBlockFile(
  path: string,
  header: MapFileHeader,
  options: BlockFileOptions = {},
): Promise<BlockFile> {
  const start = encodeHeader(header);
  let handle: FileHandle;
  try {
    handle = await open(path, "wx", 0o640);
  } catch (error) {
    throw ioError(path, "cannot be written", error);
  }
  const file = new OpenBlockFile(path, handle, header.key, { ...defaults, digests: new FileDigests(), ...options });
  file.begin(start);
  return file;
}

class OpenBlockFile implements BlockFile {
  readonly block: Buffer;
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #key: string | undefined;
  readonly #options: Required<BlockFileOptions>;
  readonly #digest: NewFileDigest;
  readonly #compressor = new Compressor();
  #storedBytes = 0;
  #blocks = 0;
  /** The most recent write. Writes are chained so that they run in order. This promise never rejects. */
  #tail: Promise<void> = Promise.resolve();
  /** The pending writes, oldest first. */
  #pendingWrites: { readonly bytes: number; readonly written: Promise<void> }[] = [];
  /** The number of bytes written since the last writeback was started. */
  #bytesSinceWriteback = 0;
  /** The writeback in progress. This promise never rejects. */
  #writingBack: Promise<void> | undefined;
  #failure: ArchiveError | undefined;
  #closed = false;

  constructor(path: string, handle: FileHandle, key: string | undefined, options: Required<BlockFileOptions>) {
    this.#path = path;
    this.#handle = handle;
    this.#key = key;
    this.#options = options;
    this.block = Buffer.allocUnsafeSlow(options.blockBytes);
    this.#digest = options.digests.forWrite(path);
  }

  begin(header: Buffer): void {
    this.#digest.update(header);
    this.#enqueue([header]);
  }

  store(bytes: number, entries: number): Promise<void> {
    return this.#write(this.block.subarray(0, bytes), entries);
  }

  storeLarge(entry: Entry): Promise<void> {
    const block = encodeSingleEntryBlock(entry);
    const written = this.#write(block, 1);
    releaseMemory(block);
    return written;
  }

  /** The block may be reused as soon as this returns, before the promise resolves. */
  async #write(block: Buffer, entries: number): Promise<void> {
    const counts = { entries, rawBytes: block.length };
    const { payload, crc } = this.#protected(this.#compressed(block), counts);
    const parts = [encodeRecordHead({ kind: "block", ...counts, storedBytes: totalLength(payload), crc }), ...payload];
    for (const part of parts) this.#digest.update(part);
    this.#enqueue(parts);
    await this.#waitForCapacity();
  }

  async finish(content: FileContent): Promise<FileTotals> {
    await this.#tail;
    this.#throwFailure();
    const totals = { ...content, digest: this.#digest.end() };
    this.#enqueue([encodeFooter(totals)]);
    await this.#tail;
    await this.#writingBack;
    this.#throwFailure();
    try {
      await this.#handle.datasync();
      await this.#close();
    } catch (error) {
      throw ioError(this.#path, "cannot be written", error);
    }
    return { ...totals, storedBytes: this.#storedBytes };
  }

  async abort(): Promise<void> {
    await this.#tail;
    // Errors about unwritten data do not matter, because the file is about to be removed.
    await this.#close().catch(() => {});
    await rm(this.#path, { force: true });
  }

  #compressed(block: Buffer): Buffer {
    try {
      return this.#compressor.compress(block);
    } catch (error) {
      this.#failure ??= ioError(this.#path, "cannot be written", error);
      throw this.#failure;
    }
  }

  #protected(compressed: Buffer, counts: { entries: number; rawBytes: number }): { payload: Buffer[]; crc: number } {
    if (this.#key === undefined) return { payload: [compressed], crc: crc32(compressed) };
    const payload = encrypt(compressed, blockContext(this.#key, this.#blocks++, counts));
    releaseMemory(compressed);
    return { payload, crc: 0 };
  }

  #enqueue(parts: readonly Buffer[]): void {
    this.#storedBytes += totalLength(parts);
    // Count the allocated memory and not the length, because compression allocates for the worst case.
    const bytes = parts.reduce((sum, { buffer }) => sum + buffer.byteLength, 0);
    const previous = this.#tail;
    const write = async () => {
      await previous;
      if (this.#failure) return;
      await writeAll(this.#handle, parts);
      this.#writeBack(parts);
      parts.forEach(releaseMemory);
    };
    this.#tail = write().catch(this.#fail);
    this.#pendingWrites.push({ bytes, written: this.#tail });
  }

  /**
   * Starts a background sync that only `finish` waits for. Its error must be recorded, because Linux reports a failed
   * write only once.
   */
  #writeBack(written: readonly Buffer[]): void {
    this.#bytesSinceWriteback += totalLength(written);
    if (this.#writingBack || this.#bytesSinceWriteback < writeBackBytes) return;
    this.#bytesSinceWriteback = 0;
    this.#writingBack = this.#handle
      .datasync()
      .catch(this.#fail)
      .finally(() => {
        this.#writingBack = undefined;
      });
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= ioError(this.#path, "cannot be written", error);
  };

  /** Waits until the pending writes hold no more than `maxPendingBytes` of memory. */
  async #waitForCapacity(): Promise<void> {
    while (this.#pendingWrites.reduce((sum, block) => sum + block.bytes, 0) > this.#options.maxPendingBytes) {
      await this.#pendingWrites.shift()?.written;
    }
    this.#throwFailure();
  }

  #throwFailure(): void {
    if (this.#failure) throw this.#failure;
  }

  async #close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    releaseMemory(this.block);
    await this.#handle.close();
  }
}

/** Encodes a single entry as a block. */
function encodeSingleEntryBlock({ key, value }: Entry): Buffer {
  const block = Buffer.allocUnsafeSlow(entryHeadBytes + key.length + value.length);
  block.writeUInt32LE(key.length, 0);
  block.writeUInt32LE(value.length, 4);
  block.set(key, entryHeadBytes);
  block.set(value, entryHeadBytes + key.length);
  return block;
}

function totalLength(parts: readonly Buffer[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** Writes all parts. A write can be partial, for example when the disk is filling up. */
async function writeAll(handle: FileHandle, parts: readonly Buffer[]): Promise<void> {
  let rest = parts.filter((part) => part.length > 0);
  while (rest.length > 0) {
    let { bytesWritten } = await handle.writev(rest);
    rest = rest.flatMap((part) => {
      const taken = Math.min(bytesWritten, part.length);
      bytesWritten -= taken;
      return taken === part.length ? [] : [part.subarray(taken)];
    });
  }
}
