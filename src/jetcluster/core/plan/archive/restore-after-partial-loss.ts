import { formatAllMembers } from "../../../../lib/format.ts";
import type { Archive, Ledger } from "../../ledger/ledger.ts";
import { returnToArchive } from "../../ledger/stop-transitions.ts";
import { markAcceptanceUsed } from "../../ledger/transitions.ts";
import type { Observation } from "../../model/observation.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../../model/spec/acceptance.ts";
import { archiveVolumeExists } from "../checks/archive-volume.ts";
import { evictionsBlocked, firstBlocker } from "../checks/gates.ts";
import { partialLossSinceArchive } from "../loss/partial-loss.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import {
  type ArchiveAttempt,
  archiveJobNotReady,
  deleteArchiveJob,
  findArchiveJob,
  isArchiveBeingChecked,
  mayRetry,
  startArchiveJob,
} from "./archive-job.ts";
import { archiveVersionMatches } from "./archive-restore.ts";

/**
 * Restores the newest archive after a partial loss, if the user has accepted it in place of the remaining state. An
 * archive cannot be restored into a cluster that has jobs, or into the cluster that it was saved from. All members
 * therefore stop without saving, and a normal start follows. A single write begins the operation, so it survives a
 * restart of the operator.
 */
export function restoreAfterPartialLoss(observation: Observation, ledger: Ledger): Step | undefined {
  const { archive } = ledger;
  if (!archive || !userAccepted(observation, "restore-archive")) return undefined;
  if (!partialLossSinceArchive(observation, ledger)) return consumeObsoleteAcceptance(observation, ledger);
  // Check everything that could prevent the restore while the remaining state still exists.
  const blocker = firstBlocker(observation, [archiveVolumeExists, archiveVersionMatches(archive)]);
  if (blocker) return waitOrBlocked(blocker);
  const verification = verifyArchiveReadable(observation, archive);
  if (verification) return verification;
  const budgetBlocker = firstBlocker(observation, [evictionsBlocked]);
  if (budgetBlocker) return waitOrBlocked(budgetBlocker);
  const size = observation.statefulSet?.replicas ?? 0;
  const accepted = requiredAcceptValue(observation, "restore-archive");
  const next = returnToArchive(ledger, { size, accepted }, observationTime(observation));
  const message = `stopping ${formatAllMembers(size)}, to roll back to archive ${archive.generation}, as accepted`;
  return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}

/**
 * Consumes the acceptance if the loss was resolved, automatically or by the user, while the archive was being checked.
 * Otherwise the acceptance would apply to the next loss.
 */
function consumeObsoleteAcceptance(observation: Observation, ledger: Ledger): Step | undefined {
  if (!isArchiveBeingChecked(observation) || !observation.jobs?.known || ledger.stateLost) return undefined;
  const next = markAcceptanceUsed(ledger, requiredAcceptValue(observation, "restore-archive"));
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
function verifyArchiveReadable(observation: Observation, archive: Archive): Step | undefined {
  const { generation, nonce, digest } = archive;
  const task: ArchiveAttempt = {
    does: "check",
    size: observation.statefulSet?.replicas ?? 0,
    generation,
    nonce,
    digest,
  };
  const work = findArchiveJob(observation, task);
  if (!work) return startArchiveJob(observation, task, `checking archive ${generation} before any member is stopped`);
  if (work.phase === "Succeeded") return undefined;
  if (work.phase !== "Failed") return waitOrBlocked(archiveJobNotReady(observation));
  if (mayRetry(observation, work)) return deleteArchiveJob(observation, "retrying the archive verification");
  return waitOrBlocked({
    check: "RestoreFailed",
    observed: `archive ${generation} cannot be read: ${work.trouble ?? "the Job that reads it failed"}`,
    needed: "a complete archive, before the remaining members are stopped",
    remedy: `nothing was stopped, and the operator retries every minute: fix the reported cause; or, to keep the members' current data and confirm the loss: ${acceptCommand(observation, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  });
}
