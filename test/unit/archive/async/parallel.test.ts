import { describe, expect, test } from "vitest";
import { inParallel } from "../../../../src/archive/async/parallel.ts";
import { type Progress, ProgressMeter } from "../../../../src/archive/cluster/progress-meter.ts";
import { ContentChecksum } from "../../../../src/archive/format/content-checksum.ts";

const neverAborted = new AbortController().signal;
const nextTurn = () => new Promise(setImmediate);

describe("inParallel", () => {
  test("runs every task once and limits concurrency", async () => {
    let running = 0;
    let peak = 0;
    const done: number[] = [];
    const tasks = Array.from({ length: 10 }, (_, index) => async () => {
      running += 1;
      peak = Math.max(peak, running);
      for (let turns = 0; turns < 5; turns++) await nextTurn();
      running -= 1;
      done.push(index);
    });
    await inParallel(tasks, 3, neverAborted);
    expect(peak).toBe(3);
    expect(done.sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    await inParallel([], 3, neverAborted);
  });

  test("throws the first error after running tasks have finished, and starts no further task", async () => {
    const ended: string[] = [];
    let begun = 0;
    const slowTask = async (signal: AbortSignal) => {
      begun += 1;
      while (!signal.aborted) await nextTurn();
      for (let turns = 0; turns < 5; turns++) await nextTurn();
      ended.push("patient");
    };
    const failing = async () => {
      await nextTurn();
      throw new Error("no room");
    };
    await expect(inParallel([slowTask, failing, slowTask, slowTask], 2, neverAborted)).rejects.toThrow("no room");
    expect(ended).toEqual(["patient"]);
    expect(begun).toBe(1);
  });

  test("stops when the caller's signal is aborted", async () => {
    const stopping = new AbortController();
    const tasks = Array.from({ length: 4 }, () => async () => void (await nextTurn()));
    stopping.abort(new Error("given up"));
    await expect(inParallel(tasks, 2, stopping.signal)).rejects.toThrow("given up");
  });
});

describe("ContentChecksum", () => {
  const entry = (key: string, value: string) => ({ key: Buffer.from(key), value: Buffer.from(value) });
  const sum = (...entries: ReturnType<typeof entry>[]) => {
    const it = new ContentChecksum();
    it.add(entries);
    return String(it);
  };
  const a = entry("a", "1");
  const b = entry("b", "2");
  const c = entry("c", "3");

  test("does not depend on the order of entries", () => {
    expect(sum(c, a, b)).toBe(sum(a, b, c));
  });

  test.each([
    ["one is missing", sum(a, b)],
    ["one is duplicated", sum(a, b, c, c)],
    ["one is replaced by another", sum(a, b, b)],
    ["a value differs", sum(a, b, entry("c", "4"))],
    ["two values are swapped", sum(entry("a", "2"), entry("b", "1"), c)],
    ["a byte moves from the key to the value", sum(a, b, entry("", "c3"))],
  ])("changes when %s", (_, other) => {
    expect(other).not.toBe(sum(a, b, c));
  });
});

describe("ProgressMeter", () => {
  test("reports progress at the start and at the end, with the counts added in between", () => {
    const reports: Progress[] = [];
    const meter = new ProgressMeter("copying", { entries: 10, structures: 1 }, (progress) => reports.push(progress));
    meter.add({ entries: 1, bytes: 10 });
    meter.end();
    expect(reports[0]).toMatchObject({
      step: "copying",
      entries: 0,
      entriesTotal: 10,
      bytes: 0,
      millisLeft: undefined,
    });
    expect(reports.at(-1)).toMatchObject({ entries: 1, bytes: 10, millisLeft: expect.any(Number) });
  });
});
