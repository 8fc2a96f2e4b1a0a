import type { SavedWith } from "../../api/engine-keys/saved-with.ts";
import type { JetCluster } from "../../api/jet-cluster.ts";
import type { MapStores } from "../../api/map-stores.ts";
import type { IpFamily } from "../../api/network.ts";
import type { DeclaredNames } from "../../hazelcast/structure-config.ts";
import type { LedgerReading } from "../ledger.ts";
import type { Stamp } from "../stamp.ts";
import type { ArchiveFacts } from "./archive.ts";
import type { ProgressFacts } from "./archive-progress.ts";
import type { Engine } from "./capabilities.ts";
import type { StateFacts } from "./state-size.ts";

/** Milliseconds since the epoch. */
export type Millis = number;

/** All that a decision may rest on: what one pass saw, with its time. Plain data, so that a test or a simulation can make it up. */
export interface Observation {
  readonly now: Millis;
  readonly cluster: JetCluster;
  readonly engine: Engine;
  readonly statefulSet: StatefulSetFacts | undefined;
  readonly pods: readonly PodFacts[];
  /** Pods of a StatefulSet before this one: no members, but who is to have their name comes only after them. */
  readonly earlierPods: readonly EarlierPod[];
  readonly claims: readonly ClaimFacts[];
  /** Undefined unless the state is saved to an archive when the cluster stops, or a stopped cluster was. */
  readonly archive: ArchiveFacts | undefined;
  /** Of the Job that saves or restores; undefined where there is none at work. */
  readonly archiveProgress: ProgressFacts | undefined;
  /** How much a stop would save to the archive, asked seldom; undefined where it was not asked yet, or is not needed. */
  readonly stateSize: StateFacts | undefined;
  /** One for each pod that has an address, asked in this pass or a few seconds ago. */
  readonly members: readonly MemberFacts[];
  /** What the engine says of its jobs; undefined where it was not asked in this pass. */
  readonly jobs: JobsFacts | undefined;
  /** Smaller sides of a split, where the user wants their jobs suspended (`splitBrain.minority: SuspendJobs`). */
  readonly sides: readonly SideFacts[];
  /** The PodDisruptionBudget as the API server's controller has taken it up. */
  readonly budget: BudgetFacts | undefined;
  /** What pods are told their place from. Absent in a forecast. */
  readonly placement?: { readonly services: readonly MemberService[] };
  /** The IP families that Kubernetes gives to Services; undefined where the client Service does not tell. */
  readonly serviceFamilies?: readonly string[] | undefined;
  /** When this operator first saw that the JetCluster is being deleted; undefined while it is not. */
  readonly deletionSeenAt: Millis | undefined;
  /** The namespace is being deleted: nothing can be created in it any more. */
  readonly namespaceTerminating: boolean;
  /** Objects that carry the name of a child of ours but are not controlled by this JetCluster: `Kind/name`. */
  readonly namesTaken: readonly string[];
  /** Writes of ours that the API server, or commands that the engine, would not take when they were last tried. */
  readonly refused: readonly Refusal[];
  /** What Kubernetes' events say of pods and claims that have long been wanting; nothing at rest. */
  readonly troubles: readonly WarningEvent[];
  /** Claims whose volume is made with the first pod that uses them, as their events say; asked only of those without a volume. */
  readonly bindLater: readonly string[];
  /** Hash of the part of the spec that the pods are made from, as this operator computes it. */
  readonly specHash: string;
  /** Hash of what all members must share, so that a change of it cannot be rolled out member by member. */
  readonly restartHash: string;
  /** Keys of the engine's configuration that all members must share, and that the spec gives another value than they run with. */
  readonly sharedChanges: readonly SharedChange[];
  /** What the members' serialization saves with now, where that is known, and would with the spec. */
  readonly savedWith: { readonly running: SavedWith | undefined; readonly wanted: SavedWith };
  /** The configuration file that the members have read, and the one that the spec gives them. Undefined if unknown. */
  readonly config?: { readonly running: ConfigFacts | undefined; readonly wanted: ConfigFacts | undefined };
  /** Hash of the pod template that this operator would write. */
  readonly templateHash: string;
}

export interface ConfigFacts {
  readonly declared: DeclaredNames;
  /** User code deployment is enabled, so the members may use classes that they lose when they stop. */
  readonly loadsClientClasses: boolean;
  /** The split-brain protection of data structures that needs the most members. */
  readonly protection?: Protection;
}

export interface Protection {
  readonly name: string;
  readonly minimum: number;
}

export interface SharedChange {
  /** As the spec has it: `hazelcast.serialization.enable-compression`. */
  readonly key: string;
  /** False: the members could not read with the new value what was saved with the old one. */
  readonly keepsState: boolean;
  /** The members run with a value of the user's that the spec takes away or replaces. */
  readonly replaces: boolean;
}

export interface Refusal {
  /** `Kind/name`. */
  readonly object: string;
  /** Kind of the effect that it was; absent for a child that is put right at any time. */
  readonly effect?: string;
  /** The sentence of who refused it. */
  readonly says: string;
}

export interface WarningEvent {
  /** `Kind/name`. */
  readonly object: string;
  /** Of a pod that is there and does not start; absent for one that is not even made. */
  readonly uid?: string;
  /** The event's reason and message. */
  readonly says: string;
}

export interface StatefulSetFacts {
  readonly uid: string;
  readonly replicas: number;
  readonly deleting: boolean;
  readonly ledger: LedgerReading;
  /** The annotation as it stands, for the `test` of the next patch. */
  readonly ledgerText: string | undefined;
  readonly specHash: string | undefined;
  readonly restartHash: string | undefined;
  /** Of the members that its template makes. */
  readonly ipFamily?: IpFamily;
  /** What its members call their cluster. */
  readonly clusterName: string | undefined;
  /** By its members' configuration. */
  readonly mapStores: MapStores | undefined;
  readonly templateHash: string | undefined;
}

export interface BudgetFacts {
  readonly maxUnavailable: number;
  /** The disruption controller has taken up this very budget: evictions are judged by it. */
  readonly inForce: boolean;
}

export interface PodFacts {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  readonly address: string | undefined;
  /** Of all its addresses; undefined while it has none. */
  readonly ipFamilies?: readonly IpFamily[] | undefined;
  readonly ready: boolean;
  readonly terminating: boolean;
  /** End of the grace period of a terminating pod. */
  readonly goneBy: Millis | undefined;
  /** Address of its node; undefined until it has one. */
  readonly node: string | undefined;
  /** Its node has stopped reporting: it is not known whether it runs. */
  readonly nodeLost: boolean;
  /** Its member does not run: the kubelet waits before it starts it again, or cannot get its image. */
  readonly down: boolean;
  readonly createdAt: Millis;
  /** When its member's process began; undefined while none runs. */
  readonly startedAt: Millis | undefined;
  readonly templateHash: string | undefined;
  /** What keeps it from running, in the words of the scheduler or the kubelet. */
  readonly trouble: string | undefined;
  /** Its member's container has a memory limit that the spec does not name: by a LimitRange or another admission. */
  readonly limitedElsewhere: boolean;
  /** How its member's container ended last; undefined where it never did. */
  readonly ended: ContainerEnd | undefined;
  /** An init container or a sidecar that keeps it from being ready. */
  readonly otherContainer?: OtherContainer | undefined;
  /** Its member's container is ready, and a sidecar or a readiness gate is not. */
  readonly readyButForSidecar?: boolean;
  /** Names in `config.secrets` whose value has changed since its member started. */
  readonly changedSecrets?: readonly string[] | undefined;
  readonly place?: PodPlace;
}

export interface OtherContainer {
  readonly name: string;
  /** Undefined: it runs, and has not failed. */
  readonly failure: string | undefined;
}

export type Placement = "zone" | "public-address";

/** What the pod has been told. */
export interface PodPlace extends Readonly<Record<Placement, string | undefined>> {
  readonly nodeName: string | undefined;
  /** What its member does not start without. */
  readonly uses: readonly Placement[];
}

/** Of one member, for clients outside Kubernetes. */
export interface MemberService {
  readonly name: string;
  readonly ordinal: number;
  readonly type: string | undefined;
  /** Without a host: on the member's node. Undefined: its load balancer has no address. */
  readonly reachedAt: { readonly host?: string; readonly port: number } | undefined;
}

/** As the kubelet recorded it in the pod's status. */
export interface ContainerEnd {
  /** Such as `OOMKilled`, `Error` or `Completed`. */
  readonly reason: string | undefined;
  readonly exitCode: number;
  /** The cause in the engine's own last words, where the kubelet has kept them. */
  readonly lastWords: string | undefined;
  /** It was ready again since: what is wrong now has another cause. */
  readonly recovered: boolean;
}

/** Only how it goes: its member is neither asked nor counted on. */
export type EarlierPod = Pick<PodFacts, "name" | "ordinal" | "goneBy" | "nodeLost">;

export interface ClaimFacts {
  readonly name: string;
  readonly uid: string;
  readonly ordinal: number;
  readonly bound: boolean;
  /** Made from a snapshot or another volume: bound or not, it does not stay empty. */
  readonly restored: boolean;
  readonly deleting: boolean;
  /** Storage that it asks for, as written. */
  readonly requested: string | undefined;
  readonly stamp: Stamp | undefined;
  /** True when an owner reference lets the garbage collector take it with the JetCluster. */
  readonly tied: boolean;
}

export type ClusterState = "ACTIVE" | "NO_MIGRATION" | "FROZEN" | "PASSIVE" | "IN_TRANSITION";

export interface SeenMember {
  readonly uuid: string;
  readonly address: string;
}

/** What one member said, or that it said nothing. An unknown member is never taken for a dead one. */
export type MemberFacts = { readonly pod: string; readonly podUid: string } & (
  | { readonly known: false; readonly reason: string }
  | {
      readonly known: true;
      readonly uuid: string;
      /** Its own view in join order: the first is the master. */
      readonly view: readonly SeenMember[];
      /** Undefined where the engine cannot say (before 5.2). */
      readonly joinedByOwnWord: boolean | undefined;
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
  /** One that this operator does not know: nothing is done to such a job. */
  | "UNKNOWN";

/**
 * What is known of a job's last snapshots: with large ones the engine loses entries without an error. Numbers are of
 * entries, over all the snapshots compared. `chunks`: what the last snapshot was stored in.
 */
export type Completeness =
  /** No state, no snapshot yet, or too small for anything to get lost. */
  | { readonly kind: "Small"; readonly chunks: number }
  | { readonly kind: "Complete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  | { readonly kind: "Incomplete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  /** Large, and not compared yet, or nothing can be compared. */
  | { readonly kind: "Unchecked"; readonly chunks: number; readonly why: string; readonly since: Millis };

export interface JobFacts {
  readonly id: string;
  readonly name: string | undefined;
  readonly status: JobStatus;
  /** Split-brain protection; undefined where the configuration could not be read. */
  readonly protected: boolean | undefined;
  /** Members without which the engine will not start it: a ratchet; 0 for an unprotected job. */
  readonly quorum: number | undefined;
  /** A job without a processing guarantee has no snapshot, and so no state that an operation could lose. */
  readonly keepsState: boolean | undefined;
  /**
   * Why it is suspended, in the engine's words. Empty: on a user's request, or because a member was lost and the job does
   * not scale by itself; the engine says the same of both (seen on real engines), see evidence/suspension.ts.
   */
  readonly suspension: string | undefined;
  /** Why it failed, in the engine's words; undefined where it has not, or the engine does not say (before 5.2). */
  readonly failure: string | undefined;
  /** The CREATE JOB statement of an SQL job. */
  readonly statement?: string;
  /** False: the engine does not start it again by itself after it has lost a member or its master. */
  readonly autoScaling: boolean | undefined;
  /** Milliseconds between two snapshots. */
  readonly snapshotInterval: Millis | undefined;
  readonly snapshot: SnapshotFacts | undefined;
  /** By the clock of the member that was told. */
  readonly submittedAt: Millis;
  /**
   * When its record last changed, by the master's clock: for a suspended job, when it was suspended; for one that starts, when it began
   * to. Undefined also for one that never came so far (`JobRepository.writeJobExecutionRecord`).
   */
  readonly recordedAt: Millis | undefined;
  /**
   * For a job that is neither at work nor suspended: how long this operator has seen it so, and how long it has not got on with what it
   * does. Not times: the clock that measures them is another than the observation's.
   */
  readonly moving?: { readonly forMillis: Millis; readonly idleMillis: Millis } | undefined;
  /** Its snapshot when it was last seen neither suspended nor on its way there; undefined where this process never saw that. */
  readonly lastActive: { readonly snapshot: SnapshotFacts | undefined } | undefined;
  /** Whether its snapshots hold all of its state. */
  readonly completeness: Completeness;
}

/** The last snapshot that was finished, by the clock of the master of that time. */
export interface SnapshotFacts {
  readonly id: number;
  readonly startedAt: Millis;
  readonly endedAt: Millis;
}

/** What one side of a split says of its jobs. */
export interface SideFacts {
  /** UUIDs of its members. */
  readonly members: readonly string[];
  readonly jobs: JobsFacts;
}

/** Those that have not ended. Enough to contradict what was known before, and not to know anything by. */
export interface UnconfirmedJobs {
  readonly clusterId: string | undefined;
  readonly jobs: readonly Pick<JobFacts, "id" | "status">[];
}

/**
 * A list counts once two that agree came from the same cluster and master: one empty list proves nothing. `unconfirmed`: the
 * first one, while the second is due.
 */
export type JobsFacts =
  | {
      readonly known: false;
      readonly reason: string;
      /** The members answer, and cannot read what they hold: it was written with another serialization. */
      readonly otherSerialization?: boolean;
      readonly unconfirmed?: UnconfirmedJobs;
    }
  | { readonly known: true; readonly clusterId: string | undefined; readonly jobs: readonly JobFacts[] };
