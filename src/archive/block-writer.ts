import type { EntryPlaces } from "../engine/maps.ts";
import { type BlockFile, type BlockFileOptions, createBlockFile } from "./block-file.ts";
import { ByteCopier, viewOf } from "./copy-bytes.ts";
import { type Entries, entryHeadBytes, type FileTotals, type MapFileHeader, maxEntryBytes } from "./format.ts";

/** One file. Calls of `add` come one after the other, each awaited. */
export interface MapFileWriter {
  /**
   * Resolves when there is room for more: as long as it is awaited, memory does not grow. The entries have been copied.
   * @throws ArchiveIoError when this or anything before could not be written; the file is of no use then: `abort`.
   */
  add(entries: Entries): Promise<void>;
  /** Of all keys and values that were added. */
  readonly bytes: number;
  /** Everything is on the disk when this resolves (fdatasync), but for the directory's entry. */
  finish(): Promise<FileTotals>;
  /** Removes the file. May be called at any time, also after a failure. */
  abort(): Promise<void>;
}

/** @throws as `createBlockFile` */
export async function createMapFileWriter(
  path: string,
  header: MapFileHeader,
  options: BlockFileOptions = {},
): Promise<MapFileWriter> {
  return writerInto(await createBlockFile(path, header, options));
}

/** @param file with nothing in it yet */
export function writerInto(file: BlockFile): MapFileWriter {
  return new BlockWriter(file);
}

class BlockWriter implements MapFileWriter {
  readonly #file: BlockFile;
  #block: Buffer;
  /** Of the block: a third faster than a Buffer's own methods, which counts with small entries. */
  #lengths: DataView;
  /** Of every block of the file. */
  readonly #blockBytes: number;
  #used = 0;
  #blockEntries = 0;
  #entries = 0;
  #bytes = 0;

  constructor(file: BlockFile) {
    this.#file = file;
    this.#blockBytes = file.block.length;
    this.#block = file.block;
    this.#lengths = viewOf(this.#block);
  }

  get bytes(): number {
    return this.#bytes;
  }

  async add(entries: Entries): Promise<void> {
    const { frames } = entries;
    const places = entries.places?.();
    if (frames && places) await this.#addPlaces(frames, places);
    else for (const { key, value } of entries) await this.#addOne(key, value);
  }

  async finish(): Promise<FileTotals> {
    await this.#seal();
    return this.#file.finish({ entries: this.#entries, bytes: this.#bytes });
  }

  abort(): Promise<void> {
    return this.#file.abort();
  }

  async #addPlaces(frames: Buffer, places: EntryPlaces): Promise<void> {
    while (this.#fill(new ByteCopier(frames, this.#block), places)) {
      const key = frames.subarray(places.keyStart, places.keyEnd);
      await this.#addOne(key, frames.subarray(places.valueStart, places.valueEnd));
    }
  }

  /** Adds what the block has room for. @returns whether there is an entry, at its place now, for which it has none */
  #fill(copier: ByteCopier, places: EntryPlaces): boolean {
    while (places.next()) {
      const keyBytes = places.keyEnd - places.keyStart;
      const valueBytes = places.valueEnd - places.valueStart;
      const at = this.#begin(keyBytes, valueBytes);
      if (at === undefined) return true;
      copier.copy(places.keyStart, places.keyEnd, at);
      copier.copy(places.valueStart, places.valueEnd, at + keyBytes);
    }
    return false;
  }

  async #addOne(key: Buffer, value: Buffer): Promise<void> {
    const size = entryHeadBytes + key.length + value.length;
    if (size > maxEntryBytes) {
      throw new RangeError(`an entry of ${size} bytes: at most ${maxEntryBytes} can be archived`);
    }
    if (size > this.#block.length - this.#used) await this.#seal();
    const at = this.#begin(key.length, value.length);
    if (at === undefined) {
      this.#count(key.length + value.length);
      await this.#file.storeLarge({ key, value });
      return;
    }
    this.#block.set(key, at);
    this.#block.set(value, at + key.length);
  }

  /** Writes an entry's lengths and counts it. @returns where its key goes; undefined where the block has no room for it */
  #begin(keyBytes: number, valueBytes: number): number | undefined {
    const at = this.#used + entryHeadBytes;
    const end = at + keyBytes + valueBytes;
    if (end > this.#blockBytes) return undefined;
    this.#lengths.setUint32(this.#used, keyBytes, true);
    this.#lengths.setUint32(this.#used + 4, valueBytes, true);
    this.#used = end;
    this.#blockEntries++;
    this.#count(keyBytes + valueBytes);
    return at;
  }

  #count(bytes: number): void {
    this.#entries++;
    this.#bytes += bytes;
  }

  /** Stores the block that was filled and begins the next. */
  async #seal(): Promise<void> {
    if (this.#blockEntries === 0) return;
    await this.#file.store(this.#used, this.#blockEntries);
    this.#block = this.#file.block;
    this.#lengths = viewOf(this.#block);
    this.#used = 0;
    this.#blockEntries = 0;
  }
}
