import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { withWatchdog } from "../../../src/archive/async/watchdog.ts";

const { signal } = new AbortController();
const late = new Error("late");
const look = () => Promise.reject(late);

test("work ends when a look says that it is of no use", async () => {
  const work = (stop: AbortSignal) => pause(60_000, "done", { signal: stop });
  await expect(withWatchdog(work, { look, every: 1, signal })).rejects.toBe(late);
});

test("work that is done by then is given, so that what it has made can be removed", async () => {
  expect(await withWatchdog(() => pause(50, "done"), { look, every: 1, signal })).toBe("done");
});
