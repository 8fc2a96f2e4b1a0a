import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createBlockWriter } from "../../../src/archive/format/block-writer.ts";
import { ArchiveError } from "../../../src/archive/format/errors.ts";
import { FileDigests } from "../../../src/archive/format/file-digests.ts";
import { type FileProcessor, localFileProcessor } from "../../../src/archive/worker/file-processor.ts";
import { startWorkerThread } from "../../../src/archive/worker/worker-thread.ts";
import { entry, header, readAll, temporaryDirectory } from "./map-files.ts";

const directory = temporaryDirectory();
const both = startWorkerThread();
afterAll(() => both[Symbol.asyncDispose]());
let files = 0;
const freshPath = () => join(directory, `file-${files++}`);

/** Several blocks, with one entry that is larger than a block. */
const some = [
  ...Array.from({ length: 30_000 }, (_, i) => entry(`key ${i}`, `${i} `.repeat(i % 20))),
  { key: Buffer.from("large"), value: Buffer.alloc(3_000_000, "0123456789abcdef") },
  ...Array.from({ length: 30_000 }, (_, i) => entry(`key ${30_000 + i}`, `${i} `.repeat(i % 20))),
];

async function written(by: FileProcessor, digests = new FileDigests()) {
  const path = freshPath();
  const writer = createBlockWriter(await by.create(path, header, digests));
  await writer.add(some);
  return { path, digests, totals: await writer.finish() };
}

test("both threads write the same file, and read back what either has written", async () => {
  const here = await written(localFileProcessor);
  const all = await Promise.all([1, 2, 3].map(() => written(both)));
  for (const { path, totals } of all) {
    expect(totals).toEqual(here.totals);
    expect(readFileSync(path).equals(readFileSync(here.path))).toBe(true);
    expect(await readAll(path, { ...header, ...totals })).toHaveLength(some.length);
  }
  let entries = 0;
  const count = (counts: { readonly entries: number }) => (entries += counts.entries);
  await Promise.all(all.map(({ path, digests, totals }) => both.check(path, { ...header, ...totals }, digests, count)));
  expect(entries).toBe(all.length * some.length);
});

test("a byte that changed since it was written is found, by whichever thread reads it", async () => {
  const { path, digests, totals } = await written(both);
  const bytes = readFileSync(path);
  const at = bytes.length >> 1;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(path, bytes);
  const checks = [1, 2].map(() => both.check(path, { ...header, ...totals }, digests, () => {}));
  for (const check of await Promise.allSettled(checks)) {
    const { reason } = check as PromiseRejectedResult;
    expect(reason).toBeInstanceOf(ArchiveError);
    expect(reason).toMatchObject({ file: path });
  }
});

test("what the second thread cannot write is refused as by the first", async () => {
  const path = freshPath();
  writeFileSync(path, "somebody's");
  for (const by of [both, localFileProcessor]) {
    const error: unknown = await by.create(path, header, new FileDigests()).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(ArchiveError);
    expect(error).toMatchObject({ name: "ArchiveIoError", file: path, code: "EEXIST" });
    expect((error as Error).message).toMatch(new RegExp(`^${path}: cannot be written: EEXIST`));
  }
  expect(readFileSync(path, "utf8")).toBe("somebody's");
});

test("a file is gone after abort, also when the caller has had enough of a check", async () => {
  for (const path of [freshPath(), freshPath()]) {
    const file = await both.create(path, header, new FileDigests());
    await createBlockWriter(file).add(some);
    expect(existsSync(path)).toBe(true);
    await file.abort();
    await file.abort();
    expect(existsSync(path)).toBe(false);
  }
  const { path: other, digests, totals } = await written(both);
  const stop = () => {
    throw new Error("enough");
  };
  await expect(both.check(other, { ...header, ...totals }, digests, stop)).rejects.toThrow("enough");
});

test("a file that was finished can still be taken back: another one of the same map may have failed", async () => {
  for (const path of [freshPath(), freshPath(), freshPath()]) {
    const writer = createBlockWriter(await both.create(path, header, new FileDigests()));
    await writer.finish();
    await writer.abort();
    expect(existsSync(path)).toBe(false);
  }
});

test("a thread that has ended fails whoever waits for it", async () => {
  const ending = startWorkerThread();
  const file = await ending.create(freshPath(), header, new FileDigests());
  const finished = createBlockWriter(file).finish();
  await ending[Symbol.asyncDispose]();
  const later = ending.create(freshPath(), header, new FileDigests());
  await expect(Promise.allSettled([finished, later])).resolves.toContainEqual(
    expect.objectContaining({ status: "rejected" }),
  );
});
