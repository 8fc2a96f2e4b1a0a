import { createHash, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { encodeFooter } from "../../../../src/archive/format/map-file-binary-layout.ts";
import { downloadFile } from "../../../../src/archive/object-storage/download-file.ts";
import { uploadFile } from "../../../../src/archive/object-storage/upload-file.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";
import { FakeS3, type Operation } from "./fake-s3.ts";
import { connectStorage, signal } from "./storage-fixture.ts";

const mebibyte = 1024 * 1024;
const directory = temporaryDirectory();
let fake: FakeS3;

beforeEach(async () => {
  fake = await FakeS3.start();
  onTestFinished(() => fake[Symbol.asyncDispose]());
});

let fileCount = 0;

/** Writes a file and returns its manifest entry. As for a map file, the digest covers everything before the footer. */
function createFile(storedBytes: number) {
  const path = join(directory, `file-${fileCount++}`);
  const empty = { entries: 0, bytes: 0 };
  const footerBytes = encodeFooter({ ...empty, digest: "00" }).length;
  const content = randomBytes(storedBytes - footerBytes);
  const digest = createHash("sha256").update(content).digest("hex");
  writeFileSync(path, Buffer.concat([content, encodeFooter({ ...empty, digest })]));
  return { path, expected: { ...empty, digest, storedBytes } };
}

const put = async ({ path, expected }: ReturnType<typeof createFile>, stop = signal) =>
  uploadFile((await connectStorage(fake)).bucket, "large", path, expected, stop);

// With one byte more than two parts, the footer spans a part boundary.
test.each([8 * mebibyte, 16 * mebibyte + 1, 20 * mebibyte])(
  "uploads a file of %i bytes, in parts if needed, and downloads it again",
  async (bytes) => {
    const file = createFile(bytes);
    await put(file);
    expect(fake.count("part")).toBe(bytes === 8 * mebibyte ? 0 : 3);
    const downloaded = join(directory, `back-${fileCount}`);
    await downloadFile((await connectStorage(fake)).bucket, "large", downloaded, bytes, signal);
    expect(readFileSync(downloaded).equals(readFileSync(file.path))).toBe(true);
  },
);

test("retries only the affected request when a connection drops in any phase", async () => {
  const cut = new Map<string, number>();
  fake.fault = ({ operation }) => {
    const times = (cut.get(operation) ?? 0) + 1;
    cut.set(operation, times);
    // The response to the completion request is lost, so the retry finds no upload to complete.
    return times > 2 ? undefined : operation === "complete" || times === 1 ? "cut after" : "cut before";
  };
  const file = createFile(20 * mebibyte);
  await put(file);
  expect(fake.objects.get("large")?.bytes.equals(readFileSync(file.path))).toBe(true);
  const ranges: (string | undefined)[] = [];
  fake.fault = ({ headers }) => (ranges.push(headers.range) < 4 ? "cut in the answer" : undefined);
  const downloaded = join(directory, `back-${fileCount}`);
  await downloadFile((await connectStorage(fake)).bucket, "large", downloaded, file.expected.storedBytes, signal);
  expect(readFileSync(downloaded).equals(readFileSync(file.path))).toBe(true);
  // Only the missing bytes are requested again.
  expect(ranges).toEqual([undefined, ...Array(3).fill(expect.stringMatching(/^bytes=[1-9]\d+-$/))]);
});

describe("nothing is left in the bucket", () => {
  test.each<[Operation]>([["part"], ["complete"]])("when the %s request is rejected", async (refused) => {
    fake.fault = ({ operation }) => (operation === refused ? { status: 403, code: "AccessDenied" } : undefined);
    await expect(put(createFile(9 * mebibyte))).rejects.toThrow("s3://backups/large: ");
    expect([fake.uploads.size, fake.objects.size]).toEqual([0, 0]);
  });

  test("when the file is damaged after its first part", async () => {
    const file = createFile(20 * mebibyte);
    const bytes = readFileSync(file.path);
    bytes[17 * mebibyte]! ^= 1;
    writeFileSync(file.path, bytes);
    await expect(put(file)).rejects.toThrow(file.path);
    expect([fake.uploads.size, fake.objects.size]).toEqual([0, 0]);
  });

  test("when the pod is terminated during the upload", async () => {
    const abortController = new AbortController();
    fake.fault = ({ operation }) => {
      if (operation === "part" && fake.count("part") === 2) abortController.abort(new Error("ended by SIGTERM"));
      return undefined;
    };
    await expect(put(createFile(20 * mebibyte), abortController.signal)).rejects.toThrow("ended by SIGTERM");
    expect([fake.uploads.size, fake.objects.size, fake.count("part")]).toEqual([0, 0, 2]);
  });
});

test("gives up a download that keeps failing and names the object", async () => {
  await put(createFile(mebibyte));
  fake.fault = ({ headers }) => (headers.range === undefined ? "cut in the answer" : "cut before");
  const downloaded = downloadFile(
    (await connectStorage(fake)).bucket,
    "large",
    join(directory, "never"),
    mebibyte,
    signal,
  );
  await expect(downloaded).rejects.toThrow(/^s3:\/\/backups\/large: .*--endpoint/);
});
