import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { hasNotice } from "../../api/reasons/cluster-notices.ts";
import type { TlsReport } from "../../hazelcast/agent/tls-report.ts";
import type { SourceLag } from "../../hazelcast/kafka/kafka-lag.ts";

/** The data from which the metrics of one JetCluster are computed. The controller records it after each reconcile. */
export interface ClusterFacts {
  readonly namespace: string;
  readonly name: string;
  readonly version: string;
  /** The replica count of the StatefulSet. */
  readonly desiredMembers: number;
  readonly recommendedMembers?: number | undefined;
  readonly membersReady: number;
  /**
   * The number of distinct member lists that members report. It is 1 in a healthy cluster, and 0 if no member
   * responded.
   */
  readonly views: number;
  readonly clusterState: string | undefined;
  readonly quorum: { readonly base: number; readonly needed: number; readonly live: number } | undefined;
  readonly operation:
    | { readonly kind: string; readonly startedAtMillis: number; readonly stepStartedAtMillis: number }
    | undefined;
  /** The progress of a running save or restore. */
  readonly progress: { readonly step: string; readonly entries: number; readonly entriesTotal: number } | undefined;
  /** The newest verified archive or backup. */
  readonly archive:
    | { readonly bytes: number; readonly verifiedAtMillis: number; readonly seconds: number | undefined }
    | undefined;
  /**
   * For each location, the time of the data in the newest successful backup or archive, in milliseconds since the
   * epoch.
   */
  readonly backups: readonly { readonly place: "volume" | "bucket"; readonly atMillis: number }[];
  readonly conditions: readonly { readonly type: string; readonly status: "True" | "False" | "Unknown" }[];
  /** The number of items of each kind that a stop would lose, excluding those that `mayLose` lists. */
  readonly notKept: Readonly<Record<string, number>>;
  /** Set while a loss of state has not been acknowledged. */
  readonly loss?: "certain" | "possible";
  /** Undefined unless the members run and have been measured. */
  readonly heaps?: NonNullable<JetClusterStatus["memory"]>["members"] | undefined;
  readonly tlsExpiresAtMillis?: number;
  /** By pod. They are not in the status, which would otherwise change with every refusal. */
  readonly tlsReports?:
    | ReadonlyMap<string, Pick<TlsReport, "refusals" | "secretExpiresAt" | "secretProblem">>
    | undefined;
  readonly blockedBy: readonly string[];
  readonly jobs: Readonly<Record<string, number>>;
  /** The number of jobs with large state, by snapshot completeness. */
  readonly snapshots: Readonly<Record<string, number>>;
  /** The jobs whose snapshots are incomplete. */
  readonly incomplete: readonly IncompleteSnapshot[];
  /** Empty unless the cluster has load signals. */
  readonly load: readonly JobLoadFacts[];
}

/** The measurements of a job's newest sample. Those in the status are rounded and can be minutes old. */
export interface LoadMeasurements {
  readonly itemsPerSecond: number | undefined;
  readonly queueFill: number;
  readonly lagMillis: number | undefined;
  readonly lateEvents?: number | undefined;
  readonly kafkaLag?: readonly SourceLag[] | undefined;
}

interface JobLoadFacts {
  /** The job's name, or its ID if it has no name. */
  readonly job: string;
  readonly measurements: LoadMeasurements | undefined;
  /** The slow stage of a job that is falling behind. */
  readonly behindAt: string | undefined;
}

type MeasurementsByJobId = (id: string) => LoadMeasurements | undefined;

type JobStatus = NonNullable<JetClusterStatus["jobs"]>[number];

interface IncompleteSnapshot {
  /** The job's name, or its ID if it has no name. */
  readonly job: string;
  readonly emitted: number;
  readonly stored: number;
}

/** Extracts the data for metrics from a status. */
export function clusterFacts(
  { metadata }: JetCluster,
  status: JetClusterStatus,
  measurementsOf: MeasurementsByJobId = () => undefined,
): ClusterFacts {
  const { operation, archive } = status;
  return {
    namespace: metadata.namespace,
    name: metadata.name,
    version: status.version ?? "",
    desiredMembers: status.replicas ?? 0,
    recommendedMembers: status.autoscaling?.recommendedMembers,
    membersReady: status.readyMembers ?? 0,
    views: status.views?.length ?? (status.members?.some((member) => member.uuid !== undefined) ? 1 : 0),
    clusterState: status.clusterState,
    quorum: status.quorum,
    operation: operation && {
      kind: operation.kind,
      startedAtMillis: Date.parse(operation.startedAt),
      stepStartedAtMillis: Date.parse(operation.stepStartedAt ?? operation.startedAt),
    },
    progress: operation?.progress,
    archive: archive && {
      bytes: archive.bytes,
      verifiedAtMillis: Date.parse(archive.verifiedAt),
      seconds: archive.seconds,
    },
    backups: latestBackupTimes(status),
    conditions: (status.conditions ?? []).map(({ type, status: conditionStatus }) => ({
      type,
      status: conditionStatus,
    })),
    notKept: countBy((status.notKept ?? []).map(({ kind }) => kind)),
    ...lossCertainty(status),
    heaps: status.replicas ? status.memory?.members : undefined,
    ...(status.tls?.expiresAt !== undefined && { tlsExpiresAtMillis: Date.parse(status.tls.expiresAt) }),
    blockedBy: (status.blockedBy ?? []).map(({ check }) => check),
    jobs: countBy((status.jobs ?? []).map((job) => job.status)),
    snapshots: countBy((status.jobs ?? []).flatMap(({ snapshot }) => snapshot?.state ?? [])),
    incomplete: (status.jobs ?? []).flatMap(incompleteSnapshot),
    load: jobLoads(status, measurementsOf),
  };
}

function jobLoads({ load, jobs }: JetClusterStatus, measurementsOf: MeasurementsByJobId): JobLoadFacts[] {
  return (load?.jobs ?? []).map(({ id, state, slowStage }) => ({
    job: jobs?.find((job) => job.id === id)?.name ?? id,
    measurements: measurementsOf(id),
    behindAt: state === "FallingBehind" ? (slowStage ?? "") : undefined,
  }));
}

/** StateLost is also Unknown while members are merely unreachable, which is not a loss. */
function lossCertainty(status: JetClusterStatus): Pick<ClusterFacts, "loss"> {
  const lost = status.conditions?.find(({ type }) => type === "StateLost");
  if (lost?.status === "True") return { loss: "certain" };
  return lost?.reason === "StatePartlyLost" || hasNotice({ status }, "Split") ? { loss: "possible" } : {};
}

function latestBackupTimes({ archive, backupInBucket }: JetClusterStatus): ClusterFacts["backups"] {
  const times = [
    ["volume", archive?.copiedSince ?? archive?.verifiedAt],
    ["bucket", backupInBucket?.copiedSince],
  ] as const;
  return times.flatMap(([place, at]) => (at === undefined ? [] : [{ place, atMillis: Date.parse(at) }]));
}

function incompleteSnapshot({ id, name, snapshot }: JobStatus): IncompleteSnapshot[] {
  const { emitted, stored } = snapshot ?? {};
  return emitted === undefined || stored === undefined ? [] : [{ job: name ?? id, emitted, stored }];
}

function countBy(values: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const value of values) counts[value] = (counts[value] ?? 0) + 1;
  return counts;
}
