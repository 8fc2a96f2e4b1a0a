/** The result types of the planner. A step is an effect (one write or engine call), a wait, a block, or done. */

import type { Obstacle } from "../../../../api/common/obstacle.ts";
import { type BlockReason, blockReasons } from "../../../../api/reasons/cluster-block-reasons.ts";
import type { NoticeCode } from "../../../../api/reasons/cluster-notices.ts";
import type { ArchiveAttempt } from "../../desired/archive/archive-job.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { ClusterState } from "../../model/membership/member-facts.ts";
import type { SettingsRecord } from "../../model/settings/settings-record.ts";
import type { NextWindow } from "../../model/spec/maintenance-windows.ts";
import type { AcceptedAction } from "../../model/spec/risk-acceptance-annotation.ts";

/**
 * The observed facts that justified an effect. The controller compares them with a fresh observation right before it
 * acts.
 */
export interface Preconditions {
  readonly clusterUid: string;
  /** The generation of the spec. If the spec is edited in between, the step is planned again. */
  readonly generation: number | undefined;
  readonly statefulSetUid: string | undefined;
  readonly ledgerEpoch: number | undefined;
  /** The key of the view (member list) of a cluster that is not split, or undefined if the effect needs none. */
  readonly view: string | undefined;
  /** The UIDs of the pods that were ready and not terminating. */
  readonly pods: readonly string[];
}

/** The cluster states that the operator requests. */
export type RequestedClusterState = Extract<ClusterState, "ACTIVE" | "NO_MIGRATION" | "PASSIVE">;

export type Effect =
  | { readonly kind: "CreateStatefulSet"; readonly replicas: number; readonly ledger: Ledger }
  /**
   * Writes replicas and ledger in one patch, conditional on the UID, the old ledger and the old replicas.
   * `requiredState` is the cluster state that every member must still report when it is queried right before the write.
   * With `isGroup`, several members of a running cluster leave together.
   */
  | {
      readonly kind: "Scale";
      readonly from: number;
      readonly to: number;
      readonly ledger: Ledger;
      readonly requiredState?: ClusterState;
      readonly isGroup?: true;
    }
  /** With `settings`, the same patch replaces their record, and leaves the template as it is. A `specHash` commits the spec's settings. */
  | {
      readonly kind: "WriteLedger";
      readonly ledger: Ledger;
      readonly settings?: { readonly record: SettingsRecord; readonly specHash?: string };
    }
  /** Writes the configuration files, then the pod template, the hashes and the ledger in one patch. */
  | { readonly kind: "WriteTemplate"; readonly ledger: Ledger }
  /** Deletes a pod gracefully, with its UID as a precondition. */
  | { readonly kind: "DeletePod"; readonly name: string; readonly uid: string }
  | { readonly kind: "DeleteClaim"; readonly name: string; readonly uid: string }
  | { readonly kind: "ChangeClusterState"; readonly to: RequestedClusterState }
  /**
   * Suspends `job` and, at the same time, the `others`. During a split, `through` is the UUID of a member of the
   * intended side. With a single view, any member is used.
   */
  | {
      readonly kind: "SuspendJob";
      readonly job: string;
      readonly others?: readonly string[];
      readonly through?: string;
      readonly mode?: "SuspendForcefully";
    }
  /** Resumes `job` and, once the engine has accepted that, all `others` at the same time. */
  | { readonly kind: "ResumeJob"; readonly job: string; readonly others?: readonly string[] }
  | { readonly kind: "SetJobProtection"; readonly job: string; readonly protection: "On" | "Off" }
  /** Asks the master's agent to lower the quorum of all protected jobs to a majority of `size`, without a restart. */
  | { readonly kind: "LowerQuorums"; readonly size: number }
  /** Creates the Kubernetes Job that saves to the archive volume or restores from it. */
  | ({ readonly kind: "CreateArchiveJob" } & ArchiveAttempt)
  /**
   * Deletes the Job and its pod, whatever it is doing. What a save Job has written counts as an archive only if the Job
   * has reported it in its termination message.
   */
  | { readonly kind: "DeleteArchiveJob"; readonly name: string; readonly uid: string }
  /** Asks the pod of a standby restore to begin. If it does not confirm, its Job is deleted, and an ordinary one follows. */
  | {
      readonly kind: "BeginRestore";
      readonly name: string;
      readonly uid: string;
      readonly nonce: string;
      readonly members: readonly string[];
    }
  | { readonly kind: "AddFinalizer" }
  /**
   * `unseen` means that the finalizer is removed because no StatefulSet is in the cache. A StatefulSet without the
   * operator's label would not be cached either, so the API server is queried first.
   */
  | { readonly kind: "RemoveFinalizer"; readonly unseen?: boolean };

/** Returns the IDs of the jobs that an effect sends a command to. */
export function targetJobIds(effect: Effect): string[] {
  if (!("job" in effect)) return [];
  return [effect.job, ...(("others" in effect && effect.others) || [])];
}

/** Why a step cannot be taken now, and the remedies. */
export interface Blocker extends Obstacle<BlockReason, AcceptedAction> {
  /** For a loss: what its texts say, as codes for `status.notices`. */
  readonly notices?: readonly NoticeCode[];
}

/** The reasons of the warning events for effects that lose data, restart members unexpectedly, or leave a job or a PVC behind. */
export type Warning =
  | "BackupFailed"
  | "ClaimRecreated"
  | "DataDropped"
  | "JobLeftBehind"
  | "RestoreCanceled"
  | "SettingsNeedRestart"
  | "StateNotSaved";

export type Step =
  | {
      readonly kind: "effect";
      readonly effect: Effect;
      readonly preconditions: Preconditions;
      readonly message: string;
      readonly warning?: Warning;
    }
  /** Something is in progress and needs time. */
  | { readonly kind: "wait"; readonly for: Blocker }
  /** No progress is possible until the user acts. */
  | { readonly kind: "blocked"; readonly by: readonly Blocker[] }
  /** Nothing to do. The cluster matches the spec, or the remaining change is postponed. */
  | { readonly kind: "done"; readonly postponed?: Postponed };

/** A change of the pods that begins when a maintenance window opens. */
export interface Postponed {
  readonly change: "Restart" | "Rollout";
  readonly window: NextWindow;
}

export const done: Step = { kind: "done" };

export function blocked(...by: readonly Blocker[]): Step {
  return { kind: "blocked", by };
}

export function waitFor(blocker: Blocker): Step {
  return { kind: "wait", for: blocker };
}

/** Returns a wait step for a transient reason, and a blocked step otherwise. */
export function waitOrBlocked(blocker: Blocker): Step {
  return blockReasons[blocker.check].resolution === "Transient" ? waitFor(blocker) : blocked(blocker);
}
