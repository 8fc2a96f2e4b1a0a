import { join } from "node:path";
import type { OwnedEntries, RawEntries } from "../engine/maps.ts";
import { type MapFileWriter, writerInto } from "./block-writer.ts";
import type { FileWork } from "./file-work.ts";
import type { Generation } from "./generations.ts";
import type { ArchivedFile } from "./manifest.ts";
import type { Pace } from "./pace.ts";
import type { Meter } from "./progress.ts";

export interface CopyOptions {
  readonly generation: Generation;
  readonly files: FileWork;
  readonly signal: AbortSignal;
  readonly meter: Meter;
  /** Limits the copy rate. By default it is unlimited. */
  readonly pace?: Pace;
  /** Transforms entries before they are archived. It must not change their keys. */
  readonly archived?: (name: string, entries: RawEntries) => RawEntries;
  /** Called with every batch of entries. */
  readonly onEntries: (name: string, entries: RawEntries) => Promise<void>;
}

/** The file to which the entries of a map or data structure are written. */
export interface Destination {
  /** The name of the map or data structure. */
  readonly name: string;
  /** The path of the file, relative to the generation's directory. */
  readonly path: string;
}

/** Creates a file in the generation and returns its writer. */
export async function beginFile(
  { name, path }: Destination,
  { generation: { directory, nonce, digests }, files }: CopyOptions,
): Promise<MapFileWriter> {
  return writerInto(await files.create(join(directory, path), { nonce, map: name }, digests));
}

/** Copies all batches into one file. The file is removed if the copy fails. */
export async function copyStream(
  batches: AsyncIterable<OwnedEntries>,
  to: Destination,
  options: CopyOptions,
): Promise<ArchivedFile> {
  const writer = await beginFile(to, options);
  try {
    for await (using entries of batches) {
      options.signal.throwIfAborted();
      const before = writer.bytes;
      const archived = options.archived?.(to.name, entries) ?? entries;
      await writer.add(archived);
      await options.onEntries(to.name, archived);
      const bytes = writer.bytes - before;
      options.meter.add({ entries: entries.length, bytes });
      await options.pace?.(bytes, options.signal);
    }
    return { path: to.path, ...(await writer.finish()) };
  } catch (error) {
    await writer.abort();
    throw error;
  }
}
