import { noSchedule } from "../../../api/common/cron-schedule-schema.ts";
import { backupSchedule } from "../../../api/jetcluster/backup-schedule.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { Assessment } from "./condition-inputs.ts";

/** Returns the values in effect for settings whose defaults the operator chooses. */
export function inEffectStatus({ context }: Assessment): Pick<JetClusterStatus, "inEffect"> {
  // A deleted StatefulSet is recreated with the same defaults, even if no PVC has a record of them.
  const { resources } = context.statefulSet ?? context.cluster.status?.inEffect ?? {};
  const inEffect = {
    ...(usesArchive(context) && { backupSchedule: backupSchedule(context.cluster) ?? noSchedule }),
    ...(resources && { resources }),
  };
  return Object.keys(inEffect).length > 0 ? { inEffect } : {};
}
