import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sideBySide } from "../../../../src/archive/async/side-by-side.ts";

const { signal } = new AbortController();
const nextTurn = () => new Promise(setImmediate);

/** Returns the shares that were running whenever an item began. */
async function runAll(shares: readonly number[]): Promise<number[][]> {
  const running = new Map<number, number>();
  const seen: number[][] = [];
  const run = async ([index, share]: [number, number]) => {
    seen.push([...running.set(index, share).values()]);
    for (let turns = 0; turns <= index % 3; turns++) await nextTurn();
    running.delete(index);
    return index;
  };
  const results = await sideBySide([...shares.entries()], { shareOf: ([, share]) => share, run }, signal);
  expect(results).toEqual([...shares.keys()]);
  return seen;
}

test("exceeds the memory only with an item that runs alone, and keeps the order of the results", async () => {
  const share = fc.oneof(fc.constant(0), fc.double({ min: 0, max: 1.5, noNaN: true }));
  await fc.assert(
    fc.asyncProperty(fc.array(share, { maxLength: 40 }), async (shares) => {
      for (const running of await runAll(shares))
        expect(running.length === 1 || running.reduce((sum, each) => sum + each) <= 1).toBe(true);
    }),
  );
});

test("runs a large item first, and then sixteen small ones at once", async () => {
  const small = new Array<number>(50).fill(0.001);
  const seen = await runAll([...small, 30, ...small]);
  expect(seen[0]).toEqual([30]);
  expect(Math.max(...seen.map(({ length }) => length))).toBe(16);
});

test("starts no item after a failure, and throws only when the running ones have ended", async () => {
  const [started, ended] = [new Set<number>(), new Set<number>()];
  const run = async (item: number, stop: AbortSignal) => {
    started.add(item);
    await nextTurn();
    if (item === 1) throw new Error("the member has left");
    while (!stop.aborted) await nextTurn();
    ended.add(item);
  };
  const items = Array.from({ length: 100 }, (_, item) => item);
  await expect(sideBySide(items, { shareOf: () => 0.25, run }, signal)).rejects.toThrow("the member has left");
  expect([[...started], [...ended].sort()]).toEqual([
    [0, 1, 2, 3],
    [0, 2, 3],
  ]);
});
