import { createHash, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { encodeFooter } from "../../../../src/archive/format/map-file.ts";
import { downloadFile } from "../../../../src/archive/object-storage/download-file.ts";
import { uploadFile } from "../../../../src/archive/object-storage/upload-file.ts";
import { temporaryDirectory } from "../map-files.ts";
import { FakeS3, type Operation } from "./fake-s3.ts";
import { signal, storageOf } from "./stores.ts";

const mebibyte = 1024 * 1024;
const directory = temporaryDirectory();
let fake: FakeS3;

beforeEach(async () => {
  fake = await FakeS3.start();
  onTestFinished(() => fake[Symbol.asyncDispose]());
});

let files = 0;

/** As the manifest knows a map file: the digest is of all before the footer. */
function fileOf(storedBytes: number) {
  const path = join(directory, `file-${files++}`);
  const empty = { entries: 0, bytes: 0 };
  const footerBytes = encodeFooter({ ...empty, digest: "00" }).length;
  const content = randomBytes(storedBytes - footerBytes);
  const digest = createHash("sha256").update(content).digest("hex");
  writeFileSync(path, Buffer.concat([content, encodeFooter({ ...empty, digest })]));
  return { path, expected: { ...empty, digest, storedBytes } };
}

const put = async ({ path, expected }: ReturnType<typeof fileOf>, stop = signal) =>
  uploadFile((await storageOf(fake)).bucket, "large", path, expected, stop);

// One byte more than two parts: the footer lies in both.
test.each([8 * mebibyte, 16 * mebibyte + 1, 20 * mebibyte])(
  "a file of %i bytes goes in parts, and back",
  async (bytes) => {
    const file = fileOf(bytes);
    await put(file);
    expect(fake.count("part")).toBe(bytes === 8 * mebibyte ? 0 : 3);
    const back = join(directory, `back-${files}`);
    await downloadFile((await storageOf(fake)).bucket, "large", back, bytes, signal);
    expect(readFileSync(back).equals(readFileSync(file.path))).toBe(true);
  },
);

test("connections that end in each phase cost a request, not the file", async () => {
  const cut = new Map<string, number>();
  fake.fault = ({ operation }) => {
    const times = (cut.get(operation) ?? 0) + 1;
    cut.set(operation, times);
    // The answer to a completed upload is lost: the second request finds none to complete.
    return times > 2 ? undefined : operation === "complete" || times === 1 ? "cut after" : "cut before";
  };
  const file = fileOf(20 * mebibyte);
  await put(file);
  expect(fake.objects.get("large")?.bytes.equals(readFileSync(file.path))).toBe(true);
  const ranges: (string | undefined)[] = [];
  fake.fault = ({ headers }) => (ranges.push(headers.range) < 4 ? "cut in the answer" : undefined);
  const back = join(directory, `back-${files}`);
  await downloadFile((await storageOf(fake)).bucket, "large", back, file.expected.storedBytes, signal);
  expect(readFileSync(back).equals(readFileSync(file.path))).toBe(true);
  // Only what had not come yet is asked for again.
  expect(ranges).toEqual([undefined, ...Array(3).fill(expect.stringMatching(/^bytes=[1-9]\d+-$/))]);
});

describe("nothing is left in the bucket", () => {
  test.each<[Operation]>([["part"], ["complete"]])("when %s is refused", async (refused) => {
    fake.fault = ({ operation }) => (operation === refused ? { status: 403, code: "AccessDenied" } : undefined);
    await expect(put(fileOf(9 * mebibyte))).rejects.toThrow("s3://backups/large: ");
    expect([fake.uploads.size, fake.objects.size]).toEqual([0, 0]);
  });

  test("when the file is damaged behind its first part", async () => {
    const file = fileOf(20 * mebibyte);
    const bytes = readFileSync(file.path);
    bytes[17 * mebibyte]! ^= 1;
    writeFileSync(file.path, bytes);
    await expect(put(file)).rejects.toThrow(file.path);
    expect([fake.uploads.size, fake.objects.size]).toEqual([0, 0]);
  });

  test("when the pod is ended in the middle", async () => {
    const ending = new AbortController();
    fake.fault = ({ operation }) => {
      if (operation === "part" && fake.count("part") === 2) ending.abort(new Error("ended by SIGTERM"));
      return undefined;
    };
    await expect(put(fileOf(20 * mebibyte), ending.signal)).rejects.toThrow("ended by SIGTERM");
    expect([fake.uploads.size, fake.objects.size, fake.count("part")]).toEqual([0, 0, 2]);
  });
});

test("an object that goes on breaking off is given up, by name", async () => {
  await put(fileOf(mebibyte));
  fake.fault = ({ headers }) => (headers.range === undefined ? "cut in the answer" : "cut before");
  const back = downloadFile((await storageOf(fake)).bucket, "large", join(directory, "never"), mebibyte, signal);
  await expect(back).rejects.toThrow(/^s3:\/\/backups\/large: .*--endpoint/);
});
