/** The ledger's records of jobs in the engine: those that were sent, the current one, and the earlier ones. */

import * as z from "zod";
import { revisionSchema } from "./revision-record.ts";

/** A submission that was sent, or was about to be sent. */
export const submissionSchema = z.object({
  /** The staging key of its preparation. An SQL job is recognized by it. */
  marker: z.string(),
  jobId: z.string().optional(),
  revision: revisionSchema,
  snapshot: z.string().optional(),
  /** The hash of the `spec.startFrom` that the submission applies. */
  startFrom: z.string().optional(),
  clusterId: z.string(),
  at: z.string(),
  /** Set once the job has been missing from the engine's list for so long that another submission may follow. */
  abandoned: z.literal(true).optional(),
});

/** The job in the engine that belongs to the JetJob. It holds the state. */
export const ownedJobSchema = z.object({
  id: z.string(),
  revision: revisionSchema,
  /** The exported snapshot that holds the job's state until it has a snapshot of its own. */
  startedFrom: z.string().optional(),
  /** The hash of the `spec.startFrom` that the job was submitted for. */
  startFrom: z.string().optional(),
  /** The engine's cluster ID when the job was submitted. */
  clusterId: z.string().optional(),
  /** Set once the job has taken a snapshot or, without a processing guarantee, has run for a minute. */
  verified: z.literal(true).optional(),
  /** It is recorded because the engine forgets a completed job, which would then look lost. */
  completed: z.literal(true).optional(),
  /** The last restore that set the job back: the name of the copy, its time, and the time of the restore. */
  restored: z.object({ copy: z.string(), stateAt: z.string(), at: z.string() }).optional(),
  restarts: z.int().min(0).optional(),
  failure: z
    .object({
      at: z.string(),
      /** The number of failures in a row, which determines the delay before the job is resumed. */
      count: z.int().min(1),
      /** The first of these failures. */
      since: z.string(),
      /** The timestamp of the execution record when the resume was requested. A later one means a new failure. */
      resumedAt: z.number().optional(),
    })
    .optional(),
});

/** Where the state is between two jobs. */
export function savedSchema<R extends z.ZodType>(revision: R) {
  const absent = z.never().optional();
  return z.union([
    /** The exported snapshot that holds the state, if there is any state, and the revision that wrote it. */
    z.object({ snapshot: z.string().optional(), revision: revision.optional(), lost: absent }),
    /** The description of a loss of the state, after which only `spec.startFrom` may start a job. */
    z.object({ lost: z.string(), snapshot: absent, revision: absent }),
  ]);
}

export const historyEntrySchema = z.object({
  id: z.string(),
  revision: revisionSchema.omit({ vertices: true, shape: true, packages: true }),
  source: z.string().optional(),
  startedFrom: z.string().optional(),
  sinceMillis: z.number().optional(),
  /** The hash of the `spec.startFrom` that the job was submitted for. */
  startFrom: z.string().optional(),
  submittedAt: z.string(),
  /** The attempt of the helper that prepared the job, whose log has the output of `main`. */
  preparation: z.int().optional(),
});

export type Submission = z.output<typeof submissionSchema>;
export type OwnedJob = z.output<typeof ownedJobSchema>;
