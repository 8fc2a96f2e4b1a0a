import { expect, onTestFinished, test, vi } from "vitest";
import { narrator } from "../../../scripts/demo/narrator.ts";

test("the demo is never silent for 20 seconds, and prints nothing after it has ended", () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const times: number[] = [];
  const say = narrator(() => times.push(Date.now()));
  say.chapter("A slow step");
  vi.advanceTimersByTime(100_000);
  say.quote("a row");
  say.close();
  vi.advanceTimersByTime(100_000);
  const gaps = times.slice(1).map((time, index) => time - times[index]!);
  expect(Math.max(...gaps)).toBeLessThan(20_000);
  expect(times.at(-1)).toBe(100_000);
});
