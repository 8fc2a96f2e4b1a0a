import { type Clock, systemClock } from "../clock.ts";
import { createHeap } from "./heap.ts";
import { createRateLimiter, type RateLimiter } from "./rate-limiter.ts";

/**
 * Higher values run first. Live events rank above the initial list, periodic requeues and retries, so that none of
 * these delays a user's change.
 */
export type Priority = number;
export const livePriority: Priority = 0;
export const backgroundPriority: Priority = -100;

export interface AddOptions {
  readonly priority?: Priority;
  /**
   * The delay before the key becomes ready. If the key is already queued, the earlier time and the higher priority are
   * kept.
   */
  readonly afterMillis?: number;
}

/** Hooks for the conventional `workqueue_*` metrics. Times are in seconds. */
export interface WorkqueueObserver {
  added(): void;
  depth(keys: number): void;
  waited(seconds: number): void;
  recordWorkDuration(seconds: number): void;
  retried(): void;
}

/**
 * A queue of keys with client-go's guarantees. A waiting key is queued only once. A key that is being processed is not
 * given to another worker. A key that is added while it is being processed is queued again after `done`, so no wake-up
 * is lost.
 */
export interface Workqueue {
  add(key: string, options?: AddOptions): void;
  /** Adds the key after a backoff that depends on its consecutive failures. */
  addRateLimited(key: string): void;
  /** Resets the key's backoff after a success. */
  forget(key: string): void;
  /** Returns the next key, or undefined once the queue is shut down. */
  next(): Promise<string | undefined>;
  done(key: string): void;
  /** Stops handing out keys and resolves the pending `next` calls. */
  shutDown(): void;
  readonly depth: number;
  /** Returns the total and the longest time, in seconds, that the keys in progress have taken so far. */
  unfinished(): { readonly sum: number; readonly longest: number };
}

export interface WorkqueueOptions {
  readonly limiter?: RateLimiter;
  readonly observer?: WorkqueueObserver;
  readonly clock?: Clock;
}

/** A key that is waiting for a worker or for its delay to expire. */
interface Entry {
  readonly key: string;
  readonly priority: Priority;
  /** Monotonic milliseconds. */
  readonly readyAt: number;
  readonly order: number;
}

export function createWorkqueue(options: WorkqueueOptions = {}): Workqueue {
  return new PriorityWorkqueue(options);
}

class PriorityWorkqueue implements Workqueue {
  readonly #clock: Clock;
  readonly #limiter: RateLimiter;
  readonly #observer: WorkqueueObserver | undefined;
  // A heap entry is valid only while the matching map holds the same instance, which makes replacing an entry cheap.
  readonly #ready = createHeap<Entry>(comesFirst);
  readonly #waiting = new Map<string, Entry>();
  readonly #later = createHeap<Entry>((a, b) => a.readyAt < b.readyAt);
  readonly #delayed = new Map<string, Entry>();
  /** The keys in progress, and when each was handed out. */
  readonly #working = new Map<string, number>();
  /** The keys that were added while they were in progress. */
  readonly #again = new Map<string, Priority>();
  readonly #idle: ((key: string | undefined) => void)[] = [];
  #order = 0;
  #closed = false;
  #cancelTimer = () => {};

  constructor(options: WorkqueueOptions) {
    this.#clock = options.clock ?? systemClock;
    this.#limiter = options.limiter ?? createRateLimiter({ clock: this.#clock });
    this.#observer = options.observer;
  }

  add(key: string, { priority = livePriority, afterMillis = 0 }: AddOptions = {}): void {
    if (this.#closed) return;
    if (afterMillis > 0) this.#addLater(key, priority, afterMillis);
    else this.#addNow(key, priority);
  }

  addRateLimited(key: string): void {
    if (this.#closed) return;
    this.#observer?.retried();
    this.#addLater(key, backgroundPriority, this.#limiter.failed(key));
  }

  forget(key: string): void {
    this.#limiter.forget(key);
  }

  next(): Promise<string | undefined> {
    return new Promise((resolve) => {
      if (this.#closed) return resolve(undefined);
      this.#idle.push(resolve);
      this.#giveOut();
    });
  }

  done(key: string): void {
    const began = this.#working.get(key);
    if (began === undefined) return;
    this.#working.delete(key);
    this.#observer?.recordWorkDuration((this.#clock.monotonic() - began) / 1_000);
    const priority = this.#again.get(key);
    this.#again.delete(key);
    if (priority !== undefined && !this.#closed) this.#addNow(key, priority);
  }

  shutDown(): void {
    this.#closed = true;
    this.#cancelTimer();
    for (const resolve of this.#idle.splice(0)) resolve(undefined);
  }

  get depth(): number {
    return this.#waiting.size;
  }

  unfinished(): { readonly sum: number; readonly longest: number } {
    const ages = [...this.#working.values()].map((began) => (this.#clock.monotonic() - began) / 1_000);
    return { sum: ages.reduce((sum, age) => sum + age, 0), longest: Math.max(0, ...ages) };
  }

  #addNow(key: string, priority: Priority): void {
    if (this.#working.has(key)) {
      if (!this.#again.has(key)) this.#observer?.added();
      this.#again.set(key, Math.max(priority, this.#again.get(key) ?? priority));
      return;
    }
    const before = this.#waiting.get(key);
    if (before && before.priority >= priority) return;
    if (!before) this.#observer?.added();
    const added = this.#entry(key, priority, before?.readyAt ?? this.#clock.monotonic());
    this.#waiting.set(key, added);
    this.#ready.push(added);
    this.#observer?.depth(this.#waiting.size);
    this.#giveOut();
  }

  #addLater(key: string, priority: Priority, afterMillis: number): void {
    const readyAt = this.#clock.monotonic() + afterMillis;
    const before = this.#delayed.get(key);
    if (before && before.readyAt <= readyAt && before.priority >= priority) return;
    const added = before
      ? this.#entry(key, Math.max(priority, before.priority), Math.min(readyAt, before.readyAt))
      : this.#entry(key, priority, readyAt);
    this.#delayed.set(key, added);
    this.#later.push(added);
    if (this.#later.peek() === added) this.#setTimer();
  }

  #entry(key: string, priority: Priority, readyAt: number): Entry {
    this.#order += 1;
    return { key, priority, readyAt, order: this.#order };
  }

  #setTimer(): void {
    this.#cancelTimer();
    for (let first = this.#later.peek(); first; first = this.#later.peek()) {
      if (this.#delayed.get(first.key) === first) {
        const wait = Math.max(0, first.readyAt - this.#clock.monotonic());
        this.#cancelTimer = this.#clock.after(wait, () => this.#takeDue());
        return;
      }
      this.#later.pop();
    }
  }

  #takeDue(): void {
    const now = this.#clock.monotonic();
    for (let first = this.#later.peek(); first && first.readyAt <= now; first = this.#later.peek()) {
      this.#later.pop();
      if (this.#delayed.get(first.key) !== first) continue;
      this.#delayed.delete(first.key);
      this.#addNow(first.key, first.priority);
    }
    if (!this.#closed) this.#setTimer();
  }

  #giveOut(): void {
    while (this.#idle.length > 0 && this.#waiting.size > 0) {
      const first = this.#ready.pop();
      if (!first || this.#waiting.get(first.key) !== first) continue;
      const now = this.#clock.monotonic();
      this.#waiting.delete(first.key);
      // Drop a delayed entry, because the reconcile that starts now sees the latest state and schedules its own
      // requeue.
      this.#delayed.delete(first.key);
      this.#working.set(first.key, now);
      this.#observer?.depth(this.#waiting.size);
      this.#observer?.waited((now - first.readyAt) / 1_000);
      this.#idle.shift()?.(first.key);
    }
  }
}

function comesFirst(a: Entry, b: Entry): boolean {
  return a.priority > b.priority || (a.priority === b.priority && a.order < b.order);
}
