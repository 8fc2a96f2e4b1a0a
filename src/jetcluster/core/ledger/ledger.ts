import * as z from "zod";
import { withLegacyOperation, withoutLegacyOperation } from "./legacy-operation.ts";

/**
 * The ledger holds only what the operator must remember between reconciles. It is stored in one annotation of the
 * StatefulSet. It is written before the step that it describes, and in the same patch as the replicas that it refers
 * to. Its transitions are in src/jetcluster/core/ledger/transitions.ts and src/jetcluster/core/ledger/stop-transitions.ts.
 */
export const ledgerVersion = 1;

/** A version number for the same format that prevents earlier operator versions from acting. See `usesFieldsAfterFirstReleases`. */
export const rollbackGuardVersion = 2;

const operationKindSchema = z.enum(["Form", "Grow", "Shrink", "Roll", "Stop", "Start"]);

/**
 * The steps of each kind of operation. Those of Grow, Shrink and Roll are described in src/jetcluster/core/ledger/legacy-operation.ts.
 * - Form: Joining.
 * - Stop: Quiescing (PASSIVE is requested), Halting (the replicas are 0 and pods terminate).
 * - Stop with an archive: Preparing (the save Job gets the volume and connects to the members), SuspendingJobs,
 * Quiescing, Saving, Halting.
 * - Aborted stop: Reactivating (back to ACTIVE, and once through NO_MIGRATION), ResumingJobs.
 * - Start: Joining (no member has been activated yet), Activating (written before they are activated).
 * - Start from an archive: Joining, Loading, Loaded (all data is loaded and no job runs), Releasing (jobs resume, and
 * nothing more is written from the archive).
 */
const operationStepSchema = z.enum([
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

/** A job that the operator suspends and later resumes. Jobs that others suspended are not recorded here. */
export const suspendedJobSchema = z.object({
  id: z.string(),
  /**
   * True if the job's quorum is refreshed before it resumes, which the user allows with `jobs.quorumRefresh:
   * Automatic`.
   */
  refresh: z.boolean(),
});

/** A job that was suspended without its user's request. It is resumed once the cluster has recovered. */
export const waitingJobSchema = z.object({
  id: z.string(),
  name: z.string().optional(),
  /**
   * The cause of the suspension.
   * - MemberLoss: the engine suspended a job without auto-scaling after a member was lost.
   * - Stop: the engine did the same when the whole cluster restarted.
   * - Minority: the operator suspended the job on the minority side of a split.
   */
  by: z.enum(["MemberLoss", "Stop", "Minority"]),
  /** The number of members when the job was suspended. */
  size: z.int().min(1),
  /**
   * The snapshots on which the job was suspended, one for each side of a split. If the job has another snapshot, it has
   * run since and was suspended by someone else. An empty list means that the cause is unknown, so the job resumes only
   * on the user's decision.
   */
  snapshots: z.array(z.string()),
  /** The masters of the sides on which the operator saw the job running and requests its suspension. */
  asked: z.array(z.string()).optional(),
});

/** A job that a stop does not wait for. */
const busyJobSchema = z.object({
  id: z.string(),
  name: z.string().optional(),
  /** When the job's last complete snapshot finished, in ISO 8601. Absent if it has none and will start from scratch. */
  asOf: z.string().optional(),
  /** True if the job is not resumed afterwards, because its user had suspended or canceled it. */
  stays: z.literal(true).optional(),
});

const archivedJobSchema = z.object({
  id: z.string(),
  name: z.string().optional(),
  /** Set if the job's suspension did not finish. The job was saved as of this snapshot. */
  busy: busyJobSchema.pick({ asOf: true }).optional(),
  /**
   * True if the job was running when it was saved, so it is resumed after the restore. A job that its user had
   * suspended stays suspended.
   */
  ran: z.boolean(),
  /** The number of members that the engine requires to start the job. It is 0 without split-brain protection. */
  quorum: z.int().min(0),
  /** For a job that was suspended without its user's request: what was known about the cause when it was saved. */
  waits: waitingJobSchema.omit({ id: true, name: true }).optional(),
  /** The CREATE JOB statement of an SQL job. It is empty if it does not fit into the ledger. */
  statement: z.string().optional(),
});

/**
 * An archive that was saved and verified. The ledger, not the volume's content, determines which archive a restore
 * uses.
 */
export const archiveSchema = z.object({
  generation: z.int().min(1),
  nonce: z.string().min(1),
  /**
   * Set if the archive was copied while the cluster was running. It is then stored with the backups on the volume. The
   * members report its jobs only after the restore. Until then, only their number and their highest quorum are known.
   */
  live: z
    .object({
      jobs: z.int().min(0),
      quorum: z.int().min(0),
      /** The names of the first jobs. */
      names: z.array(z.string()).optional(),
      /** The jobs that were known to be suspended without their users' request when the backup was recorded. */
      waiting: z.array(waitingJobSchema).optional(),
    })
    .optional(),
  /** The location of the copy in object storage: `s3://bucket/prefix/generation-…`. */
  location: z.string().optional(),
  /** The SHA-256 digest of the manifest. */
  digest: z.string().min(1),
  /** ISO 8601. For a backup of a running cluster, this is when the copy began. */
  at: z.string(),
  /** The engine version. Job records are specific to its minor version. */
  version: z.string().min(1),
  /** The serialization settings that members need to read the archive. Absent if unknown. */
  savedWith: z.record(z.string(), z.string()).optional(),
  entries: z.number().min(0),
  bytes: z.number().min(0),
  /** The size of the files on the volume. `millis` is the time it took to write them and read them back. */
  storedBytes: z.number().min(0).optional(),
  millis: z.number().min(0).optional(),
  /**
   * The file size of each older archive on the volume, newest first. This space is not available to the next archive.
   */
  olderStoredBytes: z.array(z.number().min(0)).optional(),
  jobs: z.array(archivedJobSchema),
  /** The jobs for which the archive has only state, because of an earlier upgrade. See the ledger's `toSubmit`. */
  toSubmit: z.array(z.string()).optional(),
  /** The number of objects in its SQL catalog. */
  sqlObjects: z.int().min(0).optional(),
  /** What the stop that wrote it did not save, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
});

const operationSchema = z.object({
  kind: operationKindSchema,
  from: z.int().min(0),
  to: z.int().min(0),
  /** The replicas that this operation last wrote. */
  replicas: z.int().min(0),
  step: operationStepSchema,
  /** When the current step began, in ISO 8601. */
  startedAt: z.string(),
  /** When the operation began, if that was before the current step. */
  begunAt: z.string().optional(),
  /** Why the whole cluster is stopped. */
  because: z.enum(["Suspend", "Restart", "Remove"]).optional(),
  /**
   * True if the stop preserves the jobs' state: the cluster becomes PASSIVE first, and exactly the same members start
   * again.
   */
  lossless: z.boolean().optional(),
  /** True if the user has accepted losing the entries that are missing from job snapshots. */
  lossAccepted: z.boolean().optional(),
  /** The nonce of the archive that a Stop is saving or a Start is restoring. */
  archive: z.string().optional(),
  /**
   * Stop with an archive: the jobs that it does not wait for. The cluster becomes PASSIVE if there never were any, and
   * NO_MIGRATION otherwise.
   */
  busy: z.array(busyJobSchema).optional(),
  /**
   * In SuspendingJobs of a stop with an archive: clients are blocked, because all jobs have been suspended. Until this
   * is set, clients may connect.
   */
  clientsOut: z.literal(true).optional(),
  /**
   * In Reactivating: clients may connect again, because a job makes no progress on the snapshot that PASSIVE waits for.
   */
  clientsIn: z.literal(true).optional(),
  /**
   * In Saving: the jobs that the archive will contain. By the time it is verified, no member may be left to list them.
   */
  archived: z.array(archivedJobSchema).optional(),
  /** Start from an archive: the upper limit for job quorums that the user has accepted. */
  mostQuorum: z.int().min(1).optional(),
  /**
   * True if the archive is from another minor version of the engine, so the state of its jobs is restored but the jobs
   * are not.
   */
  asSnapshots: z.literal(true).optional(),
  /** Stop: the user has given up the entries that write-behind MapStores cannot write. */
  dropsUnwritten: z.literal(true).optional(),
  /** Start: the user has accepted a start without the data structures that the members reject. */
  skipsUnrestorable: z.literal(true).optional(),
  /** What this stop did not save, or what this start did not restore, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /** Grow and Shrink: the StatefulSet's template must also be rolled out to the other members. */
  retemplated: z.literal(true).optional(),
  /** Why the operation was aborted, if it was. */
  failure: z.string().optional(),
  /** The reason code, if the operation was aborted because the save Job refused. */
  refusal: z.string().optional(),
  /** The Jet job that caused the refusal. */
  refusedJob: z.string().optional(),
  /** Stop: it was aborted after PASSIVE had been requested. That request cannot be canceled. */
  askedPassive: z.literal(true).optional(),
  /** True if the stop was aborted because the final snapshot of a job that it suspended is missing entries. */
  lacking: z.literal(true).optional(),
  /**
   * The jobs to resume afterwards. Like all lists that the operator writes, it has no length limit, because every
   * written ledger must be readable.
   */
  jobs: z.array(suspendedJobSchema).optional(),
});

/**
 * A membership change, in which members join, leave or are replaced. It has no steps: each field is an independent
 * fact, and every reconcile decides what comes next. The size before the change is `formedSize`.
 */
const membershipChangeSchema = z.object({
  /** When the change began, in ISO 8601. It is only informational. */
  since: z.string(),
  /** When this record was last written. */
  at: z.string(),
  /** The replicas that were last written to the StatefulSet. */
  replicas: z.int().min(0),
  /** The number of members that are to remain. The jobs' requirements have not been checked for a smaller size. */
  to: z.int().min(0),
  /** The jobs to resume when the change is complete. */
  suspended: z.array(suspendedJobSchema).optional(),
  /**
   * The user has accepted losing the entries that are missing from job snapshots, as long as at least this many members
   * remain.
   */
  lossAccepted: z.int().min(0).optional(),
  /** True if the StatefulSet's template must be rolled out to all members. */
  rollout: z.literal(true).optional(),
});

/** The job records, which are maintained independently of any operation. */
const jobRecordsSchema = z.object({
  waiting: z.array(waitingJobSchema),
  /**
   * The running jobs without auto-scaling, and the members that they ran on. The engine suspends the jobs when one of
   * those members is lost.
   */
  unscaled: z.object({ members: z.array(z.string()), jobs: z.array(z.string()) }).optional(),
  /**
   * The unfinished jobs that the engine no longer knows, and the jobs that ended because of a damaged snapshot
   * (`cause`).
   */
  vanished: z.array(
    z.object({
      id: z.string(),
      name: z.string().optional(),
      at: z.string(),
      cause: z.string().optional(),
      /**
       * The job's earlier waiting record. If only one side of a split has lost the job, it reappears and waits again.
       */
      waited: waitingJobSchema.optional(),
    }),
  ),
  /**
   * The jobs that were unfinished when all members stopped with their state on volumes. They are kept until the cluster
   * is complete again and reports their status.
   */
  stopped: z.array(z.object({ id: z.string(), name: z.string().optional() })).optional(),
  /**
   * The complete view, with its members in join order, and since when it has been unchanged. It is kept only while jobs
   * are waiting.
   */
  settled: z.object({ since: z.string(), members: z.array(z.string()) }).optional(),
});

const finishedOperationSchema = z.object({
  kind: operationKindSchema,
  result: z.enum(["Succeeded", "Abandoned"]),
  finishedAt: z.string(),
  /** Why the operation was aborted. */
  message: z.string().optional(),
  refusal: z.string().optional(),
  /** The Jet job that caused the refusal. */
  refusedJob: z.string().optional(),
  /** True if an aborted stop had requested PASSIVE, which may still take effect. */
  askedPassive: z.literal(true).optional(),
  /** True if a job lost entries in this attempt. Another attempt could lose more, so the user must request it. */
  lacking: z.literal(true).optional(),
});

/** Records that a deletion timed out before the state was saved, with the names of the jobs that were running. */
export const unsavedSchema = z.object({ at: z.string(), jobs: z.array(z.string()) });

const ledgerSchema = z.object({
  v: z.literal(ledgerVersion),
  /** Incremented with each write. When a lost ledger is recovered, the highest epoch wins. */
  epoch: z.int().min(1),
  /** The UID of the JetCluster that wrote the ledger. */
  uid: z.string().min(1),
  /** The engine version. It is resolved once and then kept, even if `spec.version` is absent. */
  version: z.string().min(1),
  /**
   * The cluster size from which majorities are computed. It is never below the number of live data members, and is
   * raised in the same write as the replicas.
   */
  quorumBase: z.int().min(1),
  /** The size of the last complete view. Absent until the cluster has formed once. */
  formedSize: z.int().min(1).optional(),
  /** The members' UUIDs when the cluster was last seen complete and in steady state. */
  members: z.array(z.string()).optional(),
  /**
   * For each entry of `members`, the index of the partition group that its zone or `partition-group` assigns it to, or
   * -1. Losing a whole group loses the replicas in it. Absent if each member is its own group.
   */
  groups: z.array(z.int()).optional(),
  /**
   * The engine's cluster ID. The first master creates it, and it survives membership changes. A new ID that the
   * operator did not cause means a total loss.
   */
  clusterId: z.string().optional(),
  /**
   * Set if the cluster was stopped deliberately and the replicas are 0. After a lossless stop, exactly `formedSize`
   * members must start again.
   */
  stopped: z.object({ lossless: z.boolean(), at: z.string() }).optional(),
  /**
   * The jobs that could not be carried over to another minor version of the engine, by the names under which their
   * state is kept. A job stays listed until it is resubmitted or the user confirms that it is not needed.
   */
  toSubmit: z.array(z.string()).optional(),
  /** The jobs in `toSubmit` that have no state, according to the last such restore. */
  withoutState: z.array(z.string()).optional(),
  /** The statements of the SQL jobs in `toSubmit`, by job name. */
  statements: z.record(z.string(), z.string()).optional(),
  /**
   * The newest backup in a bucket. The archive of a stop, and a backup that the bucket rejected, exist only on the
   * volume.
   */
  inBucket: z.object({ at: z.string(), location: z.string() }).optional(),
  /**
   * The engine version for which the user has accepted resubmitting jobs. It is kept until that version has started, so
   * that neither another acceptance nor a spec edit can revoke it while no member runs.
   */
  submitAgain: z.string().optional(),
  /** The newest verified archive. After a lossless stop, the cluster is restored from it. */
  archive: archiveSchema.optional(),
  /**
   * Set if all members were replaced at once without the operator's involvement, so the jobs' in-memory state is lost.
   */
  stateLost: z
    .object({
      at: z.string(),
      jobs: z.array(z.string()),
      /** Set if the state was lost when an earlier JetCluster of this name was deleted. */
      deletedAt: z.string().optional(),
      /**
       * The engine's ID of the lost cluster, because the operator may learn of one of its backups only after the loss.
       * Absent if no such backup would be complete.
       */
      clusterId: z.string().optional(),
      /**
       * The lost cluster's jobs that were suspended without their users' request. In such a backup they look like any
       * other suspended job.
       */
      waiting: z.array(waitingJobSchema).optional(),
      /** The lost cluster's jobs that awaited resubmission, so that such a backup has only their state. */
      toSubmit: z.array(z.string()).optional(),
    })
    .optional(),
  /**
   * Set if this JetCluster is being deleted, or an earlier one was, without saving its state. It is kept until all
   * members have been seen, because they may still be the same ones.
   */
  unsaved: unsavedSchema.optional(),
  /**
   * Evidence, apart from the jobs themselves, that part of the state was lost since the newest archive was saved.
   * `certain` means that something was found missing. Otherwise, more members were lost at once than there are
   * partition backups.
   */
  partLost: z.object({ at: z.string(), says: z.string(), certain: z.boolean() }).optional(),
  /** A possible loss from before the last stop that the user has not acknowledged. It is only reported. */
  earlierLoss: z.object({ says: z.string(), certain: z.boolean() }).optional(),
  /** The most recently used acceptance. Each acceptance is valid only once. */
  accepted: z.string().optional(),
  jobs: jobRecordsSchema.optional(),
  changing: membershipChangeSchema.optional(),
  operation: operationSchema.optional(),
  lastOperation: finishedOperationSchema.optional(),
});

/** The fields that every version of the ledger has. */
const anyLedgerSchema = z.object({ v: z.int() });

/** The ledger as it is stored in the annotation. */
export type WrittenLedger = z.output<typeof ledgerSchema>;
/** An operation as the first release defines it, which includes membership changes. */
export type OperationRecord = z.output<typeof operationSchema>;
export type OperationKind = z.output<typeof operationKindSchema>;
/** An operation whose step must be recorded, because its progress cannot be observed from the cluster. */
export type LedgerOperation = OperationRecord & { readonly kind: "Form" | "Stop" | "Start" };
export type Ledger = Omit<WrittenLedger, "operation"> & { operation?: LedgerOperation | undefined };
export type MembershipChange = z.output<typeof membershipChangeSchema>;
export type Archive = z.output<typeof archiveSchema>;
export type SuspendedJob = z.output<typeof suspendedJobSchema>;
export type WaitingJob = z.output<typeof waitingJobSchema>;
export type BusyJob = z.output<typeof busyJobSchema>;
export type LedgerJobRecords = z.output<typeof jobRecordsSchema>;

export type LedgerReading =
  | { kind: "ledger"; ledger: Ledger }
  | { kind: "absent" }
  /** The ledger was written by a newer operator, so no decision may be based on it. */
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
  const version = anyLedgerSchema.safeParse(json);
  if (version.success && version.data.v > rollbackGuardVersion) return { kind: "tooNew", version: version.data.v };
  const parsed = ledgerSchema.safeParse(
    version.data?.v === rollbackGuardVersion ? { ...Object(json), v: ledgerVersion } : json,
  );
  if (parsed.success) return { kind: "ledger", ledger: withoutLegacyOperation(parsed.data) };
  const issue = parsed.error.issues[0];
  return { kind: "damaged", detail: issue ? `${issue.path.join(".")}: ${issue.message}` : "unreadable" };
}

export function writeLedger(ledger: Ledger, v: number = ledgerVersion): string {
  return JSON.stringify({ ...withLegacyOperation(ledger), v });
}

/** Returns whether no operation or membership change is in progress. */
export function isLedgerIdle({ operation: running, changing: members }: Ledger): boolean {
  return running === undefined && members === undefined;
}

/**
 * Returns the replicas according to the ledger. Any other number in the StatefulSet was not written by the operator.
 * Undefined if the cluster has not formed yet.
 */
export function expectedReplicas({ operation: running, changing: members, stopped, formedSize }: Ledger) {
  return (running ?? members)?.replicas ?? (stopped ? 0 : formedSize);
}

/**
 * Returns the size against which a majority is measured: the formed size, minus the members that the operator has
 * removed since. Undefined if the cluster has not formed yet.
 */
export function remainingMemberCount(ledger: Ledger): number | undefined {
  const { formedSize, operation: running, changing: members } = ledger;
  return formedSize === undefined ? undefined : Math.min(formedSize, (running ?? members)?.replicas ?? formedSize);
}

/** Returns whether the ledger records a complete view of this size, with no other member counting toward the quorum. */
export function isSizeRecorded({ formedSize, quorumBase }: Ledger, size: number): boolean {
  return formedSize === size && quorumBase === size;
}

/** Returns the jobs that the operator has suspended or is about to suspend, and will resume afterwards. */
export function suspendedJobs({ operation: running, changing: members }: Ledger): readonly SuspendedJob[] {
  return running?.jobs ?? members?.suspended ?? [];
}
