/** The results of the archive benchmark, and the performance targets that they are checked against. */

export const engineVersion = "5.7.0";

export interface BenchTask {
  /** Directory for the bundle and the archives, on the volume under test. */
  readonly directory: string;
  readonly rounds: number;
  readonly archives: readonly ArchiveSize[];
}

export interface ArchiveSize {
  readonly valueBytes: number;
  /** Total size of keys and values in the largest archive with this value size. */
  readonly bytes: number;
}

/** One round, which transfers the same data in four ways, one after another. */
export interface Round {
  readonly jobMillis: number;
  readonly fileMillis: number;
  /** Time taken by the official client, used as an application would use it. */
  readonly clientMillis: number;
  /**
   * Time taken by the Job's own reader or writer without file I/O and without inspecting the data. No Job can be
   * faster.
   */
  readonly rawMillis: number;
  /** CPU time of the Job across all threads. */
  readonly jobCpuMillis: number;
}

/** The measurements for saving or restoring values of one size. */
export interface ArchiveResults {
  readonly kind: "save" | "restore";
  readonly valueBytes: number;
  /** Total size of keys and values in the largest archive. */
  readonly bytes: number;
  readonly rounds: readonly Round[];
  /** Peak memory of the Job for archives of a quarter, half and all of `bytes`. Each is the maximum over all runs. */
  readonly peaks: readonly number[];
}

/** The performance targets of the archive Job. */
const targets = {
  /** Minimum throughput relative to the slower of two baselines: the plain file and the official client. */
  ratio: 0.8,
  peakBytes: 256_000_000,
  /**
   * Maximum memory growth from the smallest archive to the largest, which is four times as large. The margin is needed
   * because uncollected garbage alone varies by more than 20%.
   */
  growth: 1.5,
} as const;

export interface Ratios {
  readonly toFile: number;
  readonly toClient: number;
  readonly toRaw: number;
}

/**
 * Returns the median throughput ratios. Each ratio is computed within one round, so both sides ran under the same
 * machine load.
 */
export function throughputRatios({ rounds }: ArchiveResults): Ratios {
  return {
    toFile: median(rounds.map(({ fileMillis, jobMillis }) => fileMillis / jobMillis)),
    toClient: median(rounds.map(({ clientMillis, jobMillis }) => clientMillis / jobMillis)),
    toRaw: median(rounds.map(({ rawMillis, jobMillis }) => rawMillis / jobMillis)),
  };
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

/** Returns a message for each target that the results miss. */
export function missedTargets(results: ArchiveResults): string[] {
  const { toFile, toClient } = throughputRatios(results);
  const what = `${results.kind} of values of ${results.valueBytes} B`;
  const least = results.peaks[0] ?? 0;
  const most = Math.max(...results.peaks);
  const megabytes = results.peaks.map((peak) => Math.round(peak / 1e6)).join(", ");
  const missed: string[] = [];
  // The larger ratio is the one to the slower baseline. The comparisons are negated so that NaN counts as a miss.
  if (!(Math.max(toFile, toClient) >= targets.ratio)) {
    missed.push(
      `${what}: ${Math.max(toFile, toClient).toFixed(2)} of the slower baseline; the target is ${targets.ratio}`,
    );
  }
  if (!(most < targets.peakBytes)) missed.push(`${what}: ${megabytes} MB, promised below ${targets.peakBytes / 1e6}`);
  if (!(most < targets.growth * least)) missed.push(`${what}: memory grows with the archive: ${megabytes} MB`);
  return missed;
}
