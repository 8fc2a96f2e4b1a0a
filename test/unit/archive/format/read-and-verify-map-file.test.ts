import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32, zstdCompressSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { DamagedFileError } from "../../../../src/archive/format/errors.ts";
import { FileDigests } from "../../../../src/archive/format/file-digests.ts";
import {
  encodeFooter,
  encodeHeader,
  encodeRecordHead,
  footerPayloadBytes,
  recordHeadBytes,
} from "../../../../src/archive/format/map-file-binary-layout.ts";
import { checkMapFile, readMapFile } from "../../../../src/archive/format/read-and-verify-map-file.ts";
import { naming } from "../../../naming.ts";
import { asText, entry, header, readAll, temporaryDirectory, writeMapFile } from "./map-file-fixture.ts";

const directory = temporaryDirectory();
let fileCount = 0;

/** Encodes a block record with valid checksums, even if the overrides make its other fields wrong. */
function block(raw: Buffer, overrides: { entries?: number; rawBytes?: number; storedBytes?: number } = {}): Buffer {
  const stored = zstdCompressSync(raw);
  const head = { entries: 1, rawBytes: raw.length, storedBytes: stored.length, ...overrides };
  return Buffer.concat([encodeRecordHead({ kind: "block", ...head, crc: crc32(stored) }), stored]);
}

function packEntry(key: string, value: string, lengths = { key: key.length, value: value.length }): Buffer {
  const head = Buffer.alloc(8);
  head.writeUInt32LE(lengths.key, 0);
  head.writeUInt32LE(lengths.value, 4);
  return Buffer.concat([head, Buffer.from(key + value)]);
}

/** Writes the records to a file and reads it back. The footer and the manifest entry have the correct digest. */
async function writeAndRead(records: readonly Buffer[], totals = { entries: 1, bytes: 8 }, end = Buffer.alloc(0)) {
  const path = join(directory, `file-${fileCount++}`);
  const body = Buffer.concat([encodeHeader(header), ...records]);
  const digest = createHash("sha256").update(body).digest("hex");
  const bytes = Buffer.concat([body, encodeFooter({ ...totals, digest }), end]);
  writeFileSync(path, bytes);
  return readAll(path, { ...header, ...totals, digest, storedBytes: bytes.length });
}

const validEntry = packEntry("key", "value");
const largeEntry = packEntry("key", "v".repeat(100_000));

describe("a file with valid checksums", () => {
  test("is read if everything else is valid too", async () => {
    expect(asText(await writeAndRead([block(validEntry)]))).toEqual(asText([entry("key", "value")]));
  });

  test.each([
    ["a size that would exhaust memory", [block(validEntry, { rawBytes: 0xffff_ffff })], /\b268435456\b/],
    ["more bytes than the file has", [block(validEntry, { storedBytes: 0xffff_ffff })], /\b4294967295\b/],
    ["more decompressed bytes than declared", [block(validEntry, { rawBytes: 5 })], /\b5 .*zstd/],
    ["fewer decompressed bytes than declared", [block(validEntry, { rawBytes: 50 })], /\b50 .*zstd/],
    ["a wrong entry count", [block(validEntry, { entries: 2 })], /\b1 .*\b16 .*\b2$/],
    ["a wrong entry count in a large block", [block(largeEntry, { entries: 2 })], /\b1 .*\b100011 .*\b2$/],
    ["a key that extends beyond its block", [block(packEntry("key", "value", { key: 900, value: 5 }))], /\b16 .*\b1$/],
    ["a value of 4 GB in its block", [block(packEntry("key", "value", { key: 3, value: 0xffff_ffff }))], /\b16 .*\b1$/],
    ["a truncated last entry", [block(Buffer.concat([validEntry, Buffer.alloc(3)]))], /\b19 .*\b1$/],
    [
      "data that is not zstd",
      [Buffer.concat([encodeRecordHead(uncompressedBlockHead(validEntry)), validEntry])],
      /zstd/,
    ],
  ])("is rejected for %s", async (_, records, message) => {
    const refusal = writeAndRead(records);
    await expect(refusal).rejects.toThrow(message);
    await expect(refusal).rejects.toThrow(DamagedFileError);
  });

  test("is rejected when a block is duplicated or missing, even if the manifest agrees with the footer", async () => {
    const counted = (found: RegExp) => ({ name: "DamagedFileError", found: naming(found), expected: naming(/^1\b/) });
    await expect(writeAndRead([block(validEntry), block(validEntry)])).rejects.toMatchObject(counted(/\b2$/));
    await expect(writeAndRead([])).rejects.toMatchObject(counted(/\b0$/));
  });

  test("is rejected when bytes follow its footer", async () => {
    const more = writeAndRead([block(validEntry)], { entries: 1, bytes: 8 }, Buffer.from("more"));
    await expect(more).rejects.toMatchObject({ name: "DamagedFileError", found: naming(/\b4\b/) });
  });

  test("is rejected when it has no footer", async () => {
    const path = join(directory, "no-footer");
    const bytes = Buffer.concat([encodeHeader(header), block(validEntry)]);
    writeFileSync(path, bytes);
    const expected = { ...header, entries: 1, bytes: 8, digest: "", storedBytes: bytes.length };
    await expect(readAll(path, expected)).rejects.toMatchObject({
      name: "DamagedFileError",
      found: naming(` ${bytes.length} `),
    });
  });

  test.each([
    [{ digest: "0".repeat(64) }, /^[0-9a-f]{64}$/, /^0{64}\b/],
    [{ entries: 2 }, /^1$/, /^2\b/],
    [{ bytes: 9 }, /^8$/, /^9\b/],
  ])("is rejected when the manifest records %j", async (override, found, expectedMessage) => {
    const path = join(directory, `file-${fileCount++}`);
    const body = Buffer.concat([encodeHeader(header), block(validEntry)]);
    const digest = createHash("sha256").update(body).digest("hex");
    const bytes = Buffer.concat([body, encodeFooter({ entries: 1, bytes: 8, digest })]);
    writeFileSync(path, bytes);
    const expected = { ...header, entries: 1, bytes: 8, digest, storedBytes: bytes.length, ...override };
    const refusal = { name: "WrongFileError", found: naming(found), expected: naming(expectedMessage) };
    await expect(readAll(path, expected)).rejects.toMatchObject(refusal);
  });
});

describe("a file that this process has written or read", () => {
  const totals = { entries: 1, bytes: 8 };
  /** Creates two files that differ in their only value but declare the same lengths, counts and digest. */
  function createFilePair() {
    const [before, after] = [block(validEntry), block(packEntry("key", "other"))].map((record) =>
      Buffer.concat([encodeHeader(header), record]),
    ) as [Buffer, Buffer];
    const digest = createHash("sha256").update(before).digest("hex");
    const end = encodeFooter({ ...totals, digest });
    const expected = { ...header, ...totals, digest, storedBytes: before.length + end.length };
    return { before: Buffer.concat([before, end]), after: Buffer.concat([after, end]), expected };
  }

  const checksum = naming(/\b[0-9a-f]{8}$/);
  /** The change is detected from what this process has cached about the file, so the error has no second digest. */
  const changedFileError = ({ digest }: { digest: string }) => ({
    name: "DamagedFileError",
    found: expect.not.stringMatching(/[0-9a-f]{64}/),
    expected: naming(digest),
  });

  async function readValues(...args: Parameters<typeof readMapFile>): Promise<string[]> {
    const values: string[] = [];
    for await (const entries of readMapFile(...args)) for (const { value } of entries) values.push(String(value));
    return values;
  }

  test("can be read repeatedly while unchanged, and is rejected after it is replaced", async () => {
    const { before, after, expected } = createFilePair();
    const path = join(directory, `file-${fileCount++}`);
    const digests = new FileDigests();
    writeFileSync(path, before);
    for (let times = 0; times < 3; times++) expect(await readValues(path, expected, digests)).toEqual(["value"]);
    writeFileSync(path, after);
    await expect(readValues(path, expected, digests)).rejects.toMatchObject(changedFileError(expected));
    await expect(readValues(path, expected)).rejects.toMatchObject({ expected: naming(expected.digest) });
  });

  test("yields no entries from a damaged block, and also fails a check without reading", async () => {
    const path = join(directory, `file-${fileCount++}`);
    const digests = new FileDigests();
    const expected = { ...header, ...(await writeMapFile(path, [entry("key", "value")], { digests })) };
    const bytes = readFileSync(path);
    // This is the last byte of the block's payload, which belongs to the value.
    const at = bytes.length - recordHeadBytes - footerPayloadBytes - 1;
    bytes[at] = (bytes[at] ?? 0) ^ 0x01;
    writeFileSync(path, bytes);
    const yielded: unknown[] = [];
    const read = async () => {
      for await (const entries of readMapFile(path, expected, digests)) yielded.push(...entries);
    };
    await expect(read()).rejects.toMatchObject({ name: "DamagedFileError", found: checksum });
    expect(yielded).toEqual([]);
    const check = async () => {
      for await (const counts of checkMapFile(path, expected, digests)) expect(counts.entries).toBe(1);
    };
    await expect(check()).rejects.toMatchObject({
      name: "DamagedFileError",
      found: expect.not.stringMatching(/\b[0-9a-f]{8}$/),
    });
  });

  test("is remembered when it is written, and again when it is rewritten", async () => {
    const path = join(directory, `file-${fileCount++}`);
    const digests = new FileDigests();
    for (const value of ["first", "again"]) {
      const totals = await writeMapFile(path, [entry("key", value)], { digests });
      expect(await readValues(path, { ...header, ...totals }, digests)).toEqual([value]);
      const bytes = readFileSync(path);
      const forged = createFilePair();
      writeFileSync(path, forged.before);
      await expect(readValues(path, forged.expected, digests)).rejects.toMatchObject(changedFileError(forged.expected));
      writeFileSync(path, bytes);
      expect(await readValues(path, { ...header, ...totals }, digests)).toEqual([value]);
      rmSync(path);
    }
  });
});

function uncompressedBlockHead(stored: Buffer) {
  const size = { rawBytes: stored.length, storedBytes: stored.length };
  return { kind: "block", entries: 1, ...size, crc: crc32(stored) } as const;
}
