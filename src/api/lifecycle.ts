import * as z from "zod";
import { listMap, text } from "./fields.ts";
import { schedule, timeZone } from "./schedule.ts";

/** How the operator behaves over time: jobs, splits, deletion, windows, claims. A change of any of it restarts nothing. */

export const jobs = z
  .object({
    duringDisruption: z
      .enum(["KeepRunning", "Suspend"])
      .default("KeepRunning")
      .describe(
        "What happens to streaming jobs while members leave one by one. KeepRunning: the engine restarts them, and may replay what came after the last snapshot. Suspend: they are suspended first and resumed afterwards, as jobs without auto-scaling always are.",
      ),
    resume: z
      .enum(["Automatic", "Manual"])
      .default("Automatic")
      .describe(
        "Automatic: jobs that the operator or a loss of members suspended go on as soon as the cluster is larger than half of what it was. Manual: those that a loss or a split suspended stay so, and status names them; those suspended for a change, a stop or a start go on all the same. A job that a person suspended is never resumed.",
      ),
    quorumRefresh: z
      .enum(["Refuse", "Automatic"])
      .default("Refuse")
      .describe(
        "A job with split-brain protection never runs on half or less of the largest cluster it has seen. Refuse: scaling down below that is blocked. Automatic: such jobs are suspended, protected again for the smaller size, and resumed, where the engine version can.",
      ),
  })
  .describe("What happens to streaming jobs.");

export const splitBrain = z
  .object({
    settleSeconds: z
      .int()
      .min(0)
      .max(3_600)
      .default(60)
      .describe("Seconds that one view of all members must have stood before jobs are resumed."),
    minority: z
      .enum(["Hold", "SuspendJobs"])
      .default("Hold")
      .describe(
        "Hold: the smaller side of a split is left alone. SuspendJobs: jobs without split-brain protection that still run on it are suspended there.",
      ),
  })
  .describe("What happens when members see different clusters.");

export const deletion = z
  .object({
    graceful: z
      .boolean()
      .default(true)
      .describe("Whether a deleted cluster is stopped as a whole first, so that its volumes can start it again."),
    timeoutSeconds: z
      .int()
      .min(1)
      .max(86_400)
      .default(600)
      .describe("Seconds that the graceful stop may take; after that the cluster is removed whatever the engine does."),
  })
  .describe("What happens when the JetCluster is deleted.");

const maintenanceWindow = z.object({
  name: text(63, "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$").describe("Name of the window, for status; each at most once."),
  schedule: schedule(
    "When the window opens: a cron expression of minute, hour, day of month, month, day of week. A local time that clocks skip comes an hour later; one that they show twice counts once.",
  ),
  durationSeconds: z.int().min(60).max(604_800).describe("Seconds that the window stays open."),
  timeZone,
});

export const maintenanceWindows = z
  .array(maintenanceWindow)
  .max(16)
  .meta({
    ...listMap("name"),
    description:
      "When changes that restart members may begin; without any window, at once. What has begun is finished. Scaling, stops and repairs do not wait.",
  });

export const persistentVolumeClaimRetentionPolicy = z
  .object({
    whenDeleted: z
      .enum(["Retain", "Delete"])
      .default("Retain")
      .describe("What happens to the claims when the JetCluster is deleted. Delete loses the state of all jobs."),
    whenScaled: z
      .enum(["Retain", "Delete"])
      .default("Retain")
      .describe("What happens to the claims of members that scaling down took away; never applies to a stop."),
  })
  .describe("What happens to volume claims that are no longer used.");
