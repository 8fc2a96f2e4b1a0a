/** How far a watermark is behind the member's clock. */
export type WatermarkLag =
  | { readonly kind: "Measured"; readonly millis: number }
  /** The source has had no events for so long that it no longer holds the watermark back. */
  | { readonly kind: "Idle" }
  /** The job does not use event time here, or no watermark has arrived yet. */
  | { readonly kind: "NoWatermark" };

/** The metrics of one processor, which is one parallel instance of a vertex. */
export interface ProcessorSample {
  readonly vertex: string;
  /** Unique among the vertex's processors on all members. */
  readonly index: number;
  /** When the processor's member collected the metrics, in milliseconds since the epoch on that member's clock. */
  readonly collectedAt: number;
  /** The number of items received since the execution started, by the ordinal of the input edge. */
  readonly received: ReadonlyMap<number, number>;
  /** The number of items emitted since then, by the ordinal of the output edge. */
  readonly emitted: ReadonlyMap<number, number>;
  /** How often the processor has taken items from its input queues since the execution started. */
  readonly receivedBatches: number;
  /** Summed over all input queues. A source has none. */
  readonly queueSize: number;
  readonly queueCapacity: number;
  readonly lag: WatermarkLag;
  /** Set if a watermark is more than a minute ahead of the member's clock. */
  readonly isAheadOfClock?: true;
  /** The events that were dropped since the execution started, because the watermark had passed them. */
  readonly lateEvents?: number;
  /** The records that `SkipBadRecords` has dropped since the execution started. */
  readonly skippedRecords?: number;
  /** The records that the source has yet to fetch in this processor's member. Only one processor of each member has it. */
  readonly kafkaLag?: number | "NoAnswer" | "NotMeasured";
}

/** The metrics of a running job at one moment. Members collect them every 5 seconds by default. */
export interface JobSample {
  /** Changes whenever the job restarts, which also resets all counters. */
  readonly executionId: string;
  /** Jet 4.x measures a queue just after the processor has emptied it, so a full queue appears empty. */
  readonly queuesMeasured: "BeforeDraining" | "AfterDraining";
  /** The number of members that reported metrics of this execution. */
  readonly members?: number;
  readonly processors: readonly ProcessorSample[];
}

/** Returns the largest measured lag. Without one, the result is idle if any lag is. */
export function worstLag(lags: readonly WatermarkLag[]): WatermarkLag {
  const measured = lags.flatMap((lag) => (lag.kind === "Measured" ? [lag.millis] : []));
  if (measured.length > 0) return { kind: "Measured", millis: measured.reduce((a, b) => Math.max(a, b)) };
  return { kind: lags.some(({ kind }) => kind === "Idle") ? "Idle" : "NoWatermark" };
}

export function newestCollection({ processors }: JobSample): number {
  return processors.reduce((newest, { collectedAt }) => Math.max(newest, collectedAt), 0);
}

/** Returns undefined if none of the processors has this counter. */
export function countDropped(
  processors: readonly ProcessorSample[],
  counter: "lateEvents" | "skippedRecords",
): number | undefined {
  const counts = processors.flatMap((processor) => processor[counter] ?? []);
  return counts.length > 0 ? counts.reduce((a, b) => a + b) : undefined;
}
