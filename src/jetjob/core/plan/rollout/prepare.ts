/** The first step of a rollout prepares and checks the revision. It does not touch the job that is running. */

import { acceptedBy } from "../../../../api/common/obstacle.ts";
import { snapshotCopyName } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import { toApiTimestamp } from "../../../../lib/truncate-text-and-format-time.ts";
import { stagingKey } from "../../desired/helper-inputs.ts";
import type { Revision } from "../../ledger/revision-record.ts";
import type { RolloutFailure } from "../../ledger/rollout-record.ts";
import { findHelper, type RolloutContext, timeOf } from "../../model/job-context.ts";
import type { EngineJob, HelperFacts, Preparation } from "../../model/observation.ts";
import { isPrivateJar } from "../../model/program.ts";
import { heldByCluster } from "../checks/cluster-available.ts";
import { findingsAccepted } from "../checks/findings-accepted.ts";
import { awaitTransition } from "../checks/job-in-transition.ts";
import { succeedsSameProgram, succeedsSameSettings } from "../checks/same-program.ts";
import { agentsSupportStart, programSuitsStart } from "../checks/start-is-safe.ts";
import { droppedStages, stateFitsRevision } from "../checks/state-fits-revision.ts";
import { uploadLimit } from "../checks/upload-fits.ts";
import { isDeletedProgram } from "../inherited-state.ts";
import {
  act,
  type EffectStep,
  inProgress,
  type JobStep,
  record,
  waitFor,
  waitsForUser,
  warning,
} from "../step/step.ts";
import { awaitLateSnapshot, endHangingJob, isHanging } from "../stop-job.ts";
import { dropOutdatedRollout } from "./begin.ts";
import { describeFailure, unmanagedJobs, uploadRefusal } from "./describe-failure.ts";
import { importState, repeatOldImport } from "./import-copy.ts";
import { acquireLock, releaseLock } from "./lock.ts";
import { pinnedProgram, unpinRevertedRollback, warnOfOverwrittenJar } from "./pinned-jar.ts";
import { beginStandbyPreparation } from "./standby-preparation.ts";
import { atStep, helperDeadlineMillis, newFailure, nextAttempt, retryTime, rollBackIfIdle } from "./transitions.ts";

export function prepare(context: RolloutContext): JobStep {
  const outdated = rollBackStateOnly(context) ?? dropOutdatedRollout(context) ?? unpinRevertedRollback(context);
  if (outdated) return outdated;
  const step = prepareAndImport(context);
  const waitsForLock = step.kind === "wait" && step.for.check === "WaitingForLock";
  return (step.kind === "wait" && !waitsForLock && releaseLock(context)) || step;
}

/** The two pods work at the same time. An effect of either comes first, and then what needs the user. */
function prepareAndImport(context: RolloutContext): JobStep {
  const importing = importState(context);
  if (importing?.kind === "effect")
    return context.cluster.hasOperatorImage ? importing : awaitOperatorImage("the pod that reads the copy");
  const preparation = unusedPreparation(context);
  if (preparation) return importing ?? proceedIfReady(context, preparation);
  const preparing = runPreparation(context);
  return preparing.kind === "wait" && importing && waitsForUser(importing) ? importing : preparing;
}

/** A rollback to a deleted program cancels the failed job, which makes the copy the state again, and submits nothing. */
function rollBackStateOnly(context: RolloutContext): JobStep | undefined {
  const { rollout, active } = context;
  if (rollout.kind !== "Rollback" || !isDeletedProgram(context, rollout.revision)) return undefined;
  const message = `revision ${rollout.revision.number} is not submitted again, because its JetJob was deleted`;
  return record(context, { rollout: active && atStep(context, "Copying") }, message);
}

/** Returns the current preparation, unless its job ID has been sent. Sending an ID twice destroys the running job. */
export function unusedPreparation(context: RolloutContext): Preparation | undefined {
  const { preparation, jobs } = context.engine;
  const isKnownId = (job: { readonly id: string }) => job.id === preparation?.jobId;
  const isKnown = jobs.some(isKnownId) || context.ledger.history?.some(isKnownId);
  return wasSent(context) || isKnown ? undefined : preparation;
}

/** The ledger forgets a submission once its job is listed. An SQL job is then known only by its marker. */
function wasSent({ jetJob, ledger, rollout, engine }: RolloutContext): boolean {
  const key = stagingKey(jetJob, rollout.preparation);
  return [...(ledger.sent ?? []), ...engine.jobs].some(({ marker }) => marker === key);
}

function runPreparation(context: RolloutContext): JobStep {
  const { rollout, engine, now } = context;
  const { failure, preparation: attempt, revision } = rollout;
  const helper = findHelper(context, attempt);
  const isOverdue = helper !== undefined && now - helper.createdAt > helperDeadlineMillis(context);
  const isUsedUp = helper?.succeeded || engine.preparation !== undefined || wasSent(context);
  const hasRecovered = helper !== undefined && !isUsedUp && helper.failure === undefined && !isOverdue;
  if (failure?.preparation === attempt && !hasRecovered) return handleFailedAttempt(context, failure, helper);
  if (isUsedUp) return prepareAgain(context);
  if (!helper) {
    const task = {
      task: "prepare",
      attempt,
      program: pinnedProgram(context),
      uploadLimit: uploadLimit(context),
    } as const;
    if (isPrivateJar(task.program.jar) && !context.cluster.hasOperatorImage)
      return awaitOperatorImage("the container that downloads the JAR");
    return (
      beginStandbyPreparation(context, task) ??
      act({ kind: "CreateHelper", task }, `starting the pod that prepares revision ${revision.number}`)
    );
  }
  const cause = helper.failure ?? (isOverdue ? "the pod did not finish in time" : undefined);
  if (cause !== undefined) return recordFailure(context, cause);
  if (failure) return waitFor(describeFailure(context, failure, "the operator is trying again"));
  const observed = `the pod of the Job ${helper.name} is preparing the revision`;
  return inProgress("Preparing", observed, "the result of the preparation pod");
}

function handleFailedAttempt(
  context: RolloutContext,
  failure: RolloutFailure,
  helper: HelperFacts | undefined,
): JobStep {
  // A pod that was delayed can still start, and then find a fault in the program.
  if (failure.transientUntil && helper?.failure && !helper.isTransient) return recordFailure(context, helper.failure);
  return retryUpload(context, failure) ?? waitForRetry(context, failure) ?? prepareAgain(context);
}

/** A preparation expires after an hour, and it does not survive a stop of the cluster. */
function prepareAgain(context: RolloutContext): JobStep {
  const rollout = { ...context.rollout, preparation: nextAttempt(context) };
  return record(context, { rollout }, `preparing revision ${rollout.revision.number} again`);
}

/** A refused upload is repeated as soon as there is room or the risk is accepted. */
function retryUpload(context: RolloutContext, failure: RolloutFailure): JobStep | undefined {
  if (failure.cause?.code !== "UploadTooLarge" || uploadRefusal(context, failure)) return undefined;
  return prepareAgain({ ...context, rollout: { ...context.rollout, failure: undefined } });
}

function recordFailure(context: RolloutContext, reported: string): JobStep {
  const cause = findHelper(context, context.rollout.preparation)?.launcherResult;
  const text =
    cause?.code === "UploadTooLarge" ? `The upload needs ${cause.bytes} bytes of a member's heap.` : reported;
  const failure = { ...newFailure(context, "PreparationFailed", text), ...(cause && { cause }) };
  const rollout = { ...context.rollout, lock: undefined, failure };
  const message = `revision ${rollout.revision.number} could not be prepared: ${uploadRefusal(context, failure)?.observed ?? text}`;
  // A rollback would reject a revision that may be good, and its own pod would meet the same obstacle.
  const rollback = failure.transientUntil ? undefined : rollBackIfIdle(context, message);
  return rollback ?? record(context, { rollout }, message, warning("PreparationFailed"));
}

/** @returns undefined once the back-off has ended, or the spec has been edited. */
function waitForRetry(context: RolloutContext, failure: RolloutFailure): JobStep | undefined {
  if (context.jetJob.metadata.generation !== failure.generation) return undefined;
  if (failure.cause?.code === "StartedJobs") return waitFor(unmanagedJobs(context, failure));
  const at = retryTime(failure);
  if (context.now >= at) return undefined;
  return waitFor(describeFailure(context, failure, `the operator tries again at ${toApiTimestamp(at)}`));
}

function proceedIfReady(context: RolloutContext, preparation: Preparation): JobStep {
  const { rollout, active } = context;
  const refusal =
    succeedsSameProgram(context, preparation) ??
    findingsAccepted(context, preparation) ??
    programSuitsStart(context, preparation) ??
    stateFitsRevision(context, preparation) ??
    succeedsSameSettings(context);
  // An acceptance is asked for only once, so it is awaited instead of being replaced by a rollback.
  if (refusal)
    return (acceptedBy(refusal).length === 0 && rollBackIfIdle(context, refusal.observed)) || waitFor(refusal);
  const outdatedAgents = agentsSupportStart(context, rollout.start);
  if (outdatedAgents) return waitFor(outdatedAgents);
  const backOff = rollout.failure?.reason === "CopyFailed" ? waitForRetry(context, rollout.failure) : undefined;
  const next =
    backOff ?? (active && oldJobCanBeCopied(context, active)) ?? repeatOldImport(context) ?? acquireLock(context);
  if (next) return next;
  const revision = preparedRevision(context, preparation);
  return warnOfOverwrittenJar(context, revision, finishPreparation(context, revision));
}

function finishPreparation(context: RolloutContext, revision: Revision): EffectStep {
  const { rollout, active } = context;
  const failure = rollout.failure?.reason === "PreparationFailed" ? undefined : rollout.failure;
  const prepared = { revision, failure };
  if (!active) return record(context, { rollout: atStep(context, "Submitting", prepared) }, "the revision is prepared");
  if (!needsCopy(context, active)) {
    return record(context, { rollout: atStep(context, "Copying", prepared) }, "the revision is prepared");
  }
  const name = snapshotCopyName(context.jetJob.metadata.name, rollout.revision.number);
  const copies = [...(context.ledger.copies ?? []).filter((copy) => copy.name !== name), { name, at: timeOf(context) }];
  const copying = atStep(context, "Copying", { ...prepared, copy: nextAttempt(context) });
  return record(context, { rollout: copying, copies }, "the revision is prepared and has passed its checks");
}

/**
 * A revision that does not start from the job's state gets a copy too, for a rollback. A job that cannot be copied
 * must not keep such a revision from replacing it.
 */
function needsCopy({ rollout, cluster }: RolloutContext, { details, status }: EngineJob): boolean {
  if (rollout.kind === "Rollback" || !details?.takesSnapshots) return false;
  if (status === "SUSPENDED" && !details.snapshot) return false;
  return (
    rollout.start.kind === "Current" || (cluster.hasOperatorImage && (status === "RUNNING" || status === "SUSPENDED"))
  );
}

/** These conditions are awaited without the lock, because the job may need a change of the cluster in order to run. */
function oldJobCanBeCopied(context: RolloutContext, job: EngineJob): JobStep | undefined {
  if (isHanging(job)) return endHangingJob(context, job, "Suspending");
  if (!needsCopy(context, job)) return undefined;
  if (!context.cluster.hasOperatorImage) return awaitOperatorImage("the pod that copies the snapshot");
  if (context.cluster.clusterResumedJobs.includes(job.id)) return heldByCluster(context);
  if (job.status !== "RUNNING" && job.status !== "SUSPENDED") return awaitTransition(job, "JobNotRunning");
  // Two pods must never write to the same exported snapshot.
  const earlier = context.helpers.find(({ task }) => task === "copy");
  return earlier ? awaitCopyPodTermination(earlier) : awaitLateSnapshot(job);
}

export function awaitCopyPodTermination({ name }: HelperFacts): JobStep {
  const observed = `the pod of the Job ${name} has not ended yet`;
  return inProgress("Copying", observed, "the termination of the previous snapshot copy pod");
}

function preparedRevision(
  context: RolloutContext,
  { vertices, jarSha256, guarantee, mainEndedAt, packages, xaSink, shape = {}, initialSnapshot, ...found }: Preparation,
): Revision {
  const { revision, preparation } = context.rollout;
  const dropped = droppedStages(context, vertices);
  const pinnedImage = findHelper(context, preparation)?.pinnedImage ?? revision.pinnedImage;
  return {
    ...revision,
    vertices: [...vertices],
    jarSha256,
    pinnedImage,
    mainEndedAt,
    mainClass: found.mainClass,
    ...(packages && { packages: [...packages] }),
    xaSink,
    shape,
    risks: [...(found.risks ?? [])],
    skippingSources: found.skippingSources && [...found.skippingSources],
    initialSnapshot,
    droppedStages: dropped.length > 0 ? dropped : undefined,
    takesSnapshots: guarantee !== "NONE",
  };
}

function awaitOperatorImage(user: string): JobStep {
  return waitFor({
    check: "OperatorImageUnknown",
    observed: `the operator does not know its own image, which ${user} runs`,
    needed: "the flag --archive-image",
    remedies: [{ action: "install the operator with its chart" }, { action: "pass the flag" }],
  });
}
