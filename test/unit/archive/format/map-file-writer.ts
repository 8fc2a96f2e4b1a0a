import type { MapFileHeader } from "../../../../src/archive/format/map-file-binary-layout.ts";
import { createBlockWriter, type MapFileWriter } from "../../../../src/archive/format/pack-entries-into-blocks.ts";
import { type BlockFileOptions, createBlockFile } from "../../../../src/archive/format/write-compressed-blocks.ts";

/** Creates a map file that is written on the calling thread, without the archive program's worker. */
export async function createMapFileWriter(
  path: string,
  header: MapFileHeader,
  options: BlockFileOptions = {},
): Promise<MapFileWriter> {
  return createBlockWriter(await createBlockFile(path, header, options));
}
