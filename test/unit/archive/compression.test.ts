import { randomBytes } from "node:crypto";
import { constants, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { Compressor, decompress } from "../../../src/archive/format/compression.ts";

const blockBytes = 256 * 1024;
/** Being thorough makes these half as large, being less thorough less so. */
const texts = () => filledBy(() => `{"order":"${randomBytes(8).toString("hex")}","count":${randomBytes(1)[0]}}`);
/** And these half as large, but no smaller by being more thorough than level -5. */
const names = () => filledBy(() => Buffer.concat([randomBytes(12), Buffer.from("com.acme.Order")]));
/** And these no smaller: all that repeats is found at once. */
const noise = () => filledBy(() => Buffer.concat([randomBytes(5_000), Buffer.alloc(5_000)]));

test("texts are compressed thoroughly, and what does not get smaller by it quickly", () => {
  for (const [block, level] of [
    [texts(), 1],
    [names(), -5],
    [noise(), -50],
  ] as const) {
    const compressor = new Compressor();
    for (const _ of [1, 2]) {
      const stored = compressor.compress(block);
      expect(stored.equals(atLevel(block, level))).toBe(true);
      expect(decompress(stored, block.length).equals(block)).toBe(true);
    }
  }
});

test("a file that goes on with other entries is compressed as these need it, from the 65th block on", () => {
  const compressor = new Compressor();
  compressor.compress(noise());
  const block = texts();
  const [quick, thorough] = [-50, 1].map((level) => atLevel(block, level).length);
  const lengths = Array.from({ length: 65 }, () => compressor.compress(block).length);
  expect(lengths).toEqual([...Array(63).fill(quick), thorough, thorough]);
});

function atLevel(block: Buffer, level: number): Buffer {
  return zstdCompressSync(block, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

function filledBy(next: () => string | Buffer): Buffer {
  const block = Buffer.alloc(blockBytes);
  for (let at = 0; at < block.length; ) at += Buffer.from(next()).copy(block, at);
  return block;
}
