/** Follows the stage that drops events because its watermark is in the future. */

import type { JobSample, ProcessorSample } from "./job-sample.ts";

export interface FutureWatermark {
  readonly stage: string;
  readonly received: number;
  readonly dropped: number;
  /** The events that were dropped since the stage last took a notable share of its input. */
  readonly droppedInRow: number;
}

/** The two counters are not read at the same moment. */
const minDroppedShare = 0.9;

/** A restored watermark is in no metric until a higher one follows it. */
const mayBeAhead = ({ isAheadOfClock, lag }: ProcessorSample) => isAheadOfClock || lag.kind === "NoWatermark";

export function nextFutureWatermark(
  previous: FutureWatermark | undefined,
  { processors }: JobSample,
): FutureWatermark | undefined {
  const dropping = processors.filter((processor) => processor.lateEvents && mayBeAhead(processor));
  const [worst] = [...Map.groupBy(dropping, ({ vertex }) => vertex)]
    .map(([stage, own]) => ({
      stage,
      received: own.flatMap(({ received }) => [...received.values()]).reduce((sum, count) => sum + count, 0),
      dropped: own.reduce((sum, { lateEvents = 0 }) => sum + lateEvents, 0),
    }))
    .sort((a, b) => b.dropped - a.dropped);
  if (!worst) return undefined;
  const before = previous?.stage === worst.stage ? previous : { received: 0, dropped: 0, droppedInRow: 0 };
  const dropped = worst.dropped - before.dropped;
  const dropsAll = dropped >= minDroppedShare * (worst.received - before.received);
  return { ...worst, droppedInRow: dropsAll ? before.droppedInRow + dropped : 0 };
}
