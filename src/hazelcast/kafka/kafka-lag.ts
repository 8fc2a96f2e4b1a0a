/** The lag of a job's Kafka sources, as the agent's `KafkaLagMetrics` class publishes it. */

import { formatCount } from "../../lib/format-numbers.ts";
import { withoutSecrets } from "../../lib/mask-secrets.ts";
import { truncateText } from "../../lib/truncate-text-and-format-time.ts";
import type { ProcessorSample } from "../job-sample.ts";

export interface SourceLag {
  /** The name of the stage, without any password in it. */
  readonly source: string;
  /** Absent if the brokers do not answer. */
  readonly records?: number;
}

/** A healthy source is often this far behind. */
export const minBacklogRecords = 100;

/** Bounds the size of the status and the number of metric series. */
export const maxKafkaSources = 16;

/** @returns undefined if no source is measured */
export function kafkaLags(processors: readonly ProcessorSample[]): SourceLag[] | undefined {
  // A part of the lag would make the job look better than it is.
  const isPartial = processors.some(({ kafkaLag }) => kafkaLag === "NotMeasured");
  const measured = processors.filter(({ kafkaLag }) => (isPartial ? kafkaLag === "NoAnswer" : kafkaLag !== undefined));
  const lags = [...Map.groupBy(measured, ({ vertex }) => truncateText(withoutSecrets(vertex), 200))].map(
    ([source, own]) =>
      own.some(({ kafkaLag }) => kafkaLag === "NoAnswer")
        ? { source }
        : { source, records: own.reduce((sum, { kafkaLag }) => sum + Number(kafkaLag), 0) },
  );
  return lags.length > 0 ? lags.sort((a, b) => (a.source < b.source ? -1 : 1)).slice(0, maxKafkaSources) : undefined;
}

export function silentSource(lags: readonly SourceLag[] | undefined): string | undefined {
  return lags?.find(({ records }) => records === undefined)?.source;
}

/** @returns undefined unless the lag of every source is known */
export function totalLag(lags: readonly SourceLag[] | undefined): number | undefined {
  return silentSource(lags) === undefined ? lags?.reduce((sum, { records = 0 }) => sum + records, 0) : undefined;
}

/** Returns the lag above which a source has a backlog, which is five seconds of input. */
export function backlogThreshold(itemsPerSecond: number): number {
  return Math.max(minBacklogRecords, 5 * itemsPerSecond);
}

/** Whether a published lag would mislead. The variation of a job that keeps up is not worth a write. */
export function hasLagDoubledOrHalved(
  before: readonly SourceLag[] | undefined,
  after: readonly SourceLag[] | undefined,
  itemsPerSecond: number,
): boolean {
  const totals = [before, after].map((lags) => totalLag(lags) ?? 0);
  return Math.max(...totals) > 2 * Math.min(...totals) + backlogThreshold(itemsPerSecond);
}

export function describeKafkaLags(lags: readonly SourceLag[] | undefined): string | undefined {
  return lags
    ?.map(({ source, records }) => `${source}: ${records === undefined ? "no answer" : formatCount(records, "record")}`)
    .join(", ");
}
