import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { restartCommand } from "../../messages/kubectl-commands.ts";
import { membersByZone } from "../../model/membership/group-members-by-zone.ts";
import { currentClusterSize } from "../../model/spec/desired-and-current-replicas.ts";
import { healthy } from "../../plan/checks/cluster-health.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

const type = "ZoneLossSafe";

/**
 * Applies only with `zoneAware`. True if, after any one zone fails, the remaining zones still have a replica of all
 * data and enough members for the protected jobs.
 */
export function zoneLossSafe(assessment: Assessment): ConditionResult {
  return unknownIfStopped(assessment, type) ?? { type, ...evaluateZones(assessment) };
}

function evaluateZones({ context, cluster, quorum }: Assessment): Omit<ConditionResult, "type"> {
  if (cluster.spec.backupCount === 0) {
    return {
      status: "False",
      reason: "TooFewBackups",
      message: "No other zone has a copy: set spec.backupCount to 1 or more.",
    };
  }
  const blocker = healthy(context);
  if (blocker) {
    return {
      status: "Unknown",
      reason: blocker.check,
      message: "Not known until all members are connected and all backups are in place.",
    };
  }
  const zones = membersByZone(context);
  const sizes = zones.map(([, pods]) => pods.length);
  const size = currentClusterSize(context);
  const isRestartPending = context.statefulSet?.restartHash !== context.restartHash;
  if (isRestartPending || sizes.reduce((sum, each) => sum + each, 0) < size) {
    const message = "The members do not run with the zones and backups of the spec until all have restarted together.";
    return { status: zones.length === 0 ? "False" : "Unknown", reason: "ZonesNotInUse", message };
  }
  const spread = `Members by zone: ${zones.map(([zone, pods]) => `${pods.length} in ${zone}`).join(", ")}.`;
  const remedy = `With three members or more and capacity in three zones, redistribute them: ${restartCommand(cluster.metadata)}`;
  if (zones.length === 1) {
    return { status: "False", reason: "OneZone", message: `${spread} If it fails, everything is lost. ${remedy}` };
  }
  const needed = quorum?.needed ?? majorityOf(size);
  if (size - Math.max(...sizes) < needed) {
    const message = `${spread} If the largest fails, the data is kept, but protected jobs wait for ${needed} members. ${remedy}`;
    return { status: "False", reason: "ZoneHasMajority", message };
  }
  return { status: "True", reason: "SpreadOverZones", message: `${spread} Any one zone may fail.` };
}
