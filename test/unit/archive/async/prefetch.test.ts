import { describe, expect, test } from "vitest";
import { prefetchInOrder } from "../../../../src/archive/async/prefetch.ts";

const nextTurn = () => new Promise(setImmediate);

/**
 * Creates one source for each count that yields that many values, and records which sources have started and finished.
 */
function trackedSources(counts: readonly number[], failing?: number) {
  const begun: number[] = [];
  const ended: number[] = [];
  async function* source(index: number, count: number) {
    begun.push(index);
    try {
      for (let value = 0; value < count; value++) {
        await nextTurn();
        if (index === failing) throw new Error(`source ${index}`);
        yield `${index}.${value}`;
      }
    } finally {
      ended.push(index);
    }
  }
  return { begun, ended, all: counts.map((count, index) => source(index, count)) };
}

describe("prefetchInOrder", () => {
  test("yields all values in order and limits the number of open sources", async () => {
    const { all, begun, ended } = trackedSources([2, 0, 1, 3]);
    const received: string[] = [];
    for await (const value of prefetchInOrder(all, () => 2)) {
      received.push(value);
      expect(begun.length - ended.length).toBeLessThanOrEqual(2);
      if (value === "0.0") expect(begun).toEqual([0, 1]);
    }
    expect(received).toEqual(["0.0", "0.1", "2.0", "3.0", "3.1", "3.2"]);
    expect(ended.sort()).toEqual([0, 1, 2, 3]);
  });

  test("does not prefetch when the limit is zero", async () => {
    const { all, begun, ended } = trackedSources([1, 1]);
    const reading = prefetchInOrder(all, () => 0);
    expect(await reading.next()).toEqual({ done: false, value: "0.0" });
    for (const _ of Array(5)) await nextTurn();
    expect([begun, ended]).toEqual([[0], []]);
    expect(await reading.next()).toEqual({ done: false, value: "1.0" });
    expect(await reading.next()).toEqual({ done: true, value: undefined });
  });

  test("throws only when it reaches the failed source, and closes all open sources", async () => {
    const { all, begun, ended } = trackedSources([1, 1, 1, 1], 1);
    const received: string[] = [];
    const reading = (async () => {
      for await (const value of prefetchInOrder(all, () => 3)) received.push(value);
    })();
    await expect(reading).rejects.toThrow("source 1");
    expect(received).toEqual(["0.0"]);
    expect(ended.sort()).toEqual(begun.sort());
  });

  test("closes open sources when the consumer stops early", async () => {
    const { all, begun, ended } = trackedSources([3, 3, 3, 3]);
    for await (const _ of prefetchInOrder(all, () => 2)) break;
    expect(begun).toEqual([0, 1]);
    expect(ended.sort()).toEqual([0, 1]);
  });
});
