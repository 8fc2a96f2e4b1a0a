import { join } from "node:path";
import type { OwnedEntries, RawEntries } from "../../engine/maps/client.ts";
import type { ProgressMeter } from "../cluster/progress-meter.ts";
import type { ArchivedFile } from "../format/manifest.ts";
import { createBlockWriter, type MapFileWriter } from "../format/pack-entries-into-blocks.ts";
import type { Generation } from "../volume/generation-directories.ts";
import type { FileProcessor } from "../worker/file-processor-interface.ts";
import type { Throttle } from "./throttle.ts";

export interface CopyOptions {
  readonly generation: Generation;
  readonly files: FileProcessor;
  readonly signal: AbortSignal;
  readonly meter: ProgressMeter;
  /** Limits the copy rate. By default it is unlimited. */
  readonly throttle?: Throttle;
  /** Transforms entries before they are archived. It may leave some out, but must not change their keys. */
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
export async function createGenerationFile(
  { name, path }: Destination,
  { generation: { directory, nonce, digests }, files }: CopyOptions,
): Promise<MapFileWriter> {
  return createBlockWriter(await files.create(join(directory, path), { nonce, map: name }, digests));
}

/** Copies all batches into one file. The file is removed if the copy fails. */
export async function copyStream(
  batches: AsyncIterable<OwnedEntries>,
  to: Destination,
  options: CopyOptions,
): Promise<ArchivedFile> {
  const writer = await createGenerationFile(to, options);
  try {
    for await (using entries of batches) {
      options.signal.throwIfAborted();
      const before = writer.bytes;
      const archived = options.archived?.(to.name, entries) ?? entries;
      await writer.add(archived);
      await options.onEntries(to.name, archived);
      const bytes = writer.bytes - before;
      options.meter.add({ entries: entries.length, bytes });
      await options.throttle?.(bytes, options.signal);
    }
    return { path: to.path, ...(await writer.finish()) };
  } catch (error) {
    await writer.abort();
    throw error;
  }
}
