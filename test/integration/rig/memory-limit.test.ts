import process from "node:process";
import { expect, onTestFinished, test } from "vitest";
import { createMemoryLimit } from "../../../scripts/bench/scale/memory-limit.ts";
import { run } from "../../cluster/run.ts";

test("the benchmark's memory limit also covers memory outside the heap", async () => {
  const limit = createMemoryLimit(128);
  onTestFinished(() => limit.remove());
  const allocate = (megabytes: number) => run(limit.wrap([process.execPath, "-e", `Buffer.alloc(${megabytes}e6, 1)`]));
  await allocate(30);
  expect(limit.isExceeded()).toBe(false);
  await expect(allocate(200)).rejects.toThrow("SIGKILL");
  expect(limit.isExceeded()).toBe(true);
});
