import type { Registry } from "prom-client";
import type { JetJob, JetJobStatus } from "../../api/jetjob/jet-job.ts";
import { flowStates, jobPhases } from "../../api/jetjob/status.ts";
import {
  blockedGauge,
  conditionGauge,
  createPerObjectGauges,
  type GaugeDefinition,
  oneHot,
  singleSample,
} from "../../observability/per-object-gauges.ts";

interface ItemCounts {
  readonly itemsIn: number;
  readonly itemsOut: number;
  readonly skippedRecords?: number | undefined;
  readonly lateEvents?: number | undefined;
}

/** What the controller has read from the engine and does not write to the status, or writes only now and then. */
export interface LiveJobFacts {
  /** When the last snapshot was completed, in milliseconds since the epoch. */
  readonly lastSnapshotAt?: number | undefined;
  /** The interval of the running job. A jar may set it in its own `JobConfig`, where the spec does not show it. */
  readonly snapshotIntervalMillis?: number | undefined;
  readonly flow?: ItemCounts | undefined;
}

export interface JobMetrics {
  /** Replaces the exported metrics of this job. */
  record(job: JetJob, status: JetJobStatus, live: LiveJobFacts): void;
  /** Removes all series of a deleted job. */
  forget(namespace: string, name: string): void;
}

type JobFacts = ReturnType<typeof jobFacts>;

/** The table in docs/reference/metrics.md contains the same help texts. */
const definitions: readonly GaugeDefinition<JobFacts>[] = [
  {
    name: "info",
    help: "Always 1. The label has the type of the job: `jar` or `sql`.",
    labels: ["type"],
    samples: ({ type }) => [[{ type }, 1]],
  },
  {
    name: "phase",
    help: "Phase of the JetJob: 1 for the current phase and 0 for the others.",
    labels: ["phase"],
    samples: ({ phase }) => oneHot("phase", jobPhases, phase),
  },
  conditionGauge,
  {
    name: "stalled",
    help: "Has the value 1 while the Stalled condition is True, with its reason. Absent otherwise.",
    labels: ["reason"],
    samples: ({ stalledReason }) => (stalledReason === undefined ? [] : [[{ reason: stalledReason }, 1]]),
  },
  blockedGauge,
  {
    name: "warning",
    help: "Has the value 1 for each reason in status.warnings. Absent otherwise.",
    labels: ["reason"],
    samples: ({ warnings }) => warnings.map((reason) => [{ reason }, 1]),
  },
  {
    name: "revision",
    help: "Number of the revision that runs or ran last. Absent before the first submission.",
    samples: (job) => singleSample(job.revision),
  },
  {
    name: "restarts",
    help: "Number of times that the operator has resumed the current revision after a failure.",
    samples: (job) => singleSample(job.restarts),
  },
  {
    name: "last_snapshot_timestamp_seconds",
    help: "Unix time at which the last snapshot was completed. Absent if there is none.",
    samples: (job) => singleSample(seconds(job.lastSnapshotAt)),
  },
  {
    name: "last_snapshot_bytes",
    help: "Size of the snapshot in status.lastSnapshot.",
    samples: (job) => singleSample(job.lastSnapshot?.bytes),
  },
  {
    name: "last_snapshot_duration_seconds",
    help: "Time that the snapshot in status.lastSnapshot took.",
    samples: (job) => singleSample(seconds(job.lastSnapshot?.durationMillis)),
  },
  {
    name: "snapshot_interval_seconds",
    help: "Configured time between two snapshots. Absent if it is not known.",
    samples: (job) => singleSample(job.snapshotIntervalSeconds),
  },
  {
    name: "flow",
    help: "Whether data flows: 1 for the state in status.flow and 0 for the others. Absent if it is not known.",
    labels: ["state"],
    samples: ({ flowState }) => (flowState === undefined ? [] : oneHot("state", flowStates, flowState)),
  },
  {
    name: "items_in",
    help: "Items that have left the sources since the job last started. Absent if it is not known.",
    samples: (job) => singleSample(job.itemsIn),
  },
  {
    name: "items_out",
    help: "Items that have reached the sinks since the job last started. Absent if it is not known.",
    samples: (job) => singleSample(job.itemsOut),
  },
  {
    name: "skipped_records",
    help: "Kafka records that SkipBadRecords has dropped since the job last started. Absent until it has checked a record.",
    samples: (job) => singleSample(job.skippedRecords),
  },
  {
    name: "late_events",
    help: "Late events that the job has dropped since it last started. Absent unless a stage counts them.",
    samples: (job) => singleSample(job.lateEvents),
  },
];

/**
 * Registers the `jetjob_*` metrics. The label with the cluster's name is `jetcluster`, because many Prometheus
 * installations use `cluster` for the Kubernetes cluster.
 */
export function createJobMetrics(registry: Registry): JobMetrics {
  const prefixed = definitions.map((definition) => ({ ...definition, name: `jetjob_${definition.name}` }));
  const gauges = createPerObjectGauges(registry, ["namespace", "name", "jetcluster"], prefixed);
  return { record: (job, status, live) => gauges.record(jobFacts(job, status, live)), forget: gauges.forget };
}

function jobFacts({ metadata, spec }: JetJob, status: JetJobStatus, live: LiveJobFacts) {
  const { conditions = [], blockedBy = [], lastSnapshot } = status;
  return {
    namespace: metadata.namespace,
    name: metadata.name,
    jetcluster: spec.cluster,
    type: spec.sql ? "sql" : "jar",
    phase: status.phase ?? "Pending",
    conditions: conditions.map((condition) => ({ type: condition.type, status: condition.status })),
    stalledReason: conditions.find((condition) => condition.type === "Stalled" && condition.status === "True")?.reason,
    blockedBy: blockedBy.map(({ check }) => check),
    warnings: [...new Set(status.warnings?.map(({ reason }) => reason))],
    revision: status.revision,
    restarts: status.restarts ?? 0,
    flowState: status.flow?.state,
    itemsIn: live.flow?.itemsIn,
    itemsOut: live.flow?.itemsOut,
    skippedRecords: live.flow?.skippedRecords,
    lateEvents: live.flow?.lateEvents,
    lastSnapshot,
    lastSnapshotAt: live.lastSnapshotAt ?? (lastSnapshot && Date.parse(lastSnapshot.completedAt)),
    snapshotIntervalSeconds: seconds(live.snapshotIntervalMillis) ?? spec.config?.snapshotIntervalSeconds,
  };
}

const seconds = (millis: number | undefined) => (millis === undefined ? undefined : millis / 1_000);
