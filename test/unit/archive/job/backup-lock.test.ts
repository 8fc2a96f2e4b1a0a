import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { acquireLock } from "../../../../src/archive/job/backup-lock.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";

const directory = temporaryDirectory();
const { signal } = new AbortController();

test("a backup waits for the running backup, however long it takes", async () => {
  const first = await acquireLock(directory, signal, 10);
  await expect(acquireLock(directory, AbortSignal.timeout(1_000), 30)).rejects.toThrow(/aborted/);
  const second = acquireLock(directory, signal, 10);
  await first[Symbol.asyncDispose]();
  await (await second)[Symbol.asyncDispose]();
  expect(readdirSync(directory)).toEqual([]);
});

test("a backup takes over the lock of a killed backup", async () => {
  writeFileSync(join(directory, "in-use"), "");
  await (await acquireLock(directory, signal, 1))[Symbol.asyncDispose]();
  expect(readdirSync(directory)).toEqual([]);
});
