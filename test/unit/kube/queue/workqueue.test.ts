import { describe, expect, test } from "vitest";
import { createRateLimiter } from "../../../../src/kube/queue/rate-limiter.ts";
import { backgroundPriority, createWorkqueue, type WorkqueueObserver } from "../../../../src/kube/queue/workqueue.ts";
import { manualClock, settle } from "../manual-clock.ts";

function setUp() {
  const clock = manualClock(0);
  const recorded: string[] = [];
  const observer: WorkqueueObserver = {
    added: () => recorded.push("added"),
    depth: () => undefined,
    waited: (seconds) => recorded.push(`waited ${seconds}`),
    recordWorkDuration: (seconds) => recorded.push(`worked ${seconds}`),
    retried: () => recorded.push("retried"),
  };
  const queue = createWorkqueue({ clock, observer, limiter: createRateLimiter({ clock, baseMillis: 100 }) });
  return { clock, queue, recorded };
}

/** Returns the result of `next` if it is available now, or "nothing" if it is still pending. */
async function peek(next: Promise<string | undefined>): Promise<string | undefined> {
  return Promise.race([next, settle().then(() => "nothing")]);
}

describe("a work queue", () => {
  test("uses the earlier time and the higher priority for a key that is scheduled twice", async () => {
    const { clock, queue } = setUp();
    queue.add("a", { afterMillis: 500, priority: backgroundPriority });
    queue.add("b", { priority: backgroundPriority });
    queue.add("a", { afterMillis: 1_000 });
    await clock.pass(500);
    expect([await queue.next(), await queue.next()]).toEqual(["a", "b"]);
  });

  test("deduplicates a key that is added several times", async () => {
    const { queue } = setUp();
    for (const key of ["a", "b", "a"]) queue.add(key);
    expect([await queue.next(), await queue.next(), await peek(queue.next())]).toEqual(["a", "b", "nothing"]);
  });

  test("withholds a key while it is being processed, and returns it again afterward", async () => {
    const { queue } = setUp();
    queue.add("a");
    await queue.next();
    queue.add("a");
    queue.add("a");
    const waiting = queue.next();
    expect(await peek(waiting)).toBe("nothing");
    queue.done("a");
    expect(await peek(waiting)).toBe("a");
    queue.done("a");
    expect(await peek(queue.next())).toBe("nothing");
  });

  test("prefers live events to the initial list, and keeps the order within a priority", async () => {
    const { queue } = setUp();
    queue.add("old 1", { priority: backgroundPriority });
    queue.add("old 2", { priority: backgroundPriority });
    queue.add("old 3", { priority: backgroundPriority });
    queue.add("live");
    queue.add("old 3");
    const order = [await queue.next(), await queue.next(), await queue.next(), await queue.next()];
    expect(order).toEqual(["live", "old 3", "old 1", "old 2"]);
    expect(await peek(queue.next())).toBe("nothing");
  });

  test("keeps the higher priority of a key that was added while it was being processed", async () => {
    const { queue } = setUp();
    queue.add("a");
    await queue.next();
    queue.add("a", { priority: backgroundPriority });
    queue.add("a");
    queue.add("b", { priority: backgroundPriority });
    queue.done("a");
    expect(await queue.next()).toBe("a");
  });

  test("returns a delayed key at the earliest of its scheduled times", async () => {
    const { clock, queue } = setUp();
    queue.add("a", { afterMillis: 1_000 });
    queue.add("a", { afterMillis: 5_000 });
    queue.add("a", { afterMillis: 500 });
    const next = queue.next();
    await clock.pass(499);
    expect(await peek(next)).toBe("nothing");
    await clock.pass(1);
    expect(await peek(next)).toBe("a");
    queue.done("a");
    const after = queue.next();
    await clock.pass(10_000);
    expect(await peek(after)).toBe("nothing");
  });

  test("cancels a delay when a reconcile starts earlier, because that reconcile sets its own requeue time", async () => {
    const { clock, queue } = setUp();
    queue.add("a", { afterMillis: 1_000 });
    queue.add("a");
    expect(await queue.next()).toBe("a");
    queue.done("a");
    const next = queue.next();
    await clock.pass(5_000);
    expect(await peek(next)).toBe("nothing");
  });

  test("keeps a delay that was requested during the reconcile", async () => {
    const { clock, queue } = setUp();
    queue.add("a");
    await queue.next();
    queue.add("a", { afterMillis: 1_000 });
    queue.done("a");
    const next = queue.next();
    await clock.pass(1_000);
    expect(await peek(next)).toBe("a");
  });

  test("backs off after each consecutive failure, and resets the backoff after a success", async () => {
    const { clock, queue } = setUp();
    const waits: number[] = [];
    for (let failure = 0; failure < 4; failure += 1) {
      if (failure === 3) queue.forget("a");
      queue.addRateLimited("a");
      const began = clock.monotonic();
      const next = queue.next();
      while ((await peek(next)) === "nothing") await clock.pass(50);
      waits.push(clock.monotonic() - began);
      queue.done("a");
    }
    expect(waits).toEqual([100, 200, 400, 100]);
  });

  test("returns no keys after shutdown, and releases waiting workers", async () => {
    const { queue } = setUp();
    const waiting = queue.next();
    queue.shutDown();
    queue.add("a");
    expect(await peek(waiting)).toBeUndefined();
    expect(await peek(queue.next())).toBeUndefined();
  });

  test("reports how long keys were queued and processed", async () => {
    const { clock, queue, recorded } = setUp();
    queue.add("a");
    await clock.pass(2_000);
    await queue.next();
    await clock.pass(3_000);
    expect(queue.unfinished()).toEqual({ sum: 3, longest: 3 });
    queue.done("a");
    queue.addRateLimited("a");
    expect(recorded).toEqual(["added", "waited 2", "worked 3", "retried"]);
    expect(queue.unfinished()).toEqual({ sum: 0, longest: 0 });
  });
});

test("a rate limiter caps its delay at the maximum, however many failures occur", () => {
  const limiter = createRateLimiter({ baseMillis: 100, maxMillis: 1_000, clock: manualClock(0) });
  const waits = Array.from({ length: 2_000 }, () => limiter.failed("a"));
  expect(waits.slice(0, 5)).toEqual([100, 200, 400, 800, 1_000]);
  expect(waits.at(-1)).toBe(1_000);
});
