import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { StageFailed, together } from "../../../scripts/stages.ts";

test("stages that run together report a failure only after all have ended", async () => {
  const ended: string[] = [];
  const failure = new StageFailed("a test failed");
  const stage = together([
    { name: "failing", run: () => Promise.reject(failure) },
    { name: "slow", run: async () => void ended.push(await setImmediate("slow")) },
  ]);
  await expect(stage.run()).rejects.toBe(failure);
  expect(ended).toEqual(["slow"]);
});
