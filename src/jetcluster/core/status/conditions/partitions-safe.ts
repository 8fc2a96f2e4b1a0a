import { hasUnresolvablePartitionGroups } from "../../../../api/jetcluster/engine-keys/reject-unsupported-settings.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import { currentBackupCount } from "../../model/membership/effective-backup-count.ts";
import { membersByZone } from "../../model/membership/group-members-by-zone.ts";
import { mergingPods } from "../../model/membership/splits-and-merges.ts";
import { currentClusterSize } from "../../model/spec/desired-and-current-replicas.ts";
import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

/**
 * True if all partition backups are in place. Each member reports only its local state, so every member must respond.
 */
export function partitionsSafe(assessment: Assessment): ConditionResult {
  const type = "PartitionsSafe";
  const { members } = assessment.context;
  const merging = mergingPods(assessment.context);
  if (merging.length > 0) {
    const message = `The data of ${merging.join(", ")} has no backups until it has been merged.`;
    return { type, status: "False", reason: "BackupsMissing", message };
  }
  const unsafe = members.filter((m) => m.known && (!m.safe || m.migrations > 0)).map((m) => m.pod);
  if (unsafe.length > 0) {
    return {
      type,
      status: "False",
      reason: "BackupsMissing",
      message: `Backups are missing, or partitions are migrating, on ${unsafe.join(", ")}.`,
    };
  }
  const size = currentClusterSize(assessment.context);
  if (size === 0 || members.filter((m) => m.known).length < size || assessment.views.joining.length > 0) {
    return { type, status: "Unknown", reason: "MembersUnknown", message: "Not every member has answered." };
  }
  const { spec } = assessment.cluster;
  const kept = currentBackupCount(assessment.context);
  if (kept < spec.backupCount) {
    const message =
      `The engine keeps ${kept} of ${formatCount(spec.backupCount, "backup")}: ` +
      `${explainFewerBackups(assessment)}; all members then restart together.`;
    return { type, status: "False", reason: "BackupsFewer", message };
  }
  return { type, status: "True", reason: "AllSafe", message: "Every member reports that all backups are in place." };
}

function explainFewerBackups({ context, cluster: { spec } }: Assessment): string {
  const zones = membersByZone(context).length;
  if (zones > 0) {
    return `each copy needs a zone of its own, and members run in ${formatCount(zones, "zone")}. Let them run in more zones, or lower spec.backupCount`;
  }
  return hasUnresolvablePartitionGroups(spec)
    ? "members cannot determine the groups that config.hazelcast.partition-group requires. Remove that key"
    : "config.hazelcast.partition-group keeps them in different groups, and too few groups have a member. Change its member-group, or remove that key";
}
