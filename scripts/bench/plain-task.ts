/**
 * A read or write workload without file I/O. Like the archive Job, it runs as a separate program. The task is its only
 * argument.
 */
export interface PlainTask {
  readonly kind: "read" | "write";
  /**
   * `official` uses the official client as an application would. `raw` uses the Job's own reader and writer and does
   * not inspect the bytes.
   */
  readonly by: "official" | "raw";
  readonly clusterName: string;
  readonly members: readonly string[];
  readonly map: string;
  readonly streams: number;
  readonly valueBytes: number;
  /** The keys to write run from `first` (inclusive) to `end` (exclusive). */
  readonly first: number;
  readonly end: number;
}
