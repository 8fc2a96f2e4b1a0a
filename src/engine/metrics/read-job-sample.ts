/** Reads the item counts, queue sizes and watermark lag of each processor of a running job. */

import { type JobSample, type ProcessorSample, type WatermarkLag, worstLag } from "../../hazelcast/job-sample.ts";
import { type JobId, parseJobId } from "../jobs/job-id.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { jobMetrics } from "../protocol/messages/cluster-and-jobs.ts";
import { isPlatform } from "../server-version.ts";
import type { Measurement } from "./decode-metrics-blob.ts";
import { readJobMetrics } from "./parse-job-metrics.ts";

/** The agent's `SkipBadRecords` publishes this as a job's own code would. */
const skippedRecords = "jetOperatorSkippedRecords";

const metricNames = [
  "emittedCount",
  "receivedCount",
  "receivedBatches",
  "queuesSize",
  "queuesCapacity",
  "lastForwardedWm",
  "lastForwardedWmLatency",
  "lateEventsDropped",
  skippedRecords,
  "kafkaLag",
] as const;

/**
 * Reads the latest metrics of a job from all members, through the master.
 * @returns undefined if there are none: the job is not running, has only just started, or has metrics disabled
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function readJobSample(session: ProtocolSession, id: JobId): Promise<JobSample | undefined> {
  return parseJobSample(await session.request(jobMetrics(parseJobId(id))), session.peer.serverVersion);
}

/** @throws MalformedError */
export function parseJobSample(data: Buffer, serverVersion: string): JobSample | undefined {
  const members = readJobMetrics(data, metricNames).map(({ collectedAt, measurements }) => ({
    collectedAt,
    // A job's own code can publish metrics with any name. The engine tags those with `user`.
    measurements: measurements.filter(
      ({ metric, tags, value }) =>
        tags.has("proc") && (!tags.has("user") || metric === skippedRecords) && Number.isFinite(value),
    ),
  }));
  const executionId = members.flatMap(({ measurements }) => measurements)[0]?.tags.get("exec");
  if (executionId === undefined) return undefined;
  const processors = members.flatMap(({ collectedAt, measurements }) => {
    const byProcessor = Map.groupBy(measurements, ({ tags }) => `${tags.get("proc")} ${tags.get("vertex")}`);
    return [...byProcessor.values()].map((own) => processorSample(own, collectedAt));
  });
  const queuesMeasured = isPlatform(serverVersion) ? "BeforeDraining" : "AfterDraining";
  const reporting = members.filter(({ measurements }) => measurements[0]?.tags.get("exec") === executionId);
  return { executionId, queuesMeasured, members: reporting.length, processors };
}

function processorSample(measurements: readonly Measurement[], collectedAt: number): ProcessorSample {
  const named = (name: (typeof metricNames)[number]) => measurements.filter(({ metric }) => metric === name);
  const sum = (name: (typeof metricNames)[number]) => named(name).reduce((total, { value }) => total + value, 0);
  const byEdge = (name: (typeof metricNames)[number]) => {
    const counts = named(name).map(({ tags, value }) => [Number(tags.get("ordinal")), value] as const);
    // The entries of snapshots are counted under the ordinal "snapshot".
    return new Map(counts.filter(([ordinal]) => !Number.isNaN(ordinal)));
  };
  const tags = measurements[0]?.tags;
  // From 5.2, a processor reports one watermark and one latency for each watermark key, in the same order.
  const watermarks = named("lastForwardedWm");
  const lags = named("lastForwardedWmLatency").map(({ value }, key) => watermarkLag(value, watermarks[key]?.value));
  return {
    vertex: tags?.get("vertex") ?? "",
    index: Number(tags?.get("proc")),
    collectedAt,
    received: byEdge("receivedCount"),
    emitted: byEdge("emittedCount"),
    receivedBatches: sum("receivedBatches"),
    queueSize: sum("queuesSize"),
    queueCapacity: sum("queuesCapacity"),
    lag: worstLag(lags),
    ...(named("lastForwardedWmLatency").some(({ value }) => isAheadOfClock(value)) && { isAheadOfClock: true }),
    ...(named("lateEventsDropped").length > 0 && { lateEvents: sum("lateEventsDropped") }),
    ...(named(skippedRecords).length > 0 && { skippedRecords: sum(skippedRecords) }),
    ...(named("kafkaLag").length > 0 && { kafkaLag: readKafkaLag(sum("kafkaLag")) }),
  };
}

/** The engine uses the lowest and the highest 64-bit value as markers. No real time comes close to them. */
const markerMagnitude = 2 ** 62;

const isAheadOfClock = (latency: number) => latency < -60_000 && latency > -markerMagnitude;

function watermarkLag(latency: number, watermark = 0): WatermarkLag {
  if (latency <= -markerMagnitude) return { kind: "Idle" };
  // On 5.x, a processor that has never seen a watermark reports a latency of 0, so only the watermark reveals it.
  if (latency >= markerMagnitude || watermark <= -markerMagnitude) return { kind: "NoWatermark" };
  return { kind: "Measured", millis: Math.max(0, latency) };
}

function readKafkaLag(value: number): NonNullable<ProcessorSample["kafkaLag"]> {
  if (value >= 0) return value;
  return value === -1 ? "NoAnswer" : "NotMeasured";
}
