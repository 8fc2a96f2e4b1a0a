import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ArchiveError } from "../../../../src/archive/format/errors.ts";
import type { FileTotals } from "../../../../src/archive/format/map-file-binary-layout.ts";
import { compareMapFile, readMapFile } from "../../../../src/archive/format/read-and-verify-map-file.ts";
import { asText, entry, header, readAll, temporaryDirectory, writeMapFile } from "./map-file-fixture.ts";
import { createMapFileWriter } from "./map-file-writer.ts";

const directory = temporaryDirectory();
let fileCount = 0;
const freshPath = () => join(directory, `file-${fileCount++}`);

const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const entries = fc.array(fc.record({ key: bytes, value: bytes }), { maxLength: 60 });
const options = fc.record({
  blockBytes: fc.integer({ min: 16, max: 2_000 }),
  maxPendingBytes: fc.integer({ min: 1, max: 4_000 }),
});

describe("a map file", () => {
  test("returns exactly the written entries in order, for any block size", async () => {
    await fc.assert(
      fc.property(fc.array(entries, { maxLength: 4 }), options, async (batches, sizes) => {
        const path = freshPath();
        const writer = await createMapFileWriter(path, header, sizes);
        for (const batch of batches) await writer.add(batch);
        const totals = await writer.finish();
        const all = batches.flat();
        expect(totals.entries).toBe(all.length);
        expect(totals.bytes).toBe(all.reduce((sum, { key, value }) => sum + key.length + value.length, 0));
        expect(totals.storedBytes).toBe(statSync(path).size);
        expect(asText(await readAll(path, { ...header, ...totals }))).toEqual(asText(all));
        expect(await compareByDigest(path, totals)).toEqual({ entries: totals.entries, bytes: totals.bytes });
      }),
      { numRuns: 150 },
    );
  });

  test("stores a 50 MB value between small ones", async () => {
    const large = Buffer.alloc(50_000_000, "0123456789abcdef");
    const written = [entry("a", "1"), { key: Buffer.from("b"), value: large }, entry("c", "3")];
    const path = freshPath();
    const totals = await writeMapFile(path, written);
    const read = await readAll(path, { ...header, ...totals });
    expect(read.map(({ value }) => value.length)).toEqual([1, large.length, 1]);
    expect(read[1]?.value.equals(large)).toBe(true);
  });

  test("has identical bytes for identical entries", async () => {
    const first = freshPath();
    const second = freshPath();
    const written = Array.from({ length: 500 }, (_, i) => entry(`key ${i}`, `value ${i}`));
    const totals = await writeMapFile(first, written, { blockBytes: 1_000 });
    expect(await writeMapFile(second, written, { blockBytes: 1_000 })).toEqual(totals);
    expect(readFileSync(first).equals(readFileSync(second))).toBe(true);
  });

  test("is rejected with its path when any byte is changed", async () => {
    const path = freshPath();
    const totals = await writeMapFile(path, [entry("key", "value"), entry("k2", "v2"), entry("k3", "v3")], {
      blockBytes: 32,
    });
    const good = readFileSync(path);
    for (let at = 0; at < good.length; at++) {
      for (const mask of [0x01, 0x80, 0xff]) {
        const bad = Buffer.from(good);
        bad[at] = (bad[at] ?? 0) ^ mask;
        writeFileSync(path, bad);
        await expectRejection(path, totals, `byte ${at} with ${mask}`);
      }
    }
  });

  test("is rejected with its path when it is truncated at any length or has an extra byte", async () => {
    const path = freshPath();
    const totals = await writeMapFile(path, [entry("key", "value"), entry("k2", "v2")], { blockBytes: 32 });
    const good = readFileSync(path);
    for (let length = 0; length < good.length; length++) {
      writeFileSync(path, good.subarray(0, length));
      await expectRejection(path, totals, `cut to ${length}`);
    }
    writeFileSync(path, Buffer.concat([good, Buffer.from([0])]));
    await expectRejection(path, totals, "a byte too many");
  });

  test("never overwrites an existing file", async () => {
    const path = freshPath();
    writeFileSync(path, "existing content");
    await expect(createMapFileWriter(path, header)).rejects.toMatchObject({ file: path, code: "EEXIST" });
    expect(readFileSync(path, "utf8")).toBe("existing content");
  });

  test("is removed on abort", async () => {
    const path = freshPath();
    const writer = await createMapFileWriter(path, header, { blockBytes: 100 });
    await writer.add(Array.from({ length: 100 }, (_, i) => entry(`key ${i}`, "value")));
    await writer.abort();
    await writer.abort();
    expect(existsSync(path)).toBe(false);
  });

  test("fails when the disk reports a sync error only once, while writing continues", async () => {
    const handle = await open(directory, "r");
    const datasync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, "datasync");
    await handle.close();
    datasync.mockRejectedValueOnce(Object.assign(new Error("EIO: i/o error, fdatasync"), { code: "EIO" }));
    onTestFinished(() => datasync.mockRestore());
    const path = freshPath();
    const writer = await createMapFileWriter(path, header);
    const tenMegabytes = Array.from({ length: 10 }, (_, i) => ({
      key: Buffer.from(`${i}`),
      value: randomBytes(1_000_000),
    }));
    const all = async () => {
      await writer.add(tenMegabytes);
      return writer.finish();
    };
    await expect(all()).rejects.toMatchObject({ file: path, code: "EIO" });
    await writer.abort();
    expect(existsSync(path)).toBe(false);
  });

  test("lets the reader stop early", async () => {
    const path = freshPath();
    const totals = await writeMapFile(
      path,
      Array.from({ length: 100 }, (_, i) => entry(`key ${i}`, "value")),
      { blockBytes: 64 },
    );
    for await (const block of readMapFile(path, { ...header, ...totals })) {
      expect(block).toHaveLength(3);
      break;
    }
  });
});

/** Checks the file by its digest only and returns its counts. */
async function compareByDigest(path: string, totals: FileTotals) {
  const sum = { entries: 0, bytes: 0 };
  for await (const counts of compareMapFile(path, { ...header, ...totals })) {
    sum.entries += counts.entries;
    sum.bytes += counts.bytes;
  }
  return sum;
}

async function expectRejection(path: string, totals: FileTotals, what: string) {
  for (const read of [() => readAll(path, { ...header, ...totals }), () => compareByDigest(path, totals)]) {
    const error: unknown = await read().then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    expect(error, what).toBeInstanceOf(ArchiveError);
    expect((error as Error).message, what).toContain(path);
  }
}
