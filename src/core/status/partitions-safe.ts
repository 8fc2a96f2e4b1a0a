import { hasUntoldGroups } from "../../api/engine-keys/refusals.ts";
import { countText } from "../evidence/amounts.ts";
import { backupsNow } from "../evidence/backups.ts";
import { presentSize } from "../evidence/sizes.ts";
import { membersByZone } from "../evidence/zones.ts";
import type { Assessment, Verdict } from "./assessment.ts";

/**
 * True if all partition backups are in place. Each member reports only its local state, so every member must respond.
 */
export function partitionsSafe(a: Assessment): Verdict {
  const type = "PartitionsSafe";
  const { members } = a.observation;
  const unsafe = members.filter((m) => m.known && (!m.safe || m.migrations > 0)).map((m) => m.pod);
  if (unsafe.length > 0) {
    return {
      type,
      status: "False",
      reason: "BackupsMissing",
      message: `Backups are missing, or partitions are migrating, on ${unsafe.join(", ")}.`,
    };
  }
  const size = presentSize(a.observation);
  if (size === 0 || members.filter((m) => m.known).length < size || a.views.joining.length > 0) {
    return { type, status: "Unknown", reason: "MembersUnknown", message: "Not every member has answered." };
  }
  const { spec } = a.cluster;
  const kept = backupsNow(a.observation);
  if (kept < spec.backupCount) {
    const message = `The engine keeps ${kept} of ${countText(spec.backupCount, "backup")}: ${whyFewer(a)}; all members then restart together.`;
    return { type, status: "False", reason: "BackupsFewer", message };
  }
  return { type, status: "True", reason: "AllSafe", message: "Every member says that all backups are in place." };
}

function whyFewer({ observation, cluster: { spec } }: Assessment): string {
  const zones = membersByZone(observation).length;
  if (zones > 0) {
    return `each copy needs a zone of its own, and members run in ${countText(zones, "zone")}. Let them run in more zones, or lower spec.backupCount`;
  }
  return hasUntoldGroups(spec)
    ? "members cannot tell the groups that config.hazelcast.partition-group asks for. Remove that key"
    : "config.hazelcast.partition-group keeps them in different groups, and too few groups have a member. Change its member-group, or remove that key";
}
