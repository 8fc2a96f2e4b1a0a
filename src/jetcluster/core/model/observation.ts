import type { SerializationSettings } from "../../../api/jetcluster/engine-keys/saved-state-compatibility.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { MapStores } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import type { IpFamily } from "../../../api/jetcluster/spec/network-service-and-metrics.ts";
import type { DeclaredNames } from "../../../hazelcast/data-structure-config.ts";
import type { LedgerReading } from "../ledger/ledger-annotation.ts";
import type { ClaimRecord } from "../ledger/pvc-recovery-annotation.ts";
import type { ProgressFacts } from "./archive/archive-job-progress.ts";
import type { ArchiveFacts } from "./archive/archive-pvc-and-job-types.ts";
import type { StateSizeFacts } from "./archive/state-size-types.ts";
import type { JetJobsFacts } from "./jobs/jet-job-facts.ts";
import type { LoadFacts } from "./load/load-history.ts";
import type { Millis } from "./millis.ts";
import type { Engine } from "./spec/engine-capabilities.ts";

/**
 * Everything that one reconcile observed, including the time. Decisions may depend on nothing else. It is plain data,
 * so that tests and the simulation can construct it.
 */
export interface Observation {
  readonly now: Millis;
  readonly cluster: JetCluster;
  readonly engine: Engine;
  readonly statefulSet: StatefulSetFacts | undefined;
  readonly pods: readonly PodFacts[];
  /** Pods of a previous StatefulSet. They do not count as members, but they block new pods of the same name. */
  readonly earlierPods: readonly PreviousPod[];
  readonly claims: readonly ClaimFacts[];
  /** Undefined unless the cluster saves its state to an archive when it stops, or is stopped and did so. */
  readonly archive: ArchiveFacts | undefined;
  /** The progress of the Job that saves or restores. Undefined if no such Job is running. */
  readonly archiveProgress: ProgressFacts | undefined;
  /**
   * How much a stop would save to the archive. It is queried rarely. Undefined before the first query, or if it is not
   * needed.
   */
  readonly stateSize: StateSizeFacts | undefined;
  /** The recent load of the jobs. Undefined without `spec.monitoring.loadSignals`. Only the status uses it. */
  readonly load?: LoadFacts | undefined;
  /** One entry for each pod that has an address, polled in this reconcile or a few seconds ago. */
  readonly members: readonly MemberFacts[];
  /** The engine's job list. Undefined if it was not queried in this reconcile. */
  readonly jobs: JobsFacts | undefined;
  /**
   * The minority sides of a network split, if the user wants their jobs suspended (`splitBrain.minority: SuspendJobs`).
   */
  readonly sides: readonly SplitSideFacts[];
  /** The JetJobs that name this cluster. Undefined if the cluster does not allow JetJobs. */
  readonly jetJobs?: JetJobsFacts | undefined;
  /** The PodDisruptionBudget, and whether the disruption controller has observed it. */
  readonly budget: BudgetFacts | undefined;
  /** The per-member Services from which pods get their public addresses. Absent in a forecast. */
  readonly placement?: { readonly services: readonly MemberService[] };
  /** The IP families that Kubernetes assigns to Services. Undefined if the client Service does not reveal them. */
  readonly serviceFamilies?: readonly string[] | undefined;
  /**
   * When this operator process first saw that the JetCluster is being deleted. Undefined if it is not being deleted.
   */
  readonly deletionSeenAt: Millis | undefined;
  /** True if the namespace is being deleted, so nothing can be created in it. */
  readonly namespaceTerminating: boolean;
  /** Objects (`Kind/name`) that have the name of a child but are not controlled by this JetCluster. */
  readonly nameConflicts: readonly string[];
  /** The writes that the API server rejected, and the commands that the engine rejected, on their last attempt. */
  readonly rejectedRequests: readonly RejectedRequest[];
  /** Warning events about pods and PVCs that have been unavailable for a long time. Empty in steady state. */
  readonly warningEvents: readonly WarningEvent[];
  /**
   * The PVCs whose events show that they are provisioned when the first pod uses them. Only unbound PVCs are checked.
   */
  readonly claimsAwaitingPod: readonly string[];
  /** The hash of the part of the spec that determines the pods, as computed by this operator version. */
  readonly specHash: string;
  /** The hash of the settings that all members must share. A change of it cannot be applied by a rolling update. */
  readonly restartHash: string;
  /**
   * The engine configuration keys that all members must share and whose value in the spec differs from the running one.
   */
  readonly sharedChanges: readonly SharedSettingChange[];
  /** The serialization settings of the running members, if known, and those that the spec would give them. */
  readonly savedWith: { readonly running: SerializationSettings | undefined; readonly desired: SerializationSettings };
  /**
   * The configuration that the running members have read, and the one that the spec gives them. Undefined if unknown.
   */
  readonly config?: { readonly running: ConfigFacts | undefined; readonly desired: ConfigFacts | undefined };
  /** The hash of the pod template that this operator version would write. */
  readonly templateHash: string;
}

export interface ConfigFacts {
  readonly declared: DeclaredNames;
  /** User code deployment is enabled, so the members may use classes that they lose when they stop. */
  readonly loadsClientClasses: boolean;
  /** The split-brain protection of data structures that needs the most members. */
  readonly protection?: StructureProtection;
}

export interface StructureProtection {
  readonly name: string;
  readonly minimum: number;
}

export interface SharedSettingChange {
  /** The key as it appears in the spec, such as `hazelcast.serialization.enable-compression`. */
  readonly key: string;
  /** False if members with the new value could not read what was saved with the old one. */
  readonly keepsState: boolean;
  /** True if the members run with a user-defined value that the spec removes or replaces. */
  readonly replaces: boolean;
}

export interface RejectedRequest {
  /** `Kind/name`. */
  readonly object: string;
  /** The kind of the rejected effect. Absent for a child object that is applied regardless of the plan. */
  readonly effect?: string;
  /** The error message of the API server or the engine. */
  readonly message: string;
}

export interface WarningEvent {
  /** `Kind/name`. */
  readonly object: string;
  /** The UID of a pod that exists but does not start. Absent if the pod has not been created. */
  readonly uid?: string;
  /** The event's reason and message. */
  readonly message: string;
}

export interface StatefulSetFacts {
  readonly uid: string;
  readonly replicas: number;
  readonly deleting: boolean;
  readonly ledger: LedgerReading;
  /** The unparsed ledger annotation, for the `test` operation of the next patch. */
  readonly ledgerText: string | undefined;
  readonly specHash: string | undefined;
  readonly restartHash: string | undefined;
  /** The IP family of the members that the template creates. */
  readonly ipFamily?: IpFamily;
  /** The Hazelcast cluster name that the members use. */
  readonly clusterName: string | undefined;
  /** The map stores in the members' configuration. */
  readonly mapStores: MapStores | undefined;
  readonly templateHash: string | undefined;
}

export interface BudgetFacts {
  readonly maxUnavailable: number;
  /**
   * True if the disruption controller has observed this generation of the budget, so evictions are checked against it.
   */
  readonly observedByController: boolean;
}

export interface PodFacts {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  readonly address: string | undefined;
  /** The IP families of all the pod's addresses. Undefined while it has none. */
  readonly ipFamilies?: readonly IpFamily[] | undefined;
  readonly ready: boolean;
  readonly terminating: boolean;
  /** The end of a terminating pod's grace period. */
  readonly deletionDeadline: Millis | undefined;
  /** The address of the pod's node. Undefined until the pod is scheduled. */
  readonly node: string | undefined;
  /** True if the node has stopped reporting, so it is unknown whether the pod still runs. */
  readonly nodeLost: boolean;
  /** True if the member does not run, because the kubelet is backing off before a restart or cannot pull the image. */
  readonly down: boolean;
  readonly createdAt: Millis;
  /** When the member's process started. Undefined while it is not running. */
  readonly startedAt: Millis | undefined;
  readonly templateHash: string | undefined;
  /** Why the pod does not run, as reported by the scheduler or the kubelet. */
  readonly waitingReason: string | undefined;
  /**
   * True if the member's container has a memory limit that comes from a LimitRange or another admission plugin instead
   * of the spec.
   */
  readonly limitedElsewhere: boolean;
  /** The last termination of the member's container. Undefined if it has never terminated. */
  readonly ended: ContainerTermination | undefined;
  /** An init container or sidecar that prevents the pod from becoming ready. */
  readonly otherContainer?: OtherContainer | undefined;
  /** True if the member's container is ready, but a sidecar or a readiness gate is not. */
  readonly readyButForSidecar?: boolean;
  /** The names in `config.secrets` whose values have changed since the member started. */
  readonly changedSecrets?: readonly string[] | undefined;
  readonly place?: PodPlacement;
}

export interface OtherContainer {
  readonly name: string;
  /** Undefined if the container is running and has not failed. */
  readonly failure: string | undefined;
}

export type Placement = "zone" | "public-address";

/** The zone and public address that have been assigned to the pod. */
export interface PodPlacement extends Readonly<Record<Placement, string | undefined>> {
  readonly nodeName: string | undefined;
  /** The values that the member waits for before it starts. */
  readonly uses: readonly Placement[];
}

/** The Service through which clients outside Kubernetes reach one member. */
export interface MemberService {
  readonly name: string;
  readonly ordinal: number;
  readonly type: string | undefined;
  /**
   * The external address. Without a host, the port is on the member's node. Undefined while the load balancer has no
   * address.
   */
  readonly externalAddress: { readonly host?: string; readonly port: number } | undefined;
}

/** A container termination, as the kubelet recorded it in the pod's status. */
export interface ContainerTermination {
  /** Such as `OOMKilled`, `Error` or `Completed`. */
  readonly reason: string | undefined;
  readonly exitCode: number;
  /** The cause, extracted from the termination message if the kubelet kept one. */
  readonly terminationMessage: string | undefined;
  /** True if the container has been ready since, so any current problem has another cause. */
  readonly recovered: boolean;
}

/** Only the facts about the pod's termination. Its member is neither polled nor counted. */
export type PreviousPod = Pick<PodFacts, "name" | "ordinal" | "deletionDeadline" | "nodeLost">;

export interface ClaimFacts {
  readonly name: string;
  readonly uid: string;
  readonly ordinal: number;
  readonly bound: boolean;
  /**
   * True if the PVC was created from a snapshot or another volume, so it will have data even if it is not bound yet.
   */
  readonly restored: boolean;
  readonly deleting: boolean;
  /** The requested storage, as a Kubernetes quantity. */
  readonly requested: string | undefined;
  readonly stamp: ClaimRecord | undefined;
  /** True if an owner reference makes the garbage collector delete the PVC with the JetCluster. */
  readonly deletedWithCluster: boolean;
}

export type ClusterState = "ACTIVE" | "NO_MIGRATION" | "FROZEN" | "PASSIVE" | "IN_TRANSITION";

export interface SeenMember {
  readonly uuid: string;
  readonly address: string;
}

/**
 * One member's response, or the reason why it did not respond. A member that does not respond is never assumed to be
 * dead.
 */
export type MemberFacts = { readonly pod: string; readonly podUid: string } & (
  | { readonly known: false; readonly reason: string }
  | {
      readonly known: true;
      readonly uuid: string;
      /** The member's own view, in join order. The first entry is the master. */
      readonly view: readonly SeenMember[];
      /** Whether the member reports that it has joined. Undefined before 5.2, where the engine does not report it. */
      readonly reportsJoined: boolean | undefined;
      readonly nodeState: string;
      readonly clusterState: ClusterState;
      readonly safe: boolean;
      readonly migrations: number;
    }
);

export type KnownMember = Extract<MemberFacts, { known: true }>;

type JobStatus =
  | "NOT_RUNNING"
  | "STARTING"
  | "RUNNING"
  | "SUSPENDED"
  | "SUSPENDED_EXPORTING_SNAPSHOT"
  | "COMPLETING"
  | "FAILED"
  | "COMPLETED"
  /** A status that this operator does not recognize. The operator leaves such a job alone. */
  | "UNKNOWN";

/**
 * Whether a job's recent snapshots are complete. The engine can silently lose entries of large snapshots. `emitted` and
 * `stored` count entries over all compared snapshots. `chunks` is the number of chunks in the last snapshot.
 */
export type SnapshotCompleteness =
  /** The job has no state or no snapshot yet, or the snapshot is too small to lose entries. */
  | { readonly kind: "Small"; readonly chunks: number }
  | { readonly kind: "Complete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  | { readonly kind: "Incomplete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  /** The snapshot is large, and its emitted and stored entries have not been compared yet or cannot be compared. */
  | { readonly kind: "Unchecked"; readonly chunks: number; readonly why: string; readonly since: Millis };

export interface JobFacts {
  readonly id: string;
  readonly name: string | undefined;
  readonly status: JobStatus;
  /** Whether the job has split-brain protection. Undefined if its configuration could not be read. */
  readonly protected: boolean | undefined;
  /**
   * The number of members that the engine requires to start the job. The engine only ever raises it. It is 0 for an
   * unprotected job.
   */
  readonly quorum: number | undefined;
  /**
   * False for a job without a processing guarantee. It has no snapshots, and therefore no state that an operation could
   * lose.
   */
  readonly keepsState: boolean | undefined;
  /**
   * The engine's reason for the suspension. It is empty both after a user's request and after a job without
   * auto-scaling lost a member, because the engine does not distinguish the two (observed on real engines). See
   * src/jetcluster/core/model/jobs/infer-suspension-cause.ts.
   */
  readonly suspension: string | undefined;
  /**
   * The engine's reason for the failure. Undefined if the job has not failed, and before 5.2, where the engine does not
   * report it.
   */
  readonly failure: string | undefined;
  /** The CREATE JOB statement of an SQL job. */
  readonly statement?: string;
  /** False if the engine does not restart the job automatically after it loses a member or the master. */
  readonly autoScaling: boolean | undefined;
  /** Milliseconds between two snapshots. */
  readonly snapshotInterval: Millis | undefined;
  readonly snapshot: SnapshotFacts | undefined;
  /** The submission time, by the clock of the member that received the job. */
  readonly submittedAt: Millis;
  /**
   * When the job's execution record last changed, by the master's clock. For a suspended job this is the time of the
   * suspension, and for a starting job the time when the start began. It is undefined for a job whose execution record
   * was never written (`JobRepository.writeJobExecutionRecord`).
   */
  readonly recordedAt: Millis | undefined;
  /**
   * For a job that is neither running nor suspended: how long the operator has seen it in transition, and how long it
   * has made no progress. These are durations, because they are measured with a different clock than the observation's.
   */
  readonly transition?: { readonly forMillis: Millis; readonly idleMillis: Millis } | undefined;
  /**
   * The job's snapshot when it was last seen neither suspended nor being suspended. Undefined if this operator process
   * has never seen the job in such a state.
   */
  readonly lastActive: { readonly snapshot: SnapshotFacts | undefined } | undefined;
  /** Whether the job's snapshots contain all its state. */
  readonly completeness: SnapshotCompleteness;
}

/** The last completed snapshot. The times are by the clock of the member that was master then. */
export interface SnapshotFacts {
  readonly id: number;
  readonly startedAt: Millis;
  readonly endedAt: Millis;
}

/** The job list of one side of a network split. */
export interface SplitSideFacts {
  /** The UUIDs of the members on this side. */
  readonly members: readonly string[];
  readonly jobs: JobsFacts;
}

/**
 * The unfinished jobs from a single job list. A single list can show that earlier knowledge about the jobs is outdated,
 * but the jobs count as known only after a second list confirms it.
 */
export interface UnconfirmedJobs {
  readonly clusterId: string | undefined;
  readonly jobs: readonly Pick<JobFacts, "id" | "status">[];
}

/**
 * The job list is known only after two matching lists have come from the same cluster and master, because a single
 * empty list proves nothing. `unconfirmed` holds the first list while the second is pending.
 */
export type JobsFacts =
  | {
      readonly known: false;
      readonly reason: string;
      /**
       * True if the members respond but cannot read their data, because it was written with other serialization
       * settings.
       */
      readonly otherSerialization?: boolean;
      readonly unconfirmed?: UnconfirmedJobs;
    }
  | { readonly known: true; readonly clusterId: string | undefined; readonly jobs: readonly JobFacts[] };

/** Returns the time of the observation in the timestamp format of the API. */
export function observationTime(observation: Observation): string {
  return new Date(observation.now).toISOString();
}
