import * as z from "zod";
import { quantity, rules } from "./fields.ts";
import { backupTarget } from "./object-storage.ts";
import { schedule, timeZone } from "./schedule.ts";

/** Copies of the running cluster. A change of any of it restarts nothing. */
export const backup = z
  .object({
    schedule: schedule(
      "When a backup is made: a cron expression of minute, hour, day of month, month, day of week. Absent: only when somebody asks for one.",
    ).exactOptional(),
    timeZone,
    keep: z
      .int()
      .min(1)
      .max(100)
      .default(7)
      .describe(
        "How many backups are kept beside the archives of stops, on the volume and in the bucket; the oldest is deleted first. In a bucket those of an earlier JetCluster of this name stay until you delete them.",
      ),
    keepDays: z
      .int()
      .min(1)
      .max(36_500)
      .describe(
        "Each good backup deletes those that are older than so many days, even where `keep` has room for them, but not the one before it. Absent: no limit by age.",
      )
      .exactOptional(),
    bytesPerSecond: quantity()
      .meta({
        description:
          "How much is copied from the members in a second at most, such as 50Mi. Absent: as much as there is.",
        ...rules({
          rule: "isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100k')) >= 0",
          message: "must be 100k or more, and be written as 50Mi (not 50MB)",
        }),
      })
      .exactOptional(),
    to: backupTarget.exactOptional(),
  })
  .describe(
    "Backups of the running cluster, on the archive's volume (mode Archive). Each is as large as an archive, and fails where it would take the room of the next stop. Members that come or go end one: it is tried again five times within minutes, then by schedule. A stop ends it, too. Absent: a backup is made only when the cluster stops.",
  );
