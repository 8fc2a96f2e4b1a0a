import type { Archive, BusyJob, Ledger, LedgerJobRecords, LedgerOperation, SuspendedJob } from "./ledger.ts";
import {
  joiningOperation,
  operationStartTime,
  requireOperation,
  usedAcceptance,
  withNextEpoch,
  withStepStartedAt,
} from "./transition-helpers.ts";
import {
  type ClusterIdentity,
  enterStep,
  finishOperation,
  recordClusterIdentity,
  withIdentity,
} from "./transitions.ts";

/** The ledger transitions that stop all members, with or without saving their state, and start them again. */

/**
 * Aborts the stop. The next step returns the cluster to ACTIVE if PASSIVE was requested, or undoes the remaining
 * changes.
 */
export function beginStopAbort(
  ledger: Ledger,
  {
    step,
    failure,
    refusal,
    refusedJob,
    lacking,
  }: {
    step: "Reactivating" | "ResumingJobs";
    failure: string | undefined;
    /** The reason code with which the save Job refused. `refusedJob` is the Jet job that caused the refusal. */
    refusal?: string | undefined;
    refusedJob?: string | undefined;
    /** True if a job lost entries when the stop suspended it. */
    lacking?: true;
  },
  at: string,
): Ledger {
  const next = enterStep(ledger, step, at);
  const says = failure?.slice(0, 1_000);
  const refusalFields = refusal === undefined ? {} : { refusal, ...(refusedJob !== undefined && { refusedJob }) };
  const failureFields = says === undefined ? {} : { failure: says, ...refusalFields, ...(lacking && { lacking }) };
  // The cluster state that was requested while a job could not be suspended may also take effect late.
  const wasStateRequested = step === "Reactivating" || ledger.operation?.step === "Saving";
  const passiveFields = wasStateRequested ? { askedPassive: true as const } : {};
  return {
    ...next,
    ...lossFromRepeatedRefusal(ledger, { says, refusal, refusedJob }, at),
    operation: { ...requireOperation(next, "Stop"), ...failureFields, ...passiveFields },
  };
}

/**
 * Records a partial loss if the save failed twice for the same missing data of the same job. The job's user had
 * suspended it, so it took no new snapshot between the attempts, and part of its existing snapshot is lost.
 */
function lossFromRepeatedRefusal(
  { lastOperation }: Ledger,
  { says, refusal, refusedJob }: Record<"says" | "refusal" | "refusedJob", string | undefined>,
  at: string,
): Pick<Ledger, "partLost"> {
  const isIncomplete = refusal === "SnapshotIncomplete" || refusal === "JobRecordsIncomplete";
  const isSame = lastOperation?.refusal === refusal && lastOperation?.refusedJob === refusedJob;
  // The save Job of an earlier release does not name the Jet job.
  const isAgain = isIncomplete && isSame && refusedJob !== undefined;
  return isAgain && says !== undefined ? { partLost: { at, says, certain: true } } : {};
}

/** Begins a stop. This is written before the operator asks the cluster to become PASSIVE. */
export function beginStop(
  ledger: Ledger,
  size: number,
  because: NonNullable<LedgerOperation["because"]>,
  at: string,
  acceptedLoss?: string,
): Ledger {
  return {
    ...withNextEpoch(ledger),
    ...usedAcceptance(acceptedLoss),
    operation: {
      kind: "Stop",
      from: size,
      to: 0,
      replicas: size,
      step: "Quiescing",
      startedAt: at,
      because,
      lossless: true,
    },
  };
}

/**
 * Like `beginStop`, for a cluster that saves its state to the archive volume. Nothing is quiesced until saving is
 * possible.
 */
export function beginArchiveStop(
  ledger: Ledger,
  stop: {
    size: number;
    because: NonNullable<LedgerOperation["because"]>;
    nonce: string;
    accepted?: string | undefined;
    /** The jobs that the stop does not wait for. */
    busy?: readonly BusyJob[];
    dropsUnwritten?: boolean;
  },
  at: string,
): Ledger {
  const stopping = beginStop(ledger, stop.size, stop.because, at, stop.accepted);
  // Jobs are suspended later, one at a time, so the operation must remember that incomplete snapshots were accepted. A
  // deletion has a deadline and does not wait for an acceptance.
  const lossy = stop.accepted !== undefined || stop.because === "Remove";
  const begun = { ...requireOperation(stopping, "Stop"), ...(lossy && { lossAccepted: true }) };
  const unwritten = stop.dropsUnwritten ? { dropsUnwritten: true as const } : {};
  const busy = stop.busy?.length ? { busy: [...stop.busy] } : {};
  return { ...stopping, operation: { ...begun, step: "Preparing", archive: stop.nonce, ...busy, ...unwritten } };
}

/**
 * Sets the jobs that the stop does not wait for. The save Job must know them from its start, so a new Job is needed,
 * and clients may connect until it is ready.
 */
export function recordBusyJobs(
  ledger: Ledger,
  left: { readonly busy: readonly BusyJob[]; readonly jobs: readonly SuspendedJob[]; readonly nonce: string },
  at: string,
): Ledger {
  const { clientsOut: _, jobs, ...stopping } = requireOperation(ledger, "Stop");
  const listed = jobs && { jobs: [...jobs, ...left.jobs] };
  return {
    ...withNextEpoch(ledger),
    operation: { ...withStepStartedAt(stopping, at), ...listed, busy: [...left.busy], archive: left.nonce },
  };
}

/** Blocks clients once all jobs are suspended or skipped, because later writes would not be saved. */
export function recordClientsBlocked(ledger: Ledger, at: string): Ledger {
  const next = enterStep(ledger, "SuspendingJobs", at);
  return { ...next, operation: { ...requireOperation(next, "Stop"), clientsOut: true } };
}

/**
 * Lets clients connect while a stop is being aborted. All members are ACTIVE, but the PASSIVE request may still take
 * effect.
 */
export function recordClientsAllowed(ledger: Ledger): Ledger {
  return { ...withNextEpoch(ledger), operation: { ...requireOperation(ledger, "Stop"), clientsIn: true } };
}

/** Records the running jobs before the first one is suspended. They are resumed after the restore. */
export function suspendForArchive(ledger: Ledger, jobs: readonly SuspendedJob[], at: string): Ledger {
  const next = enterStep(ledger, "SuspendingJobs", at);
  return { ...next, operation: { ...requireOperation(next, "Stop"), jobs: [...jobs] } };
}

/** Enters the step in which the quiesced cluster is copied. */
export function beginSaving(ledger: Ledger, archived: Archive["jobs"], at: string): Ledger {
  const next = enterStep(ledger, "Saving", at);
  return { ...next, operation: { ...requireOperation(next, "Stop"), archived } };
}

/** Records a verified archive while the members keep running. It becomes the archive to restore from. */
export function recordArchive(ledger: Ledger, archive: Archive): Ledger {
  const { at, location } = archive;
  const uploaded = location === undefined ? {} : { inBucket: { at, location } };
  return { ...withNextEpoch(ledger), ...uploaded, archive: withToSubmit(archive, ledger.stateLost ?? ledger) };
}

/** Adds the jobs that were waiting for resubmission when the cluster was copied. The archive has only their state. */
function withToSubmit(archive: Archive, { toSubmit }: Pick<Ledger, "toSubmit">): Archive {
  return toSubmit ? { ...archive, toSubmit } : archive;
}

/**
 * Enters the Halting step, in the same write that sets the replicas to 0. The stop can no longer be aborted: all pods
 * terminate, and a start must follow. If the user has given up the state (`lossless: false`), this is also the first
 * write of the stop.
 */
export function enterHalting(
  ledger: Ledger,
  stop: {
    size: number;
    lossless: boolean;
    because: NonNullable<LedgerOperation["because"]>;
    /** The acceptance of the loss, which this write marks as used. */
    accepted?: string | undefined;
    /** The job records, including the jobs that the engine will not restart automatically. */
    jobs?: LedgerJobRecords | undefined;
    /** The archive that was saved and verified. */
    archive?: Archive | undefined;
  },
  at: string,
): Ledger {
  const { busy } = ledger.operation ?? {};
  const { changing: _, toSubmit, ...rest } = withNextEpoch(ledger);
  return {
    ...rest,
    // Otherwise the archive records these jobs, or their state is given up.
    ...(toSubmit && stop.lossless && !stop.archive && { toSubmit }),
    ...(stop.accepted !== undefined && { accepted: stop.accepted }),
    ...(stop.lossless && { formedSize: stop.size }),
    ...(stop.jobs && { jobs: stop.jobs }),
    ...(stop.archive && { archive: withToSubmit(stop.archive, ledger) }),
    operation: {
      kind: "Stop",
      from: stop.size,
      to: 0,
      replicas: 0,
      step: "Halting",
      startedAt: at,
      ...(ledger.operation?.kind === "Stop" && { begunAt: operationStartTime(ledger.operation) }),
      because: stop.because,
      lossless: stop.lossless,
      ...(stop.archive && busy?.length && { busy }),
      ...(stop.archive?.dropped && { dropped: stop.archive.dropped }),
    },
  };
}

/**
 * Discards the members' remaining state and the job records in favor of the archive, as the user has accepted. It goes
 * into the same write that sets the replicas to 0. Afterwards the cluster counts as stopped with that archive.
 */
export function returnToArchive(
  ledger: Ledger,
  { size, accepted }: { size: number; accepted: string | undefined },
  at: string,
): Ledger {
  const next = enterHalting(ledger, { size, lossless: true, because: "Restart", accepted }, at);
  const { jobs: _, partLost: __, stateLost: ___, ...rest } = next;
  return rest;
}

/**
 * Finishes the stop after all pods are gone.
 * @param message What the user may find missing after the next start.
 */
export function finishStop(ledger: Ledger, at: string, message?: string): Ledger {
  const { operation: ended, members: _, groups: __, clusterId: ___, partLost, jobs, ...rest } = withNextEpoch(ledger);
  if (ended?.kind !== "Stop") throw new Error("no stop that could end");
  return {
    ...rest,
    ...(ended.lossless && jobs && { jobs }),
    ...(ended.lossless && partLost && { earlierLoss: { says: partLost.says, certain: partLost.certain } }),
    stopped: { lossless: ended.lossless ?? false, at },
    lastOperation: { kind: "Stop", result: "Succeeded", finishedAt: at, ...(message !== undefined && { message }) },
  };
}

/**
 * Records a template change of a cluster that is stopped or has never formed. Any template is allowed, because no
 * member holds state.
 */
export function recordTemplateVersion(ledger: Ledger, version: string): Ledger {
  return { ...withNextEpoch(ledger), version };
}

/**
 * Begins a start, in the same write as the replicas. After a lossless stop, the cluster starts with exactly its former
 * members, so `quorumBase` can stay the same. If its state was given up, it starts empty at the desired size.
 */
export function beginStart(ledger: Ledger, size: number, at: string): Ledger {
  const { stopped, stateLost: _, ...rest } = withNextEpoch(ledger);
  return {
    ...rest,
    quorumBase: Math.max(ledger.quorumBase, size),
    operation: { ...joiningOperation("Start", size, at), lossless: stopped?.lossless ?? false },
  };
}

/** The options for restoring an archive. */
interface RestoreSettings {
  readonly archive: Archive;
  /** The acceptance that the restore marks as used. */
  readonly accepted?: string | undefined;
  /** The upper limit for job quorums that the user has accepted. */
  readonly mostQuorum?: number | undefined;
  /** True if the user has accepted that only the state of the jobs is restored. */
  readonly asSnapshots?: boolean;
}

/**
 * Begins a start from the archive, at any size. The jobs that were running are resumed afterwards. An archive is only
 * restored into a new, empty cluster.
 */
export function beginRestore(ledger: Ledger, size: number, restoreSettings: RestoreSettings, at: string): Ledger {
  const { toSubmit: _, statements, submitAgain, ...starting } = beginStart(ledger, size, at);
  const operation = { ...requireOperation(starting, "Start"), ...restoreOperationFields(restoreSettings) };
  const names = jobNamesToResubmit(restoreSettings);
  const toSubmit = names.length > 0 && { toSubmit: names, ...statementsToResubmit(names, restoreSettings, statements) };
  const next = { ...usedAcceptance(restoreSettings.accepted), ...toSubmit, operation };
  if (!restoreSettings.asSnapshots) return { ...waitingJobsFromArchive(restoreSettings), ...starting, ...next };
  const { jobs: __, ...rest } = starting;
  return { ...rest, ...(submitAgain !== undefined && { submitAgain }), ...next };
}

function statementsToResubmit(
  names: readonly string[],
  { archive }: RestoreSettings,
  earlier = {},
): Pick<Ledger, "statements"> {
  const archived = archive.jobs.flatMap(({ id, name = id, statement }) =>
    statement === undefined ? [] : [[name, statement]],
  );
  const all = Object.entries<string>({ ...earlier, ...Object.fromEntries(archived) });
  const wanted = all.filter(([name]) => names.includes(name));
  return wanted.length > 0 ? { statements: Object.fromEntries(wanted) } : {};
}

/** The user has accepted a start without the data structures that the members reject. */
export function skipUnrestorable(ledger: Ledger, accepted: string): Ledger {
  return {
    ...withNextEpoch(ledger),
    accepted,
    operation: { ...requireOperation(ledger, "Start"), skipsUnrestorable: true },
  };
}

/** Records what the restore skipped, in the same write as its end. */
export function withSkipped(ledger: Ledger, dropped: readonly string[] | undefined): Ledger {
  const { dropped: _, ...operation } = requireOperation(ledger, "Start");
  return { ...ledger, operation: { ...operation, ...(dropped && { dropped: [...dropped] }) } };
}

/** The suffix of the `toSubmit` entry that stands for jobs with unknown names. */
export const unnamedJobsSuffix = " more, see list-snapshots";

function jobNamesToResubmit({ archive: { jobs, live, toSubmit = [] }, asSnapshots }: RestoreSettings): string[] {
  if (!asSnapshots) return toSubmit;
  const names = jobs.length > 0 ? jobs.map(({ id, name = id }) => name) : (live?.names ?? []);
  // A backup names only the jobs that fit into its termination message. The others are reported as a count until the
  // user acknowledges them.
  const unnamed = jobs.length > 0 ? 0 : (live?.jobs ?? 0) - names.length;
  const others = unnamed > 0 ? [`and ${unnamed}${unnamedJobsSuffix}`] : [];
  return [...new Set([...toSubmit, ...names, ...others])];
}

/**
 * Records that the whole archive has been loaded into the members.
 * @param archive The archive with its jobs. For a backup of a running cluster, the jobs are known only now.
 */
export function finishLoading(ledger: Ledger, archive: Archive, at: string): Ledger {
  const next = enterStep(ledger, "Loaded", at);
  if (!archive.live) return next;
  const operation = { ...requireOperation(next, "Start"), jobs: archivedJobsToResume(archive.jobs) };
  return { ...waitingJobsFromArchive({ archive }), ...next, archive, operation };
}

/**
 * Like `finishLoading`, for an archive from another minor version of the engine.
 * @param named The archive's jobs that have no state. For jobs that were already waiting for resubmission in the
 * archive, the ledger has this from before.
 */
export function finishLoadingSnapshots(ledger: Ledger, named: readonly string[], at: string): Ledger {
  const { withoutState: before = [], ...next } = enterStep(ledger, "Loaded", at);
  const withoutState = [...before.filter((name) => ledger.archive?.toSubmit?.includes(name)), ...named];
  return withoutState.length > 0 ? { ...next, withoutState } : next;
}

/**
 * Enters the step in which jobs resume. The same write records the cluster's identity, because from now on another
 * identity means that the jobs' progress was lost.
 */
export function beginReleasing(ledger: Ledger, identity: ClusterIdentity, at: string): Ledger {
  const next = enterStep(ledger, "Releasing", at);
  return { ...recordClusterIdentity(ledger, identity), operation: requireOperation(next, "Start") };
}

/**
 * Rebuilds the records of waiting jobs from the archive. This is needed after a loss, when the ledger no longer has job
 * records.
 */
function waitingJobsFromArchive({ archive }: RestoreSettings): Pick<Ledger, "jobs"> {
  const waiting = archive.jobs.flatMap(({ id, name, waits }) =>
    waits ? [{ id, ...(name !== undefined && { name }), ...waits }] : [],
  );
  return waiting.length > 0 ? { jobs: { waiting, vanished: [] } } : {};
}

function restoreOperationFields({
  archive: { nonce, jobs },
  mostQuorum,
  asSnapshots,
}: RestoreSettings): Partial<LedgerOperation> {
  if (asSnapshots) return { lossless: true, archive: nonce, jobs: [], asSnapshots: true };
  return {
    lossless: true,
    archive: nonce,
    jobs: archivedJobsToResume(jobs),
    ...(mostQuorum !== undefined && { mostQuorum }),
  };
}

function archivedJobsToResume(jobs: Archive["jobs"]): SuspendedJob[] {
  return jobs.filter((job) => job.ran).map(({ id }) => ({ id, refresh: false }));
}

/**
 * Records which members the archive is loaded into, before the first entry is written. No other members hold any of its
 * data.
 */
export function enterLoading(ledger: Ledger, identity: ClusterIdentity, at: string): Ledger {
  const { partLost: _, ...next } = enterStep(ledger, "Loading", at);
  return withIdentity(next, identity);
}

/**
 * Records that all members lost their state at the end of a restore. Jobs may already have resumed, and their progress
 * is unknown. The archive is unchanged.
 */
export function abandonRestoreAsLost(
  ledger: Ledger,
  loss: ClusterIdentity & { jobs: readonly string[] },
  at: string,
): Ledger {
  const { to } = requireOperation(ledger, "Start");
  // As after any total loss, the job records and any earlier partial loss no longer matter.
  const { jobs: _, partLost: __, toSubmit = [], ...rest } = finishOperation(ledger, to, at);
  return {
    ...withIdentity(rest, loss),
    stateLost: { at, jobs: [...loss.jobs, ...toSubmit].slice(0, 100) },
    lastOperation: { kind: "Start", result: "Abandoned", finishedAt: at, message: "all members were lost at its end" },
  };
}
