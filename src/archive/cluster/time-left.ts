/**
 * Estimates the rest of a copy. Each map or other structure takes some time however small it is, so the entries alone
 * would promise an early end while hundreds of small ones remain.
 */

export interface Amounts {
  readonly entries: number;
  readonly bytes: number;
  /** The number of maps and other structures, or of their files. */
  readonly structures: number;
}

/** A save does not know its bytes in advance. */
export type Totals = Omit<Amounts, "bytes"> & Partial<Amounts>;

/** This many bytes take about as long as one more entry. */
const bytesPerEntry = 400;
/** A structure is assumed to take as long as this many entries, until both times are measured. */
const entriesPerStructure = 2_000;

const dataOf = ({ entries, bytes }: Omit<Amounts, "structures">) => entries + bytes / bytesPerEntry;

export function totalsOf(structures: readonly Omit<Amounts, "structures">[]): Amounts {
  const sum = (field: "entries" | "bytes") => structures.reduce((all, each) => all + each[field], 0);
  return { entries: sum("entries"), bytes: sum("bytes"), structures: structures.length };
}

/** A save has no work with an empty structure. */
export function totalsOfSizes(structures: readonly { readonly size: number }[]): Totals {
  const filled = structures.filter(({ size }) => size > 0);
  return { entries: filled.reduce((sum, { size }) => sum + size, 0), structures: filled.length };
}

export class TimeLeft {
  readonly #totals: Totals;
  #done: Amounts = { entries: 0, bytes: 0, structures: 0 };
  readonly #millis = { data: 0, structures: 0 };

  constructor(totals: Totals) {
    this.#totals = totals;
  }

  /**
   * Divides the time since the last progress between data and structures, as the rates so far suggest.
   * @returns the milliseconds left, or undefined before the first entry
   */
  estimate(done: Amounts, elapsedMillis: number): number | undefined {
    const before = this.#rates();
    const data = before.data * (dataOf(done) - dataOf(this.#done));
    const structures = before.structures * (done.structures - this.#done.structures);
    if (done.entries === 0) return undefined;
    if (data + structures > 0) {
      const millis = elapsedMillis - this.#millis.data - this.#millis.structures;
      this.#millis.data += (millis * data) / (data + structures);
      this.#millis.structures += (millis * structures) / (data + structures);
      this.#done = done;
    }
    if (elapsedMillis === 0) return 0;
    const rates = this.#rates();
    const structuresLeft = Math.max(0, this.#totals.structures - done.structures);
    return Math.round(rates.data * this.#dataLeft(done) + rates.structures * structuresLeft);
  }

  #dataLeft(done: Amounts): number {
    const entries = Math.max(0, this.#totals.entries - done.entries);
    const { bytes } = this.#totals;
    return dataOf({
      entries,
      bytes: bytes === undefined ? (entries * done.bytes) / done.entries : Math.max(0, bytes - done.bytes),
    });
  }

  /** The milliseconds for each unit. Before any measurement, only their ratio has a meaning. */
  #rates(): { readonly data: number; readonly structures: number } {
    const data = this.#millis.data > 0 ? this.#millis.data / dataOf(this.#done) : 1;
    const { structures } = this.#millis;
    return { data, structures: structures > 0 ? structures / this.#done.structures : data * entriesPerStructure };
  }
}
