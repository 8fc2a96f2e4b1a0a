import { usesArchive } from "../../api/lossless-restart.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Ledger } from "../ledger.ts";
import { firstUnmet, isHealthy, settled } from "./gates.ts";
import { savable } from "./idle-pods.ts";
import { identityNow, watchIdentity } from "./members.ts";
import type { Step } from "./step.ts";

/**
 * Records the members in the ledger whenever all of them are present. Pods that hold no data are left out, so that they
 * neither count as lost later nor delay a backup.
 */
export function rememberMembers(observation: Observation, ledger: Ledger): Step | undefined {
  const isWhole = usesArchive(observation)
    ? nobodyWent(observation, ledger) || !firstUnmet(observation, [savable])
    : isHealthy(observation);
  return isWhole ? watchIdentity(observation, ledger) : undefined;
}

/**
 * Records the members during a membership change, as in steady state. A rolling update replaces every member, which
 * must not look like a loss.
 */
export function rememberMeanwhile(observation: Observation, ledger: Ledger): Step | undefined {
  return fewAreKnown(observation, ledger) && isHealthy(observation) ? watchIdentity(observation, ledger) : undefined;
}

/**
 * Whether the recorded members need an update. A rolling update replaces every member, so each new one is recorded as
 * it joins. Otherwise knowing half of the members is enough to distinguish one cluster from another.
 */
function fewAreKnown({ members }: Observation, { members: before, changing, formedSize }: Ledger): boolean {
  if (!before || !changing) return false;
  const known = members.filter((member) => member.known && before.includes(member.uuid)).length;
  const areReplaced = changing.rollout && changing.replicas === formedSize;
  return areReplaced ? known < members.length : known * 2 <= members.length;
}

/**
 * Whether all recorded members are in the single view. New members are then recorded immediately, even while partition
 * backups are still being created.
 */
function nobodyWent(observation: Observation, { members = [] }: Ledger): boolean {
  const now = identityNow(observation).members;
  return members.length > 0 && members.every((uuid) => now.includes(uuid)) && !firstUnmet(observation, settled);
}
