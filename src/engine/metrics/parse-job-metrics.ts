import { MalformedError } from "../protocol/errors.ts";
import { objectReader } from "../protocol/hazelcast-serialization.ts";
import { type Measurement, newDecodeBudget, readMetricsBlob } from "./decode-metrics-blob.ts";

/** The measurements of one member from one collection cycle. */
export interface MemberMeasurements {
  /** Milliseconds since the epoch, on the member's clock. */
  readonly collectedAt: number;
  readonly measurements: readonly Measurement[];
}

const metricsFactory = -10_003;
const blobClass = 1;
const arrayList = -29;
/** 4.5.4 uses this type ID for the empty list of a job that has not started yet. */
const javaObject = -100;

/**
 * Parses the response to a job metrics request, which is a list with one compressed blob per member.
 * @param metricNames the metrics to return; the default includes the entries that a vertex emitted to its snapshots
 * @throws MalformedError
 */
export function readJobMetrics(data: Buffer, metricNames: readonly string[] = ["emittedCount"]): MemberMeasurements[] {
  const reader = objectReader(data);
  const type = reader.int();
  if (type === javaObject) return [];
  if (type !== arrayList) throw new MalformedError("expected a list of metrics");
  const budget = newDecodeBudget();
  return Array.from({ length: reader.count(1) }, () => {
    if (!reader.identified(metricsFactory, blobClass)) throw new MalformedError("expected a member's metrics");
    const length = reader.int();
    const measurements = length === -1 ? [] : readMetricsBlob(reader.take(length), metricNames, budget);
    return { collectedAt: Number(reader.long()), measurements };
  });
}
