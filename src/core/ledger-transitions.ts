import {
  type Archive,
  type Changing,
  expectedReplicas,
  type JobMemory,
  type Ledger,
  type LedgerOperation,
  ledgerVersion,
  type SuspendedJob,
  suspendedJobs,
  type WaitingJob,
} from "./ledger.ts";
import { advanced, joining, nextStep, usedUp } from "./ledger-change.ts";
import { underWay } from "./ledger-record.ts";

/**
 * Every lawful change of the ledger, in the order of a cluster's life; those of a stop and of the start after it are in
 * ledger-stop-transitions.ts. Each answers a new ledger with the next epoch; none decides whether its moment has come.
 * Times are ISO 8601.
 */

/** The first ledger of a cluster: forming `size` members. Q starts at the size, so no half of it can pass for the whole. */
export function openLedger(start: { uid: string; version: string; size: number; at: string }): Ledger {
  return {
    v: ledgerVersion,
    epoch: 1,
    uid: start.uid,
    version: start.version,
    quorumBase: start.size,
    operation: joining("Form", start.size, start.at),
  };
}

/**
 * The size asked for changed while nothing had formed yet: no job can have run, so the size may go both ways at once.
 * Q only rises here: members beyond the new size may still be alive; `finish` lowers it.
 */
export function reform(ledger: Ledger, size: number, at: string): Ledger {
  return {
    ...advanced(ledger),
    quorumBase: Math.max(ledger.quorumBase, size),
    operation: joining("Form", size, at),
  };
}

interface Remembered {
  readonly size: number;
  readonly quorumBase: number;
  readonly epoch: number;
  readonly version: string;
  readonly clusterId?: string | undefined;
  readonly archive?: Archive | undefined;
  readonly unsaved?: Ledger["unsaved"];
  readonly suspended?: readonly SuspendedJob[];
  readonly waiting?: readonly WaitingJob[];
}

export interface Reopening {
  readonly uid: string;
  readonly at: string;
  /** An acceptance that is there by now: what it was given for is not known any more, so that it counts as used up. */
  readonly accepted?: string;
}

/**
 * The ledger was lost, with its StatefulSet or alone: what is remembered brings back the size and Q it had, never less.
 * The cluster counts as formed: its members may be alive with jobs on them, so its size changes only step by step.
 */
export function reopenLedger(remembered: Remembered, start: Reopening): Ledger {
  return {
    v: ledgerVersion,
    epoch: remembered.epoch + 1,
    uid: start.uid,
    version: remembered.version,
    quorumBase: Math.max(remembered.quorumBase, remembered.size),
    formedSize: remembered.size,
    ...usedUp(start.accepted),
    // All its pods may have gone with the StatefulSet: whether it is still the same cluster only this can tell.
    ...(remembered.clusterId !== undefined && { clusterId: remembered.clusterId }),
    ...(remembered.unsaved && { unsaved: remembered.unsaved }),
    // If it is not, this is what a person can go back to.
    ...(remembered.archive && { archive: remembered.archive }),
    ...(remembered.waiting?.length && { jobs: { waiting: [...remembered.waiting], vanished: [] } }),
    operation: joining("Form", remembered.size, start.at),
  };
}

/** As `reopenLedger`, where what was done since the archive counts as lost: a person decides, as after any loss. */
export function reopenLost(remembered: Remembered, start: Reopening): Ledger {
  return { ...reopenLedger(remembered, start), stateLost: { at: start.at, jobs: [] } };
}

/**
 * As `reopenLedger`, for a cluster of which nobody runs. Where its state is lost and there is an older archive, the start
 * is to be seen as that of another cluster: then a person decides what it goes on with.
 */
export function reopenStopped(remembered: Remembered, lossless: boolean, start: Reopening): Ledger {
  const { operation: _, clusterId, ...ledger } = reopenLedger(remembered, start);
  const wasAnother = !lossless && remembered.archive !== undefined && clusterId !== undefined;
  return { ...ledger, ...(wasAnother && { clusterId }), stopped: { lossless, at: start.at } };
}

/**
 * As `reopenLedger`, for a cluster whose members have their state on volumes: all of them start together, and then the jobs
 * go on that had been suspended for a stop.
 * @param start.alive members may be at work: then there is no way back down from this start.
 */
export function restoreStopped(remembered: Remembered, start: Reopening & { readonly alive: boolean }): Ledger {
  const { suspended = [] } = remembered;
  const jobs = suspended.length > 0 ? { jobs: [...suspended] } : {};
  const reopened = reopenLedger(remembered, start);
  // Their protection may be off: they go on as after the shrink that had suspended them.
  if (start.alive && suspended.some((job) => job.refresh)) {
    return { ...changeMembers(reopened, { suspended: [...suspended] }, start.at), epoch: reopened.epoch };
  }
  const operation = { ...joining("Start", remembered.size, start.at), lossless: true, ...jobs };
  return { ...reopened, operation: start.alive ? { ...operation, step: "Activating" } : operation };
}

/** Somebody scaled the StatefulSet by hand beyond what it was: members that may join count at once. */
export function adopt(ledger: Ledger, replicas: number, at: string): Ledger {
  const { operation: running } = ledger;
  if (!running) return changeMembers(ledger, { replicas, to: replicas }, at);
  const sizes = running.kind === "Stop" ? { from: replicas } : { to: replicas };
  return {
    ...advanced(ledger),
    quorumBase: Math.max(ledger.quorumBase, replicas),
    operation: { ...nextStep(running, at), ...sizes, replicas },
  };
}

/**
 * What holds by now of members that join, leave or are replaced; an operation that this takes the place of is over. Q rises in the same
 * write as the replicas, before any new member can count (invariant I6), and falls only in `finishOperation`.
 * @param accepted The acceptance of what jobs lose by it, which it uses up.
 */
export function changeMembers(ledger: Ledger, facts: Partial<Changing>, at: string, accepted?: string): Ledger {
  const { operation: _, ...rest } = advanced(ledger);
  const replicas = facts.replicas ?? expectedReplicas(ledger) ?? ledger.quorumBase;
  const suspended = suspendedJobs(ledger);
  const before = ledger.changing ?? {
    since: at,
    to: replicas,
    ...(suspended.length > 0 && { suspended: [...suspended] }),
  };
  const now = { ...before, ...facts, replicas, at };
  return {
    ...rest,
    ...usedUp(accepted),
    quorumBase: Math.max(ledger.quorumBase, replicas),
    changing: accepted === undefined ? now : { ...now, lossAccepted: now.to },
  };
}

/** The next step of the operation under way. */
export function enterStep(ledger: Ledger, step: LedgerOperation["step"], at: string): Ledger {
  if (!ledger.operation) throw new Error(`no operation that could enter ${step}`);
  return { ...advanced(ledger), operation: { ...nextStep(ledger.operation, at), step } };
}

/**
 * One whole view of exactly ordinals 0…size−1 was seen, all safe. The only place where Q may fall: nobody else is left who could count
 * (reliability: the set matters, not the number). After a stop that was given up members may be missing.
 */
export function finishOperation(ledger: Ledger, size: number, at: string, message?: string): Ledger {
  const { operation, changing: _, submitAgain, ...rest } = advanced(ledger);
  const ended = underWay(ledger);
  const abandoned = ended?.step === "Withdrawing" || ended?.kind === "Stop";
  return {
    ...rest,
    ...(submitAgain !== undefined && operation?.kind !== "Start" && { submitAgain }),
    quorumBase: operation?.kind === "Stop" ? Math.max(ledger.quorumBase, size) : size,
    formedSize: size,
    ...(ended && {
      lastOperation: {
        kind: ended.kind,
        result: abandoned ? "Abandoned" : "Succeeded",
        finishedAt: at,
        ...(message !== undefined && { message }),
        ...(abandoned && ended.failure !== undefined && { message: ended.failure }),
        ...(abandoned && ended.refusal !== undefined && { refusal: ended.refusal }),
        ...(abandoned && ended.refusedJob !== undefined && { refusedJob: ended.refusedJob }),
        ...(ended.askedPassive && { askedPassive: true }),
        // Another attempt that came to nothing, for want of room say, gives nothing back.
        ...(ended.kind === "Stop" && (ended.lacking || ledger.lastOperation?.lacking) && { lacking: true }),
      },
    }),
  };
}

/** Who the cluster is, as last seen whole and quiet. */
export interface Identity {
  readonly members: readonly string[];
  /** Of each of them, where the user gives groups that are in force. */
  readonly groups?: readonly number[] | undefined;
  /** Undefined where the engine was not heard. */
  readonly clusterId: string | undefined;
}

export function rememberIdentity(ledger: Ledger, who: Identity): Ledger {
  const { unsaved, ...next } = advanced(ledger);
  // Only the id tells whether these members are those that were not saved.
  const unheard = who.clusterId === undefined && unsaved ? { unsaved } : {};
  return { ...identified(next, who), ...unheard };
}

/** With these members in place of those before. */
export function identified(ledger: Ledger, { members, groups, clusterId }: Identity): Ledger {
  const { groups: _, ...rest } = ledger;
  return {
    ...rest,
    members: [...members],
    ...(groups && { groups: [...groups] }),
    ...(clusterId !== undefined && { clusterId }),
  };
}

/** The JetCluster goes, and nothing more can be saved: written down for whoever makes one of its name again. */
export function noteUnsaved(ledger: Ledger, jobs: readonly string[], at: string): Ledger {
  return { ...advanced(ledger), unsaved: { at, jobs: jobs.slice(0, 100) } };
}

/** Not one member of the last whole view is left, the cluster is another, and nobody stopped it. */
export function recordLoss(ledger: Ledger, loss: Identity & { jobs: readonly string[] }, at: string): Ledger {
  const { jobs: _, partLost: __, unsaved: ___, toSubmit: ____, ...rest } = rememberIdentity(ledger, loss);
  const { unsaved } = ledger;
  const { toSubmit } = ledger.stateLost ?? ledger;
  const jobs = [...(unsaved?.jobs ?? loss.jobs), ...(ledger.toSubmit ?? [])].slice(0, 100);
  const clusterId = lostId(ledger);
  const waiting = ledger.stateLost ? ledger.stateLost.waiting : ledger.jobs?.waiting;
  const known = { ...(unsaved && { deletedAt: unsaved.at }), ...(clusterId !== undefined && { clusterId }) };
  const inBackups = { ...(waiting?.length && { waiting }), ...(toSubmit && { toSubmit }) };
  return { ...rest, stateLost: { at, jobs, ...known, ...inBackups } };
}

/** Whose backups somebody wants back. One that had taken the place of a lost cluster had nothing; one that lacked a part has worse ones. */
function lostId({ stateLost, archive, partLost, jobs, clusterId }: Ledger): string | undefined {
  if (stateLost) return stateLost.clusterId;
  const lackedPart = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0;
  return archive && lackedPart ? undefined : clusterId;
}

/** What is known of jobs has changed. Written before the engine is asked to suspend any of them. */
export function rememberJobs(ledger: Ledger, jobs: JobMemory | undefined): Ledger {
  const { jobs: _, ...rest } = advanced(ledger);
  return { ...rest, ...(jobs && { jobs }) };
}

/**
 * The user has taken note, by this acceptance, of a part that was lost, of jobs that vanished, and of those that nobody knows
 * who suspended.
 */
export function takeNoteOfJobs(ledger: Ledger, accepted: string): Ledger {
  const { jobs } = ledger;
  const waiting = jobs?.waiting.filter((job) => job.snapshots.length > 0) ?? [];
  const { partLost: _, earlierLoss: __, ...rest } = rememberJobs(ledger, jobs && { ...jobs, waiting, vanished: [] });
  return { ...rest, accepted };
}

/** Somebody has accepted that jobs are to be submitted again with this version. Undefined: it is not asked for any more. */
export function acceptSubmitAgain(ledger: Ledger, version: string | undefined, accepted?: string): Ledger {
  const { submitAgain: _, ...rest } = advanced(ledger);
  return { ...rest, ...usedUp(accepted), ...(version !== undefined && { submitAgain: version }) };
}

/** Some of the jobs whose state was kept have been submitted again, or are not needed, as accepted. @param left the others */
export function noteSubmitted(ledger: Ledger, left: readonly string[], accepted?: string): Ledger {
  const { toSubmit: _, statements, ...rest } = { ...advanced(ledger), ...usedUp(accepted) };
  return left.length > 0 ? { ...rest, toSubmit: [...left], ...(statements && { statements }) } : rest;
}

/** A part of the state was lost, or may have been: nothing is saved over the archive before somebody has decided. */
export function notePartLoss(ledger: Ledger, partLost: NonNullable<Ledger["partLost"]>): Ledger {
  return { ...advanced(ledger), partLost };
}

/** The user has taken note of a loss, by this acceptance. */
export function acceptLoss(ledger: Ledger, accepted: string): Ledger {
  const { stateLost: _, earlierLoss: __, ...rest } = advanced(ledger);
  return { ...rest, accepted };
}

/** Somebody has accepted, in the middle of a stop or of a change of members, that jobs lose what their snapshots lack. */
export function acceptSnapshotLoss(ledger: Ledger, accepted: string, at: string): Ledger {
  if (!ledger.operation) return changeMembers(ledger, {}, at, accepted);
  return { ...advanced(ledger), accepted, operation: { ...ledger.operation, lossAccepted: true } };
}

/** What somebody has accepted is not needed any more. */
export function useUp(ledger: Ledger, accepted: string): Ledger {
  return { ...advanced(ledger), accepted };
}
