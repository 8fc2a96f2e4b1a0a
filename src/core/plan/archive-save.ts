/**
 * Plans the steps of a stop that saves the cluster to an archive: preparing the save Job, waiting for the verified
 * archive, and undoing an aborted stop.
 */

import type { ArchiveTask } from "../desired/archive-job.ts";
import { allMembersText, countText } from "../evidence/amounts.ts";
import { type ArchivedFacts, type ArchiveWork, archivedJobs, archiveOf, readRefusal } from "../evidence/archive.ts";
import { progressText } from "../evidence/archive-progress.ts";
import { isDamaged, jobById, nameAndId, unfinishedJobs, withoutKnownQuorum } from "../evidence/jobs.ts";
import { droppedByStop } from "../evidence/not-kept.ts";
import type { JobFacts, Millis, Observation } from "../evidence/observation.ts";
import { majorityOf } from "../evidence/quorum.ts";
import type { Archive, Ledger, LedgerOperation } from "../ledger.ts";
import {
  beginArchive,
  beginSaving,
  giveUpStop,
  halt,
  noteArchive,
  suspendForArchive,
} from "../ledger-stop-transitions.ts";
import { enterStep, finishOperation } from "../ledger-transitions.ts";
import { noJobs } from "./archive-restore.ts";
import { archiveVolumeThere } from "./archive-volume.ts";
import { endWork, nonceOf, preparing, startWork, type Work, workOf } from "./archive-work.ts";
import {
  busyJobOf,
  busyJobs,
  isBusy,
  isLeft,
  isToRun,
  keepAsked,
  leaveBusy,
  leftBehind,
  staysSuspended,
  stillAs,
} from "./busy-jobs.ts";
import { ledgerOf, planEffect, timeOf } from "./evidence.ts";
import { evictionsBlocked, firstUnmet, type Gate, healthy, jobsKnown, quorumsKnown, whyNotAtWork } from "./gates.ts";
import { savable, savableStill } from "./idle-pods.ts";
import { withoutMembers } from "./job-memory.ts";
import { ledgerHasRoom } from "./ledger-room.ts";
import { noJobLost, nothingLostSince } from "./part-lost.ts";
import { runningProtectionMet } from "./protection.ts";
import { acceptedLoss, acceptNow, lostBySuspension, unacceptedLoss } from "./snapshots.ts";
import { stateKept } from "./state-kept.ts";
import { type Step, type Unmet, waitFor, waitOrBlocked } from "./step.ts";
import { resumeNext } from "./suspend-jobs.ts";
import { acceptedUnwritten, entriesWritten } from "./unwritten-entries.ts";

type Because = NonNullable<LedgerOperation["because"]>;

/** The gates that must pass before a stop begins. The save Job checks the free space on the volume itself. */
function readyToArchive(because: Because | undefined): readonly Gate[] {
  // A restart needs every member to come back. If one of them cannot run, none of them would work afterward.
  const members = because === "Restart" ? [healthy] : [savable];
  return [...members, jobsKnown, ledgerHasRoom, archiveVolumeThere, evictionsBlocked];
}

const retryMillis: Millis = 60_000;

/**
 * Enforces a pause after an aborted stop, because jobs make no progress if they are suspended and resumed repeatedly.
 */
const notJustGivenUp: Gate = (observation) => {
  const last = ledgerOf(observation)?.lastOperation;
  if (last?.kind !== "Stop" || last.result !== "Abandoned") return undefined;
  // A timestamp far in the future means that the clock has been reset since.
  if (Math.abs(observation.now - Date.parse(last.finishedAt)) > retryMillis) return undefined;
  const unreadable = runningProtectionMet(observation.statefulSet?.replicas ?? 0)(observation);
  if (unreadable) return { ...unreadable, remedy: `set spec.suspend to false and ${unreadable.remedy}; then stop it` };
  return {
    check: "SaveFailed",
    observed: `the last attempt failed${last.message === undefined ? "" : `: ${last.message}`}`,
    needed: "a pause of a minute between two attempts",
    remedy: "wait: the stop is tried again; if it fails again, do what the message says",
  };
};

/** After this time, a newly submitted job is either running or prevented from running. */
const startingMillis: Millis = 60_000;

/**
 * Waits for jobs to start, because the engine suspends only running jobs (`JobCoordinationService.terminateJob`, 4.5
 * and 5.7). The wait applies to jobs that were not just submitted, and it is limited by `isBusy`.
 */
const jobsStarted: Gate = (observation) => {
  const moving = unfinishedJobs(observation).filter(
    (job) =>
      job.status !== "RUNNING" &&
      job.status !== "SUSPENDED" &&
      observation.now - job.submittedAt > startingMillis &&
      !isBusy(observation, job),
  );
  return moving.length > 0 ? notSuspended(moving) : undefined;
};

/**
 * Prevents saving a cluster that has lost all its state. The new archive would displace the one that can restore that
 * state.
 */
const notLostAll: Gate = (observation) => (ledgerOf(observation)?.archive ? stateKept(observation) : undefined);

/**
 * Whether a deletion should keep the existing archive instead of saving. The user can no longer choose between the two,
 * so the archive stays unless the cluster has something newer. Members that are partitioned or unresponsive may have
 * newer state.
 */
function archiveWorthMore(observation: Observation): boolean {
  return (
    notLostAll(observation) !== undefined && firstUnmet(observation, [savableStill, jobsKnown, noJobs]) === undefined
  );
}

/**
 * Whether the archive PVC can never be bound, as the LosslessReady condition has reported all along. A deletion would
 * then save nothing, however long it waited.
 */
function neverSaved({ archive }: Observation): boolean {
  return archive?.claim?.withoutClass === true && !archive.claim.bound;
}

function stopUnsaved(observation: Observation, ledger: Ledger, size: number, why: string): Step {
  const unmet = firstUnmet(observation, [evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const next = halt(ledger, { size, lossless: false, because: "Remove" }, timeOf(observation));
  const says = `stopping ${allMembersText(size)} without saving: ${why}`;
  return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, says);
}

export function stopToArchive(observation: Observation, ledger: Ledger, because: Because): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  const relies = { size, snapshots: "OneByOne", archived: true } as const;
  if (because === "Remove" && archiveWorthMore(observation)) {
    return stopUnsaved(observation, ledger, size, "they have lost all state, and the earlier archive is kept");
  }
  if (because === "Remove" && neverSaved(observation)) {
    return stopUnsaved(observation, ledger, size, "there is no StorageClass to make the archive's volume from");
  }
  // A deletion has a deadline, so an archive that lacks some entries is better than none.
  const kept = because === "Remove" ? [] : [notLostAll, nothingLostSince, quorumsKnown, unacceptedLoss(relies)];
  const givesUp = because === "Remove" ? undefined : acceptedUnwritten(observation);
  const retry = because === "Remove" ? [notJustGivenUp] : [entriesWritten, ...(givesUp ? [] : [notJustGivenUp])];
  const unmet = firstUnmet(observation, [...readyToArchive(because), ...kept, ...retry, jobsStarted]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = because === "Remove" ? undefined : (givesUp ?? acceptedLoss(observation, relies));
  // For the other stuck jobs, the engine is queried for their target state after the stop has been recorded.
  const busy = busyJobs(observation).filter((job) => isToRun(observation, ledger, job));
  const begun = { size, because, nonce: nonceOf(ledger), accepted, busy: busy.map(busyJobOf) };
  const next = beginArchive(ledger, { ...begun, dropsUnwritten: givesUp !== undefined }, timeOf(observation));
  const left = leftBehind(begun.busy);
  const says = `stopping ${allMembersText(size)} with an archive${left === undefined ? "" : `: ${left}`}`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says, left ? "JobLeftBehind" : undefined);
}

const saving = ({ archive = "", from }: LedgerOperation): Work => ({ does: "save", nonce: archive, size: from });

/** Returns the save Job of this attempt, or undefined if it does not exist yet. */
export function savingWork(observation: Observation, operation: LedgerOperation): ArchiveWork | undefined {
  return workOf(observation, saving(operation));
}

export function startSavingWork(observation: Observation, { archive }: Ledger, operation: LedgerOperation): Step {
  // The Job receives the list of members, and it cannot begin unless that list is complete.
  const apart = savable(observation);
  if (apart) return waitOrBlocked(apart);
  const busy = operation.busy?.length ? operation.busy.map(({ id }) => id) : undefined;
  // The Job must keep the recorded archive. The user can go back to it until the stop has finished, and a deletion
  // saves what is left after a loss next to it.
  const task = { ...saving(operation), ...(archive && { noted: archive.nonce }), ...(busy && { busy }) };
  const dropsUnwritten = operation.dropsUnwritten === true || isBeingDeleted(observation);
  return startWork(
    observation,
    { ...task, ...withoutSecondChance(observation, Boolean(busy)), ...(dropsUnwritten && { dropsUnwritten }) },
    "starting the Job that saves the archive; jobs and members keep running until it is ready",
  );
}

/**
 * Returns the checks that a deletion waives, because otherwise nothing would be saved. Each waiver is requested only if
 * it is needed.
 */
function withoutSecondChance(observation: Observation, isBusy: boolean): Pick<ArchiveTask, "clients" | "snapshots"> {
  if (!isBeingDeleted(observation)) return {};
  const { partLost, lastOperation } = ledgerOf(observation) ?? {};
  const isTold = partLost !== undefined || unfinishedJobs(observation).some(isDamaged);
  // Earlier releases stored the refusal reason only at the beginning of the message.
  const refusal = lastOperation?.refusal ?? readRefusal(lastOperation?.message).refusal;
  const damaged = isTold || refusal === "SnapshotIncomplete";
  return { ...(isBusy && { clients: "Any" as const }), ...(damaged && { snapshots: "Any" as const }) };
}

/**
 * Waits until the save Job has mounted the volume, found enough free space and reached all members. Nothing is quiesced
 * before that. If the Job fails, the status reports its error and the cluster keeps running as if no stop had been
 * requested.
 */
export function prepareArchive(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const size = operation.from;
  if (isBeingDeleted(observation) && neverSaved(observation)) {
    return stopUnsaved(observation, ledger, size, "there is no StorageClass to make the archive's volume from");
  }
  const work = savingWork(observation, operation);
  if (!work) return startSavingWork(observation, ledger, operation);
  if (work.phase === "Failed" || work.phase === "Succeeded") {
    return stopNothing(observation, ledger, work.trouble ?? "the Job that saves ended before it was asked to");
  }
  if (work.phase !== "Ready") return waitOrBlocked(preparing(observation));
  const unmet = firstUnmet(observation, [...readyToArchive(operation.because), jobsStarted]);
  if (unmet) return waitOrBlocked(unmet);
  const lost = lostMidway(observation);
  if (lost) return stopNothing(observation, ledger, lost.observed);
  const left = leaveBusy(observation, ledger, operation);
  if (left) return left;
  const jobs = unfinishedJobs(observation).filter(
    (job) => job.status === "RUNNING" || (isLeft(job, operation) && !staysSuspended(job, operation)),
  );
  const next = suspendForArchive(
    ledger,
    jobs.map(({ id }) => ({ id, refresh: false })),
    timeOf(observation),
  );
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "the Job that saves the archive is ready: suspending jobs",
  );
}

/** Aborts a stop during which the cluster has stayed ACTIVE. Its jobs are resumed and clients are admitted. */
export function stopNothing(observation: Observation, ledger: Ledger, failure: string): Step {
  const { refusal, refusedJob } = observation.archive?.work ?? {};
  const next = giveUpStop(ledger, { step: "ResumingJobs", failure, refusal, refusedJob }, timeOf(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, `stop aborted: ${failure}`);
}

/**
 * Aborts the stop if a job's last snapshot lacks entries, unless the user has accepted the loss. The missing entries
 * cannot be recovered. However, the new archive would be the only state left, and it would eventually displace an older
 * archive that may still contain them.
 */
export function giveUpLossy(
  observation: Observation,
  ledger: Ledger,
  step: "Reactivating" | "ResumingJobs",
): Step | undefined {
  const failure = isBeingDeleted(observation) ? undefined : lostBySuspension(observation, ledger);
  if (failure === undefined) return undefined;
  const accepted = acceptNow(observation, ledger);
  if (accepted) return accepted;
  const next = giveUpStop(ledger, { step, failure, lacking: true }, timeOf(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, `stop aborted: ${failure}`);
}

export function notSuspended(jobs: readonly JobFacts[]): Unmet {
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
export function whyNotStandingStill(observation: Observation, operation: LedgerOperation): Unmet | undefined {
  const unmet = firstUnmet(observation, [jobsKnown]);
  if (unmet) return unmet;
  const running = unfinishedJobs(observation).filter((job) => job.status !== "SUSPENDED" && !isLeft(job, operation));
  if (running.length > 0) return notSuspended(running);
  return lostMidway(observation) ?? restsAfterAll(observation, operation);
}

/**
 * Fails the attempt if a skipped job was suspended after all. The next attempt saves its latest snapshot, so the job
 * need not repeat its work since the copied one. A deletion has no next attempt.
 */
function restsAfterAll(observation: Observation, { busy = [] }: LedgerOperation): Unmet | undefined {
  const rests = busy.filter(({ id }) => jobById(observation, id)?.status === "SUSPENDED");
  if (rests.length === 0 || isBeingDeleted(observation)) return undefined;
  return {
    check: "SaveFailed",
    observed: `${rests.map(nameAndId).join(", ")} could be suspended only after an older snapshot had been copied`,
    needed: "an archive with the latest state of each job",
    remedy: "wait: the operator starts the stop again and saves the latest state",
  };
}

function lostMidway(observation: Observation): Unmet | undefined {
  return isBeingDeleted(observation) ? undefined : noJobLost(observation);
}

/**
 * A deletion has a deadline, even if it arrives in the middle of a stop. It saves whatever there is, which is better
 * than nothing.
 */
function isBeingDeleted({ cluster }: Observation): boolean {
  return cluster.metadata.deletionTimestamp !== undefined;
}

export function startSaving(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const next = beginSaving(ledger, jobsToSave(observation, ledger, operation), timeOf(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "the cluster accepts no more changes: writing the archive",
  );
}

/**
 * Waits until the archive has been written and verified, then scales to zero and records the archive in the same write.
 * Returns "failed" if this attempt will never produce an archive.
 */
export function awaitArchive(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | "failed" {
  const work = workOf(observation, saving(operation));
  if (!work || work.phase === "Failed") return "failed";
  if (work.phase !== "Succeeded") return waitFor(copying(observation, operation));
  const saved = savedBy(work, ledger, operation);
  if (!saved) return "failed";
  // During a deletion, an unknown job quorum is derived from the former size of the cluster.
  const unread = firstUnmet(observation, [quorumsKnown]);
  if (unread && !isBeingDeleted(observation)) return waitFor(unread);
  const at = timeOf(observation);
  const dropped = droppedByStop(observation, saved.dropped);
  const archive = {
    ...archiveOf(saved, observation, { at, jobs: jobsToSave(observation, ledger, operation) }),
    ...(dropped.length > 0 && { dropped }),
  };
  const jobs = ledger.jobs && withoutMembers(ledger.jobs);
  const because = operation.because ?? "Suspend";
  const stop = { size: operation.from, lossless: true, because, jobs, archive };
  return planEffect(
    observation,
    { kind: "Scale", from: operation.from, to: 0, ledger: halt(ledger, stop, at), provided: stillAs(operation) },
    `archive ${saved.generation} is written and verified (${saved.entries} entries, ${countText(saved.jobs, "job")}): stopping ${allMembersText(operation.from)}`,
  );
}

/**
 * Detects that the save Job, which was ready when the suspension of jobs began, has failed or disappeared. The jobs
 * would then be suspended for nothing.
 */
export function noLongerSaved(observation: Observation, operation: LedgerOperation): Unmet | undefined {
  const work = workOf(observation, saving(operation));
  return !work || work.phase === "Failed" ? saveFailed(observation) : undefined;
}

export function saveFailed({ archive }: Observation): Unmet {
  return {
    check: "SaveFailed",
    observed: archive?.work?.trouble ?? "the Job that saves is gone, or it saved another cluster",
    needed: "a verified archive",
    remedy:
      "wait: the operator makes the cluster ACTIVE and starts the stop again; if it keeps failing, read the log of the Job's pod",
  };
}

/** Returns the verified result of this attempt, or undefined if the Job saved another cluster. */
function savedBy({ result }: ArchiveWork, { clusterId }: Ledger, { archive }: LedgerOperation) {
  return result?.nonce === archive && result?.clusterId === clusterId ? result : undefined;
}

function jobsToSave(observation: Observation, ledger: Ledger, operation: LedgerOperation): Archive["jobs"] {
  const ran = operation.jobs?.map(({ id }) => id) ?? [];
  // A job that is suspended after it was copied is archived in its earlier state.
  const wasLeft = operation.archived?.flatMap(({ id, busy }) => (busy ? [id] : [])) ?? [];
  const left = unfinishedJobs(observation).filter((job) => isLeft(job, operation) || wasLeft.includes(job.id));
  const known = { ran, waiting: ledger.jobs?.waiting, busy: left.map(busyJobOf) };
  return archivedJobs(withQuorums(observation, ledger), known);
}

function withQuorums(observation: Observation, { quorumBase }: Ledger): ArchivedFacts[] {
  const unread = withoutKnownQuorum(observation);
  return unfinishedJobs(observation).map((job) => ({
    ...job,
    quorum: unread.includes(job) ? majorityOf(quorumBase) : (job.quorum ?? 0),
  }));
}

function copying({ archiveProgress }: Observation, { busy }: LedgerOperation): Unmet {
  const progress = progressText(archiveProgress);
  const observed = `saving jobs and maps${progress === undefined ? "" : `: ${progress}`}`;
  const left = leftBehind(busy);
  return {
    check: "Archiving",
    observed: left === undefined ? observed : `${observed}; ${left}`,
    needed: "a verified archive",
    remedy: "wait: it takes as long as the volume needs for the state of all jobs and maps",
  };
}

/**
 * Undoes an aborted stop once the cluster is ACTIVE again. It resumes the jobs that the stop suspended, deletes the
 * save Job, and ends the operation.
 */
export function undoArchive(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const unmet = whyNotAtWork(observation, ledger);
  if (unmet) return waitOrBlocked(unmet);
  return resumeNext(observation, ledger, (job) => isBusy(observation, job)) ?? abandon(observation, ledger, operation);
}

export function abandon(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const over = endWork(observation, "deleting the Job that was to save the archive");
  if (over) return over;
  const next = finishOperation(keepAsked(observation, ledger, operation), operation.from, timeOf(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "stop aborted: the cluster keeps running");
}

/**
 * Records an archive that was verified before its stop was aborted. The cause may be that all members were lost at that
 * moment, and this archive is then the best one to restore. An archive is not recorded if part of the state was already
 * missing when it was saved.
 * This comes before all other steps, because only the save Job has the result and the Job may have to be deleted. Later
 * losses are also reported relative to this archive.
 */
export function keepVerified(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | undefined {
  const { archived, lacking, step } = operation;
  if (step !== "Reactivating" && step !== "ResumingJobs") return undefined;
  const work = workOf(observation, saving(operation));
  const saved = work?.phase === "Succeeded" ? savedBy(work, ledger, operation) : undefined;
  if (!saved || saved.nonce === ledger.archive?.nonce || saved.jobs !== archived?.length) return undefined;
  if (lacking || ledger.partLost?.certain || isBeingDeleted(observation)) return undefined;
  const at = new Date(work?.endedAt ?? observation.now).toISOString();
  const next = noteArchive(ledger, archiveOf(saved, observation, { at, jobs: archived }));
  const says = `archive ${saved.generation} was verified before the stop was aborted: it is kept for a restore`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

export function resumeAfterGivingUp(observation: Observation, ledger: Ledger): Step {
  const next = enterStep(ledger, "ResumingJobs", timeOf(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "resuming the jobs that the stop had suspended",
  );
}
