/** The result types of the JetJob planner, and the functions that build them. */

import { type Obstacle, type Remedy, withNote, withRemedies } from "../../../../api/common/obstacle.ts";
import { type JobBlockReason, type JobEventReason, jobBlockReasons } from "../../../../api/reasons/job-reasons.ts";
import type { HelperRequest, UploadLimit } from "../../desired/helper-inputs.ts";
import type { Submission } from "../../ledger/job-records.ts";
import { type JobLedger, nextLedger } from "../../ledger/ledger.ts";
import type { Preparation } from "../../model/observation.ts";

export type JobEffect =
  | { readonly kind: "AddFinalizer" }
  /** The stamp stays with a job that is not canceled, so that the next JetJob of this name recognizes it. */
  | { readonly kind: "RemoveFinalizer"; readonly removesStamp?: true }
  | { readonly kind: "AdoptConfigMap"; readonly name: string }
  /** Every write of the ledger is conditional on the version that was observed. */
  | { readonly kind: "WriteLedger"; readonly ledger: JobLedger }
  | { readonly kind: "DeleteHelper"; readonly name: string; readonly uid: string; readonly attempt: number | undefined }
  | { readonly kind: "Suspend" | "Cancel"; readonly jobId: string }
  /** The next three effects write their ledger first. */
  | { readonly kind: "CreateHelper"; readonly task: HelperRequest; readonly ledger?: JobLedger }
  | { readonly kind: "SuspendForcefully"; readonly jobId: string; readonly ledger?: JobLedger }
  | { readonly kind: "Resume"; readonly jobId: string; readonly ledger?: JobLedger }
  /**
   * Writes the ledger, which records the submission, and then sends it. No later step sends it again, even if this
   * process dies in between.
   */
  | {
      readonly kind: "Submit";
      readonly ledger: JobLedger;
      readonly submission: Submission;
      readonly preparation: Preparation;
    }
  /** The ledger is written afterwards, so that a rollout never waits for a pod that is still held. */
  | {
      readonly kind: "BeginPreparation";
      readonly attempt: number;
      readonly uploadLimit: UploadLimit | undefined;
      readonly ledger: JobLedger;
    }
  /** The ledger is written afterwards, so that a snapshot is never forgotten while it exists. */
  | { readonly kind: "DeleteSnapshot"; readonly name: string; readonly ledger?: JobLedger };

/** Why the next step cannot be taken now. What a remedy accepts is the whole new value of the accept annotation. */
export type JobBlocker = Obstacle<JobBlockReason>;

export interface JobEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: JobEventReason;
}

export interface EffectStep {
  readonly kind: "effect";
  readonly effect: JobEffect;
  readonly message: string;
  readonly event?: JobEvent | undefined;
}

/** A wait can be for the user. `jobBlockReasons` says which it is. */
export type JobStep = EffectStep | { readonly kind: "wait"; readonly for: JobBlocker } | { readonly kind: "done" };

export const done: JobStep = { kind: "done" };

export function waitFor(blocker: JobBlocker): JobStep {
  return { kind: "wait", for: blocker };
}

export function waitsForUser(step: JobStep): boolean {
  return step.kind === "wait" && jobBlockReasons[step.for.check].resolution === "NeedsUser";
}

/** Adds an alternative to the remedies, if the step is a wait. */
export function offering(step: JobStep, remedy: Remedy): JobStep {
  return step.kind === "wait" ? waitFor(withRemedies(step.for, remedy)) : step;
}

/** Adds a note, if the step is a wait. */
export function noting(step: JobStep, note: string): JobStep {
  return step.kind === "wait" ? waitFor(withNote(step.for, note)) : step;
}

/** Returns a wait that needs nothing from the user. */
export function inProgress(check: JobBlockReason, observed: string, needed: string): JobStep {
  return waitFor({ check, observed, needed, remedies: [] });
}

export function act(effect: JobEffect, message: string, event?: JobEvent): EffectStep {
  return { kind: "effect", effect, message, event };
}

export function record(
  { ledger }: { readonly ledger: JobLedger },
  change: Partial<JobLedger>,
  message: string,
  event?: JobEvent,
): EffectStep {
  return act({ kind: "WriteLedger", ledger: nextLedger(ledger, change) }, message, event);
}

export const normal = (reason: JobEventReason): JobEvent => ({ type: "Normal", reason });
export const warning = (reason: JobEventReason): JobEvent => ({ type: "Warning", reason });
