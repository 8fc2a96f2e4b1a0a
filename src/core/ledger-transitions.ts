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
 * The valid transitions of the ledger, in the order of a cluster's lifecycle. Those for stopping and restarting are in
 * src/core/ledger-stop-transitions.ts. Each function returns a new ledger with the next epoch, and the caller decides
 * when to apply it. Times are in ISO 8601.
 */

/**
 * Creates the first ledger of a cluster that bootstraps `size` members. `quorumBase` starts at that size, so that half
 * of the members cannot pass as the whole cluster.
 */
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
 * Changes the size of a cluster that has not formed yet. No job can have run, so the size may change in either
 * direction in one step. `quorumBase` only rises here, because surplus members may still be alive. `finishOperation`
 * lowers it.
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
  /** An acceptance that already exists. It is marked as used, because its purpose is no longer known. */
  readonly accepted?: string;
}

/**
 * Rebuilds a ledger that was lost, alone or with its StatefulSet. The size and `quorumBase` are never lower than the
 * recovered values. The cluster counts as formed, because its members may be running jobs, so its size changes only
 * step by step.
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
    // All pods may have been deleted with the StatefulSet. Only the cluster ID shows whether this is still the same
    // cluster.
    ...(remembered.clusterId !== undefined && { clusterId: remembered.clusterId }),
    ...(remembered.unsaved && { unsaved: remembered.unsaved }),
    // If it is not the same cluster, the user can restore this archive.
    ...(remembered.archive && { archive: remembered.archive }),
    ...(remembered.waiting?.length && { jobs: { waiting: [...remembered.waiting], vanished: [] } }),
    operation: joining("Form", remembered.size, start.at),
  };
}

/**
 * Like `reopenLedger`, but everything since the archive counts as lost. The user decides how to continue, as after any
 * loss.
 */
export function reopenLost(remembered: Remembered, start: Reopening): Ledger {
  return { ...reopenLedger(remembered, start), stateLost: { at: start.at, jobs: [] } };
}

/**
 * Like `reopenLedger`, for a cluster with no running members. If its state is lost and an older archive exists, the old
 * cluster ID is kept. The next start is then detected as another cluster, and the user decides how to continue.
 */
export function reopenStopped(remembered: Remembered, lossless: boolean, start: Reopening): Ledger {
  const { operation: _, clusterId, ...ledger } = reopenLedger(remembered, start);
  const wasAnother = !lossless && remembered.archive !== undefined && clusterId !== undefined;
  return { ...ledger, ...(wasAnother && { clusterId }), stopped: { lossless, at: start.at } };
}

/**
 * Like `reopenLedger`, for a cluster whose members keep their state on volumes. All members start together, and then
 * the jobs that were suspended for a stop resume.
 * @param start.alive True if members may be running. The start can then no longer be aborted.
 */
export function restoreStopped(remembered: Remembered, start: Reopening & { readonly alive: boolean }): Ledger {
  const { suspended = [] } = remembered;
  const jobs = suspended.length > 0 ? { jobs: [...suspended] } : {};
  const reopened = reopenLedger(remembered, start);
  // The jobs' split-brain protection may be switched off, so they resume as they would after the scale-down that
  // suspended them.
  if (start.alive && suspended.some((job) => job.refresh)) {
    return { ...changeMembers(reopened, { suspended: [...suspended] }, start.at), epoch: reopened.epoch };
  }
  const operation = { ...joining("Start", remembered.size, start.at), lossless: true, ...jobs };
  return { ...reopened, operation: start.alive ? { ...operation, step: "Activating" } : operation };
}

/**
 * Adopts the replicas of a StatefulSet that was scaled up manually. Members that may join count toward `quorumBase`
 * immediately.
 */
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
 * Records the current facts of a membership change, and ends any operation that the change replaces. `quorumBase` rises
 * in the same write as the replicas, before a new member can join, so it is never below the number of live members. It
 * falls only in `finishOperation`.
 * @param accepted The acceptance of the jobs' state loss, which this write marks as used.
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

/** Moves the running operation to the given step. */
export function enterStep(ledger: Ledger, step: LedgerOperation["step"], at: string): Ledger {
  if (!ledger.operation) throw new Error(`no operation that could enter ${step}`);
  return { ...advanced(ledger), operation: { ...nextStep(ledger.operation, at), step } };
}

/**
 * Finishes the operation after a single view of exactly the ordinals 0…size−1 was seen, with all members safe. Only
 * here may `quorumBase` fall, because no other member is left that could count. The exact set of members matters for
 * that, not just their number. After an aborted stop, members may be missing, so it does not fall then.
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
        // Keep the flag, because another failed attempt, for example for lack of free space, does not bring the lost
        // entries back.
        ...(ended.kind === "Stop" && (ended.lacking || ledger.lastOperation?.lacking) && { lacking: true }),
      },
    }),
  };
}

/** The identity of the cluster when it was last seen complete and in steady state. */
export interface Identity {
  readonly members: readonly string[];
  /** The partition group of each member, if the user has configured groups that are in effect. */
  readonly groups?: readonly number[] | undefined;
  /** Undefined if the engine did not report it. */
  readonly clusterId: string | undefined;
}

export function rememberIdentity(ledger: Ledger, who: Identity): Ledger {
  const { unsaved, ...next } = advanced(ledger);
  // Only the cluster ID shows whether these are the members whose state was not saved.
  const unheard = who.clusterId === undefined && unsaved ? { unsaved } : {};
  return { ...identified(next, who), ...unheard };
}

/** Returns the ledger with its recorded identity replaced. */
export function identified(ledger: Ledger, { members, groups, clusterId }: Identity): Ledger {
  const { groups: _, ...rest } = ledger;
  return {
    ...rest,
    members: [...members],
    ...(groups && { groups: [...groups] }),
    ...(clusterId !== undefined && { clusterId }),
  };
}

/**
 * Records that the JetCluster is being deleted and its state can no longer be saved. The record is for a later
 * JetCluster of the same name.
 */
export function noteUnsaved(ledger: Ledger, jobs: readonly string[], at: string): Ledger {
  return { ...advanced(ledger), unsaved: { at, jobs: jobs.slice(0, 100) } };
}

/**
 * Records a total loss: no member of the last complete view is left, the cluster ID has changed, and no stop was
 * requested.
 */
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

/**
 * Returns the ID of the cluster whose backups the user would want to restore. After an earlier total loss, this is
 * still the original cluster, because its replacement had no state. After a partial loss there is none if an archive
 * exists, because newer backups would be worse.
 */
function lostId({ stateLost, archive, partLost, jobs, clusterId }: Ledger): string | undefined {
  if (stateLost) return stateLost.clusterId;
  const lackedPart = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0;
  return archive && lackedPart ? undefined : clusterId;
}

/** Updates the job records. This is written before the operator asks the engine to suspend any of the jobs. */
export function rememberJobs(ledger: Ledger, jobs: JobMemory | undefined): Ledger {
  const { jobs: _, ...rest } = advanced(ledger);
  return { ...rest, ...(jobs && { jobs }) };
}

/**
 * Records the user's acknowledgment of a partial loss, of vanished jobs, and of jobs that were suspended for an unknown
 * reason.
 */
export function takeNoteOfJobs(ledger: Ledger, accepted: string): Ledger {
  const { jobs } = ledger;
  const waiting = jobs?.waiting.filter((job) => job.snapshots.length > 0) ?? [];
  const { partLost: _, earlierLoss: __, ...rest } = rememberJobs(ledger, jobs && { ...jobs, waiting, vanished: [] });
  return { ...rest, accepted };
}

/**
 * Records the user's acceptance that jobs must be resubmitted with this engine version. An undefined version means that
 * the upgrade is no longer requested.
 */
export function acceptSubmitAgain(ledger: Ledger, version: string | undefined, accepted?: string): Ledger {
  const { submitAgain: _, ...rest } = advanced(ledger);
  return { ...rest, ...usedUp(accepted), ...(version !== undefined && { submitAgain: version }) };
}

/**
 * Records that some jobs whose state was kept have been resubmitted, or that the user has accepted dropping them.
 * @param left The jobs that still await resubmission.
 */
export function noteSubmitted(ledger: Ledger, left: readonly string[], accepted?: string): Ledger {
  const { toSubmit: _, statements, ...rest } = { ...advanced(ledger), ...usedUp(accepted) };
  return left.length > 0 ? { ...rest, toSubmit: [...left], ...(statements && { statements }) } : rest;
}

/**
 * Records a certain or possible partial loss of state. The archive is not overwritten until the user has decided how to
 * continue.
 */
export function notePartLoss(ledger: Ledger, partLost: NonNullable<Ledger["partLost"]>): Ledger {
  return { ...advanced(ledger), partLost };
}

/** Records the user's acknowledgment of a loss. */
export function acceptLoss(ledger: Ledger, accepted: string): Ledger {
  const { stateLost: _, earlierLoss: __, ...rest } = advanced(ledger);
  return { ...rest, accepted };
}

/**
 * Records that, during a stop or a membership change, the user accepted losing the entries that are missing from job
 * snapshots.
 */
export function acceptSnapshotLoss(ledger: Ledger, accepted: string, at: string): Ledger {
  if (!ledger.operation) return changeMembers(ledger, {}, at, accepted);
  return { ...advanced(ledger), accepted, operation: { ...ledger.operation, lossAccepted: true } };
}

/** Marks an acceptance as used because it is no longer needed. */
export function useUp(ledger: Ledger, accepted: string): Ledger {
  return { ...advanced(ledger), accepted };
}
