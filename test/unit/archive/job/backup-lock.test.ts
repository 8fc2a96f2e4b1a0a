import { readdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { acquireLock } from "../../../../src/archive/job/backup-lock.ts";
import { temporaryDirectory } from "../format/map-file-fixture.ts";

const directory = temporaryDirectory();
const lockFile = join(directory, "in-use");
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
  writeFileSync(lockFile, "");
  await (await acquireLock(directory, signal, 1))[Symbol.asyncDispose]();
  expect(readdirSync(directory)).toEqual([]);
});

/** Starts several backups at the same moment, and returns the largest number that held the lock together. */
async function mostHoldersAtOnce(): Promise<number> {
  let holders = 0;
  let most = 0;
  const backUp = async () => {
    await using _lock = await acquireLock(directory, signal, 20);
    most = Math.max(most, ++holders);
    await pause(20);
    holders--;
  };
  await Promise.all(Array.from({ length: 8 }, backUp));
  return most;
}

test("only one of several waiting backups takes over the lock of a killed backup", async () => {
  // The waiters do not always find the lock stale at the same moment, so the test has several rounds.
  for (let round = 0; round < 5; round++) {
    writeFileSync(lockFile, "");
    expect(await mostHoldersAtOnce()).toBe(1);
  }
  expect(readdirSync(directory)).toEqual([]);
});

test("a backup that was killed during a takeover does not block the others", async () => {
  for (const file of [lockFile, `${lockFile}.claim-1`]) writeFileSync(file, "");
  expect(await mostHoldersAtOnce()).toBe(1);
  expect(readdirSync(directory)).toEqual([]);
});

test("a backup waits for a backup of an earlier release, which only touches the lock file", async () => {
  writeFileSync(lockFile, "");
  using _heartbeat = setInterval(() => utimesSync(lockFile, new Date(), new Date()), 10);
  await expect(acquireLock(directory, AbortSignal.timeout(1_000), 20)).rejects.toThrow(/aborted/);
});

test("after a takeover, a backup of an earlier release finds the lock file and its heartbeat", async () => {
  writeFileSync(lockFile, "");
  await using _lock = await acquireLock(directory, signal, 10);
  const { mtimeMs } = statSync(lockFile);
  await expect.poll(() => statSync(lockFile).mtimeMs, { timeout: 30_000 }).not.toBe(mtimeMs);
});
