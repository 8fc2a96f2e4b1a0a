import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { readyToSave } from "../checks/archive/save-with-absent-pods.ts";
import { membersAccountedFor, steadyStateGates } from "../checks/cluster-health.ts";
import { firstBlocker, passes } from "../checks/gates.ts";
import type { Step } from "../step/step.ts";
import { detectTotalLoss } from "./total-loss.ts";

/** Records the members, or a total loss if they are a different cluster. It never waits. */
export function recordMembers(context: LedgerContext): Step | undefined {
  const step = identifyCluster(context);
  return step?.kind === "effect" ? step : undefined;
}

/**
 * Like `recordMembers`, but waits while it is unknown whether new members are the same cluster. Pods that run no process
 * stay out of the record, so that they neither count as lost later nor delay a scheduled backup.
 */
export function identifyCluster(context: LedgerContext): Step | undefined {
  const { operation, stopped, changing } = context.ledger;
  if (operation || stopped) return undefined;
  if (changing && !tooFewMembersRecorded(context) && !hasLoss(context, "Total")) return undefined;
  const isKnownForSave = () =>
    !changing && usesArchive(context) && (allRecordedMembersPresent(context) || passes(context, readyToSave));
  return passes(context, membersAccountedFor) || isKnownForSave() ? detectTotalLoss(context) : undefined;
}

/**
 * Whether the recorded members need an update. A rolling update replaces every member, so each new one is recorded as
 * it joins. During scaling, no update is needed while more than half of the members are recorded, which is enough to
 * distinguish one cluster from another.
 */
function tooFewMembersRecorded({ members, ledger: { members: before, changing, formedSize } }: LedgerContext): boolean {
  if (!before) return false;
  const known = members.filter((member) => member.known && before.includes(member.uuid)).length;
  const areReplaced = changing?.rollout && changing.replicas === formedSize;
  return areReplaced ? known < members.length : known * 2 <= members.length;
}

/**
 * Whether all recorded members are in the single view. New members are then recorded immediately, even while partition
 * backups are still being created.
 */
function allRecordedMembersPresent(context: LedgerContext): boolean {
  const { members = [] } = context.ledger;
  const now = currentIdentity(context).members;
  return members.length > 0 && members.every((uuid) => now.includes(uuid)) && !firstBlocker(context, steadyStateGates);
}
