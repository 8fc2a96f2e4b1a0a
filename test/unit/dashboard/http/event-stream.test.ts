import { once } from "node:events";
import { Writable } from "node:stream";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { streamPage } from "../../../../src/dashboard/http/event-stream.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

/** Streams a counter to an output that accepts a write only when `accept` is called. */
function streamCounter(highWaterMark: number) {
  const waiting: (() => void)[] = [];
  const received: string[] = [];
  const write = (chunk: Buffer, _: string, done: () => void) => {
    received.push(chunk.toString().trim());
    waiting.push(done);
  };
  const output = new Writable({ highWaterMark, write });
  const page = { count: 0, notify() {}, signal: AbortSignal.abort() };
  const open = (notify: () => void, signal: AbortSignal) => {
    Object.assign(page, { notify, signal });
    return () => [{ count: page.count }];
  };
  streamPage(output, open, (error) => expect.unreachable(String(error)));
  const increment = (times: number, pauseMillis: number) => {
    for (let done = 0; done < times; done++) {
      page.count += 1;
      page.notify();
      vi.advanceTimersByTime(pauseMillis);
    }
  };
  const accept = () => {
    while (waiting.length > 0) waiting.shift()?.();
    return received.filter((line) => line.startsWith("data:"));
  };
  return { output, page, increment, accept };
}

test("a burst of changes becomes one message", () => {
  const { increment, accept } = streamCounter(1_000);
  increment(250, 1);
  expect(accept()).toEqual(['data: {"count":0}', 'data: {"count":250}']);
});

test("nothing is buffered for a stalled browser, which later gets only the latest state", () => {
  const { output, increment, accept } = streamCounter(20);
  const buffered = output.writableLength;
  increment(1_000, 1_000);
  expect(output.writableLength).toBe(buffered);
  accept();
  vi.advanceTimersByTime(250);
  expect(accept()).toEqual(['data: {"count":0}', 'data: {"count":1000}']);
});

test("closing the output stops the page and its timer", async () => {
  const { output, page, increment } = streamCounter(1_000);
  increment(1, 0);
  await once(output.destroy(), "close");
  increment(1, 0);
  expect([page.signal.aborted, vi.getTimerCount()]).toEqual([true, 0]);
});
