/** The load of a job as the status of its cluster reports it. The caller must escape the texts for its medium. */

import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { totalLag } from "../hazelcast/kafka/kafka-lag.ts";
import { formatCount, formatDuration } from "../lib/format-numbers.ts";

export function findJobLoad({ status }: JetCluster, jobId: string) {
  return status?.load?.jobs.find(({ id }) => id === jobId);
}

/** Each text is empty if the status does not have the measurement. */
export interface JobLoadSummary {
  /** The state, followed by the slow stage if there is one. */
  readonly state: string;
  readonly itemsPerSecond: string;
  readonly queueFill: string;
  readonly lag: string;
  readonly sampledAt: string | undefined;
}

export function summarizeJobLoad(cluster: JetCluster, jobId: string): JobLoadSummary {
  const { state = "", slowStage, measurements } = findJobLoad(cluster, jobId) ?? {};
  const records = totalLag(measurements?.kafkaLag);
  const otherLag = measurements?.kafkaLag ? "no answer" : formatLag(measurements?.lagSeconds);
  const timeLeft = measurements?.catchUpSeconds ? `, ${formatDuration(measurements.catchUpSeconds)} left` : "";
  return {
    state: (slowStage === undefined ? state : `${state} at ${slowStage}`) + timeLeft,
    itemsPerSecond: measurements ? String(measurements.itemsPerSecond) : "",
    queueFill: measurements ? `${measurements.queueFillPercent}%` : "",
    lag: records !== undefined ? formatCount(records, "record") : otherLag,
    sampledAt: measurements?.sampledAt,
  };
}

function formatLag(seconds: number | undefined): string {
  if (seconds === undefined) return "";
  return seconds === 0 ? "0 s" : formatDuration(seconds);
}
