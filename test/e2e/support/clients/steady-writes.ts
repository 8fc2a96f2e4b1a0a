import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { EngineClient } from "./clients.ts";

/**
 * Writes new keys through the current client until the result is disposed of. A write may fail while a member leaves or the
 * client is replaced, but one that was acknowledged must stay.
 */
export function startSteadyWrites(map: string, client: () => EngineClient) {
  const acknowledged: string[] = [];
  const failed: string[] = [];
  let isStopped = false;
  const write = async (lane: number) => {
    for (let index = 0; !isStopped; index++) {
      const key = `${lane}-${index}`;
      await client()
        .set(map, key, key)
        .then(
          () => acknowledged.push(key),
          () => failed.push(key),
        );
      await sleep(100);
    }
  };
  const writing = Promise.all([0, 1, 2, 3].map(write));
  return {
    failures: () => failed.length,
    async expectNoneLost(): Promise<void> {
      const before = acknowledged.length;
      await expect.poll(() => acknowledged.length, { timeout: 60_000 }).toBeGreaterThan(before + 20);
      const expected = [...acknowledged];
      const stored = new Map(await client().entries(map));
      console.log(`${map}: ${expected.length} writes were acknowledged, and ${failed.length} failed`);
      expect(expected.filter((key) => stored.get(key) !== key)).toEqual([]);
    },
    async [Symbol.asyncDispose]() {
      isStopped = true;
      await writing;
    },
  };
}
