import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { releaseMemory } from "../../engine/free-buffer-memory.ts";

/** The zstd levels to try, fastest first. docs/design/archives.md#format compares the other levels. */
const levels = [-50, -5, 1] as const;
/** A slower level doubles the work, so it must reduce the size by a fifth to be chosen. */
const requiredSizeRatio = 0.8;
const blocksBetweenTrials = 64;

/**
 * Compresses the blocks of one file. Every 64th block is compressed at all levels to choose the level for the following
 * blocks. A slower level shrinks text to a quarter of the size, but gains nothing on mostly random bytes.
 */
export class Compressor {
  #level: number = levels[0];
  #blocksToTrial = 0;

  /** @returns a zstd frame in a newly allocated buffer */
  compress(raw: Buffer): Buffer {
    if (this.#blocksToTrial-- > 0) return compressAtLevel(raw, this.#level);
    this.#blocksToTrial = blocksBetweenTrials - 1;
    this.#level = levels[0];
    let best = compressAtLevel(raw, this.#level);
    for (const level of levels.slice(1)) {
      const tried = compressAtLevel(raw, level);
      const isWorthwhile = tried.length < requiredSizeRatio * best.length;
      releaseMemory(isWorthwhile ? best : tried);
      if (isWorthwhile) {
        best = tried;
        this.#level = level;
      }
    }
    return best;
  }
}

/**
 * Compresses synchronously and in one chunk. This takes a third of the total CPU time of Node's asynchronous API, which
 * hands the work to another thread and back.
 */
function compressAtLevel(raw: Buffer, level: number): Buffer {
  return zstdCompressSync(raw, {
    params: { [constants.ZSTD_c_compressionLevel]: level },
    // Allocate for the worst case, so that the output fits into one chunk.
    chunkSize: compressBound(raw.length),
  });
}

/** @throws Error if the bytes are not a zstd frame or decompress to more than `rawBytes` */
export function decompress(stored: Buffer, rawBytes: number): Buffer {
  // Add one byte, because Node allocates another chunk as soon as one is full.
  return zstdDecompressSync(stored, { chunkSize: Math.max(rawBytes + 1, 64), maxOutputLength: Math.max(rawBytes, 1) });
}

/** The worst-case compressed size according to zstd.h, plus some space for the final, empty call. */
function compressBound(rawBytes: number): number {
  return rawBytes + Math.floor(rawBytes / 256) + 1_024;
}
