import type { BlockedBy } from "../../../api/common/shared-status-schemas.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import type { HelperTask } from "../../../api/jetjob/labels-annotations-and-names.ts";
import type { SinkRetry, SnapshotDelay } from "../../../hazelcast/blocked-jobs.ts";
import type { ImportedCopy } from "../../../hazelcast/imported-copy.ts";
import type { JobFlow } from "../../../hazelcast/job-flow.ts";
import type { KafkaReport } from "../../../hazelcast/kafka/kafka-records.ts";
import type { RestartRisk, StateShape } from "../../../hazelcast/state-shape.ts";
import type { ClusterForJobs } from "../../../jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { JobStampReading } from "../ledger/job-stamp.ts";
import type { JobLedgerReading } from "../ledger/ledger.ts";
import type { LauncherResult } from "./launcher-result.ts";

/** Everything that one reconcile of a JetJob observed. It is plain data, and decisions may depend on nothing else. */
export interface JobObservation {
  readonly now: Millis;
  readonly jetJob: JetJob;
  readonly ledger: JobLedgerReading;
  /** A ConfigMap of this JetJob that has no owner, as after a backup tool has recreated both. */
  readonly unownedConfigMap?: string | undefined;
  /** Undefined if the JetCluster does not exist. */
  readonly cluster: ClusterFacts | undefined;
  readonly engine: EngineFacts;
  /** Set while a rollout needs the volume of `spec.startFrom.copy.cluster`, and cannot have it. */
  readonly sourceVolume?: SourceVolume | undefined;
  /** The item counts of the ledger's job, if it is running. Only the status uses them. */
  readonly flow?: FlowFacts | undefined;
  /** The helper Jobs. They are read before `engine`, so the report of a helper that has succeeded is never missed. */
  readonly helpers: readonly HelperFacts[];
  /** The engine's rejection of the last submission, if this process sent it. */
  readonly refusal: Refusal | undefined;
  /** The writes and engine commands that were rejected on their last attempt. */
  readonly rejectedRequests: readonly { readonly object: string; readonly message: string }[];
}

/** `InUse` means that the source has an archive pod, and `Wanted` that this pod does not start. */
export type SourceVolume = "NoCluster" | "NotAllowed" | "NoVolume" | "InUse" | "Wanted";

/** `Pending` means that sampling has only just begun. */
export type FlowFacts = JobFlow | "Pending" | "Unavailable";

interface Refusal {
  readonly marker: string;
  readonly message: string;
  /** Set if the name was taken, which says nothing about the program. */
  readonly wasNameTaken?: boolean;
}

export interface ClusterFacts extends ClusterForJobs {
  readonly allowsJetJobs: boolean;
  /** The UID of the JetCluster. */
  readonly uid?: string | undefined;
  /** When the older of the JetCluster and its archive PVC was created. Absent if a copy was restored into it. */
  readonly emptyAt?: Millis | undefined;
  readonly refusesUploads?: boolean;
  /** The addresses of the pods whose member has crashed and has not been ready since. */
  readonly crashedMembers?: readonly string[];
  /** Set if the spec asks for a running cluster. The blocker comes from the status, so only messages may use it. */
  readonly requestedStart?: { readonly blockedBy: BlockedBy | undefined } | undefined;
  /** How long the member list must be unchanged before a job is resumed. */
  readonly settleMillis: Millis;
  /** Whether the operator knows its own image, which the pod that copies a snapshot runs. */
  readonly hasOperatorImage: boolean;
  /** The number of the cluster's JetJobs that are older than this one. */
  readonly olderJetJobs: number;
  /** Another JetJob that has the first claim to this one's job name. */
  readonly nameHolder?: string;
  /** The IDs of the jobs with large state whose snapshots are not known to be complete. */
  readonly doubtfulSnapshots: Readonly<Record<string, "Incomplete" | "Unchecked">>;
  /** The Job of the backup that a request for the lock waits for. It comes from the status, so only messages may use it. */
  readonly backupBeforeLock?: string | undefined;
  /** Set while backups fail because the snapshot of some job lacks entries. */
  readonly backupFoundDamage?: boolean;
  /** It comes from the status, so only messages may use it. */
  readonly lacksJobClassesPatch?: boolean;
  /** It comes from the status, and decides only which findings apply and whether a seek is refused. */
  readonly lacksKafkaPatch?: boolean;
  /** They come from the status. A version is 0 if the agent is off, and undefined until the member has reported it. */
  readonly agents?: readonly { readonly pod: string; readonly version: number | undefined }[] | undefined;
  /** Absent if the members' heap use is unknown. */
  readonly memory?:
    | { readonly members: readonly MemberHeap[]; readonly backupCount: number; readonly heapPercent: number }
    | undefined;
}

export interface MemberHeap {
  readonly name: string;
  readonly heapBytes: number;
  /** An estimate that leaves out garbage. */
  readonly usedBytes: number;
}

export type EngineFacts = { readonly known: false; readonly reason: string } | KnownEngine;

/** What a member on the majority side reported. */
export interface KnownEngine {
  readonly known: true;
  readonly clusterId: string;
  /**
   * Why the operator must not act on these facts: a member is missing, the cluster is not safe, or the job list is
   * unconfirmed. A job that is listed is still real, but the absence of a job proves nothing.
   */
  readonly problem: string | undefined;
  /** Whether the list comes from a majority of the cluster that the ledger names. */
  readonly isMajority?: boolean;
  /** Since when this process has seen the same members without interruption. */
  readonly stableSince: Millis;
  /** The jobs that have the JetJob's name, including ended ones. At most one of them has not ended. */
  readonly jobs: readonly EngineJob[];
  /** The names of the exported snapshots. Undefined if they were not needed. They are always read before an effect. */
  readonly snapshots: readonly string[] | undefined;
  /** The stamp under the JetJob's name. It is read only if it may know more than the ledger. */
  readonly stamp?: JobStampReading | undefined;
  /** The reports of the rollout's current helpers. Like `snapshots`, they may be omitted unless an effect follows. */
  readonly preparation: Preparation | undefined;
  readonly copy: CopyProgress | undefined;
  readonly imported?: { readonly members: readonly string[]; readonly copy: ImportedCopy } | undefined;
  /** The vertices with state in the snapshot that `snapshotToCheck` names. */
  readonly statefulVertices: readonly string[];
  /** Set if that snapshot lacks entries, so that its vertices are unknown. Without a rollout, it is about the suspended job's. */
  readonly isSnapshotIncomplete?: boolean;
  /** Set if the last job has ended, but the master has not freed its name yet. It is read only before an effect. */
  readonly isNameTaken?: boolean;
}

export interface EngineJob {
  readonly id: string;
  /** RUNNING, SUSPENDED, COMPLETED, FAILED, or one of the engine's transitional statuses. */
  readonly status: string;
  readonly marker: string | undefined;
  readonly submittedAt: Millis;
  readonly endedAt: Millis | undefined;
  readonly wasCanceled: boolean;
  readonly snapshotDelay?: SnapshotDelay | undefined;
  /** The error with which the job ended, or after which the engine suspended it. */
  readonly error: string | undefined;
  /** Undefined for a job that has ended. */
  readonly details: JobDetails | undefined;
}

export interface JobDetails {
  readonly takesSnapshots: boolean;
  readonly snapshotIntervalMillis: Millis;
  /** Only the status uses them. A forecast does not know them. */
  readonly settings?: { readonly guarantee: Preparation["guarantee"]; readonly splitBrainProtection: boolean };
  /** The job's last complete snapshot. It is read after the status, so for a SUSPENDED job it is the final one. */
  readonly snapshot: JobSnapshot | undefined;
  /** When the execution record last changed, by the master's clock. */
  readonly recordedAt: Millis;
  /** Whether a snapshot was begun after the last complete one. */
  readonly hasUnfinishedSnapshot?: boolean;
  /** Set if the job executes, but its snapshots are overdue. It has completed none since this time. */
  readonly snapshotsOverdueSince?: Millis | undefined;
  /** Undefined if it could not be read. */
  readonly kafka?: KafkaReport | undefined;
  /** Set only while the job executes. */
  readonly retry?: SinkRetry | undefined;
}

interface JobSnapshot {
  readonly id: number;
  readonly dataMapIndex: number;
  readonly stats: { readonly startedAt: Millis; readonly endedAt: Millis; readonly bytes: number } | undefined;
}

export interface Preparation {
  readonly shape?: StateShape | undefined;
  readonly initialSnapshot?: true | undefined;
  readonly jobId?: string | undefined;
  readonly vertices: readonly string[];
  readonly guarantee: "NONE" | "AT_LEAST_ONCE" | "EXACTLY_ONCE";
  readonly snapshotIntervalMillis: Millis;
  readonly risks?: readonly RestartRisk[] | undefined;
  readonly startRisks?: readonly RestartRisk[] | undefined;
  readonly compactClasses?: readonly string[] | undefined;
  readonly xaSink?: true | undefined;
  readonly jarSha256?: string | undefined;
  readonly mainEndedAt?: string | undefined;
  readonly mainClass?: string | undefined;
  readonly packages?: readonly string[] | undefined;
  /** The Kafka sources of a JAR that begin at the end of a partition for which they have no offset. */
  readonly skippingSources?: readonly string[] | undefined;
  readonly sqlState?: readonly ("KeyedWindow" | "UnkeyedWindow" | "Join")[] | undefined;
}

type CopyProgress = { readonly kind: "Connected" } | { readonly kind: "Copied"; readonly snapshotId: number };

/** A Kubernetes Job that prepares a revision, copies a snapshot, forces a suspension or reads a copy. */
export interface HelperFacts {
  readonly name: string;
  readonly uid: string;
  readonly task: HelperTask;
  /** Undefined if the helper belongs to an earlier JetJob of the same name. */
  readonly attempt: number | undefined;
  readonly deleting: boolean;
  readonly createdAt: Millis;
  readonly succeeded: boolean;
  /** Why the helper has failed or cannot start. */
  readonly failure: string | undefined;
  /** Set if the failure says nothing about the revision, as with a quota, an eviction or a registry outage. */
  readonly isTransient?: true;
  /** Set if a load has ended before its first write. */
  readonly wroteNothing?: true;
  /** The jar's image with the digest that the node pulled. */
  readonly pinnedImage: string | undefined;
  readonly launcherResult?: LauncherResult | undefined;
  /** Set if the pod still runs long after its work has ended, as it does with some injected sidecars. */
  readonly lingers?: boolean;
}
