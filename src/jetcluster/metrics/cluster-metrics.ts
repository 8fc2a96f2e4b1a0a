import type { Registry } from "prom-client";
import type { Sample } from "../../observability/high-cardinality-gauge.ts";
import {
  blockedGauge,
  conditionGauge,
  createPerObjectGauges,
  oneHot,
  type PerObjectGauges,
  singleSample,
} from "../../observability/per-object-gauges.ts";
import type { ClusterFacts, LoadMeasurements } from "./metric-values-from-status.ts";

export type ClusterMetrics = PerObjectGauges<ClusterFacts>;

/**
 * Defines one exported metric: its labels in addition to namespace and name, and how to compute its samples for a
 * cluster.
 */
interface MetricDefinition {
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
  readonly samples: (facts: ClusterFacts, nowMillis: number) => readonly Sample[];
}

/**
 * The values of `com.hazelcast.cluster.ClusterState`. The metric reports `Other` if members disagree or report an
 * unknown state.
 */
const clusterStates = ["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE", "IN_TRANSITION"];

/** The table in docs/reference/metrics.md contains the same help texts. */
const metricDefinitions: readonly MetricDefinition[] = [
  defineMetric("info", "Always 1. The label has the Hazelcast version.", (c) => [[{ version: c.version }, 1]], [
    "version",
  ]),
  defineMetric("members_wanted", "Replica count of the StatefulSet.", (c) => singleSample(c.desiredMembers)),
  defineMetric(
    "recommended_members",
    "Number of members that the load and the data need. Needs spec.autoscaling.",
    (c) => singleSample(c.recommendedMembers),
  ),
  defineMetric("members_ready", "Number of members whose pod is ready.", (c) => singleSample(c.membersReady)),
  defineMetric(
    "member_heap_max_bytes",
    "Maximum size of each member's heap.",
    (c) => (c.heaps ?? []).map(({ name, heapBytes }) => [{ member: name }, heapBytes]),
    ["member"],
  ),
  defineMetric(
    "member_heap_used_bytes",
    "Estimated heap use of each member, without garbage.",
    (c) => (c.heaps ?? []).map(({ name, usedBytes }) => [{ member: name }, usedBytes]),
    ["member"],
  ),
  defineMetric(
    "views",
    "Number of distinct member lists that members report: 1 is healthy, more means a split brain, and 0 means that no member responds.",
    (c) => singleSample(c.views),
  ),
  defineMetric(
    "state",
    "Hazelcast cluster state: 1 for the current state and 0 for the others. The state is Other when members disagree.",
    stateSamples,
    ["state"],
  ),
  defineMetric("quorum_base", "Cluster size that the quorum is based on.", (c) => singleSample(c.quorum?.base)),
  defineMetric(
    "quorum_needed",
    "Number of members needed for a quorum, which is more than half of the base, or the higher number that a protected job or data structure needs.",
    (c) => singleSample(c.quorum?.needed),
  ),
  defineMetric("quorum_live", "Number of data members in the largest member list.", (c) =>
    singleSample(c.quorum?.live),
  ),
  defineMetric(
    "quorum_margin",
    "Number of members that can fail before the quorum is lost (live minus needed). Negative when the quorum is lost.",
    (c) => singleSample(c.quorum && c.quorum.live - c.quorum.needed),
  ),
  defineMetric(
    "operation_age_seconds",
    "Time since the current operation started. Absent when no operation is in progress.",
    ageSamples("startedAtMillis"),
    ["operation"],
  ),
  defineMetric(
    "operation_step_age_seconds",
    "Time since the current step of the operation started.",
    ageSamples("stepStartedAtMillis"),
    ["operation"],
  ),
  defineMetric(
    "archive_progress",
    "Fraction of entries (0 to 1) processed in the current step of a save or restore: copying, reading back or restoring. Absent at other times.",
    progressSamples,
    ["step"],
  ),
  defineMetric(
    "archive_bytes",
    "Bytes of keys and values in the newest verified archive or backup. Absent if there is none.",
    (c) => singleSample(c.archive?.bytes),
  ),
  defineMetric(
    "archive_saved_timestamp_seconds",
    "Unix time at which the newest archive or backup was verified.",
    (c) => singleSample(c.archive && c.archive.verifiedAtMillis / 1_000),
  ),
  defineMetric("archive_seconds", "Time taken to copy and verify the newest archive or backup.", (c) =>
    singleSample(c.archive?.seconds),
  ),
  defineMetric(
    "backup_age_seconds",
    "Age of the data in the newest successful backup or archive, by place (`volume` or `bucket`). Absent if there is none.",
    (c, nowMillis) => c.backups.map(({ place, atMillis }) => [{ place }, Math.max(0, (nowMillis - atMillis) / 1_000)]),
    ["place"],
  ),
  defineMetric(
    "tls_expiry_timestamp_seconds",
    "Unix time at which the first of the operator's certificates for the cluster expires, unless it is renewed. Needs TLS.",
    (c) => singleSample(c.tlsExpiresAtMillis && c.tlsExpiresAtMillis / 1_000),
  ),
  defineMetric(
    "member_tls_secret_expiry_timestamp_seconds",
    "Unix time at which the certificate from `spec.tls.secretName` expires for each member, or 0 if the member has no usable one. Read every five minutes.",
    (c) =>
      [...(c.tlsReports ?? [])]
        .filter(([, { secretExpiresAt, secretProblem }]) => (secretExpiresAt ?? secretProblem) !== undefined)
        .map(([member, { secretExpiresAt = 0 }]) => [{ member }, secretExpiresAt / 1_000]),
    ["member"],
  ),
  defineMetric(
    "member_tls_refusals",
    "Connections that each member has refused since it started, except for a stop or a restore, read every five minutes. Needs TLS.",
    (c) => [...(c.tlsReports ?? [])].map(([member, { refusals }]) => [{ member }, refusals]),
    ["member"],
  ),
  defineMetric(conditionGauge.name, conditionGauge.help, conditionGauge.samples, conditionGauge.labels),
  defineMetric(
    "state_lost",
    "Has the value 1 from a `certain` or `possible` loss of jobs or data until you acknowledge it. Absent otherwise.",
    (c) => (c.loss ? [[{ certainty: c.loss }, 1]] : []),
    ["certainty"],
  ),
  defineMetric(
    "not_kept",
    "Number of jobs and data structures that a stop would lose, by kind. Excludes those that match losslessRestart.mayLose.",
    (c) => Object.entries(c.notKept).map(([kind, n]) => [{ kind }, n]),
    ["kind"],
  ),
  defineMetric(blockedGauge.name, blockedGauge.help, blockedGauge.samples, blockedGauge.labels),
  defineMetric(
    "jobs",
    "Number of active streaming jobs by status, counting at most 100 per cluster. VANISHED means that a job disappeared without ending.",
    (c) => Object.entries(c.jobs).map(([status, n]) => [{ status }, n]),
    ["status"],
  ),
  defineMetric(
    "job_snapshots",
    "Number of jobs with large state, by snapshot completeness: Complete, Incomplete or Unchecked.",
    (c) => Object.entries(c.snapshots).map(([state, n]) => [{ state }, n]),
    ["state"],
  ),
  defineMetric(
    "job_snapshot_entries",
    "Number of snapshot entries emitted and stored. Exported only for jobs with incomplete snapshots.",
    snapshotEntrySamples,
    ["job", "kind"],
  ),
  defineMetric(
    "job_items_per_second",
    "Rate at which items leave the job's sources, averaged over about 45 seconds. Needs spec.monitoring.loadSignals.",
    loadSamples(({ itemsPerSecond }) => itemsPerSecond),
    ["job"],
  ),
  defineMetric(
    "job_queue_fill_ratio",
    "How full the input queues of the job's fullest processor are, from 0 to 1. Needs spec.monitoring.loadSignals.",
    loadSamples(({ queueFill }) => queueFill),
    ["job"],
  ),
  defineMetric(
    "job_watermark_lag_seconds",
    "How far the job's slowest watermark is behind the clock. Absent if the job is idle or has no watermark. Needs spec.monitoring.loadSignals.",
    loadSamples(({ lagMillis }) => lagMillis && lagMillis / 1_000),
    ["job"],
  ),
  defineMetric(
    "job_late_events",
    "Late events that the job has dropped since it last started. Absent unless a stage counts them. Needs spec.monitoring.loadSignals.",
    loadSamples(({ lateEvents }) => lateEvents),
    ["job"],
  ),
  defineMetric(
    "job_kafka_lag_records",
    "Records that a Kafka source has yet to fetch. Absent if its brokers do not answer. Needs spec.monitoring.loadSignals.",
    ({ load }) =>
      load.flatMap(({ job, measurements }) =>
        (measurements?.kafkaLag ?? []).flatMap(({ source, records }): Sample[] =>
          records === undefined ? [] : [[{ job, source }, records]],
        ),
      ),
    ["job", "source"],
  ),
  defineMetric(
    "job_falling_behind",
    "Has the value 1 for each job that is falling behind its input, with its slow stage. Needs spec.monitoring.loadSignals.",
    (c) =>
      c.load.flatMap(({ job, behindAt }): Sample[] => (behindAt === undefined ? [] : [[{ job, stage: behindAt }, 1]])),
    ["job", "stage"],
  ),
];

/**
 * Registers the `jetcluster_*` metrics, which have the labels namespace and name.
 * @param now Returns milliseconds since the epoch. It is used to compute ages.
 */
export function createClusterMetrics(registry: Registry, now: () => number): ClusterMetrics {
  const definitions = metricDefinitions.map((definition) => ({
    ...definition,
    samples: (facts: ClusterFacts) => definition.samples(facts, now()),
  }));
  return createPerObjectGauges(registry, ["namespace", "name"], definitions);
}

function defineMetric(
  name: string,
  help: string,
  samples: MetricDefinition["samples"],
  labels: readonly string[] = [],
): MetricDefinition {
  return { name: `jetcluster_${name}`, help, labels, samples };
}

function stateSamples({ clusterState }: ClusterFacts): readonly Sample[] {
  if (clusterState === undefined) return [];
  return oneHot("state", [...clusterStates, "Other"], clusterStates.includes(clusterState) ? clusterState : "Other");
}

function ageSamples(since: "startedAtMillis" | "stepStartedAtMillis"): MetricDefinition["samples"] {
  return ({ operation }, nowMillis) =>
    operation ? [[{ operation: operation.kind }, Math.max(0, (nowMillis - operation[since]) / 1_000)]] : [];
}

function progressSamples({ progress }: ClusterFacts): readonly Sample[] {
  if (!progress) return [];
  const { step, entries: done, entriesTotal } = progress;
  return [[{ step }, entriesTotal === 0 ? 1 : Math.min(1, done / entriesTotal)]];
}

function loadSamples(select: (measurements: LoadMeasurements) => number | undefined): MetricDefinition["samples"] {
  return ({ load }) =>
    load.flatMap(({ job, measurements }): Sample[] => {
      const value = measurements && select(measurements);
      return value === undefined ? [] : [[{ job }, value]];
    });
}

function snapshotEntrySamples({ incomplete }: ClusterFacts): readonly Sample[] {
  return incomplete.flatMap(({ job, emitted, stored }): Sample[] => [
    [{ job, kind: "emitted" }, emitted],
    [{ job, kind: "stored" }, stored],
  ]);
}
