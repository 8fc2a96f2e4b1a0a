import { expect, test } from "vitest";
import { type FutureWatermark, nextFutureWatermark } from "../../../src/hazelcast/future-watermark.ts";
import type { ProcessorSample } from "../../../src/hazelcast/job-sample.ts";

const measured = { lag: { kind: "Measured", millis: 0 } } as const;
const watermarks = {
  ahead: { ...measured, isAheadOfClock: true },
  restored: { lag: { kind: "NoWatermark" } },
  behind: measured,
} as const;

function follow(watermark: keyof typeof watermarks, counts: readonly (readonly number[])[]) {
  return counts.reduce<FutureWatermark | undefined>((previous, [received = 0, lateEvents = 0]) => {
    const counted = { vertex: "window", received: new Map([[0, received]]), lateEvents };
    const processor = { ...counted, ...watermarks[watermark] } as unknown as ProcessorSample;
    return nextFutureWatermark(previous, {
      executionId: "e",
      queuesMeasured: "BeforeDraining",
      processors: [processor],
    });
  }, undefined);
}

test.each([
  [
    "ahead",
    [
      [100, 1],
      [120, 21],
      [120, 21],
      [125, 26],
    ],
    25,
  ],
  ["restored", [[30, 30]], 30],
  [
    "ahead",
    [
      [20, 20],
      [120, 25],
    ],
    0,
  ],
  ["behind", [[30, 30]], undefined],
] as const)(
  "with a watermark that is %s, the counts %j mean %s events dropped in a row",
  (watermark, counts, expected) => {
    expect(follow(watermark, counts)?.droppedInRow).toBe(expected);
  },
);
