import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { currentIdentity } from "../../model/membership/current-cluster-identity.ts";
import { readyToSave } from "../checks/archive/save-with-absent-pods.ts";
import { isHealthy, steadyStateGates } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import type { Step } from "../step/step.ts";
import { detectTotalLoss } from "./total-loss.ts";

/**
 * Records the members in the ledger whenever all of them are present. `detectTotalLoss` plans that write, and reports a
 * total loss if they are a different cluster. In Archive mode, `readyToSave` does not wait for pods that are not members
 * and hold no data. They stay out of the record, so that they neither count as lost later nor delay a scheduled backup.
 */
export function recordMembers(context: LedgerContext): Step | undefined {
  const isComplete = usesArchive(context)
    ? allRecordedMembersPresent(context) || !firstBlocker(context, [readyToSave])
    : isHealthy(context);
  return isComplete ? detectTotalLoss(context) : undefined;
}

/**
 * Records the members during a membership change, as in steady state. A rolling update replaces every member, which
 * must not look like a loss.
 */
export function recordMembersDuringChange(context: LedgerContext): Step | undefined {
  return tooFewMembersRecorded(context) && isHealthy(context) ? detectTotalLoss(context) : undefined;
}

/**
 * Whether the recorded members need an update. A rolling update replaces every member, so each new one is recorded as
 * it joins. During scaling, no update is needed while more than half of the members are recorded, which is enough to
 * distinguish one cluster from another.
 */
function tooFewMembersRecorded({ members, ledger: { members: before, changing, formedSize } }: LedgerContext): boolean {
  if (!before || !changing) return false;
  const known = members.filter((member) => member.known && before.includes(member.uuid)).length;
  const areReplaced = changing.rollout && changing.replicas === formedSize;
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
