import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { Observation } from "../../model/observation.ts";
import { firstBlocker, isHealthy, steadyStateGates } from "../checks/gates.ts";
import type { Step } from "../step/step.ts";
import { readyToSave } from "./save-checks.ts";
import { currentIdentity, detectTotalLoss } from "./total-loss.ts";

/**
 * Records the members in the ledger whenever all of them are present. Pods that hold no data are left out, so that they
 * neither count as lost later nor delay a backup.
 */
export function recordMembers(observation: Observation, ledger: Ledger): Step | undefined {
  const isComplete = usesArchive(observation)
    ? allRecordedMembersPresent(observation, ledger) || !firstBlocker(observation, [readyToSave])
    : isHealthy(observation);
  return isComplete ? detectTotalLoss(observation, ledger) : undefined;
}

/**
 * Records the members during a membership change, as in steady state. A rolling update replaces every member, which
 * must not look like a loss.
 */
export function recordMembersDuringChange(observation: Observation, ledger: Ledger): Step | undefined {
  return tooFewMembersRecorded(observation, ledger) && isHealthy(observation)
    ? detectTotalLoss(observation, ledger)
    : undefined;
}

/**
 * Whether the recorded members need an update. A rolling update replaces every member, so each new one is recorded as
 * it joins. Otherwise knowing half of the members is enough to distinguish one cluster from another.
 */
function tooFewMembersRecorded({ members }: Observation, { members: before, changing, formedSize }: Ledger): boolean {
  if (!before || !changing) return false;
  const known = members.filter((member) => member.known && before.includes(member.uuid)).length;
  const areReplaced = changing.rollout && changing.replicas === formedSize;
  return areReplaced ? known < members.length : known * 2 <= members.length;
}

/**
 * Whether all recorded members are in the single view. New members are then recorded immediately, even while partition
 * backups are still being created.
 */
function allRecordedMembersPresent(observation: Observation, { members = [] }: Ledger): boolean {
  const now = currentIdentity(observation).members;
  return (
    members.length > 0 && members.every((uuid) => now.includes(uuid)) && !firstBlocker(observation, steadyStateGates)
  );
}
