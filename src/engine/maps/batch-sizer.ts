/**
 * Chooses the number of entries for the next batch. The engine takes a count rather than a size, so the entry size must
 * be learned: the first batch has one entry, and no batch has more than twice as many as were read before. The average
 * size is used, because keys are distributed by hash and a few large values should not force the rest to be read one by
 * one.
 */
export class BatchSizer {
  readonly #batchBytes: number;
  #entries = 0;
  #bytes = 0;
  /** The size of the largest batch so far, in bytes, or 0 before the first batch. */
  largestBatch = 0;

  constructor(batchBytes: number) {
    this.#batchBytes = batchBytes;
  }

  /** Undefined before the first entry. */
  get entryBytes(): number | undefined {
    return this.#entries === 0 ? undefined : this.#bytes / this.#entries;
  }

  nextCount(maxEntries: number): number {
    const fitting = Math.floor((this.#batchBytes * this.#entries) / Math.max(1, this.#bytes));
    return Math.max(1, Math.min(fitting, 2 * this.#entries, maxEntries));
  }

  record(entries: number, bytes: number): void {
    this.#entries += entries;
    this.#bytes += bytes;
    this.largestBatch = Math.max(this.largestBatch, bytes);
  }
}
