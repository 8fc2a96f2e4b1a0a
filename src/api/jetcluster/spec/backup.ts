import * as z from "zod";
import { cronJobSchedule, timeZone } from "../../common/cron-schedule-schema.ts";
import { quantity, rules } from "../../common/reusable-field-schemas.ts";
import { backupTarget } from "./object-storage.ts";

const autoRestore = z
  .object({
    maxAgeSeconds: z
      .int()
      .min(1)
      .max(31_536_000)
      .describe("The greatest age that the backup may have when the loss is detected."),
    minIntervalSeconds: z
      .int()
      .min(0)
      .max(31_536_000)
      .default(3_600)
      .describe("A cluster that is lost again within this time after an automatic restore waits for your decision."),
  })
  .describe(
    "Restores the newest backup or archive automatically after all members are lost, and keeps clients " +
      "out meanwhile. Jobs repeat what they did since the backup. If unset, the operator asks first.",
  );

/** The default of `keep`, which also applies without `spec.backup`. */
export const defaultKeep = 7;

/** Backups of the running cluster. Changing these fields does not restart members. */
export const backup = z
  .object({
    schedule: cronJobSchedule(
      "When to take backups, in CronJob syntax, such as `0 */6 * * *` or `@daily`. With `Never`, they are only taken on request. " +
        "If unset, they are taken hourly, at a minute that depends on the cluster's namespace and name.",
    ).exactOptional(),
    timeZone,
    keep: z
      .int()
      .min(1)
      .max(100)
      .default(defaultKeep)
      .describe(
        "The number of backups to keep on the archive volume and in the bucket. " +
          "The oldest is deleted first. Archives saved by a stop do not count. " +
          "Backups of an earlier JetCluster with the same name stay in the bucket until you delete them.",
      ),
    keepDays: z
      .int()
      .min(1)
      .max(36_500)
      .describe(
        "The maximum age of a backup in days. Each successful backup deletes older ones, " +
          "even if `keep` would allow them, but never the previous backup. If unset, there is no age limit.",
      )
      .exactOptional(),
    bytesPerSecond: quantity()
      .meta({
        description:
          "The maximum number of bytes per second to read from the members, such as `50Mi`. If unset, the rate is unlimited.",
        ...rules({
          rule: "isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100k')) >= 0",
          message: "must be 100k or more, and be written as 50Mi (not 50MB)",
        }),
      })
      .exactOptional(),
    autoRestore: autoRestore.exactOptional(),
    to: backupTarget.exactOptional(),
  })
  .describe(
    "Backups of the running cluster, written to the archive volume. Requires `losslessRestart.mode: " +
      "Archive`. A backup is as large as an archive, and fails if it would use the space that the next stop needs. " +
      "If members join or leave during a backup, it is retried up to five times. " +
      "A stop cancels a running backup. If unset, the defaults of these fields apply.",
  );
