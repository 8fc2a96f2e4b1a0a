import { expect, test } from "vitest";
import { createSemaphore } from "../../../src/lib/semaphore.ts";

test("serves waiting callers in order, and skips one that has aborted", async () => {
  const semaphore = createSemaphore(1);
  const served: string[] = [];
  const use = async (name: string, signal?: AbortSignal) => {
    const release = await semaphore.acquire(signal);
    served.push(name);
    release();
  };
  const releaseFirst = await semaphore.acquire();
  const abort = new AbortController();
  const second = use("second");
  const aborted = use("aborted", abort.signal);
  const third = use("third");
  abort.abort(new Error("cancelled"));
  await expect(aborted).rejects.toThrow("cancelled");
  expect(served).toEqual([]);
  releaseFirst();
  await Promise.all([second, third]);
  expect(served).toEqual(["second", "third"]);
});
