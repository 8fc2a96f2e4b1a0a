import { randomBytes } from "node:crypto";
import { constants, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { Compressor, decompress } from "../../../../src/archive/format/compression.ts";

const blockBytes = 256 * 1024;
/** A high compression level halves this data, and lower levels save less. */
const jsonBlock = () => fillBlock(() => `{"order":"${randomBytes(8).toString("hex")}","count":${randomBytes(1)[0]}}`);
/** Compression halves this data too, but levels above -5 bring no further gain. */
const classNameBlock = () => fillBlock(() => Buffer.concat([randomBytes(12), Buffer.from("com.acme.Order")]));
/** Higher levels bring no gain for this data, because the fastest level already finds every repetition. */
const randomBlock = () => fillBlock(() => Buffer.concat([randomBytes(5_000), Buffer.alloc(5_000)]));

test("uses a high level for text and a fast level for data that gains nothing from a higher one", () => {
  for (const [block, level] of [
    [jsonBlock(), 1],
    [classNameBlock(), -5],
    [randomBlock(), -50],
  ] as const) {
    const compressor = new Compressor();
    for (const _ of [1, 2]) {
      const stored = compressor.compress(block);
      expect(stored.equals(compressAtLevel(block, level))).toBe(true);
      expect(decompress(stored, block.length).equals(block)).toBe(true);
    }
  }
});

test("adapts the level from the 65th block on when the data changes", () => {
  const compressor = new Compressor();
  compressor.compress(randomBlock());
  const block = jsonBlock();
  const [quick, thorough] = [-50, 1].map((level) => compressAtLevel(block, level).length);
  const lengths = Array.from({ length: 65 }, () => compressor.compress(block).length);
  expect(lengths).toEqual([...Array(63).fill(quick), thorough, thorough]);
});

function compressAtLevel(block: Buffer, level: number): Buffer {
  return zstdCompressSync(block, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

function fillBlock(next: () => string | Buffer): Buffer {
  const block = Buffer.alloc(blockBytes);
  for (let at = 0; at < block.length;) at += Buffer.from(next()).copy(block, at);
  return block;
}
