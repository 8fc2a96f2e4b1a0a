/**
 * The ledger stores every operation in one flat record, which all releases can read. The planner reads that record as a
 * union by kind, in which each kind has only its own steps and fields.
 */

import * as z from "zod";
import { evidenceSchema } from "./archive-record-schema.ts";
import { archivedJobSchema, busyJobSchema, suspendedJobSchema } from "./job-record-schemas.ts";

const operationKindSchema = z.enum(["Form", "Grow", "Shrink", "Roll", "Stop", "Start"]);

/**
 * The steps of each kind of operation.
 * - Form: Joining.
 * - Stop: Quiescing (PASSIVE is requested), Halting (the replicas are 0 and pods terminate).
 * - Stop with an archive: Preparing (the save Job gets the volume and connects to the members), SuspendingJobs,
 * Quiescing, Saving, Halting.
 * - Aborted stop: Reactivating (back to ACTIVE, and once through NO_MIGRATION), ResumingJobs.
 * - Start: Joining (no member has been activated yet), Activating (written before they are activated).
 * - Start from an archive: Joining, Loading, Loaded (all data is loaded and no job runs), Releasing (jobs resume, and
 * nothing more is written from the archive).
 */
const stepsByKind = {
  Form: ["Joining"],
  Stop: ["Preparing", "SuspendingJobs", "Quiescing", "Saving", "Halting", "Reactivating", "ResumingJobs"],
  Start: ["Joining", "Activating", "Loading", "Loaded", "Releasing"],
} as const;

/**
 * The steps that only Grow, Shrink and Roll have. They are described in
 * src/jetcluster/core/status/operation-status.ts.
 */
const legacySteps = ["Withdrawing", "Leaving", "Replacing", "RefreshingQuorum"] as const;

const operationStepSchema = z.enum([...Object.values(stepsByKind).flat(), ...legacySteps]);

const operationRecordSchema = z.object({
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
   * Stop with an archive: the stuck jobs, whose suspension the stop does not wait for. The cluster becomes PASSIVE if
   * there never were any stuck jobs, and NO_MIGRATION otherwise.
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
   * In Saving: the jobs that the archive will contain. They are recorded in advance, because all members could be gone
   * by the time the archive is verified.
   */
  archived: z.array(archivedJobSchema).optional(),
  /** In Saving: the evidence of a loss that preceded the save. */
  doubt: evidenceSchema.optional(),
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
  /** Start: a restore with jobs on hold has found MapStores. Only a later acceptance allows writing to them. */
  askedAboutStores: z.literal(true).optional(),
  /** Start: the user has accepted that a restore with jobs on hold writes the included maps to their MapStores. */
  writesStores: z.literal(true).optional(),
  /** What this stop did not save, or what this start did not restore, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /**
   * Grow and Shrink: the StatefulSet's template must also be rolled out to the members that are neither added nor
   * removed.
   */
  retemplated: z.literal(true).optional(),
  /** Why the operation was aborted, if it was. */
  failure: z.string().optional(),
  /** The reason code, if the operation was aborted because the save Job refused to save. */
  refusal: z.string().optional(),
  /** The Jet job that caused the refusal. */
  refusedJob: z.string().optional(),
  /**
   * Stop: it was aborted after PASSIVE had been requested. That request cannot be canceled. Start: the ledger was
   * rebuilt, so such a request may have been made, and the cluster state has not changed since.
   */
  askedPassive: z.literal(true).optional(),
  /** True if the stop was aborted because the final snapshot of a job that it suspended is missing entries. */
  lacking: z.literal(true).optional(),
  /**
   * The jobs to resume afterwards. Like all lists that the operator writes, it has no length limit, because every
   * written ledger must be readable.
   */
  jobs: z.array(suspendedJobSchema).optional(),
});

export const operationSchema = operationRecordSchema.refine(
  (record) => isLegacyKind(record.kind) || isOperation(record),
  {
    path: ["step"],
    message: "not a step of this kind of operation",
  },
);

export const finishedOperationSchema = z.object({
  kind: operationKindSchema,
  result: z.enum(["Succeeded", "Abandoned"]),
  finishedAt: z.string(),
  /** Why the operation was aborted. */
  message: z.string().optional(),
  refusal: z.string().optional(),
  /** The generation of the JetCluster whose stop was refused. */
  refusedGeneration: z.number().optional(),
  /** The Jet job that caused the refusal. */
  refusedJob: z.string().optional(),
  /** True if an aborted stop had requested PASSIVE, which may still take effect. */
  askedPassive: z.literal(true).optional(),
  /** True if a job lost entries in this attempt. Another attempt could lose more, so the user must request it. */
  lacking: z.literal(true).optional(),
});

/** An operation as the first release defines it, which includes membership changes. */
export type OperationRecord = z.output<typeof operationRecordSchema>;

/** The values of `status.operation.step`. */
export type OperationStep = z.output<typeof operationStepSchema>;

export type OperationKind = z.output<typeof operationKindSchema>;

type CommonField = "from" | "to" | "replicas" | "startedAt" | "begunAt" | "jobs" | "lossAccepted";

/**
 * An operation of one kind. The fields that belong to other kinds cannot be set. They read as undefined, so a field can
 * be tested before the kind is known.
 */
type OperationOfKind<Kind extends keyof typeof stepsByKind, Field extends keyof OperationRecord> = {
  readonly kind: Kind;
  readonly step: (typeof stepsByKind)[Kind][number];
} & Pick<OperationRecord, CommonField | Field> & {
    readonly [Other in Exclude<keyof OperationRecord, "kind" | "step" | CommonField | Field>]?: never;
  };

export type FormOperation = OperationOfKind<"Form", never>;

export type StopOperation = OperationOfKind<
  "Stop",
  | "because"
  | "lossless"
  | "archive"
  | "busy"
  | "clientsOut"
  | "clientsIn"
  | "archived"
  | "doubt"
  | "dropsUnwritten"
  | "dropped"
  | "failure"
  | "refusal"
  | "refusedJob"
  | "askedPassive"
  | "lacking"
>;

export type StartOperation = OperationOfKind<
  "Start",
  | "lossless"
  | "archive"
  | "mostQuorum"
  | "asSnapshots"
  | "skipsUnrestorable"
  | "askedAboutStores"
  | "writesStores"
  | "dropped"
  | "askedPassive"
>;

/** An operation whose step must be recorded, because its progress cannot be observed from the cluster. */
export type LedgerOperation = FormOperation | StopOperation | StartOperation;

export type StopReason = NonNullable<StopOperation["because"]>;

/** Returns whether the record is a Form, a Stop or a Start in one of its own steps. */
export function isOperation(record: OperationRecord): record is LedgerOperation {
  if (isLegacyKind(record.kind)) return false;
  return stepsByKind[record.kind].some((step) => step === record.step);
}

export function isLegacyKind(kind: OperationKind): kind is "Grow" | "Shrink" | "Roll" {
  return kind === "Grow" || kind === "Shrink" || kind === "Roll";
}
