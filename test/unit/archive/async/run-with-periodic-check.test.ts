import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { withWatchdog } from "../../../../src/archive/async/run-with-periodic-check.ts";

const { signal } = new AbortController();
const checkError = new Error("late");
const check = () => Promise.reject(checkError);

test("aborts the work when the periodic check fails", async () => {
  const work = (stop: AbortSignal) => pause(60_000, "done", { signal: stop });
  await expect(withWatchdog(work, { check, intervalMillis: 1, signal })).rejects.toBe(checkError);
});

test("returns the result of work that completes anyway, so that the caller can clean it up", async () => {
  expect(await withWatchdog(() => pause(50, "done"), { check, intervalMillis: 1, signal })).toBe("done");
});
