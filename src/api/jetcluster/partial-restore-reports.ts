/** What `archive contents` and `archive restore-one` report to `kubectl jet`. The two programs can be of different versions. */

import * as z from "zod";

export const backupContents = z.object({
  maps: z.array(z.object({ name: z.string(), entries: z.number(), bytes: z.number() })),
  /** `stateBytes` is absent if the job has no complete snapshot. */
  jobs: z.array(z.object({ name: z.string(), snapshotAt: z.string().optional(), stateBytes: z.number().optional() })),
  /** The number of queues, lists and other structures, which cannot be restored on their own. */
  otherStructures: z.number().optional(),
});
export type BackupContents = z.output<typeof backupContents>;

export const partialRestoreResult = z.object({ entries: z.number(), warnings: z.array(z.string()) });
export type PartialRestoreResult = z.output<typeof partialRestoreResult>;

/** Only this exit code promises that a failed restore has written nothing. */
export const unchangedExitCode = 3;

/** The `archiveRun` annotation of a Job that repeats an interrupted restore. Its map stays incomplete unless it succeeds. */
export const repairRun = "repair";
