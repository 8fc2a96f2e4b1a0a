import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { newestMetrics } from "../protocol/messages/member-metrics.ts";
import { readMetricsBlob } from "./decode-metrics-blob.ts";

/** The time that a member's process has used since it started. */
export interface CpuSample {
  /** Milliseconds since the epoch, on the member's clock. */
  readonly collectedAt: number;
  readonly cpuMillis: number;
  /** The engine's figure, which includes the concurrent cycles of ZGC and Shenandoah. */
  readonly garbageCollectionMillis: number;
  /** The pauses alone, which only the agent reports. */
  readonly pauseMillis?: number | undefined;
  readonly processors: number;
}

/** `unknownTime` is left out, because it includes the concurrent phases of collectors, which pause nothing. */
const metricNames = [
  "processCpuTime",
  "os.processCpuTime",
  "availableProcessors",
  "minorTime",
  "majorTime",
  "pauseTime",
];

/** @returns undefined if the member reports no CPU time, as in a JVM without Hazelcast's `--add-opens` options */
export async function readCpuSample(session: ProtocolSession): Promise<CpuSample | undefined> {
  const metrics = await session.request(newestMetrics(session.peer.memberUuid));
  if (metrics?.collectedAt === undefined) return undefined;
  const measured = readMetricsBlob(metrics.blob, metricNames);
  const read = (name: string) => measured.find(({ metric }) => metric.endsWith(name))?.value ?? 0;
  const cpuMillis = read("processCpuTime") / 1e6;
  const processors = read("availableProcessors");
  if (!(cpuMillis > 0 && processors > 0)) return undefined;
  const garbageCollectionMillis = read("minorTime") + read("majorTime");
  const pauseMillis = measured.find(({ metric }) => metric === "pauseTime")?.value;
  return { collectedAt: metrics.collectedAt, cpuMillis, garbageCollectionMillis, pauseMillis, processors };
}
