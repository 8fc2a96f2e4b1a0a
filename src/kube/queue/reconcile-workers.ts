import { type Clock, systemClock } from "../clock.ts";
import { createDeadline } from "../deadline.ts";
import { ConflictError, NotLeaderError } from "../errors.ts";
import type { RateLimiter } from "./rate-limiter.ts";
import {
  type AddOptions,
  backgroundPriority,
  createWorkqueue,
  type Priority,
  type Workqueue,
  type WorkqueueObserver,
} from "./workqueue.ts";

export interface ReconcileResult {
  /** Requeues the key after this time even if nothing changes. */
  readonly requeueAfterMillis?: number | undefined;
  /** The priority of the requeue. The default is the background priority. */
  readonly priority?: Priority;
}

/**
 * Reconciles one key. If it throws, the key is requeued with backoff. The signal aborts at the deadline and at
 * shutdown.
 */
export type Reconcile = (key: string, signal: AbortSignal) => Promise<ReconcileResult>;

/** Hooks for the conventional `controller_runtime_*` metrics. */
export interface ControllerObserver extends WorkqueueObserver {
  reconciled(result: "success" | "requeue_after" | "error" | "conflict", seconds: number): void;
  activeWorkers(workers: number): void;
}

export interface Controller {
  enqueue(key: string, options?: AddOptions): void;
  /** Processes keys until the signal aborts, then waits for the running reconciles, whose signals also abort. */
  run(signal: AbortSignal): Promise<void>;
  /** Returns how long the running reconciles have taken so far, in seconds. */
  unfinished(): { readonly sum: number; readonly longest: number };
}

export interface ControllerOptions {
  readonly reconcile: Reconcile;
  /** The number of keys that are reconciled concurrently. */
  readonly workers: number;
  /** A reconcile that takes longer than this is aborted. */
  readonly deadlineMillis: number;
  /** Called for every failed reconcile. Conflicts and lost leadership do not count as failures. */
  readonly onError: (key: string, error: unknown) => void;
  readonly observer?: ControllerObserver | undefined;
  readonly limiter?: RateLimiter | undefined;
  readonly clock?: Clock | undefined;
}

/**
 * Creates a controller that passes keys from its work queue to `reconcile`. Up to `workers` keys are reconciled
 * concurrently, but never the same key twice at once.
 */
export function createController(options: ControllerOptions): Controller {
  const clock = options.clock ?? systemClock;
  const { observer, limiter } = options;
  const queue = createWorkqueue({ clock, ...(observer && { observer }), ...(limiter && { limiter }) });
  let active = 0;
  const countActive = (change: 1 | -1) => {
    active += change;
    observer?.activeWorkers(active);
  };
  const runWorker = async (signal: AbortSignal) => {
    for (let key = await queue.next(); key !== undefined; key = await queue.next()) {
      countActive(1);
      const began = clock.monotonic();
      const result = await reconcileKey(options, clock, queue, key, signal);
      countActive(-1);
      observer?.reconciled(result, (clock.monotonic() - began) / 1_000);
      queue.done(key);
    }
  };
  return {
    enqueue: (key, add) => queue.add(key, add),
    unfinished: () => queue.unfinished(),
    async run(signal) {
      const stop = () => queue.shutDown();
      if (signal.aborted) stop();
      signal.addEventListener("abort", stop, { once: true });
      await Promise.all(Array.from({ length: options.workers }, () => runWorker(signal)));
      signal.removeEventListener("abort", stop);
    },
  };
}

type ReconcileOutcome = Parameters<ControllerObserver["reconciled"]>[0];

/** Reconciles one key. It never throws: an error requeues the key with backoff. */
async function reconcileKey(
  options: ControllerOptions,
  clock: Clock,
  queue: Workqueue,
  key: string,
  signal: AbortSignal,
): Promise<ReconcileOutcome> {
  const deadline = createDeadline(clock, options.deadlineMillis, `reconcile ${key}`, signal);
  try {
    const { requeueAfterMillis, priority = backgroundPriority } = await options.reconcile(key, deadline.signal);
    queue.forget(key);
    if (requeueAfterMillis === undefined) return "success";
    // By default, requeues rank no higher than the initial reconciles after startup. Otherwise a few clusters with
    // unresponsive members would starve all the others.
    queue.add(key, { afterMillis: requeueAfterMillis, priority });
    return "requeue_after";
  } catch (error) {
    queue.addRateLimited(key);
    // Another client wrote first, or this process is no longer the leader. This is not a failure, and the key is simply
    // retried.
    if (error instanceof ConflictError || error instanceof NotLeaderError) return "conflict";
    if (!signal.aborted) options.onError(key, error);
    return "error";
  } finally {
    deadline.clear();
  }
}
