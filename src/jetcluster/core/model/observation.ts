import type { SerializationSettings } from "../../../api/jetcluster/engine-keys/saved-state-compatibility.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { DefaultResources } from "../ledger/ledger.ts";
import type { ProgressFacts } from "./archive/archive-job-progress.ts";
import type { ArchiveFacts } from "./archive/archive-pvc-and-job-types.ts";
import type { StateSizeFacts } from "./archive/state-size-types.ts";
import type { BudgetFacts, ClaimFacts, MemberService, StatefulSetFacts } from "./child-object-facts.ts";
import type { JobsFacts, SplitSideFacts } from "./jobs/engine-job-facts.ts";
import type { JetJobsFacts } from "./jobs/jet-job-facts.ts";
import type { CpuPoint, LoadFacts } from "./load/load-history.ts";
import type { MarkerFacts } from "./loss/partition-marker-facts.ts";
import type { DeletedMemberFacts } from "./membership/deleted-member-facts.ts";
import type { MemberFacts } from "./membership/member-facts.ts";
import type { MemoryFacts } from "./memory/memory-facts.ts";
import type { NetworkVerdict } from "./network/policy-evidence.ts";
import type { NamespaceLimits } from "./pods/namespace-limits.ts";
import type { PodFacts, PreviousPod } from "./pods/pod-facts.ts";
import type { DesiredSettings, MemberSettings } from "./settings/settings-facts.ts";
import type { ConfigFacts, SharedSettingChange } from "./spec/config-facts.ts";
import type { Engine } from "./spec/engine-capabilities.ts";
import type { TlsFacts } from "./tls/tls-facts.ts";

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
   * The amount of data that a stop would save to the archive. The operator queries it rarely. It is undefined before
   * the first query, and if nothing needs it.
   */
  readonly stateSize: StateSizeFacts | undefined;
  /** Set by a forecast, which cannot ask the members whether any data has fewer partition backups than the spec says. */
  readonly assumesConfiguredBackups?: boolean;
  /** How much of the members' heaps is in use. */
  readonly memory?: MemoryFacts | undefined;
  /** The state of the partition markers. Undefined until the current members have been connected and safe. */
  readonly markers?: MarkerFacts | undefined;
  /** Whether the network enforces the NetworkPolicy. Undefined if this operator cannot test that. */
  readonly network?: NetworkVerdict | undefined;
  /** Undefined unless the spec asks for TLS or the cluster still has it, and in a forecast. */
  readonly tls?: TlsFacts | undefined;
  /** Why a new cluster does not get TLS by default, although its spec allows that. */
  readonly tlsRefusal?: string | undefined;
  /** The UIDs of the terminating pods whose members wait for a save. */
  readonly heldPods?: readonly string[] | undefined;
  /** When this process asked the master to lower the jobs' quorums for the present replicas. */
  readonly quorumsRequestedAt?: Millis | undefined;
  /** The recent load of the jobs. Undefined without load signals. */
  readonly load?: LoadFacts | undefined;
  /** The recent CPU use of the members, oldest first. Undefined without `spec.autoscaling`. */
  readonly cpu?: readonly CpuPoint[] | undefined;
  /** One entry for each pod that has an address, polled in this reconcile or a few seconds ago. */
  readonly members: readonly MemberFacts[];
  /** The members of a lost cluster whose pods are gone. Undefined unless an automatic restore depends on them. */
  readonly deletedMembers?: readonly DeletedMemberFacts[] | undefined;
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
  /** The resources that a LimitRange of the namespace governs. They are read only before the StatefulSet is created. */
  readonly limitedResources?: readonly (keyof DefaultResources)[] | undefined;
  readonly namespaceLimits?: NamespaceLimits | undefined;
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
  /** The settings that can change in place, and what the members say about them. */
  readonly settings?: DesiredSettings | undefined;
  readonly memberSettings?: MemberSettings | undefined;
  /** The hash of the pod template that this operator version would write. */
  readonly templateHash: string;
  /** The engine image that the spec requests. */
  readonly engineImage?: string;
}

export interface RejectedRequest {
  /** `Kind/name`. */
  readonly object: string;
  /** The kind of the rejected effect. Absent for a child object that is applied regardless of the plan. */
  readonly effect?: string;
  /** The ID of the job that the engine refused to suspend. */
  readonly subject?: string;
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

/** Returns the time of the observation in the timestamp format of the API. */
export function observationTime(observation: Observation): string {
  return new Date(observation.now).toISOString();
}
