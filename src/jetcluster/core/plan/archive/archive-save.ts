/**
 * Plans the steps of a stop that saves the cluster to an archive: preparing the save Job, waiting for the verified
 * archive, and undoing an aborted stop.
 */

import { formatAllMembers, formatCount } from "../../../../lib/format.ts";
import type { ArchiveTask } from "../../desired/archive/archive-job.ts";
import type { Archive } from "../../ledger/archive-schema.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { StopOperation, StopReason } from "../../ledger/operation.ts";
import {
  beginArchiveStop,
  beginSaving,
  beginStopAbort,
  enterHalting,
  recordArchive,
  suspendForArchive,
} from "../../ledger/stop-transitions.ts";
import { enterStep, finishOperation } from "../../ledger/transitions.ts";
import {
  type ArchivedJobFacts,
  type ArchiveJobFacts,
  archivedJobs,
  readRefusal,
  toArchiveRecord,
} from "../../model/archive/archive.ts";
import { formatProgress } from "../../model/archive/progress.ts";
import { droppedByStop } from "../../model/archive/unsaved-state.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { jobById, jobsWithUnknownQuorum, nameAndId, unfinishedJobs } from "../../model/jobs/jobs.ts";
import { findLoss, hasLoss } from "../../model/loss/losses.ts";
import { majorityOf } from "../../model/membership/quorum.ts";
import { type JobFacts, type Millis, observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/stop-policy.ts";
import { archiveVolumeExists } from "../checks/archive-volume.ts";
import {
  checkMajorityActive,
  evictionsBlocked,
  firstBlocker,
  type Gate,
  healthy,
  jobsKnown,
  quorumsKnown,
} from "../checks/gates.ts";
import {
  lostBySuspension,
  noUnacceptedSnapshotLoss,
  recordSnapshotLossAcceptance,
  snapshotLossAcceptance,
} from "../checks/snapshots.ts";
import { runningProtectionMet } from "../checks/split-brain-protection.ts";
import { withoutMemberRecords } from "../jobs/job-records.ts";
import { resumeNextJob } from "../jobs/suspend-jobs.ts";
import { noJobLost, noLossSinceArchive } from "../loss/partial-loss.ts";
import { readyToSave, readyToSaveQuiesced } from "../loss/save-checks.ts";
import { noTotalLoss } from "../loss/total-loss-gate.ts";
import { planEffect } from "../step/effect.ts";
import { type Blocker, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import {
  type ArchiveAttempt,
  archiveJobNotReady,
  attemptNonce,
  deleteArchiveJob,
  findArchiveJob,
  startArchiveJob,
} from "./archive-job.ts";
import { noJobs } from "./archive-restore.ts";
import { ledgerFitsAnnotation } from "./ledger-size.ts";
import {
  describeSkippedJobs,
  isJobStuck,
  isMeantToRun,
  isSkippedAsStuck,
  quiescedState,
  recordPendingSuspensions,
  staysSuspended,
  stuckJobs,
  toStuckJobRecord,
  updateStuckJobs,
} from "./stuck-jobs.ts";
import { entriesWritten, unwrittenEntriesAcceptance } from "./unwritten-entries.ts";

/** The gates that must pass before a stop begins. The save Job checks the free space on the volume itself. */
function readyToArchive(because: StopReason | undefined): readonly Gate[] {
  // A restart needs every member to come back. If one of them cannot run, none of them would work afterward.
  const members = because === "Restart" ? [healthy] : [readyToSave];
  return [...members, jobsKnown, ledgerFitsAnnotation, archiveVolumeExists, evictionsBlocked];
}

const retryMillis: Millis = 60_000;

/**
 * Enforces a pause after an aborted stop, because jobs make no progress if they are suspended and resumed repeatedly.
 */
const retryDelayElapsed: Gate = (context) => {
  const last = context.ledger?.lastOperation;
  if (last?.kind !== "Stop" || last.result !== "Abandoned") return undefined;
  // A timestamp far in the future means that the clock has been reset since.
  if (Math.abs(context.now - Date.parse(last.finishedAt)) > retryMillis) return undefined;
  const unreadable = runningProtectionMet(context.replicas)(context);
  if (unreadable) return { ...unreadable, remedy: `set spec.suspend to false and ${unreadable.remedy}; then stop it` };
  return {
    check: "SaveFailed",
    observed: `the last attempt failed${last.message === undefined ? "" : `: ${last.message}`}`,
    needed: "a pause of a minute between two attempts",
    remedy: "wait: the operator retries the stop; if it fails again, follow the advice in the error message",
  };
};

/** After this time, a newly submitted job is either running or prevented from running. */
const jobStartupMillis: Millis = 60_000;

/**
 * Waits for jobs to start, because the engine suspends only running jobs (`JobCoordinationService.terminateJob`, 4.5
 * and 5.7). The wait applies to jobs that were not just submitted, and it is limited by `isBusy`.
 */
const jobsSuspendable: Gate = (context) => {
  const moving = unfinishedJobs(context).filter(
    (job) =>
      job.status !== "RUNNING" &&
      job.status !== "SUSPENDED" &&
      context.now - job.submittedAt > jobStartupMillis &&
      !isJobStuck(context, job),
  );
  return moving.length > 0 ? notSuspended(moving) : undefined;
};

/**
 * Prevents saving a cluster that has lost all its state. The new archive would displace the one that can restore that
 * state.
 */
const noTotalLossSinceArchive: Gate = (context) => (context.ledger?.archive ? noTotalLoss(context) : undefined);

/**
 * Whether a deletion should keep the existing archive instead of saving. The user can no longer choose between the two,
 * so the archive stays unless the cluster has something newer. Members that are partitioned or unresponsive may have
 * newer state.
 */
function prefersExistingArchive(context: ClusterContext): boolean {
  return (
    noTotalLossSinceArchive(context) !== undefined &&
    firstBlocker(context, [readyToSaveQuiesced, jobsKnown, noJobs]) === undefined
  );
}

/**
 * Whether the archive PVC can never be bound, as the LosslessReady condition has reported all along. A deletion would
 * then save nothing, however long it waited.
 */
function isArchiveClaimUnbindable({ archive }: ClusterContext): boolean {
  return archive?.claim?.withoutClass === true && !archive.claim.bound;
}

function stopWithoutSaving(context: LedgerContext, size: number, why: string): Step {
  const blocker = firstBlocker(context, [evictionsBlocked]);
  if (blocker) return waitOrBlocked(blocker);
  const next = enterHalting(context.ledger, { size, lossless: false, because: "Remove" }, observationTime(context));
  const message = `stopping ${formatAllMembers(size)} without saving: ${why}`;
  return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}

export function stopToArchive(context: LedgerContext, because: StopReason): Step {
  const size = context.replicas;
  const reliance = { size, snapshots: "OneByOne", archived: true } as const;
  const policy = stopPolicy(context);
  if (!policy.insistsOnSaving && prefersExistingArchive(context)) {
    return stopWithoutSaving(context, size, "they have lost all state, and the earlier archive is kept");
  }
  if (!policy.insistsOnSaving && isArchiveClaimUnbindable(context)) {
    return stopWithoutSaving(context, size, "there is no StorageClass to provision the archive's volume");
  }
  const unwrittenAcceptance = policy.requiresWrittenEntries ? unwrittenEntriesAcceptance(context) : undefined;
  const blocker = firstBlocker(context, [
    ...readyToArchive(because),
    ...(policy.blocksOnLoss ? [noTotalLossSinceArchive, noLossSinceArchive] : []),
    ...(policy.waitsForJobFacts ? [quorumsKnown] : []),
    ...(policy.requiresCompleteSnapshots ? [noUnacceptedSnapshotLoss(reliance)] : []),
    ...(policy.requiresWrittenEntries ? [entriesWritten] : []),
    ...(unwrittenAcceptance ? [] : [retryDelayElapsed]),
    jobsSuspendable,
  ]);
  if (blocker) return waitOrBlocked(blocker);
  const accepted =
    unwrittenAcceptance ?? (policy.requiresCompleteSnapshots ? snapshotLossAcceptance(context, reliance) : undefined);
  // For the other stuck jobs, the engine is queried for their target state after the stop has been recorded.
  const busy = stuckJobs(context).filter((job) => isMeantToRun(context, job));
  const begun = { size, because, nonce: attemptNonce(context.ledger), accepted, busy: busy.map(toStuckJobRecord) };
  const next = beginArchiveStop(
    context.ledger,
    { ...begun, dropsUnwritten: unwrittenAcceptance !== undefined },
    observationTime(context),
  );
  const left = describeSkippedJobs(begun.busy);
  const message = `stopping ${formatAllMembers(size)} with an archive${left === undefined ? "" : `: ${left}`}`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message, left ? "JobLeftBehind" : undefined);
}

const saveTask = ({ archive = "", from }: StopOperation): ArchiveAttempt => ({
  does: "save",
  nonce: archive,
  size: from,
});

/** Returns the save Job of this attempt, or undefined if it does not exist yet. */
export function findSaveJob(context: ClusterContext, operation: StopOperation): ArchiveJobFacts | undefined {
  return findArchiveJob(context, saveTask(operation));
}

export function startSaveJob(context: LedgerContext, operation: StopOperation): Step {
  const { archive } = context.ledger;
  // The Job receives the list of members, and it cannot begin unless that list is complete.
  const blocker = readyToSave(context);
  if (blocker) return waitOrBlocked(blocker);
  const busy = operation.busy?.length ? operation.busy.map(({ id }) => id) : undefined;
  // The Job must keep the recorded archive. The user can go back to it until the stop has finished, and a deletion
  // saves what is left after a loss next to it.
  const task = { ...saveTask(operation), ...(archive && { noted: archive.nonce }), ...(busy && { busy }) };
  const dropsUnwritten = operation.dropsUnwritten === true || !stopPolicy(context).requiresWrittenEntries;
  return startArchiveJob(
    context,
    { ...task, ...saveJobWaivers(context, operation), ...(dropsUnwritten && { dropsUnwritten }) },
    "starting the Job that saves the archive; jobs and members keep running until it is ready",
  );
}

/**
 * Returns the save Job's checks that the stop policy waives, because otherwise nothing would be saved. Each waiver is
 * requested only if it is needed.
 */
function saveJobWaivers(context: ClusterContext, { busy }: StopOperation): Pick<ArchiveTask, "clients" | "snapshots"> {
  const { requiresClientsGone, requiresCompleteSnapshots } = stopPolicy(context);
  const { lastOperation } = context.ledger ?? {};
  const isLossReported = hasLoss(context, "Partial", "DamagedSnapshots");
  // Earlier releases stored the refusal reason only at the beginning of the message.
  const refusal = lastOperation?.refusal ?? readRefusal(lastOperation?.message).refusal;
  const damaged = isLossReported || refusal === "SnapshotIncomplete";
  return {
    ...(!requiresClientsGone && busy?.length && { clients: "Any" as const }),
    ...(!requiresCompleteSnapshots && damaged && { snapshots: "Any" as const }),
  };
}

/**
 * Waits until the save Job has mounted the volume, found enough free space and reached all members. Nothing is quiesced
 * before that. If the Job fails, the status reports its error and the cluster keeps running as if no stop had been
 * requested.
 */
export function prepareArchive(context: LedgerContext, operation: StopOperation): Step {
  const size = operation.from;
  if (!stopPolicy(context).insistsOnSaving && isArchiveClaimUnbindable(context)) {
    return stopWithoutSaving(context, size, "there is no StorageClass to provision the archive's volume");
  }
  const work = findSaveJob(context, operation);
  if (!work) return startSaveJob(context, operation);
  if (work.phase === "Failed" || work.phase === "Succeeded") {
    return abortStop(context, work.trouble ?? "the Job that saves ended before it was asked to");
  }
  if (work.phase !== "Ready") return waitOrBlocked(archiveJobNotReady(context));
  const blocker = firstBlocker(context, [...readyToArchive(operation.because), jobsSuspendable]);
  if (blocker) return waitOrBlocked(blocker);
  const lost = checkLossDuringStop(context);
  if (lost) return abortStop(context, lost.observed);
  const left = updateStuckJobs(context, operation);
  if (left) return left;
  const jobs = unfinishedJobs(context).filter(
    (job) => job.status === "RUNNING" || (isSkippedAsStuck(job, operation) && !staysSuspended(job, operation)),
  );
  const next = suspendForArchive(
    context.ledger,
    jobs.map(({ id }) => ({ id, refresh: false })),
    observationTime(context),
  );
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    "the Job that saves the archive is ready: suspending jobs",
  );
}

/** Aborts a stop during which the cluster has stayed ACTIVE. Its jobs are resumed and clients are admitted. */
export function abortStop(context: LedgerContext, failure: string): Step {
  const { refusal, refusedJob } = context.archive?.work ?? {};
  const next = beginStopAbort(
    context.ledger,
    { step: "ResumingJobs", failure, refusal, refusedJob },
    observationTime(context),
  );
  return planEffect(context, { kind: "WriteLedger", ledger: next }, `stop aborted: ${failure}`);
}

/**
 * Aborts the stop if a job's last snapshot lacks entries, unless the user has accepted the loss. The missing entries
 * cannot be recovered. However, the new archive would be the only state left, and it would eventually displace an older
 * archive that may still contain them.
 */
export function abortOnSnapshotLoss(context: LedgerContext, step: "Reactivating" | "ResumingJobs"): Step | undefined {
  const failure = stopPolicy(context).requiresCompleteSnapshots ? lostBySuspension(context) : undefined;
  if (failure === undefined) return undefined;
  const accepted = recordSnapshotLossAcceptance(context);
  if (accepted) return accepted;
  const next = beginStopAbort(context.ledger, { step, failure, lacking: true }, observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, `stop aborted: ${failure}`);
}

export function notSuspended(jobs: readonly JobFacts[]): Blocker {
  return {
    check: "JobsNotSuspended",
    observed: jobs.map((job) => `${nameAndId(job)} is ${job.status}`).join("; "),
    needed: "every job suspended or ended",
    remedy: "wait: a job is suspended as soon as it runs; cancel one that never does",
  };
}

/**
 * Checks that the jobs are quiesced. A job that is missing or not suspended at this point invalidates the save, unless
 * it was skipped as stuck.
 */
export function checkJobsQuiesced(context: ClusterContext, operation: StopOperation): Blocker | undefined {
  const blocker = firstBlocker(context, [jobsKnown]);
  if (blocker) return blocker;
  const running = unfinishedJobs(context).filter(
    (job) => job.status !== "SUSPENDED" && !isSkippedAsStuck(job, operation),
  );
  if (running.length > 0) return notSuspended(running);
  return checkLossDuringStop(context) ?? checkLateSuspension(context, operation);
}

/**
 * Fails the attempt if a skipped job was suspended after all. The next attempt saves its latest snapshot, so the job
 * need not repeat its work since the copied one. A deletion has no next attempt.
 */
function checkLateSuspension(context: ClusterContext, { busy = [] }: StopOperation): Blocker | undefined {
  const suspendedLate = busy.filter(({ id }) => jobById(context, id)?.status === "SUSPENDED");
  if (suspendedLate.length === 0 || !stopPolicy(context).retriesForNewerState) return undefined;
  return {
    check: "SaveFailed",
    observed: `${suspendedLate.map(nameAndId).join(", ")} could be suspended only after an older snapshot had been copied`,
    needed: "an archive with the latest state of each job",
    remedy: "wait: the operator starts the stop again and saves the latest state",
  };
}

function checkLossDuringStop(context: ClusterContext): Blocker | undefined {
  return stopPolicy(context).blocksOnLoss ? noJobLost(context) : undefined;
}

export function startSaving(context: LedgerContext, operation: StopOperation): Step {
  const next = beginSaving(context.ledger, jobsToSave(context, operation), observationTime(context));
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    "the cluster accepts no more changes: writing the archive",
  );
}

/**
 * Waits until the archive has been written and verified, then scales to zero and records the archive in the same write.
 * Returns "failed" if this attempt will never produce an archive.
 */
export function awaitArchive(context: LedgerContext, operation: StopOperation): Step | "failed" {
  const { ledger } = context;
  const work = findArchiveJob(context, saveTask(operation));
  if (!work || work.phase === "Failed") return "failed";
  if (work.phase !== "Succeeded") return waitFor(saveInProgress(context, operation));
  const saved = verifiedResult(work, ledger, operation);
  if (!saved) return "failed";
  // During a deletion, an unknown job quorum is derived from the former size of the cluster.
  const unread = firstBlocker(context, [quorumsKnown]);
  if (unread && stopPolicy(context).waitsForJobFacts) return waitFor(unread);
  const at = observationTime(context);
  const dropped = droppedByStop(context, saved.dropped);
  const archive = {
    ...toArchiveRecord(saved, context, { at, jobs: jobsToSave(context, operation) }),
    ...(dropped.length > 0 && { dropped }),
  };
  const jobs = ledger.jobs && withoutMemberRecords(ledger.jobs);
  const because = operation.because ?? "Suspend";
  const stop = { size: operation.from, lossless: true, because, jobs, archive };
  return planEffect(
    context,
    {
      kind: "Scale",
      from: operation.from,
      to: 0,
      ledger: enterHalting(ledger, stop, at),
      provided: quiescedState(operation),
    },
    `archive ${saved.generation} is written and verified (${saved.entries} entries, ${formatCount(saved.jobs, "job")}): stopping ${formatAllMembers(operation.from)}`,
  );
}

/**
 * Detects that the save Job, which was ready when the suspension of jobs began, has failed or disappeared. The jobs
 * would then be suspended for nothing.
 */
export function checkSaveJobAlive(context: ClusterContext, operation: StopOperation): Blocker | undefined {
  const work = findArchiveJob(context, saveTask(operation));
  return !work || work.phase === "Failed" ? saveFailed(context) : undefined;
}

export function saveFailed({ archive }: ClusterContext): Blocker {
  return {
    check: "SaveFailed",
    observed: archive?.work?.trouble ?? "the Job that saves is gone, or it saved another cluster",
    needed: "a verified archive",
    remedy:
      "wait: the operator makes the cluster ACTIVE and starts the stop again; if it keeps failing, read the log of the Job's pod",
  };
}

/** Returns the verified result of this attempt, or undefined if the Job saved another cluster. */
function verifiedResult({ result }: ArchiveJobFacts, { clusterId }: Ledger, { archive }: StopOperation) {
  return result?.nonce === archive && result?.clusterId === clusterId ? result : undefined;
}

function jobsToSave(context: LedgerContext, operation: StopOperation): Archive["jobs"] {
  const ran = operation.jobs?.map(({ id }) => id) ?? [];
  // A job that is suspended after it was copied is archived in its earlier state.
  const skippedIds = operation.archived?.flatMap(({ id, busy }) => (busy ? [id] : [])) ?? [];
  const left = unfinishedJobs(context).filter((job) => isSkippedAsStuck(job, operation) || skippedIds.includes(job.id));
  const known = { ran, waiting: context.ledger.jobs?.waiting, busy: left.map(toStuckJobRecord) };
  return archivedJobs(withQuorums(context), known);
}

function withQuorums(context: LedgerContext): ArchivedJobFacts[] {
  const { quorumBase } = context.ledger;
  const unread = jobsWithUnknownQuorum(context);
  return unfinishedJobs(context).map((job) => ({
    ...job,
    quorum: unread.includes(job) ? majorityOf(quorumBase) : (job.quorum ?? 0),
  }));
}

function saveInProgress({ archiveProgress }: ClusterContext, { busy }: StopOperation): Blocker {
  const progress = formatProgress(archiveProgress);
  const observed = `saving jobs and maps${progress === undefined ? "" : `: ${progress}`}`;
  const left = describeSkippedJobs(busy);
  return {
    check: "Archiving",
    observed: left === undefined ? observed : `${observed}; ${left}`,
    needed: "a verified archive",
    remedy: "wait: the duration depends on the size of all job state and maps, and on the speed of the volume",
  };
}

/**
 * Undoes an aborted stop once the cluster is ACTIVE again. It resumes the jobs that the stop suspended, deletes the
 * save Job, and ends the operation.
 */
export function undoArchive(context: LedgerContext, operation: StopOperation): Step {
  const blocker = checkMajorityActive(context);
  if (blocker) return waitOrBlocked(blocker);
  return resumeNextJob(context, (job) => isJobStuck(context, job)) ?? finishAbortedStop(context, operation);
}

export function finishAbortedStop(context: LedgerContext, operation: StopOperation): Step {
  const jobDeletion = deleteArchiveJob(context, "deleting the save Job of the aborted stop");
  if (jobDeletion) return jobDeletion;
  const next = finishOperation(recordPendingSuspensions(context, operation), operation.from, observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "stop aborted: the cluster keeps running");
}

/**
 * Records an archive that was verified before its stop was aborted. The cause may be that all members were lost at that
 * moment, and this archive is then the best one to restore. An archive is not recorded if part of the state was already
 * missing when it was saved.
 * This comes before all other steps, because only the save Job has the result and the Job may have to be deleted. Later
 * losses are also reported relative to this archive.
 */
export function recordVerifiedArchive(context: LedgerContext, operation: StopOperation): Step | undefined {
  const { ledger } = context;
  const { archived, lacking, step } = operation;
  if (step !== "Reactivating" && step !== "ResumingJobs") return undefined;
  const work = findArchiveJob(context, saveTask(operation));
  const saved = work?.phase === "Succeeded" ? verifiedResult(work, ledger, operation) : undefined;
  if (!saved || saved.nonce === ledger.archive?.nonce || saved.jobs !== archived?.length) return undefined;
  if (lacking || findLoss(context, "Partial")?.certain || !stopPolicy(context).allowsRestore) return undefined;
  const at = new Date(work?.endedAt ?? context.now).toISOString();
  const next = recordArchive(ledger, toArchiveRecord(saved, context, { at, jobs: archived }));
  const message = `archive ${saved.generation} was verified before the stop was aborted: it is kept for a restore`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

export function resumeAfterAbort(context: LedgerContext): Step {
  const next = enterStep(context.ledger, "ResumingJobs", observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "resuming the jobs that the stop had suspended");
}
