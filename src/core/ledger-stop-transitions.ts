import type { Archive, BusyJob, JobMemory, Ledger, LedgerOperation, SuspendedJob } from "./ledger.ts";
import { advanced, beginOf, joining, nextStep, operationOf, usedUp } from "./ledger-change.ts";
import { enterStep, finishOperation, type Identity, identified, rememberIdentity } from "./ledger-transitions.ts";

/** The changes of the ledger by which all members stop, with or without their state, and start again. */

/** The stop goes no further: back to ACTIVE where PASSIVE was asked for, or on to what is to be undone after that. */
export function giveUpStop(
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
    /** The word by which the Job that saves refused, and the job that it is about. */
    refusal?: string | undefined;
    refusedJob?: string | undefined;
    /** A job that it suspended has lost entries by that. */
    lacking?: true;
  },
  at: string,
): Ledger {
  const next = enterStep(ledger, step, at);
  const says = failure?.slice(0, 1_000);
  const inOneWord = refusal === undefined ? {} : { refusal, ...(refusedJob !== undefined && { refusedJob }) };
  const why = says === undefined ? {} : { failure: says, ...inOneWord, ...(lacking && { lacking }) };
  // A state that was asked for beside a job that never rests may come late as well.
  const isAsked = step === "Reactivating" || ledger.operation?.step === "Saving";
  const asked = isAsked ? { askedPassive: true as const } : {};
  return {
    ...next,
    ...lackingAgain(ledger, { says, refusal, refusedJob }, at),
    operation: { ...operationOf(next, "Stop"), ...why, ...asked },
  };
}

/**
 * The copy lacked the same of a job twice: its user had suspended it, so that it took no new snapshot in between, and a part
 * of the one that it has is lost.
 */
function lackingAgain(
  { lastOperation }: Ledger,
  { says, refusal, refusedJob }: Record<"says" | "refusal" | "refusedJob", string | undefined>,
  at: string,
): Pick<Ledger, "partLost"> {
  const lacks = refusal === "SnapshotIncomplete" || refusal === "JobRecordsIncomplete";
  const isSame = lastOperation?.refusal === refusal && lastOperation?.refusedJob === refusedJob;
  // The Job of an earlier release names none.
  const isAgain = lacks && isSame && refusedJob !== undefined;
  return isAgain && says !== undefined ? { partLost: { at, says, certain: true } } : {};
}

/** Written before the cluster is asked to become PASSIVE. */
export function beginStop(
  ledger: Ledger,
  size: number,
  because: NonNullable<LedgerOperation["because"]>,
  at: string,
  acceptedLoss?: string,
): Ledger {
  return {
    ...advanced(ledger),
    ...usedUp(acceptedLoss),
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

/** As `beginStop`, for a cluster whose state is saved to the archive's volume: nothing is quiesced before that can be done. */
export function beginArchive(
  ledger: Ledger,
  stop: {
    size: number;
    because: NonNullable<LedgerOperation["because"]>;
    nonce: string;
    accepted?: string | undefined;
    /** Jobs that it does not wait for. */
    busy?: readonly BusyJob[];
    dropsUnwritten?: boolean;
  },
  at: string,
): Ledger {
  const stopping = beginStop(ledger, stop.size, stop.because, at, stop.accepted);
  // Jobs are suspended one after the other later: that their snapshots may lack entries must still be known then. A deletion
  // has its time, and does not ask.
  const lossy = stop.accepted !== undefined || stop.because === "Remove";
  const begun = { ...operationOf(stopping, "Stop"), ...(lossy && { lossAccepted: true }) };
  const unwritten = stop.dropsUnwritten ? { dropsUnwritten: true as const } : {};
  const busy = stop.busy?.length ? { busy: [...stop.busy] } : {};
  return { ...stopping, operation: { ...begun, step: "Preparing", archive: stop.nonce, ...busy, ...unwritten } };
}

/**
 * These jobs are not waited for, and all others are. Whoever saves must know that from its beginning: until another one is there clients
 * are let in.
 */
export function leaveJobs(
  ledger: Ledger,
  left: { readonly busy: readonly BusyJob[]; readonly jobs: readonly SuspendedJob[]; readonly nonce: string },
  at: string,
): Ledger {
  const { clientsOut: _, jobs, ...stopping } = operationOf(ledger, "Stop");
  const listed = jobs && { jobs: [...jobs, ...left.jobs] };
  return {
    ...advanced(ledger),
    operation: { ...nextStep(stopping, at), ...listed, busy: [...left.busy], archive: left.nonce },
  };
}

/** All jobs have come to rest, or are not waited for: what clients write from now on would not be saved. */
export function keepClientsOut(ledger: Ledger, at: string): Ledger {
  const next = enterStep(ledger, "SuspendingJobs", at);
  return { ...next, operation: { ...operationOf(next, "Stop"), clientsOut: true } };
}

/** The stop is given up, and all members are ACTIVE, but PASSIVE may still come. */
export function letClientsIn(ledger: Ledger): Ledger {
  return { ...advanced(ledger), operation: { ...operationOf(ledger, "Stop"), clientsIn: true } };
}

/** The jobs that run now, written before the first of them is suspended: these go on after the restore. */
export function suspendForArchive(ledger: Ledger, jobs: readonly SuspendedJob[], at: string): Ledger {
  const next = enterStep(ledger, "SuspendingJobs", at);
  return { ...next, operation: { ...operationOf(next, "Stop"), jobs: [...jobs] } };
}

/** Everything stands still, and is copied. */
export function beginSaving(ledger: Ledger, archived: Archive["jobs"], at: string): Ledger {
  const next = enterStep(ledger, "Saving", at);
  return { ...next, operation: { ...operationOf(next, "Stop"), archived } };
}

/** It was verified, but the stop went no further: from now on it is the one to go back to. */
export function noteArchive(ledger: Ledger, archive: Archive): Ledger {
  const { at, location } = archive;
  const uploaded = location === undefined ? {} : { inBucket: { at, location } };
  return { ...advanced(ledger), ...uploaded, archive: withToSubmit(archive, ledger.stateLost ?? ledger) };
}

/** Of these jobs the cluster had only state when it was copied. */
function withToSubmit(archive: Archive, { toSubmit }: Pick<Ledger, "toSubmit">): Archive {
  return toSubmit ? { ...archive, toSubmit } : archive;
}

/**
 * In the same write as replicas 0. From here there is only one way: all pods go, then a start. Where the user has given
 * the state up (`lossless: false`), this is also the first write of the stop.
 */
export function halt(
  ledger: Ledger,
  stop: {
    size: number;
    lossless: boolean;
    because: NonNullable<LedgerOperation["because"]>;
    /** The acceptance of the loss that is used up by it. */
    accepted?: string | undefined;
    /** What is known of jobs, with those that the engine will not start again by itself. */
    jobs?: JobMemory | undefined;
    /** What was saved of it and verified. */
    archive?: Archive | undefined;
  },
  at: string,
): Ledger {
  const { busy } = ledger.operation ?? {};
  const { changing: _, toSubmit, ...rest } = advanced(ledger);
  return {
    ...rest,
    // Else the archive has them, or their state is given up.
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
      ...(ledger.operation?.kind === "Stop" && { begunAt: beginOf(ledger.operation) }),
      because: stop.because,
      lossless: stop.lossless,
      ...(stop.archive && busy?.length && { busy }),
      ...(stop.archive?.dropped && { dropped: stop.archive.dropped }),
    },
  };
}

/**
 * In the same write as replicas 0. What is left in the members is given up for the archive, as this acceptance says, and with
 * it all that was known of its jobs. Afterwards the cluster is one that was stopped with that archive.
 */
export function returnToArchive(
  ledger: Ledger,
  { size, accepted }: { size: number; accepted: string | undefined },
  at: string,
): Ledger {
  const next = halt(ledger, { size, lossless: true, because: "Restart", accepted }, at);
  const { jobs: _, partLost: __, stateLost: ___, ...rest } = next;
  return rest;
}

/** Every pod is gone. @param message what somebody may miss after the next start. */
export function finishStop(ledger: Ledger, at: string, message?: string): Ledger {
  const { operation: ended, members: _, groups: __, clusterId: ___, partLost, jobs, ...rest } = advanced(ledger);
  if (ended?.kind !== "Stop") throw new Error("no stop that could end");
  return {
    ...rest,
    ...(ended.lossless && jobs && { jobs }),
    ...(ended.lossless && partLost && { earlierLoss: { says: partLost.says, certain: partLost.certain } }),
    stopped: { lossless: ended.lossless ?? false, at },
    lastOperation: { kind: "Stop", result: "Succeeded", finishedAt: at, ...(message !== undefined && { message }) },
  };
}

/** The template of a stopped cluster, or of one that never formed, may be anything: nobody has state. */
export function retemplate(ledger: Ledger, version: string): Ledger {
  return { ...advanced(ledger), version };
}

/**
 * In the same write as the replicas. A cluster that was stopped losslessly comes back with exactly its members, so that
 * Q can stay; one whose state was given up begins anew at whatever size is asked for.
 */
export function beginStart(ledger: Ledger, size: number, at: string): Ledger {
  const { stopped, stateLost: _, ...rest } = advanced(ledger);
  return {
    ...rest,
    quorumBase: Math.max(ledger.quorumBase, size),
    operation: { ...joining("Start", size, at), lossless: stopped?.lossless ?? false },
  };
}

/** How a cluster is filled from an archive. */
interface Filling {
  readonly archive: Archive;
  /** The acceptance that is used up by it. */
  readonly accepted?: string | undefined;
  /** Accepted: no job needs more members than these. */
  readonly mostQuorum?: number | undefined;
  /** Accepted: of its jobs only their state comes back. */
  readonly asSnapshots?: boolean;
}

/** From the archive: any size, the jobs that ran go on afterwards. Only a new cluster that holds nothing is filled. */
export function beginRestore(ledger: Ledger, size: number, filling: Filling, at: string): Ledger {
  const { toSubmit: _, statements, submitAgain, ...starting } = beginStart(ledger, size, at);
  const operation = { ...operationOf(starting, "Start"), ...filledBy(filling) };
  const names = toSubmitFrom(filling);
  const toSubmit = names.length > 0 && { toSubmit: names, ...statementsOf(names, filling, statements) };
  const next = { ...usedUp(filling.accepted), ...toSubmit, operation };
  if (!filling.asSnapshots) return { ...waitingIn(filling), ...starting, ...next };
  const { jobs: __, ...rest } = starting;
  return { ...rest, ...(submitAgain !== undefined && { submitAgain }), ...next };
}

function statementsOf(names: readonly string[], { archive }: Filling, earlier = {}): Pick<Ledger, "statements"> {
  const archived = archive.jobs.flatMap(({ id, name = id, statement }) =>
    statement === undefined ? [] : [[name, statement]],
  );
  const all = Object.entries<string>({ ...earlier, ...Object.fromEntries(archived) });
  const wanted = all.filter(([name]) => names.includes(name));
  return wanted.length > 0 ? { statements: Object.fromEntries(wanted) } : {};
}

/** The user has accepted a start without the data structures that the members reject. */
export function skipUnrestorable(ledger: Ledger, accepted: string): Ledger {
  return { ...advanced(ledger), accepted, operation: { ...operationOf(ledger, "Start"), skipsUnrestorable: true } };
}

/** Records what the restore skipped, in the same write as its end. */
export function withSkipped(ledger: Ledger, dropped: readonly string[] | undefined): Ledger {
  const { dropped: _, ...operation } = operationOf(ledger, "Start");
  return { ...ledger, operation: { ...operation, ...(dropped && { dropped: [...dropped] }) } };
}

/** How that entry of `toSubmit` ends which stands for jobs whose names are not known. */
export const othersToSubmit = " more, see list-snapshots";

function toSubmitFrom({ archive: { jobs, live, toSubmit = [] }, asSnapshots }: Filling): string[] {
  if (!asSnapshots) return toSubmit;
  const names = jobs.length > 0 ? jobs.map(({ id, name = id }) => name) : (live?.names ?? []);
  // A backup names only as many as its pod had room for: the others stay told of until somebody has looked.
  const unnamed = jobs.length > 0 ? 0 : (live?.jobs ?? 0) - names.length;
  const others = unnamed > 0 ? [`and ${unnamed}${othersToSubmit}`] : [];
  return [...new Set([...toSubmit, ...names, ...others])];
}

/** All of the archive is in the members. @param archive with its jobs, which one of a running cluster names only now */
export function finishLoading(ledger: Ledger, archive: Archive, at: string): Ledger {
  const next = enterStep(ledger, "Loaded", at);
  if (!archive.live) return next;
  const operation = { ...operationOf(next, "Start"), jobs: toResume(archive.jobs) };
  return { ...waitingIn({ archive }), ...next, archive, operation };
}

/** The same of an archive of another line. @param named its jobs without state; of those that waited in it already that is known from before */
export function finishLoadingSnapshots(ledger: Ledger, named: readonly string[], at: string): Ledger {
  const { withoutState: before = [], ...next } = enterStep(ledger, "Loaded", at);
  const withoutState = [...before.filter((name) => ledger.archive?.toSubmit?.includes(name)), ...named];
  return withoutState.length > 0 ? { ...next, withoutState } : next;
}

/** Jobs go on from here, so that another cluster than this one would have lost what they do: who it is goes into the same write. */
export function beginReleasing(ledger: Ledger, who: Identity, at: string): Ledger {
  const next = enterStep(ledger, "Releasing", at);
  return { ...rememberIdentity(ledger, who), operation: operationOf(next, "Start") };
}

/** Where the ledger has nothing of its jobs any more: after a loss. */
function waitingIn({ archive }: Filling): Pick<Ledger, "jobs"> {
  const waiting = archive.jobs.flatMap(({ id, name, waits }) =>
    waits ? [{ id, ...(name !== undefined && { name }), ...waits }] : [],
  );
  return waiting.length > 0 ? { jobs: { waiting, vanished: [] } } : {};
}

function filledBy({ archive: { nonce, jobs }, mostQuorum, asSnapshots }: Filling): Partial<LedgerOperation> {
  if (asSnapshots) return { lossless: true, archive: nonce, jobs: [], asSnapshots: true };
  return { lossless: true, archive: nonce, jobs: toResume(jobs), ...(mostQuorum !== undefined && { mostQuorum }) };
}

function toResume(jobs: Archive["jobs"]): SuspendedJob[] {
  return jobs.filter((job) => job.ran).map(({ id }) => ({ id, refresh: false }));
}

/** Before the first entry is written: these members are filled, and no others hold anything of it. */
export function fillMembers(ledger: Ledger, who: Identity, at: string): Ledger {
  const { partLost: _, ...next } = enterStep(ledger, "Loading", at);
  return identified(next, who);
}

/** Jobs may have gone on when all members lost their memory: how far they came nobody knows. The archive stays as it is. */
export function loseRestored(ledger: Ledger, loss: Identity & { jobs: readonly string[] }, at: string): Ledger {
  const { to } = operationOf(ledger, "Start");
  // As after any total loss: what was noted of the jobs and of a part that went first is no news any more.
  const { jobs: _, partLost: __, toSubmit = [], ...rest } = finishOperation(ledger, to, at);
  return {
    ...identified(rest, loss),
    stateLost: { at, jobs: [...loss.jobs, ...toSubmit].slice(0, 100) },
    lastOperation: { kind: "Start", result: "Abandoned", finishedAt: at, message: "all members were lost at its end" },
  };
}
