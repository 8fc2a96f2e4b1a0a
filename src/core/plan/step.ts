import type { ArchiveTask } from "../desired/archive-job.ts";
import type { AcceptedAction } from "../evidence/accept.ts";
import type { NextWindow } from "../evidence/maintenance-windows.ts";
import type { ClusterState } from "../evidence/observation.ts";
import type { Ledger } from "../ledger.ts";
import { type Check, endings } from "./endings.ts";

/** What justified an effect; the driver compares it with a fresh look right before it acts. */
export interface Evidence {
  readonly clusterUid: string;
  /** Of the spec: an edit in between is planned for anew. */
  readonly generation: number | undefined;
  readonly statefulSetUid: string | undefined;
  readonly ledgerEpoch: number | undefined;
  /** The view that was whole, or undefined where none is needed. */
  readonly view: string | undefined;
  /** UIDs of pods that were ready and stayed. */
  readonly pods: readonly string[];
}

/** Cluster states that this operator asks for. */
export type AskedState = Extract<ClusterState, "ACTIVE" | "NO_MIGRATION" | "PASSIVE">;

export type Effect =
  | { readonly kind: "CreateStatefulSet"; readonly replicas: number; readonly ledger: Ledger }
  /**
   * Replicas and ledger in one patch, tested on uid, old ledger and old replicas. `provided`: the cluster state that every
   * member must still tell of when it is asked directly before.
   */
  | {
      readonly kind: "Scale";
      readonly from: number;
      readonly to: number;
      readonly ledger: Ledger;
      readonly provided?: ClusterState;
    }
  | { readonly kind: "WriteLedger"; readonly ledger: Ledger }
  /** The configuration files, then pod template, hashes and ledger in one patch. */
  | { readonly kind: "WriteTemplate"; readonly ledger: Ledger }
  /** Gracefully, with the pod's uid as precondition. */
  | { readonly kind: "DeletePod"; readonly name: string; readonly uid: string }
  | { readonly kind: "DeleteClaim"; readonly name: string; readonly uid: string }
  | { readonly kind: "ChangeClusterState"; readonly to: AskedState }
  /** `through`: uuid of a member of the side of a split that is meant; any member where there is one view. */
  | { readonly kind: "SuspendJob"; readonly job: string; readonly through?: string }
  | { readonly kind: "ResumeJob"; readonly job: string }
  | { readonly kind: "SetJobProtection"; readonly job: string; readonly protection: "On" | "Off" }
  /** The Kubernetes Job that saves to the archive's volume, or restores from it. */
  | { readonly kind: "CreateArchiveJob"; readonly task: ArchiveTask }
  /** With its pod, whatever it does: what it wrote is no archive without its last word. */
  | { readonly kind: "DeleteArchiveJob"; readonly name: string; readonly uid: string }
  | { readonly kind: "AddFinalizer" }
  /** `unseen`: because no StatefulSet is seen, which one without our label would not be either: the API server is asked first. */
  | { readonly kind: "RemoveFinalizer"; readonly unseen?: boolean };

/** Why a step may not be taken now, and what helps. */
export interface Unmet {
  readonly check: Check;
  readonly observed: string;
  readonly needed: string;
  readonly remedy: string;
  /** The command that the remedy names, complete, for whoever runs it in a shell. */
  readonly command?: string | undefined;
  /** What a person may accept once instead; the first gives the command where there is no other. */
  readonly accepts?: readonly AcceptedAction[];
}

/** Reasons of events by which somebody is warned of what an effect gives up. */
export type Warning = "DataDropped" | "JobLeftBehind" | "StateNotSaved";

export type Step =
  | {
      readonly kind: "effect";
      readonly effect: Effect;
      readonly because: Evidence;
      readonly says: string;
      readonly warning?: Warning;
    }
  /** Something is under way and needs time. */
  | { readonly kind: "wait"; readonly for: Unmet }
  /** Goes no further without a person. */
  | { readonly kind: "blocked"; readonly by: readonly Unmet[] }
  /** Nothing to do: the cluster is as the spec wants it, or what it lacks has its time. */
  | { readonly kind: "done"; readonly postponed?: Postponed };

/** A change of the pods that begins when a maintenance window opens. */
export interface Postponed {
  readonly change: "Restart" | "Rollout";
  readonly window: NextWindow;
}

export const done: Step = { kind: "done" };

export function blocked(...by: readonly Unmet[]): Step {
  return { kind: "blocked", by };
}

export function waitFor(unmet: Unmet): Step {
  return { kind: "wait", for: unmet };
}

/** Blocked or waited for, by what it is. */
export function waitOrBlocked(unmet: Unmet): Step {
  return endings[unmet.check] === "ByItself" ? waitFor(unmet) : blocked(unmet);
}
