import { acceptCommand, requiredAcceptValue, userAccepted } from "../evidence/accept.ts";
import { allMembersText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Archive, Ledger } from "../ledger.ts";
import { returnToArchive } from "../ledger-stop-transitions.ts";
import { useUp } from "../ledger-transitions.ts";
import { versionOf } from "./archive-restore.ts";
import { archiveVolumeThere } from "./archive-volume.ts";
import { endWork, isBeingChecked, mayRetry, preparing, startWork, type Work, workOf } from "./archive-work.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { evictionsBlocked, firstUnmet } from "./gates.ts";
import { partLossOf } from "./part-lost.ts";
import { type Step, waitOrBlocked } from "./step.ts";

/**
 * Restores the newest archive after a partial loss, if the user has accepted it in place of the remaining state. An
 * archive cannot be restored into a cluster that has jobs, or into the cluster that it was saved from. All members
 * therefore stop without saving, and a normal start follows. A single write begins the operation, so it survives a
 * restart of the operator.
 */
export function backToArchive(observation: Observation, ledger: Ledger): Step | undefined {
  const { archive } = ledger;
  if (!archive || !userAccepted(observation, "restore-archive")) return undefined;
  if (!partLossOf(observation, ledger)) return takenBack(observation, ledger);
  // Check everything that could prevent the restore while the remaining state still exists.
  const unmet = firstUnmet(observation, [archiveVolumeThere, versionOf(archive)]);
  if (unmet) return waitOrBlocked(unmet);
  const unread = readAll(observation, archive);
  if (unread) return unread;
  const open = firstUnmet(observation, [evictionsBlocked]);
  if (open) return waitOrBlocked(open);
  const size = observation.statefulSet?.replicas ?? 0;
  const accepted = requiredAcceptValue(observation, "restore-archive");
  const next = returnToArchive(ledger, { size, accepted }, timeOf(observation));
  const says = `stopping ${allMembersText(size)}, to go back to archive ${archive.generation}, as accepted`;
  return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, says);
}

/**
 * Consumes the acceptance if the loss was resolved, automatically or by the user, while the archive was being checked.
 * Otherwise the acceptance would apply to the next loss.
 */
function takenBack(observation: Observation, ledger: Ledger): Step | undefined {
  if (!isBeingChecked(observation) || !observation.jobs?.known || ledger.stateLost) return undefined;
  const next = useUp(ledger, requiredAcceptValue(observation, "restore-archive"));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "nothing is lost any more: the cluster stays as it is",
  );
}

/**
 * Reads every byte of the archive before the surviving members are stopped, using a pod like the one that will restore
 * it. The existence of a PVC proves neither what its volume contains nor that any node can mount it.
 * @returns undefined once the check has succeeded
 */
function readAll(observation: Observation, archive: Archive): Step | undefined {
  const { generation, nonce, digest } = archive;
  const task: Work = { does: "check", size: observation.statefulSet?.replicas ?? 0, generation, nonce, digest };
  const work = workOf(observation, task);
  if (!work) return startWork(observation, task, `checking archive ${generation} before any member is stopped`);
  if (work.phase === "Succeeded") return undefined;
  if (work.phase !== "Failed") return waitOrBlocked(preparing(observation));
  if (mayRetry(observation, work)) return endWork(observation, "the archive is read again");
  return waitOrBlocked({
    check: "RestoreFailed",
    observed: `archive ${generation} cannot be read: ${work.trouble ?? "the Job that reads it failed"}`,
    needed: "a complete archive, before the remaining members are stopped",
    remedy: `nothing was stopped, and it is tried again every minute: repair what the message names; or, to keep what the members hold and confirm the loss: ${acceptCommand(observation, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  });
}
