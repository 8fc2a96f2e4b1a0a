import { afterEach, describe, expect, test } from "vitest";
import { sleep } from "../../../../src/kube/clock.ts";
import { ApiError, apiError, NotLeaderError } from "../../../../src/kube/errors.ts";
import { createRateLimiter } from "../../../../src/kube/queue/rate-limiter.ts";
import { createController, type Reconcile } from "../../../../src/kube/queue/reconcile-workers.ts";
import { backgroundPriority } from "../../../../src/kube/queue/workqueue.ts";
import { manualClock, settle } from "../manual-clock.ts";

let stop = new AbortController();
afterEach(() => stop.abort());

function setUp(reconcile: Reconcile, workers = 1) {
  stop = new AbortController();
  const clock = manualClock(0);
  const results: string[] = [];
  const errors: unknown[] = [];
  const nothing = () => undefined;
  const controller = createController({
    reconcile,
    workers,
    deadlineMillis: 60_000,
    clock,
    limiter: createRateLimiter({ clock, baseMillis: 1_000 }),
    onError: (key, error) => errors.push([key, error]),
    observer: {
      added: nothing,
      depth: nothing,
      waited: nothing,
      recordWorkDuration: nothing,
      retried: nothing,
      activeWorkers: nothing,
      reconciled: (result) => results.push(result),
    },
  });
  const run = controller.run(stop.signal);
  return { clock, controller, results, errors, run };
}

describe("a controller", () => {
  test("requeues a key after the delay that the reconcile returns, and not at all without one", async () => {
    const reconciles: number[] = [];
    const { clock, controller, results } = setUp(async () => {
      reconciles.push(clock.monotonic());
      return reconciles.length < 3 ? { requeueAfterMillis: 5_000 } : {};
    });
    const began = clock.monotonic();
    controller.enqueue("a");
    await clock.pass(60_000);
    expect(reconciles.map((at) => at - began)).toEqual([0, 5_000, 10_000]);
    expect(results).toEqual(["requeue_after", "requeue_after", "success"]);
  });

  test("does not let constantly requeued keys starve the initial reconciles after startup", async () => {
    const reconciledKeys: string[] = [];
    const { clock, controller } = setUp(async (key) => {
      reconciledKeys.push(key);
      await sleep(clock, 3_000);
      return { requeueAfterMillis: 1_500 };
    });
    for (const key of ["silent-1", "silent-2", "silent-3"]) controller.enqueue(key);
    for (const key of ["a", "b"]) controller.enqueue(key, { priority: backgroundPriority });
    await clock.pass(30_000);
    expect(reconciledKeys).toEqual(expect.arrayContaining(["a", "b"]));
  });

  test("retries a failed key with exponential backoff, and reports each failure", async () => {
    const reconciles: number[] = [];
    const { clock, controller, errors, results } = setUp(async () => {
      reconciles.push(clock.monotonic());
      if (reconciles.length < 4) throw new Error("no");
      return {};
    });
    const began = clock.monotonic();
    controller.enqueue("a");
    await clock.pass(60_000);
    expect(reconciles.map((at) => at - began)).toEqual([0, 1_000, 3_000, 7_000]);
    expect(errors).toEqual(Array(3).fill(["a", new Error("no")]));
    expect(results).toEqual(["error", "error", "error", "success"]);
  });

  test.each([
    ["a conflict", apiError("patch", 409, { reason: "Conflict" })],
    ["lost leadership", new NotLeaderError("patch")],
  ])("retries after %s without reporting an error", async (_, error) => {
    let reconciles = 0;
    const { clock, controller, errors, results } = setUp(async () => {
      reconciles += 1;
      if (reconciles === 1) throw error;
      return {};
    });
    controller.enqueue("a");
    await clock.pass(5_000);
    expect(errors).toEqual([]);
    expect(results).toEqual(["conflict", "success"]);
  });

  test("survives a reconcile that throws synchronously", async () => {
    const { clock, controller, errors } = setUp(() => {
      throw new ApiError("get", 500, {});
    });
    controller.enqueue("a");
    await clock.pass(0);
    expect(errors).toHaveLength(1);
  });

  test("reconciles as many keys concurrently as it has workers, but never the same key twice", async () => {
    const running: string[] = [];
    let maxRunning = 0;
    const release: (() => void)[] = [];
    const { controller } = setUp(async (key) => {
      expect(running).not.toContain(key);
      running.push(key);
      maxRunning = Math.max(maxRunning, running.length);
      await new Promise<void>((resolve) => release.push(resolve));
      running.splice(running.indexOf(key), 1);
      return {};
    }, 2);
    for (const key of ["a", "b", "c", "a"]) controller.enqueue(key);
    await settle();
    controller.enqueue("a");
    while (release.length > 0) {
      release.shift()?.();
      await settle();
    }
    expect(maxRunning).toBe(2);
  });

  test("aborts a reconcile at its deadline", async () => {
    const { clock, controller, errors } = setUp(
      (_, signal) => new Promise((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason))),
    );
    controller.enqueue("a");
    await clock.pass(59_999);
    expect(errors).toEqual([]);
    await clock.pass(1);
    expect(String(errors[0])).toMatch(/\ba: .*\b60 s\b/);
  });

  test("on shutdown aborts and awaits running reconciles, starts no new ones, and reports no errors", async () => {
    const began: string[] = [];
    const { controller, errors, run } = setUp(async (key, signal) => {
      began.push(key);
      await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve()));
      throw signal.reason;
    });
    controller.enqueue("a");
    controller.enqueue("b");
    await settle();
    stop.abort(new Error("stop"));
    await run;
    expect(began).toEqual(["a"]);
    expect(errors).toEqual([]);
  });
});
