/** The ledger's records of the user's requests for a restart, a named snapshot, a skip or a seek. */

import * as z from "zod";
import { seek, skippedRange } from "../../../api/jetjob/kafka.ts";

/** `seen` is the hash of the restart annotation. */
export const restartSchema = z.discriminatedUnion("kind", [
  /** The annotation has not been looked at, so the value that it has is no request. */
  z.object({ kind: z.literal("Unread") }),
  z.object({ kind: z.literal("Settled"), seen: z.string().optional() }),
  /** The revisions up to `afterRevision` had begun when the annotation got its value. */
  z.object({ kind: z.literal("Requested"), seen: z.string(), afterRevision: z.int() }),
]);

const snapshotRequest = z.object({ request: z.string(), message: z.string() });

export const snapshotRequestSchema = z.discriminatedUnion("result", [
  snapshotRequest.extend({
    result: z.literal("InProgress"),
    /** The helper that is making the copy. */
    copy: z.object({ attempt: z.int(), jobId: z.string(), snapshot: z.string() }),
  }),
  snapshotRequest.extend({ result: z.enum(["Succeeded", "Failed"]) }),
]);

/** An entry applies only to the topic with its `topicId`, and not to a later one of the same name. */
export const skipSchema = skippedRange.extend({ topicId: z.string().optional() });

/** The move that a start of this job from this snapshot applies. `snapshotId` is -1 for a job without a snapshot. */
export const seekMoveSchema = seek.omit({ token: true, time: true }).extend({
  id: z.string(),
  clusterId: z.string(),
  jobId: z.string(),
  snapshotId: z.number(),
  timeMillis: z.number().optional(),
});

const seekRequest = z.object({ token: z.string(), message: z.string() });

export const seekSchema = z.discriminatedUnion("result", [
  seekRequest.extend({ result: z.literal("InProgress"), move: seekMoveSchema }),
  seekRequest.extend({
    result: z.literal("Succeeded"),
    /** The job that has moved, and when that was seen. It is unknown if the result was recovered from the status. */
    moved: z.object({ jobId: z.string(), at: z.string() }).optional(),
  }),
  seekRequest.extend({ result: z.enum(["Failed", "Superseded"]) }),
]);

export type SeekRecord = z.output<typeof seekSchema>;
