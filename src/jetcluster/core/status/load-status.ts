/**
 * Builds `status.load`. The measurements change with every sample, but each status write reaches every client that watches
 * JetClusters. They are therefore refreshed together, and only when something has changed a lot or they have grown old.
 */

import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { hasLagDoubledOrHalved, silentSource } from "../../../hazelcast/kafka/kafka-lag.ts";
import type { Millis } from "../../../lib/millis.ts";
import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import { jobsWithoutDryRuns } from "../model/jobs/managed-jobs.ts";
import { assessJobLoad, secondsToCatchUp } from "../model/load/assess-job-load.ts";
import { currentLoad, jobsToSample, type LoadPoint, loadWindowMillis } from "../model/load/load-history.ts";
import type { Assessment } from "./condition-inputs.ts";

type JobLoadStatus = NonNullable<JetClusterStatus["load"]>["jobs"][number];
type Measurements = NonNullable<JobLoadStatus["measurements"]>;

const minRefreshMillis: Millis = 60_000;
const maxRefreshMillis: Millis = 300_000;

export function loadStatus({ context, cluster, keepsPreviousJobs }: Assessment): Pick<JetClusterStatus, "load"> {
  const windowMillis = loadWindowMillis(cluster.spec);
  if (!windowMillis) return {};
  const before = cluster.status?.load;
  if (!context.jobs?.known) return keepsPreviousJobs && before ? { load: before } : {};
  const { now } = context;
  const previousOf = (id: string) => before?.jobs.find((job) => job.id === id);
  const jobs = jobsToSample(jobsWithoutDryRuns(context)).map(({ id }): JobLoadStatus => {
    const history = context.load?.get(id);
    const previous = previousOf(id);
    const verdict = assessJobLoad({ history, previous, windowMillis, now });
    const point = currentLoad(history, now);
    // After a restart of the operator or the job, the rate is unknown until the second sample.
    const measurements =
      roundedMeasurements(point) ?? (point || verdict.state !== "Unknown" ? previous?.measurements : undefined);
    const catchUpSeconds =
      verdict.state === "CatchingUp" && history ? secondsToCatchUp(history, windowMillis) : undefined;
    return {
      id,
      ...verdict,
      ...(measurements && { measurements: { ...measurements, ...(catchUpSeconds && { catchUpSeconds }) } }),
    };
  });
  const isCurrent = before?.jobs.length === jobs.length && !jobs.some((job) => needsRefresh(previousOf(job.id), job));
  return { load: isCurrent ? before : { jobs } };
}

function roundedMeasurements(point: LoadPoint | undefined): Measurements | undefined {
  if (point?.itemsPerSecond === undefined) return undefined;
  const bounded = (value: number) => Math.min(Number.MAX_SAFE_INTEGER, Math.round(value));
  return {
    sampledAt: toApiTimestamp(point.at),
    itemsPerSecond: bounded(Number(point.itemsPerSecond.toPrecision(3))),
    queueFillPercent: Math.round(100 * point.queueFill),
    ...(point.kafkaLag && { kafkaLag: [...point.kafkaLag] }),
    ...(point.lagMillis !== undefined && { lagSeconds: bounded(point.lagMillis / 1_000) }),
  };
}

function needsRefresh(previous: JobLoadStatus | undefined, next: JobLoadStatus): boolean {
  if (previous?.state !== next.state || previous.slowStage !== next.slowStage) return true;
  const before = previous.measurements;
  const after = next.measurements;
  if (!before || !after) return before !== after;
  if (silentSource(before.kafkaLag) !== silentSource(after.kafkaLag)) return true;
  const age = Math.abs(Date.parse(after.sampledAt) - Date.parse(before.sampledAt));
  return age >= maxRefreshMillis || (age >= minRefreshMillis && differGreatly(before, after));
}

function differGreatly(before: Measurements, after: Measurements): boolean {
  // The constant keeps noise around zero from counting as a doubling.
  const hasDoubledOrHalved = (a = 0, b = 0) => Math.max(a, b) > 2 * Math.min(a, b) + 5;
  return (
    hasDoubledOrHalved(before.itemsPerSecond, after.itemsPerSecond) ||
    hasDoubledOrHalved(before.lagSeconds, after.lagSeconds) ||
    hasLagDoubledOrHalved(before.kafkaLag, after.kafkaLag, after.itemsPerSecond) ||
    Math.abs(before.queueFillPercent - after.queueFillPercent) >= 50
  );
}
