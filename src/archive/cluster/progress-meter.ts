import { TimeLeft, type Totals } from "./time-left.ts";

/** The progress of a copy. */
export interface Progress {
  /** The current step, such as `copying` or `verifying`. */
  readonly step: string;
  readonly entries: number;
  readonly entriesTotal: number;
  /** The total size of the keys and values processed so far. */
  readonly bytes: number;
  readonly bytesPerSecond: number;
  /** An estimate. Undefined until the first entry has been processed. */
  readonly millisLeft: number | undefined;
}

export type OnProgress = (progress: Progress) => void;

const reportIntervalMillis = 1_000;

/**
 * Counts the entries, bytes and structures of one step. It reports progress at the start, at most once a second after that, and at
 * the end.
 */
export class ProgressMeter {
  readonly #step: string;
  readonly #entriesTotal: number;
  readonly #timeLeft: TimeLeft;
  readonly #onProgress: OnProgress;
  readonly #startedAt = performance.now();
  #reportedAt = performance.now();
  #entries = 0;
  #bytes = 0;
  #structures = 0;

  constructor(step: string, totals: Totals, onProgress: OnProgress) {
    this.#step = step;
    this.#entriesTotal = totals.entries;
    this.#timeLeft = new TimeLeft(totals);
    this.#onProgress = onProgress;
    this.#report();
  }

  add({ entries, bytes }: { readonly entries: number; readonly bytes: number }): void {
    this.#entries += entries;
    this.#bytes += bytes;
    if (performance.now() - this.#reportedAt >= reportIntervalMillis) this.#report();
  }

  endStructure(): void {
    this.#structures += 1;
    this.add({ entries: 0, bytes: 0 });
  }

  get entries(): number {
    return this.#entries;
  }

  end(): void {
    this.#report();
  }

  #report(): void {
    const now = performance.now();
    this.#reportedAt = now;
    const millis = now - this.#startedAt;
    const done = { entries: this.#entries, bytes: this.#bytes, structures: this.#structures };
    this.#onProgress({
      step: this.#step,
      entries: this.#entries,
      entriesTotal: Math.max(this.#entriesTotal, this.#entries),
      bytes: this.#bytes,
      bytesPerSecond: millis === 0 ? 0 : Math.round((1_000 * this.#bytes) / millis),
      millisLeft: this.#timeLeft.estimate(done, millis),
    });
  }
}
