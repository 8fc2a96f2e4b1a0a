import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { releaseMemory } from "../engine/release-memory.ts";

/** Of zstd, the quickest first. What others gain and cost is in docs/performance.md. */
const levels = [-50, -5, 1] as const;
/** What does not get smaller by a fifth is not worth twice the work. */
const worthwhile = 0.8;
const blocksBetweenTrials = 64;

/**
 * Compresses the blocks of one file. One in 64 is compressed at each level, to see whether being thorough pays: texts become a quarter
 * as large by it, random bytes with little between them no smaller.
 */
export class Compressor {
  #level: number = levels[0];
  #blocksToTrial = 0;

  /** @returns a zstd frame, in memory of its own */
  compress(raw: Buffer): Buffer {
    if (this.#blocksToTrial-- > 0) return compressed(raw, this.#level);
    this.#blocksToTrial = blocksBetweenTrials - 1;
    this.#level = levels[0];
    let best = compressed(raw, this.#level);
    for (const level of levels.slice(1)) {
      const tried = compressed(raw, level);
      const pays = tried.length < worthwhile * best.length;
      releaseMemory(pays ? best : tried);
      if (pays) [best, this.#level] = [tried, level];
    }
    return best;
  }
}

/** At once: in one piece it takes a third of the time that Node's way to another thread and back takes of both. */
function compressed(raw: Buffer, level: number): Buffer {
  return zstdCompressSync(raw, {
    params: { [constants.ZSTD_c_compressionLevel]: level },
    // One piece: the most that zstd makes of it.
    chunkSize: compressBound(raw.length),
  });
}

/** @throws Error when the bytes are no zstd frame, or more than `rawBytes` come of them. */
export function decompress(stored: Buffer, rawBytes: number): Buffer {
  // One byte more: Node makes another piece as soon as one is full.
  return zstdDecompressSync(stored, { chunkSize: Math.max(rawBytes + 1, 64), maxOutputLength: Math.max(rawBytes, 1) });
}

/** Of zstd.h: the most that compressing so many bytes can give, and some room for the last, empty, call. */
function compressBound(rawBytes: number): number {
  return rawBytes + Math.floor(rawBytes / 256) + 1_024;
}
