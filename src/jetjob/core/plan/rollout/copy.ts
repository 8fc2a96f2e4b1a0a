/** Suspends the old job and copies its last snapshot, because the engine deletes the snapshots of a canceled job. */

import { snapshotCopyName } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import { isStillTransient } from "../../ledger/rollout-record.ts";
import { availableMillisSince, findHelper, type RolloutContext } from "../../model/job-context.ts";
import type { EngineJob, HelperFacts } from "../../model/observation.ts";
import { droppedStages, stateFitsRevision } from "../checks/state-fits-revision.ts";
import { act, type EffectStep, inProgress, type JobStep, normal, record, warning } from "../step/step.ts";
import { suspendJob } from "../stop-job.ts";
import { unusedPreparation } from "./prepare.ts";
import {
  atCanceling,
  backToPreparing,
  helperDeadlineMillis,
  newFailure,
  withoutUnfinishedCopy,
} from "./transitions.ts";
import { verified } from "./verify.ts";

export function copy(context: RolloutContext, job: EngineJob): JobStep {
  const { rollout, engine, jetJob } = context;
  const snapshot = job.details?.snapshot;
  if (job.status === "SUSPENDED" && !snapshot) return handleMissingSnapshot(context, job);
  if (rollout.copy === undefined) {
    if (rollout.start.kind !== "Current") return proceedWithoutCopy(context, job);
    return record(context, backToPreparing(context), "the old job was resumed before it could be replaced");
  }
  const name = snapshotCopyName(jetJob.metadata.name, rollout.revision.number);
  if (engine.copy?.kind === "Copied") {
    const isCurrent = job.status === "SUSPENDED" && snapshot?.id === engine.copy.snapshotId;
    return isCurrent
      ? checkCopy(context, name, snapshot.id)
      : fail(context, job, "the job was resumed during the copy");
  }
  const helper = findHelper(context, rollout.copy);
  if (helper && wasInterrupted(context, helper))
    return record(context, backToPreparing(context), "the cluster has interrupted the copy, which is repeated");
  const cause = helper?.failure ?? (helper?.succeeded ? "the pod's report was lost" : overdue(context, job));
  if (cause !== undefined) return fail(context, job, cause);
  if (!helper) {
    const task = { task: "copy", attempt: rollout.copy, jobId: job.id, snapshot: name } as const;
    return act({ kind: "CreateHelper", task }, "starting the pod that copies the snapshot");
  }
  // The job keeps running until the pod is ready, so that the pod's start does not pause the output.
  if (!engine.copy) {
    return inProgress("Copying", `the pod of the Job ${helper.name} is starting`, "the start of the snapshot copy pod");
  }
  if (job.status !== "SUSPENDED") return suspendJob(context, job, `suspending job ${job.id} to copy its state`);
  return inProgress("Copying", `the snapshot is being copied to ${name}`, "a complete copy of the job's snapshot");
}

/**
 * A stop keeps no reports, and that is no failure of the copy. A pod that fails in a running cluster may itself have
 * crashed a member, so it gets the back-off, as does a report that is lost without a change of the members.
 */
function wasInterrupted({ engine }: RolloutContext, { createdAt, succeeded, failure }: HelperFacts): boolean {
  return createdAt < engine.stableSince && (succeeded || (failure !== undefined && !engine.preparation));
}

/** An adopted job may have started from an exported snapshot that the ledger does not know. */
function handleMissingSnapshot(context: RolloutContext, job: EngineJob): JobStep {
  const { verified: hadState, startedFrom } = context.ledger.job ?? {};
  if (context.rollout.start.kind !== "Current" || !hadState || startedFrom !== undefined)
    return proceedWithoutCopy(context, job);
  return record(context, backToPreparing(context), "the old job was suspended without a snapshot");
}

function overdue(context: RolloutContext, { status }: EngineJob): string | undefined {
  const limit = helperDeadlineMillis(context);
  if (availableMillisSince(context, context.rollout.stepStartedAt) <= limit) return undefined;
  const subject = status === "SUSPENDED" || status === "RUNNING" ? "the copy" : "the suspension of the job";
  return `${subject} did not finish within ${limit / 1_000} s (spec.upgrade.progressDeadlineSeconds)`;
}

/** The checks are repeated, because the final snapshot can have state that the earlier one did not have. */
function checkCopy(context: RolloutContext, snapshot: string, snapshotId: number): JobStep {
  const preparation = unusedPreparation(context);
  if (!preparation) return record(context, backToPreparing(context), "the preparation has expired");
  const refusal = stateFitsRevision(context, preparation);
  if (refusal) {
    const statefulVertices = [...context.engine.statefulVertices];
    return record(context, backToPreparing(context, { statefulVertices }), refusal.observed, warning(refusal.check));
  }
  const dropped = droppedStages(context, preparation.vertices);
  const revision = { ...context.rollout.revision, ...(dropped.length > 0 && { droppedStages: dropped }) };
  const rollout = atCanceling(context, { snapshot, snapshotId }, { revision, failure: undefined });
  // The old revision wrote the copy, so no earlier one may be rolled back to it.
  return record(
    context,
    { ...verified(context), rollout },
    `the job's state is copied to ${snapshot}`,
    normal("SnapshotCopied"),
  );
}

/** The state of a job that has no snapshot of its own is still in the exported snapshot that it started from. */
function proceedWithoutCopy(context: RolloutContext, job: EngineJob): EffectStep {
  const snapshotId = job.details?.snapshot?.id;
  const copied = { snapshot: snapshotId === undefined ? context.ledger.job?.startedFrom : undefined, snapshotId };
  const rollout = atCanceling(context, copied, { copy: undefined });
  return record(context, { rollout, copies: withoutUnfinishedCopy(context) }, "the old job is replaced without a copy");
}

/**
 * The old job is resumed during the back-off. A revision that replaces the state needs the copy only for a rollback,
 * and may be the remedy for a snapshot that cannot be copied, so it goes ahead after a second failure.
 */
function fail(context: RolloutContext, job: EngineJob, cause: string): JobStep {
  const message = `the job's snapshot could not be copied: ${cause}`;
  const failure = newFailure(context, "CopyFailed", message);
  const keepsFailing = context.rollout.failure?.reason === "CopyFailed" && !isStillTransient(failure, context.now);
  if (context.rollout.start.kind !== "Current" && keepsFailing) {
    return { ...proceedWithoutCopy(context, job), message, event: warning("CopyFailed") };
  }
  return record(context, backToPreparing(context, { failure }), message, warning("CopyFailed"));
}
