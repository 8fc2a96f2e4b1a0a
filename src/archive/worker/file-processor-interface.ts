import type { FileDigests } from "../format/file-digests.ts";
import type { FileTotals, MapFileHeader } from "../format/map-file-binary-layout.ts";
import { type BlockCounts, checkMapFile } from "../format/read-and-verify-map-file.ts";
import { type BlockFile, createBlockFile } from "../format/write-compressed-blocks.ts";

export type ExpectedFile = MapFileHeader & FileTotals;

/**
 * Compresses, writes and verifies the files of an archive, either on the current thread alone or together with a worker
 * thread (src/archive/worker/worker-thread.ts).
 */
export interface FileProcessor {
  /**
   * @param digests receives the file's digest when the file is finished
   * @throws the same errors as `createBlockFile`
   */
  create(path: string, header: MapFileHeader, digests: FileDigests): Promise<BlockFile>;
  /**
   * @param onBlock called for each block. If it throws, the check is aborted.
   * @throws the same errors as `checkMapFile`
   */
  check(
    path: string,
    expected: ExpectedFile,
    digests: FileDigests,
    onBlock: (counts: BlockCounts) => void,
  ): Promise<void>;
}

export const localFileProcessor: FileProcessor = {
  create: (path, header, digests) => createBlockFile(path, header, { digests }),
  async check(path, expected, digests, onBlock) {
    for await (const counts of checkMapFile(path, expected, digests)) onBlock(counts);
  },
};
