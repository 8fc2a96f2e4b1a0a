/** The forms in which the ledger and the claim record store Jet jobs. */

import * as z from "zod";
import { recordLossReasons } from "../../../api/common/lost-records.ts";

/**
 * A job that the operator suspends and later resumes. Jobs that a user or the engine suspended are not recorded here.
 */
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
   * - Stop: the engine suspended a job without auto-scaling when the whole cluster restarted.
   * - Minority: the operator suspended the job on the minority side of a split.
   */
  by: z.enum(["MemberLoss", "Stop", "Minority"]),
  /** The number of members when the job was suspended. */
  size: z.int().min(1),
  /**
   * The snapshots on which the job was suspended, one for each side of a split. If the job's last snapshot is not in
   * this list, it has run since and was suspended by someone else. An empty list means that the cause is unknown, so
   * the job resumes only on the user's decision.
   */
  snapshots: z.array(z.string()),
  /** The masters of the sides on which the operator saw the job running and requests its suspension. */
  asked: z.array(z.string()).optional(),
});

/** A job that a stop does not wait for. */
export const busyJobSchema = z.object({
  id: z.string(),
  name: z.string().optional(),
  /** When the job's last complete snapshot finished, in ISO 8601. Absent if it has none and will start from scratch. */
  asOf: z.string().optional(),
  /** True if the job is not resumed afterwards, because its user had suspended or canceled it. */
  stays: z.literal(true).optional(),
});

export const archivedJobSchema = z.object({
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

/** The job records, which are maintained independently of any operation. */
export const jobRecordsSchema = z.object({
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
   * The complete view, with its members in join order, and the time since which it has been unchanged. This record is
   * kept only while jobs are waiting.
   */
  settled: z.object({ since: z.string(), members: z.array(z.string()) }).optional(),
});

export type SuspendedJob = z.output<typeof suspendedJobSchema>;

export type WaitingJob = z.output<typeof waitingJobSchema>;

export type BusyJob = z.output<typeof busyJobSchema>;

export type LedgerJobRecords = z.output<typeof jobRecordsSchema>;

/**
 * The records that jobs have lost. The members' own reports end with a stop or an upgrade of the job. Like the notice of a
 * split, this holds up nothing, because no restore brings the records back.
 */
export const lostRecordsNoticeSchema = z.object({
  /** `at` is when the entry was written, in ISO 8601. */
  open: z.array(
    z.object({
      jobId: z.string(),
      name: z.string().optional(),
      reason: z.enum(recordLossReasons),
      extent: z.string(),
      at: z.string(),
    }),
  ),
  /** The hashes of the acknowledged reports, which the members repeat for as long as the job exists. */
  acknowledged: z.array(z.object({ jobId: z.string(), reason: z.enum(recordLossReasons), hash: z.string() })),
});

export type LostRecordsNotice = z.output<typeof lostRecordsNoticeSchema>;
export type OpenLoss = LostRecordsNotice["open"][number];
