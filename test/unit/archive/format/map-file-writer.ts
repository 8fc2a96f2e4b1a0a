import { type BlockFileOptions, createBlockFile } from "../../../../src/archive/format/block-file.ts";
import { createBlockWriter, type MapFileWriter } from "../../../../src/archive/format/block-writer.ts";
import type { MapFileHeader } from "../../../../src/archive/format/map-file.ts";

/** Creates a map file that is written on the calling thread, without the archive program's worker. */
export async function createMapFileWriter(
  path: string,
  header: MapFileHeader,
  options: BlockFileOptions = {},
): Promise<MapFileWriter> {
  return createBlockWriter(await createBlockFile(path, header, options));
}
