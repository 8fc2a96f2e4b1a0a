import * as z from "zod";
import { schedule, timeZone } from "../../common/cron-schedule-schema.ts";
import { listMap, text } from "../../common/reusable-field-schemas.ts";

/** Policies for jobs, split brain, deletion, maintenance windows and PVCs. Changing them does not restart members. */

export const jobs = z
  .object({
    duringDisruption: z
      .enum(["KeepRunning", "Suspend"])
      .default("KeepRunning")
      .describe(
        "How streaming jobs are handled during a scale-down or rolling update. " +
          "KeepRunning lets Hazelcast restart them, which may replay events since the last snapshot. " +
          "Suspend suspends them first and resumes them afterwards. Jobs without auto-scaling are always suspended.",
      ),
    resume: z
      .enum(["Automatic", "Manual"])
      .default("Automatic")
      .describe(
        "Whether jobs suspended by a member failure or split brain are resumed. " +
          "Automatic resumes them once the cluster has a quorum. " +
          "Manual leaves them suspended and lists them in status. With either value, jobs that the operator " +
          "suspended for a change, stop or start are resumed, and jobs that a user suspended are not.",
      ),
    quorumRefresh: z
      .enum(["Refuse", "Automatic"])
      .default("Automatic")
      .describe(
        "How a scale-down treats jobs with split-brain protection, which need more than half of the largest " +
          "cluster size they have run on. Automatic lowers their quorum for the new size, " +
          "and suspends them for that if necessary. Refuse blocks scaling below the quorum, as Automatic does before Hazelcast 5.3.",
      ),
    allowJetJobs: z
      .boolean()
      .describe(
        "Whether JetJobs in this namespace may run in the cluster. " +
          "Anyone who can write a JetJob can then run code in the members and read the namespace's Secrets. " +
          "If you turn it off, existing jobs keep running but are no longer managed.",
      )
      .exactOptional(),
  })
  .describe("How the operator handles streaming jobs.");

export const splitBrain = z
  .object({
    settleSeconds: z
      .int()
      .min(0)
      .max(3_600)
      .default(60)
      .describe("How long the member list must be stable before jobs are resumed."),
    minority: z
      .enum(["Hold", "SuspendJobs"])
      .default("SuspendJobs")
      .describe(
        "How the minority side of a split is handled. Hold leaves it alone. SuspendJobs suspends the jobs without split-brain protection that still run there.",
      ),
  })
  .describe("How the operator handles a split brain, in which members form separate clusters.");

export const deletion = z
  .object({
    graceful: z
      .boolean()
      .default(true)
      .describe(
        "Whether to stop the cluster and save its state before deleting it, so that a new JetCluster with the same name can start from its volumes.",
      ),
    timeoutSeconds: z
      .int()
      .min(1)
      .max(86_400)
      .describe(
        "Time limit for the graceful stop. When it expires, the cluster is deleted even if its state has not been saved. " +
          "If unset, a deletion waits until the state is saved. If you set it during a deletion, the time counts from then.",
      )
      .exactOptional(),
  })
  .describe("What happens when the JetCluster is deleted.");

const maintenanceWindow = z.object({
  name: text(63, "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$").describe("Unique name of the window, shown in status."),
  schedule: schedule(
    "When the window opens, as a cron expression (minute, hour, day of month, month, day of week). " +
      "A local time that is skipped by daylight saving occurs an hour later; a repeated time counts once.",
  ),
  durationSeconds: z.int().min(60).max(604_800).describe("How long the window stays open."),
  timeZone,
});

export const maintenanceWindows = z
  .array(maintenanceWindow)
  .max(16)
  .meta({
    ...listMap("name"),
    description:
      "Times at which changes that restart members may begin. Without windows, they begin immediately. " +
      "A change that has begun continues after the window closes. " +
      "Scaling, stops and repairs do not wait for a window.",
  });

export const persistentVolumeClaimRetentionPolicy = z
  .object({
    whenDeleted: z
      .enum(["Retain", "Delete"])
      .default("Retain")
      .describe(
        "Whether to keep the PVCs when the JetCluster is deleted. Delete discards the state that is saved on them. " +
          "A graceful deletion still keeps the PVC if spec.backup.to lacks its latest backup or archive.",
      ),
    whenScaled: z
      .enum(["Retain", "Delete"])
      .default("Retain")
      .describe("Whether to keep the PVCs of members that a scale-down removed. It does not apply to a stop."),
  })
  .describe("Whether PersistentVolumeClaims (PVCs) are kept when they are no longer used.");
