import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ArchiveError } from "../../../../src/archive/format/errors.ts";
import { FileDigests } from "../../../../src/archive/format/file-digests.ts";
import { createBlockWriter } from "../../../../src/archive/format/pack-entries-into-blocks.ts";
import { type FileProcessor, localFileProcessor } from "../../../../src/archive/worker/file-processor-interface.ts";
import { startWorkerThread } from "../../../../src/archive/worker/worker-thread.ts";
import { entry, header, readAll, temporaryDirectory } from "../format/map-file-fixture.ts";

const directory = temporaryDirectory();
const threadedProcessor = startWorkerThread();
afterAll(() => threadedProcessor[Symbol.asyncDispose]());
let fileCount = 0;
const freshPath = () => join(directory, `file-${fileCount++}`);

/** These entries fill several blocks, and one of them is larger than a block. */
const testEntries = [
  ...Array.from({ length: 30_000 }, (_, i) => entry(`key ${i}`, `${i} `.repeat(i % 20))),
  { key: Buffer.from("large"), value: Buffer.alloc(3_000_000, "0123456789abcdef") },
  ...Array.from({ length: 30_000 }, (_, i) => entry(`key ${30_000 + i}`, `${i} `.repeat(i % 20))),
];

async function writeTestFile(processor: FileProcessor, digests = new FileDigests()) {
  const path = freshPath();
  const writer = createBlockWriter(await processor.create(path, header, digests));
  await writer.add(testEntries);
  return { path, digests, totals: await writer.finish() };
}

test("both threads write identical files and can read each other's files", async () => {
  const local = await writeTestFile(localFileProcessor);
  const all = await Promise.all([1, 2, 3].map(() => writeTestFile(threadedProcessor)));
  for (const { path, totals } of all) {
    expect(totals).toEqual(local.totals);
    expect(readFileSync(path).equals(readFileSync(local.path))).toBe(true);
    expect(await readAll(path, { ...header, ...totals })).toHaveLength(testEntries.length);
  }
  let entries = 0;
  const count = (counts: { readonly entries: number }) => (entries += counts.entries);
  await Promise.all(
    all.map(({ path, digests, totals }) => threadedProcessor.check(path, { ...header, ...totals }, digests, count)),
  );
  expect(entries).toBe(all.length * testEntries.length);
});

test("both threads detect a byte that changed after the write", async () => {
  const { path, digests, totals } = await writeTestFile(threadedProcessor);
  const bytes = readFileSync(path);
  const at = bytes.length >> 1;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(path, bytes);
  const checks = [1, 2].map(() => threadedProcessor.check(path, { ...header, ...totals }, digests, () => {}));
  for (const check of await Promise.allSettled(checks)) {
    const { reason } = check as PromiseRejectedResult;
    expect(reason).toBeInstanceOf(ArchiveError);
    expect(reason).toMatchObject({ file: path });
  }
});

test("the worker thread reports a write error as the main thread does", async () => {
  const path = freshPath();
  writeFileSync(path, "existing content");
  for (const processor of [threadedProcessor, localFileProcessor]) {
    const error: unknown = await processor.create(path, header, new FileDigests()).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(ArchiveError);
    expect(error).toMatchObject({ name: "ArchiveIoError", file: path, code: "EEXIST" });
    expect((error as Error).message).toMatch(new RegExp(`^${path}: cannot be written: EEXIST`));
  }
  expect(readFileSync(path, "utf8")).toBe("existing content");
});

test("abort removes the file, and a check stops when its callback throws", async () => {
  for (const path of [freshPath(), freshPath()]) {
    const file = await threadedProcessor.create(path, header, new FileDigests());
    await createBlockWriter(file).add(testEntries);
    expect(existsSync(path)).toBe(true);
    await file.abort();
    await file.abort();
    expect(existsSync(path)).toBe(false);
  }
  const { path: other, digests, totals } = await writeTestFile(threadedProcessor);
  const stop = () => {
    throw new Error("enough");
  };
  await expect(threadedProcessor.check(other, { ...header, ...totals }, digests, stop)).rejects.toThrow("enough");
});

test("a finished file can still be aborted, because another file of the same map may have failed", async () => {
  for (const path of [freshPath(), freshPath(), freshPath()]) {
    const writer = createBlockWriter(await threadedProcessor.create(path, header, new FileDigests()));
    await writer.finish();
    await writer.abort();
    expect(existsSync(path)).toBe(false);
  }
});

test("requests are rejected when the worker thread has terminated", async () => {
  const terminated = startWorkerThread();
  const file = await terminated.create(freshPath(), header, new FileDigests());
  const finished = createBlockWriter(file).finish();
  await terminated[Symbol.asyncDispose]();
  const later = terminated.create(freshPath(), header, new FileDigests());
  await expect(Promise.allSettled([finished, later])).resolves.toContainEqual(
    expect.objectContaining({ status: "rejected" }),
  );
});
