import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32, zstdCompressSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { checkMapFile, readMapFile } from "../../../src/archive/format/block-reader.ts";
import { DamagedFileError } from "../../../src/archive/format/errors.ts";
import { FileDigests } from "../../../src/archive/format/file-digests.ts";
import {
  encodeFooter,
  encodeHeader,
  encodeRecordHead,
  footerPayloadBytes,
  recordHeadBytes,
} from "../../../src/archive/format/map-file.ts";
import { naming } from "../../naming.ts";
import { asText, entry, header, readAll, temporaryDirectory, writeMapFile } from "./map-files.ts";

const directory = temporaryDirectory();
let files = 0;

/** A record whose checksums are right, whatever else it says. */
function block(raw: Buffer, lies: { entries?: number; rawBytes?: number; storedBytes?: number } = {}): Buffer {
  const stored = zstdCompressSync(raw);
  const head = { entries: 1, rawBytes: raw.length, storedBytes: stored.length, ...lies };
  return Buffer.concat([encodeRecordHead({ kind: "block", ...head, crc: crc32(stored) }), stored]);
}

function packed(key: string, value: string, lengths = { key: key.length, value: value.length }): Buffer {
  const head = Buffer.alloc(8);
  head.writeUInt32LE(lengths.key, 0);
  head.writeUInt32LE(lengths.value, 4);
  return Buffer.concat([head, Buffer.from(key + value)]);
}

/** A file of these records with a footer, and a manifest's line, that fit them as far as their digest goes. */
async function readFileOf(records: readonly Buffer[], totals = { entries: 1, bytes: 8 }, end = Buffer.alloc(0)) {
  const path = join(directory, `file-${files++}`);
  const body = Buffer.concat([encodeHeader(header), ...records]);
  const digest = createHash("sha256").update(body).digest("hex");
  const bytes = Buffer.concat([body, encodeFooter({ ...totals, digest }), end]);
  writeFileSync(path, bytes);
  return readAll(path, { ...header, ...totals, digest, storedBytes: bytes.length });
}

const good = packed("key", "value");
const large = packed("key", "v".repeat(100_000));

describe("a file with right checksums", () => {
  test("is read when it is right in all else", async () => {
    expect(asText(await readFileOf([block(good)]))).toEqual(asText([entry("key", "value")]));
  });

  test.each([
    ["a size that would take all memory", [block(good, { rawBytes: 0xffff_ffff })], /\b268435456\b/],
    ["more bytes than the file has", [block(good, { storedBytes: 0xffff_ffff })], /\b4294967295\b/],
    ["more, when unpacked, than it says", [block(good, { rawBytes: 5 })], /\b5 .*zstd/],
    ["less, when unpacked, than it says", [block(good, { rawBytes: 50 })], /\b50 .*zstd/],
    ["another number of entries", [block(good, { entries: 2 })], /\b1 .*\b16 .*\b2$/],
    ["the same in a large block", [block(large, { entries: 2 })], /\b1 .*\b100011 .*\b2$/],
    ["a key that leads out of its block", [block(packed("key", "value", { key: 900, value: 5 }))], /\b16 .*\b1$/],
    ["a value of 4 GB in its block", [block(packed("key", "value", { key: 3, value: 0xffff_ffff }))], /\b16 .*\b1$/],
    ["half an entry at its end", [block(Buffer.concat([good, Buffer.alloc(3)]))], /\b19 .*\b1$/],
    ["no zstd", [Buffer.concat([encodeRecordHead(lyingHead(good)), good])], /zstd/],
  ])("is refused for %s", async (_, records, message) => {
    const refusal = readFileOf(records);
    await expect(refusal).rejects.toThrow(message);
    await expect(refusal).rejects.toThrow(DamagedFileError);
  });

  test("is refused when a block is there twice, or missing, although the manifest says so too", async () => {
    const counted = (found: RegExp) => ({ name: "DamagedFileError", found: naming(found), expected: naming(/^1\b/) });
    await expect(readFileOf([block(good), block(good)])).rejects.toMatchObject(counted(/\b2$/));
    await expect(readFileOf([])).rejects.toMatchObject(counted(/\b0$/));
  });

  test("is refused for bytes after its footer", async () => {
    const more = readFileOf([block(good)], { entries: 1, bytes: 8 }, Buffer.from("more"));
    await expect(more).rejects.toMatchObject({ name: "DamagedFileError", found: naming(/\b4\b/) });
  });

  test("is refused when it ends without a footer", async () => {
    const path = join(directory, "no-footer");
    const bytes = Buffer.concat([encodeHeader(header), block(good)]);
    writeFileSync(path, bytes);
    const expected = { ...header, entries: 1, bytes: 8, digest: "", storedBytes: bytes.length };
    await expect(readAll(path, expected)).rejects.toMatchObject({
      ...{ name: "DamagedFileError", found: naming(` ${bytes.length} `) },
    });
  });

  test.each([
    [{ digest: "0".repeat(64) }, /^[0-9a-f]{64}$/, /^0{64}\b/],
    [{ entries: 2 }, /^1$/, /^2\b/],
    [{ bytes: 9 }, /^8$/, /^9\b/],
  ])("is refused when the manifest says %j", async (lie, found, said) => {
    const path = join(directory, `file-${files++}`);
    const body = Buffer.concat([encodeHeader(header), block(good)]);
    const digest = createHash("sha256").update(body).digest("hex");
    const bytes = Buffer.concat([body, encodeFooter({ entries: 1, bytes: 8, digest })]);
    writeFileSync(path, bytes);
    const expected = { ...header, entries: 1, bytes: 8, digest, storedBytes: bytes.length, ...lie };
    const refusal = { name: "WrongFileError", found: naming(found), expected: naming(said) };
    await expect(readAll(path, expected)).rejects.toMatchObject(refusal);
  });
});

describe("a file that this process has written or read", () => {
  const totals = { entries: 1, bytes: 8 };
  /** Two files that differ in their one value, and agree in every length, count and digest that they tell of. */
  function pairOf() {
    const [before, after] = [block(good), block(packed("key", "other"))].map((record) =>
      Buffer.concat([encodeHeader(header), record]),
    ) as [Buffer, Buffer];
    const digest = createHash("sha256").update(before).digest("hex");
    const end = encodeFooter({ ...totals, digest });
    const expected = { ...header, ...totals, digest, storedBytes: before.length + end.length };
    return { before: Buffer.concat([before, end]), after: Buffer.concat([after, end]), expected };
  }

  const checksum = naming(/\b[0-9a-f]{8}$/);
  /** Known by what this process has kept of it: no other digest was taken. */
  const otherThanBefore = ({ digest }: { digest: string }) => ({
    ...{ name: "DamagedFileError", found: expect.not.stringMatching(/[0-9a-f]{64}/), expected: naming(digest) },
  });

  async function valuesOf(...args: Parameters<typeof readMapFile>): Promise<string[]> {
    const values: string[] = [];
    for await (const entries of readMapFile(...args)) for (const { value } of entries) values.push(String(value));
    return values;
  }

  test("is read again as long as it is the same, and refused when another is in its place", async () => {
    const { before, after, expected } = pairOf();
    const [path, digests] = [join(directory, `file-${files++}`), new FileDigests()];
    writeFileSync(path, before);
    for (let times = 0; times < 3; times++) expect(await valuesOf(path, expected, digests)).toEqual(["value"]);
    writeFileSync(path, after);
    await expect(valuesOf(path, expected, digests)).rejects.toMatchObject(otherThanBefore(expected));
    await expect(valuesOf(path, expected)).rejects.toMatchObject({ expected: naming(expected.digest) });
  });

  test("gives no entries of a damaged block away, and is refused where it is only checked", async () => {
    const [path, digests] = [join(directory, `file-${files++}`), new FileDigests()];
    const expected = { ...header, ...(await writeMapFile(path, [entry("key", "value")], { digests })) };
    const bytes = readFileSync(path);
    // The last byte of the block's payload: of the value.
    const at = bytes.length - recordHeadBytes - footerPayloadBytes - 1;
    bytes[at] = (bytes[at] ?? 0) ^ 0x01;
    writeFileSync(path, bytes);
    const given: unknown[] = [];
    const read = async () => {
      for await (const entries of readMapFile(path, expected, digests)) given.push(...entries);
    };
    await expect(read()).rejects.toMatchObject({ name: "DamagedFileError", found: checksum });
    expect(given).toEqual([]);
    const check = async () => {
      for await (const counts of checkMapFile(path, expected, digests)) expect(counts.entries).toBe(1);
    };
    await expect(check()).rejects.toMatchObject({
      name: "DamagedFileError",
      found: expect.not.stringMatching(/\b[0-9a-f]{8}$/),
    });
  });

  test("is known from its writing on, and anew when it is written again", async () => {
    const [path, digests] = [join(directory, `file-${files++}`), new FileDigests()];
    for (const value of ["first", "again"]) {
      const totals = await writeMapFile(path, [entry("key", value)], { digests });
      expect(await valuesOf(path, { ...header, ...totals }, digests)).toEqual([value]);
      const bytes = readFileSync(path);
      const forged = pairOf();
      writeFileSync(path, forged.before);
      await expect(valuesOf(path, forged.expected, digests)).rejects.toMatchObject(otherThanBefore(forged.expected));
      writeFileSync(path, bytes);
      expect(await valuesOf(path, { ...header, ...totals }, digests)).toEqual([value]);
      rmSync(path);
    }
  });
});

function lyingHead(stored: Buffer) {
  const size = { rawBytes: stored.length, storedBytes: stored.length };
  return { kind: "block", entries: 1, ...size, crc: crc32(stored) } as const;
}
