/** The changes of the ledger that several steps of a rollout make. */

import { exponentialDelay } from "../../../../lib/backoff.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { JobLedger } from "../../ledger/ledger.ts";
import type { Revision } from "../../ledger/revision-record.ts";
import type { CopiedState, Rollout, RolloutFailure, RolloutFields, Start } from "../../ledger/rollout-record.ts";
import { findHelper, type JobContext, type RolloutContext, timeOf } from "../../model/job-context.ts";
import { requestedRevision } from "../../model/requested-revision.ts";
import { isDeletedProgram } from "../inherited-state.ts";
import { type EffectStep, record, warning } from "../step/step.ts";

/** Returns a number that no earlier helper or lock request of this JetJob has had. */
export function nextAttempt({ ledger }: Pick<JobContext, "ledger">): number {
  return ledger.epoch + 1;
}

export function newRollout(context: JobContext, kind: Rollout["kind"], revision: Revision, start: Start): Rollout {
  const now = timeOf(context);
  return {
    kind,
    revision,
    start,
    step: "Preparing",
    startedAt: now,
    stepStartedAt: now,
    preparation: nextAttempt(context),
  };
}

export function atStep(
  context: RolloutContext,
  step: Exclude<Rollout["step"], "Canceling">,
  change: Partial<RolloutFields> = {},
): Rollout {
  const { copied: _, ...fields } = { copied: undefined, ...context.rollout };
  return { ...fields, step, stepStartedAt: timeOf(context), ...change };
}

export function atCanceling(context: RolloutContext, copied: CopiedState, change: Partial<RolloutFields>): Rollout {
  return { ...context.rollout, step: "Canceling", stepStartedAt: timeOf(context), copied, ...change };
}

/** Returns to the first step. It releases the lock, and gives up a copy of a job that still exists. */
export function backToPreparing(context: RolloutContext, change: Partial<RolloutFields> = {}): Partial<JobLedger> {
  const rollout = atStep(context, "Preparing", { lock: undefined, copy: undefined, import: undefined, ...change });
  return { rollout, copies: withoutUnfinishedCopy(context) };
}

/** Marks the copy that the current step has begun as discarded. It is always the newest one. */
export function withoutUnfinishedCopy({ ledger: { rollout, copies } }: JobContext): JobLedger["copies"] {
  const isUnfinished = rollout?.copy !== undefined && (rollout.step === "Copying" || rollout.step === "Canceling");
  return isUnfinished ? copies?.map((copy) => (copy === copies.at(-1) ? { ...copy, discarded: true } : copy)) : copies;
}

export function newFailure(context: RolloutContext, reason: RolloutFailure["reason"], message: string): RolloutFailure {
  const { rollout, jetJob } = context;
  const count = (rollout.failure?.count ?? 0) + 1;
  const { generation } = jetJob.metadata;
  const transientUntil = reason === "SubmissionFailed" ? undefined : transientDeadline(context, reason);
  return { reason, message, count, generation, at: timeOf(context), preparation: rollout.preparation, transientUntil };
}

/** Consecutive transient failures share the deadline of the first helper, so that retries do not hide a lasting one. */
function transientDeadline(context: RolloutContext, reason: RolloutFailure["reason"]): string | undefined {
  const { failure, copy, preparation } = context.rollout;
  const helper = findHelper(context, reason === "CopyFailed" ? copy : preparation);
  // The launcher limits the time of `main` itself, so a preparation that is only late was delayed by something else.
  const isOnlyLate = helper?.task === "prepare" && helper.failure === undefined;
  if (!helper || !(helper.isTransient || isOnlyLate)) return undefined;
  return failure?.transientUntil ?? timeOf({ now: helper.createdAt + helperDeadlineMillis(context) });
}

const firstRetryMillis: Millis = 30_000;
const maxRetryMillis: Millis = 600_000;

export function retryTime({ at, count }: Pick<RolloutFailure, "at" | "count">): Millis {
  return Date.parse(at) + exponentialDelay(firstRetryMillis, count - 1, maxRetryMillis);
}

/** The time that a helper gets. It includes pulling images, so a short progress deadline does not shorten it. */
export function helperDeadlineMillis({ jetJob }: JobContext): Millis {
  return Math.max(600, jetJob.spec.upgrade.progressDeadlineSeconds) * 1_000;
}

/**
 * Replaces the rollout with one of the stable revision.
 * @returns undefined if there is no stable revision, or if it would only repeat what has just failed.
 */
export function rollBack(
  context: RolloutContext,
  start: Start | undefined,
  cause: string,
  change: Partial<JobLedger> = {},
): EffectStep | undefined {
  const { ledger, rollout, jetJob } = context;
  const { stable } = ledger;
  if (!stable || !start || rollout.kind === "Rollback" || !ledger.programs[stable.hash]) return undefined;
  // A restart of the same spec runs another jar if the image's tag has moved.
  const { hash, jarSha256 = stable.jarSha256 } = rollout.revision;
  const hasOtherJar = stable.pinnedImage !== undefined && jarSha256 !== stable.jarSha256;
  if (stable.hash === hash && !hasOtherJar && rollout.startFrom === undefined) return undefined;
  const requested = requestedRevision(jetJob, ledger);
  const revision = rollout.revision.number;
  // The spec may have moved on, and that request has not failed.
  const isStillRequested = requested.hash === rollout.revision.hash && requested.startFrom === rollout.startFrom;
  const next = {
    ...change,
    rollout: newRollout(context, "Rollback", stable, start),
    rejected: isStillRequested
      ? { request: requested.request, revision, message: cause, startFrom: rollout.startFrom }
      : undefined,
    lastError: { at: timeOf(context), revision, message: cause },
  };
  const message = `rolling back from revision ${revision} to revision ${stable.number}: ${cause}`;
  return record(context, next, message, warning("RollingBack"));
}

/** Rolls back if no job is running, because waiting for a fix would then pause the output. */
export function rollBackIfIdle(
  context: RolloutContext,
  cause: string,
  change: Partial<JobLedger> = {},
): EffectStep | undefined {
  const { saved, stable } = context.ledger;
  if (!saved || isDeletedProgram(context, stable)) return undefined;
  return rollBack(context, { kind: "Current" }, cause, change);
}
