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

/** What a stop needs before anything of it is begun; the Job that saves finds out about the volume's room itself. */
function readyToArchive(because: Because | undefined): readonly Gate[] {
  // All members of a restart are to come back: where one cannot run, none of them would work afterwards.
  const members = because === "Restart" ? [healthy] : [savable];
  return [...members, jobsKnown, ledgerHasRoom, archiveVolumeThere, evictionsBlocked];
}

const retryMillis: Millis = 60_000;

/** Jobs that are suspended and resumed again and again do not get on. */
const notJustGivenUp: Gate = (observation) => {
  const last = ledgerOf(observation)?.lastOperation;
  if (last?.kind !== "Stop" || last.result !== "Abandoned") return undefined;
  // Far in the future: by a clock that has been set since.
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

/** By then a job that was just submitted runs, or something keeps it from that. */
const startingMillis: Millis = 60_000;

/**
 * The engine suspends no job that does not run (`JobCoordinationService.terminateJob`, 4.5 and 5.7). One that was there before is waited
 * for, but not for ever (`isBusy`).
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

/** What would be saved now is a cluster that has lost everything; the archive that can bring it back would go for it. */
const notLostAll: Gate = (observation) => (ledgerOf(observation)?.archive ? stateKept(observation) : undefined);

/**
 * Being deleted, nobody can say any more what it goes on with: what was saved stays, unless there is something newer. Members that
 * are apart, or silent, may have it.
 */
function archiveWorthMore(observation: Observation): boolean {
  return (
    notLostAll(observation) !== undefined && firstUnmet(observation, [savableStill, jobsKnown, noJobs]) === undefined
  );
}

/** Its claim can never be bound, as LosslessReady has said all the time: no wait of a deletion would save anything. */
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
  // A deletion has its time: an archive that lacks some entries is better than none.
  const kept = because === "Remove" ? [] : [notLostAll, nothingLostSince, quorumsKnown, unacceptedLoss(relies)];
  const givesUp = because === "Remove" ? undefined : acceptedUnwritten(observation);
  const retry = because === "Remove" ? [notJustGivenUp] : [entriesWritten, ...(givesUp ? [] : [notJustGivenUp])];
  const unmet = firstUnmet(observation, [...readyToArchive(because), ...kept, ...retry, jobsStarted]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = because === "Remove" ? undefined : (givesUp ?? acceptedLoss(observation, relies));
  // What the others are on their way to is asked once the stop is written down.
  const busy = busyJobs(observation).filter((job) => isToRun(observation, ledger, job));
  const begun = { size, because, nonce: nonceOf(ledger), accepted, busy: busy.map(busyJobOf) };
  const next = beginArchive(ledger, { ...begun, dropsUnwritten: givesUp !== undefined }, timeOf(observation));
  const left = leftBehind(begun.busy);
  const says = `stopping ${allMembersText(size)} with an archive${left === undefined ? "" : `: ${left}`}`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says, left ? "JobLeftBehind" : undefined);
}

const saving = ({ archive = "", from }: LedgerOperation): Work => ({ does: "save", nonce: archive, size: from });

/** The Job of this attempt; undefined while it is not there. */
export function savingWork(observation: Observation, operation: LedgerOperation): ArchiveWork | undefined {
  return workOf(observation, saving(operation));
}

export function startSavingWork(observation: Observation, { archive }: Ledger, operation: LedgerOperation): Step {
  // It is told who the members are: all of them, or it could not begin.
  const apart = savable(observation);
  if (apart) return waitOrBlocked(apart);
  const busy = operation.busy?.length ? operation.busy.map(({ id }) => id) : undefined;
  // Until the stop has gone through it is what a person can go back to; and a deletion saves what is left of a loss beside it.
  const task = { ...saving(operation), ...(archive && { noted: archive.nonce }), ...(busy && { busy }) };
  const dropsUnwritten = operation.dropsUnwritten === true || isBeingDeleted(observation);
  return startWork(
    observation,
    { ...task, ...withoutSecondChance(observation, Boolean(busy)), ...(dropsUnwritten && { dropsUnwritten }) },
    "starting the Job that saves the archive; jobs and members keep running until it is ready",
  );
}

/** What a deletion does not mind, for nothing would be saved at all. Asked for only where it matters. */
function withoutSecondChance(observation: Observation, isBusy: boolean): Pick<ArchiveTask, "clients" | "snapshots"> {
  if (!isBeingDeleted(observation)) return {};
  const { partLost, lastOperation } = ledgerOf(observation) ?? {};
  const isTold = partLost !== undefined || unfinishedJobs(observation).some(isDamaged);
  // Earlier releases kept the word only at the beginning of the message.
  const refusal = lastOperation?.refusal ?? readRefusal(lastOperation?.message).refusal;
  const damaged = isTold || refusal === "SnapshotIncomplete";
  return { ...(isBusy && { clients: "Any" as const }), ...(damaged && { snapshots: "Any" as const }) };
}

/**
 * Nothing is quiesced before the Job has the volume, room on it and all members. What it says when it cannot is in
 * status, and the cluster goes on as if nobody had asked.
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

/** The cluster was ACTIVE all the time: its jobs go on, and clients are let in. */
export function stopNothing(observation: Observation, ledger: Ledger, failure: string): Step {
  const { refusal, refusedJob } = observation.archive?.work ?? {};
  const next = giveUpStop(ledger, { step: "ResumingJobs", failure, refusal, refusedJob }, timeOf(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, `stop aborted: ${failure}`);
}

/**
 * Nothing brings back what a job's last snapshot lacks. But the archive would be all that there is, and in time push out an older one
 * that may have it: so nobody is let go for it without somebody's word.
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

/** What there is stands still. A job that is not suspended by now, or gone, makes the save worthless, unless it is left as it is. */
export function whyNotStandingStill(observation: Observation, operation: LedgerOperation): Unmet | undefined {
  const unmet = firstUnmet(observation, [jobsKnown]);
  if (unmet) return unmet;
  const running = unfinishedJobs(observation).filter((job) => job.status !== "SUSPENDED" && !isLeft(job, operation));
  if (running.length > 0) return notSuspended(running);
  return lostMidway(observation) ?? restsAfterAll(observation, operation);
}

/** What it has done since the snapshot that is copied need not be done again: the next attempt saves it. A deletion has no next one. */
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

/** A deletion has its time, also where it comes in the middle of a stop: it saves what there is, which is better than nothing. */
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

/** All that was saved and read back, then replicas 0 in the same write as the archive's name; "failed" when it never comes. */
export function awaitArchive(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | "failed" {
  const work = workOf(observation, saving(operation));
  if (!work || work.phase === "Failed") return "failed";
  if (work.phase !== "Succeeded") return waitFor(copying(observation, operation));
  const saved = savedBy(work, ledger, operation);
  if (!saved) return "failed";
  // Being deleted, what such a job needs is taken from what the cluster was.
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

/** The Job was ready when the jobs began to be suspended: without it they would stand still for nothing. */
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

/** What this attempt has verified; undefined where it is not this cluster. */
function savedBy({ result }: ArchiveWork, { clusterId }: Ledger, { archive }: LedgerOperation) {
  return result?.nonce === archive && result?.clusterId === clusterId ? result : undefined;
}

function jobsToSave(observation: Observation, ledger: Ledger, operation: LedgerOperation): Archive["jobs"] {
  const ran = operation.jobs?.map(({ id }) => id) ?? [];
  // One that comes to rest after it was copied is in the archive as it was before.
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

/** The cluster is ACTIVE again: what the stop suspended goes on, whoever works on the volume ends, then it is over. */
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
 * The archive was good when the stop could go no further: perhaps because all members were lost in that moment, and then it is the best
 * that there is to go back to. Not one from which a part was missing already. Noted before all else: only the Job says it, which may
 * have to go, and what members lose from now on is told by it.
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
