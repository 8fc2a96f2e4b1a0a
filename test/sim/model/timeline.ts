import process from "node:process";

/** A scheduled event, which can be canceled until it runs. */
export interface Timer {
  cancel(): void;
}

interface Entry {
  readonly at: number;
  readonly order: number;
  readonly run: () => void;
  cancelled: boolean;
}

/**
 * The virtual clock and the queue of pending events, ordered by time and then by the order of scheduling. Nothing waits
 * in real time, so a simulated hour takes only as long as its events take to run.
 */
export class Timeline {
  now: number;
  /** Called before each event, after the clock has advanced to its time. */
  beforeEach: () => void = () => {};
  /** Called after each event. */
  afterEach: () => void = () => {};
  /** When true, no more events run. */
  stopped = false;
  /** The number of events that have run. */
  events = 0;
  readonly #entries: Entry[] = [];
  #order = 0;
  #beside = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(start: number) {
    this.now = start;
  }

  after(millis: number, run: () => void): Timer {
    const entry: Entry = { at: this.now + millis, order: this.#order++, run, cancelled: false };
    let index = this.#entries.length;
    while (index > 0 && isLater(this.#entries[index - 1] as Entry, entry)) index -= 1;
    this.#entries.splice(index, 0, entry);
    return {
      cancel: () => {
        entry.cancelled = true;
      },
    };
  }

  /** Resolves after the given virtual time. Other events keep running in the meantime. */
  sleep(millis: number): Promise<void> {
    return new Promise((resolve) => {
      this.after(millis, resolve);
    });
  }

  /** Registers asynchronous work that runs concurrently with other events. If it fails, the run ends. */
  beside(work: Promise<void>): void {
    this.#beside += 1;
    work
      .catch((error: unknown) => {
        this.#failure ??= { error };
      })
      .finally(() => {
        this.#beside -= 1;
      });
  }

  /** Advances the clock. Due events run in order, each until it finishes or sleeps. */
  async advance(millis: number): Promise<void> {
    const end = this.now + millis;
    for (;;) {
      const next = this.#entries[0];
      if (this.stopped || !next || next.at > end) break;
      this.#entries.shift();
      if (next.cancelled) continue;
      this.now = Math.max(this.now, next.at);
      this.events += 1;
      this.beforeEach();
      next.run();
      // Let all runnable promises continue before the next event, so that the order is the same in every run.
      if (this.#beside > 0) await flushPromises(this.events);
      if (this.#failure) throw this.#failure.error;
      this.afterEach();
    }
    this.now = Math.max(this.now, end);
  }
}

/**
 * A tick that a microtask has queued runs after all other microtasks, and needs no system call. The test runner still needs an
 * occasional turn of the event loop.
 */
function flushPromises(events: number): Promise<void> {
  return new Promise((resolve) => {
    if (events % 100 === 0) setImmediate(resolve);
    else void Promise.resolve(resolve).then(process.nextTick);
  });
}

function isLater(a: Entry, b: Entry): boolean {
  return a.at > b.at || (a.at === b.at && a.order > b.order);
}
