import * as z from "zod";
import { withoutRecord, withRecord } from "./ledger-record.ts";

/**
 * What the operator must not forget between passes, and nothing else. It is one annotation of the StatefulSet, written
 * before any step that it covers and in the same patch as the replicas it belongs to. Its transitions are in
 * ledger-transitions.ts and ledger-stop-transitions.ts.
 */
export const ledgerVersion = 1;

/** The same content under a number that keeps earlier operators from acting: see `hasLaterFields`. */
export const guardedVersion = 2;

const kinds = z.enum(["Form", "Grow", "Shrink", "Roll", "Stop", "Start"]);

/**
 * Steps by kind. Form: Joining. Stop: Quiescing (PASSIVE is asked for), Halting (replicas are 0, pods go); with an archive
 * Preparing (whoever saves has the volume and the members), SuspendingJobs, Quiescing, Saving, Halting; where it is given up
 * Reactivating (back to ACTIVE, and once through NO_MIGRATION), ResumingJobs. Start: Joining (nobody was told to work yet),
 * Activating (written before they are); from an archive Joining, Loading, Loaded (all is there, nothing runs), Releasing
 * (jobs go on: from here nothing of the archive is written any more). Those of the other kinds are in ledger-record.ts.
 */
const steps = z.enum([
  "Joining",
  "Withdrawing",
  "SuspendingJobs",
  "Leaving",
  "Replacing",
  "RefreshingQuorum",
  "ResumingJobs",
  "Quiescing",
  "Reactivating",
  "Halting",
  "Activating",
  "Preparing",
  "Saving",
  "Loading",
  "Loaded",
  "Releasing",
]);

/** A job that the operator suspends and lets go on afterwards, and no other. */
export const suspendedJob = z.object({
  id: z.string(),
  /** Its quorum is refreshed before it goes on: the user allowed it by `jobs.quorumRefresh: Automatic`. */
  refresh: z.boolean(),
});

/** A job that is suspended although its user did not ask for it, and goes on once the cluster is again what it was. */
export const waitingJob = z.object({
  id: z.string(),
  name: z.string().optional(),
  /**
   * MemberLoss: by the engine, without auto-scaling. Stop: the same, when the whole cluster starts again. Minority: by this
   * operator, on the smaller side of a split.
   */
  by: z.enum(["MemberLoss", "Stop", "Minority"]),
  /** Members that the cluster had when it was suspended. */
  size: z.int().min(1),
  /**
   * The snapshots that it was suspended on, one for each side of a split. On any other one it has run since, and somebody
   * else has suspended it. None: nobody can tell who suspended it, so that only a person lets it go on.
   */
  snapshots: z.array(z.string()),
  /** Masters of the sides where this operator saw it run and asks for its suspension. */
  asked: z.array(z.string()).optional(),
});

/** One that a stop does not wait for. */
const busyJob = z.object({
  id: z.string(),
  name: z.string().optional(),
  /** When its last whole snapshot was finished. Absent: it has none, and begins anew. ISO 8601. */
  asOf: z.string().optional(),
  /** It is not let go on afterwards: its user had suspended or cancelled it. */
  stays: z.literal(true).optional(),
});

const archivedJob = z.object({
  id: z.string(),
  name: z.string().optional(),
  /** It did not come to rest, and was saved as of this snapshot of its. */
  busy: busyJob.pick({ asOf: true }).optional(),
  /** It ran when it was saved, so it is let go on after the restore; one that its user had suspended is not. */
  ran: z.boolean(),
  /** Members without which the engine does not start it; 0 without split-brain protection. */
  quorum: z.int().min(0),
  /** What was known when it was saved of why it was suspended although its user did not ask for it. */
  waits: waitingJob.omit({ id: true, name: true }).optional(),
  /** The CREATE JOB statement of an SQL job. It is empty if the ledger has no room for it. */
  statement: z.string().optional(),
});

/** An archive that was saved and verified. The ledger names it, never the volume: a restore takes exactly this one. */
export const archive = z.object({
  generation: z.int().min(1),
  nonce: z.string().min(1),
  /**
   * Copied while the cluster ran: it lies with the backups on the volume. Which jobs are in it the members say when it has been restored;
   * until then it is known how many there are, and how many members one of them needs at most.
   */
  live: z
    .object({
      jobs: z.int().min(0),
      quorum: z.int().min(0),
      /** Of the first of them. */
      names: z.array(z.string()).optional(),
      /** Suspended although their users did not ask for it, by what was known when it was noted. */
      waiting: z.array(waitingJob).optional(),
    })
    .optional(),
  /** Where it is beside the volume: `s3://bucket/prefix/generation-…`. */
  location: z.string().optional(),
  /** sha-256 of its manifest. */
  digest: z.string().min(1),
  /** ISO 8601. Of a running cluster: when the copy began. */
  at: z.string(),
  /** Engine version: job records are bound to its minor. */
  version: z.string().min(1),
  /** Keys of the engine's serialization that members need to read it. Absent: not known. */
  savedWith: z.record(z.string(), z.string()).optional(),
  entries: z.number().min(0),
  bytes: z.number().min(0),
  /** Of the files on the volume, and how long it took to write them and to read them back. */
  storedBytes: z.number().min(0).optional(),
  millis: z.number().min(0).optional(),
  /** Of the files of each older archive beside it, newest first: what the next one finds no room in. */
  olderStoredBytes: z.array(z.number().min(0)).optional(),
  jobs: z.array(archivedJob),
  /** Jobs of which it has only state, since an upgrade before it: see `toSubmit` of the ledger. */
  toSubmit: z.array(z.string()).optional(),
  /** The number of objects in its SQL catalog. */
  sqlObjects: z.int().min(0).optional(),
  /** What the stop that wrote it did not save, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
});

const operation = z.object({
  kind: kinds,
  from: z.int().min(0),
  to: z.int().min(0),
  /** Replicas that this operation has last written. */
  replicas: z.int().min(0),
  step: steps,
  /** ISO 8601, of the step. */
  startedAt: z.string(),
  /** Of the operation, where that was before its present step. */
  begunAt: z.string().optional(),
  /** Why the whole cluster is stopped. */
  because: z.enum(["Suspend", "Restart", "Remove"]).optional(),
  /** The stop keeps the jobs' state: PASSIVE first, and then exactly the same members again. */
  lossless: z.boolean().optional(),
  /** Somebody has accepted that jobs lose what their snapshots lack. */
  lossAccepted: z.boolean().optional(),
  /** Stop: the archive that is being made has this nonce. Start: the nonce of the archive that is restored. */
  archive: z.string().optional(),
  /** Stop with an archive: jobs that it does not wait for. None of them ever: the cluster becomes PASSIVE, else NO_MIGRATION. */
  busy: z.array(busyJob).optional(),
  /** SuspendingJobs of such a stop: clients are kept out, after all jobs had come to rest. Without it they are still let in. */
  clientsOut: z.literal(true).optional(),
  /** Reactivating: clients are let in again, for a job does not get on with the snapshot that PASSIVE waits for. */
  clientsIn: z.literal(true).optional(),
  /** Saving: the jobs that it will have. Once it is verified no member may be left to name them. */
  archived: z.array(archivedJob).optional(),
  /** Start from an archive: somebody has accepted that no job of it needs more members than these. */
  mostQuorum: z.int().min(1).optional(),
  /** The archive is of another line of the engine: its jobs' state comes back, and they do not. */
  asSnapshots: z.literal(true).optional(),
  /** Stop: the user has given up the entries that write-behind MapStores cannot write. */
  dropsUnwritten: z.literal(true).optional(),
  /** Start: the user has accepted a start without the data structures that the members reject. */
  skipsUnrestorable: z.literal(true).optional(),
  /** What this stop did not save, or what this start did not restore, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /** Grow, Shrink: the StatefulSet's template is to reach the other members, too. */
  retemplated: z.literal(true).optional(),
  /** Why it was given up, where it was. */
  failure: z.string().optional(),
  /** The same in one word, where the Job that was to save refused. */
  refusal: z.string().optional(),
  /** The job that it is about. */
  refusedJob: z.string().optional(),
  /** Stop: given up after PASSIVE had been asked for, which nothing calls back. */
  askedPassive: z.literal(true).optional(),
  /** It was given up because a job that it had suspended has a last snapshot that lacks entries. */
  lacking: z.literal(true).optional(),
  /** Without a limit of its own, as all lists that the operator itself writes: a ledger must always be readable again. */
  jobs: z.array(suspendedJob).optional(),
});

/**
 * Members join, leave or are replaced. Each of these facts holds by itself: what comes next is decided anew in each pass. How many
 * members there were before is `formedSize`.
 */
const changing = z.object({
  /** ISO 8601. For people. */
  since: z.string(),
  /** When something of it was last written. */
  at: z.string(),
  /** As last written to the StatefulSet. */
  replicas: z.int().min(0),
  /** So many are to be left: for no fewer it was asked what jobs need. */
  to: z.int().min(0),
  /** Jobs that go on when nothing is left to change. */
  suspended: z.array(suspendedJob).optional(),
  /** Somebody has accepted that jobs lose what their snapshots lack where so many members are left, or more. */
  lossAccepted: z.int().min(0).optional(),
  /** The StatefulSet's template is to reach all members. */
  rollout: z.literal(true).optional(),
});

/** What becomes of jobs, whatever else is under way. */
const jobMemory = z.object({
  waiting: z.array(waitingJob),
  /** Jobs without auto-scaling that ran, and on whom: the engine suspends them when one of these is lost. */
  unscaled: z.object({ members: z.array(z.string()), jobs: z.array(z.string()) }).optional(),
  /** Jobs that the engine does not know any more although they had not ended, or ended for a damaged snapshot (`cause`). */
  vanished: z.array(
    z.object({
      id: z.string(),
      name: z.string().optional(),
      at: z.string(),
      cause: z.string().optional(),
      /** What it waited for: where only one side of a split does not know it, it comes back and waits again. */
      waited: waitingJob.optional(),
    }),
  ),
  /**
   * Jobs that had not ended when all members stopped with their state on volumes: kept until the cluster is whole again and
   * says what became of them.
   */
  stopped: z.array(z.object({ id: z.string(), name: z.string().optional() })).optional(),
  /** The whole view that stands unchanged since then, its members in the order they joined; kept only while jobs wait. */
  settled: z.object({ since: z.string(), members: z.array(z.string()) }).optional(),
});

const finished = z.object({
  kind: kinds,
  result: z.enum(["Succeeded", "Abandoned"]),
  finishedAt: z.string(),
  /** Why it was given up. */
  message: z.string().optional(),
  refusal: z.string().optional(),
  /** The job that it is about. */
  refusedJob: z.string().optional(),
  /** A stop that was given up had asked for PASSIVE: it may still come. */
  askedPassive: z.literal(true).optional(),
  /** A job lost entries by it: the next attempt, which may cost it more, is somebody's to ask for. */
  lacking: z.literal(true).optional(),
});

/** A deletion's time was over before its state was saved: what ran then, by name. */
export const unsaved = z.object({ at: z.string(), jobs: z.array(z.string()) });

const ledgerSchema = z.object({
  v: z.literal(ledgerVersion),
  /** Grows by one with each write; after a loss the largest epoch wins. */
  epoch: z.int().min(1),
  /** UID of the JetCluster that wrote it. */
  uid: z.string().min(1),
  /** Engine version, resolved once and kept although `spec.version` is absent. */
  version: z.string().min(1),
  /** Q: never below the number of live data members; raised in the same write as replicas. */
  quorumBase: z.int().min(1),
  /** Members of the last view that was whole; absent until the cluster has formed once. */
  formedSize: z.int().min(1).optional(),
  /** Members' uuids when the cluster was last seen whole and quiet. */
  members: z.array(z.string()).optional(),
  /**
   * Of `members`, in their order, the number of the group that its zone or `partition-group` puts each in, or -1: what the engine keeps in one
   * goes with it. Absent: each is by itself.
   */
  groups: z.array(z.int()).optional(),
  /** Made by the first master and kept through every change of members; another one without our doing is a total loss. */
  clusterId: z.string().optional(),
  /** Stopped on purpose: replicas are 0. Lossless: exactly `formedSize` members must come back. */
  stopped: z.object({ lossless: z.boolean(), at: z.string() }).optional(),
  /**
   * Jobs that another line of the engine could not take over, by the names under which their state is kept: until each is submitted again,
   * or somebody has said that it will not be.
   */
  toSubmit: z.array(z.string()).optional(),
  /** Those of them that have no state, as the last such restore has said. */
  withoutState: z.array(z.string()).optional(),
  /** The statements of the SQL jobs among them, by job name. */
  statements: z.record(z.string(), z.string()).optional(),
  /** The newest backup in a bucket. The archive of a stop, and a backup that the bucket refused, are on the volume alone. */
  inBucket: z.object({ at: z.string(), location: z.string() }).optional(),
  /**
   * Somebody has accepted that jobs are to be submitted again with this version of the engine, until it has started: neither another
   * acceptance nor an edit may take that back while nobody runs.
   */
  submitAgain: z.string().optional(),
  /** The newest good archive. While stopped losslessly it is what the cluster comes back from. */
  archive: archive.optional(),
  /** All members were replaced at once without our doing: what the jobs had in memory is gone. */
  stateLost: z
    .object({
      at: z.string(),
      jobs: z.array(z.string()),
      /** It was lost when the JetCluster that had this name before was deleted. */
      deletedAt: z.string().optional(),
      /** The engine's id of what was lost: a backup of it may be heard of only afterwards. Absent: none would be whole. */
      clusterId: z.string().optional(),
      /** Its jobs that were suspended although their users did not ask for it: in such a backup they look like any other. */
      waiting: z.array(waitingJob).optional(),
      /** The same of those that had only state there. */
      toSubmit: z.array(z.string()).optional(),
    })
    .optional(),
  /** Of this JetCluster, which goes, or of the one before: until all members are seen, which may be the same. */
  unsaved: unsaved.optional(),
  /**
   * What tells, beside the jobs themselves, that a part of the state was lost since the newest archive was saved. Certain:
   * something was found missing; else only members were, more at once than there are backups.
   */
  partLost: z.object({ at: z.string(), says: z.string(), certain: z.boolean() }).optional(),
  /** A possible loss from before the last stop that the user has not acknowledged. It is only reported. */
  earlierLoss: z.object({ says: z.string(), certain: z.boolean() }).optional(),
  /** The acceptance that was used last: it counts once. */
  accepted: z.string().optional(),
  jobs: jobMemory.optional(),
  changing: changing.optional(),
  operation: operation.optional(),
  lastOperation: finished.optional(),
});

/** What a ledger of any version has. */
const anyLedger = z.object({ v: z.int() });

/** As it stands in the annotation. */
export type WrittenLedger = z.output<typeof ledgerSchema>;
/** What the first release calls an operation. */
export type OperationRecord = z.output<typeof operation>;
export type OperationKind = z.output<typeof kinds>;
/** What has a beginning and an end: between its steps nobody else can tell how far it is. */
export type LedgerOperation = OperationRecord & { readonly kind: "Form" | "Stop" | "Start" };
export type Ledger = Omit<WrittenLedger, "operation"> & { operation?: LedgerOperation | undefined };
export type Changing = z.output<typeof changing>;
export type Archive = z.output<typeof archive>;
export type SuspendedJob = z.output<typeof suspendedJob>;
export type WaitingJob = z.output<typeof waitingJob>;
export type BusyJob = z.output<typeof busyJob>;
export type JobMemory = z.output<typeof jobMemory>;

export type LedgerReading =
  | { kind: "ledger"; ledger: Ledger }
  | { kind: "absent" }
  /** Written by a newer operator: nothing may be decided from it. */
  | { kind: "tooNew"; version: number }
  | { kind: "damaged"; detail: string };

export function readLedger(annotation: string | undefined): LedgerReading {
  if (annotation === undefined) return { kind: "absent" };
  let json: unknown;
  try {
    json = JSON.parse(annotation);
  } catch {
    return { kind: "damaged", detail: "not JSON" };
  }
  const version = anyLedger.safeParse(json);
  if (version.success && version.data.v > guardedVersion) return { kind: "tooNew", version: version.data.v };
  const parsed = ledgerSchema.safeParse(
    version.data?.v === guardedVersion ? { ...Object(json), v: ledgerVersion } : json,
  );
  if (parsed.success) return { kind: "ledger", ledger: withoutRecord(parsed.data) };
  const issue = parsed.error.issues[0];
  return { kind: "damaged", detail: issue ? `${issue.path.join(".")}: ${issue.message}` : "unreadable" };
}

export function writeLedger(ledger: Ledger, v: number = ledgerVersion): string {
  return JSON.stringify({ ...withRecord(ledger), v });
}

/** Nothing is under way. */
export function isAtRest({ operation: running, changing: members }: Ledger): boolean {
  return running === undefined && members === undefined;
}

/** Replicas as the ledger has them: any other number was written by somebody else. Undefined: nothing formed yet. */
export function expectedReplicas({ operation: running, changing: members, stopped, formedSize }: Ledger) {
  return (running ?? members)?.replicas ?? (stopped ? 0 : formedSize);
}

/** What the cluster is half of or more: as it formed, but for those that have been let go. Undefined: nothing formed yet. */
export function membersLeft(ledger: Ledger): number | undefined {
  const { formedSize, operation: running, changing: members } = ledger;
  return formedSize === undefined ? undefined : Math.min(formedSize, (running ?? members)?.replicas ?? formedSize);
}

/** So many members have been one whole view, and nobody else counts. */
export function isSizeNoted({ formedSize, quorumBase }: Ledger, size: number): boolean {
  return formedSize === size && quorumBase === size;
}

/** Jobs that the operator has suspended, or is about to, and that go on afterwards. */
export function suspendedJobs({ operation: running, changing: members }: Ledger): readonly SuspendedJob[] {
  return running?.jobs ?? members?.suspended ?? [];
}
