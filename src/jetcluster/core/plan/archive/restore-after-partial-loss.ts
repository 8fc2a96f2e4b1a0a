import { formatAllMembers } from "../../../../lib/format-numbers.ts";
import { type Archive, archiveName } from "../../ledger/archive-record-schema.ts";
import { returnToArchive } from "../../ledger/stop-transitions.ts";
import { markAcceptanceUsed } from "../../ledger/transitions.ts";
import { type ArchiveAttempt, findArchiveJob, isArchiveBeingChecked } from "../../model/archive/find-archive-job.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { partialLossSinceArchive } from "../../model/loss/partial-loss-since-archive.ts";
import { observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { archiveVolumeExists } from "../checks/archive/archive-volume-usable.ts";
import { firstBlocker } from "../checks/gates.ts";
import { evictionsBlocked } from "../checks/pods-ready-or-terminated.ts";
import { archiveVersionMatches } from "../checks/upgrade/minor-version-compatible.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { archiveJobNotReady, deleteArchiveJob, mayRetry, startArchiveJob } from "./manage-archive-job.ts";

/**
 * Restores the newest archive after a partial loss, if the user has accepted it in place of the remaining state. An
 * archive cannot be restored into a cluster that has jobs, or into the cluster that it was saved from. All members
 * therefore stop without saving, and a normal start follows. A single write begins the operation, so it survives a
 * restart of the operator.
 */
export function restoreAfterPartialLoss(context: LedgerContext): Step | undefined {
  const { archive } = context.ledger;
  if (!archive || !stopPolicy(context).allowsRestore || !userAccepted(context, "restore-archive")) return undefined;
  if (!partialLossSinceArchive(context)) return consumeObsoleteAcceptance(context);
  // Check everything that could prevent the restore while the remaining state still exists.
  const blocker = firstBlocker(context, [archiveVolumeExists, archiveVersionMatches(archive)]);
  if (blocker) return waitOrBlocked(blocker);
  const verification = verifyArchiveReadable(context, archive);
  if (verification) return verification;
  const budgetBlocker = firstBlocker(context, [evictionsBlocked]);
  if (budgetBlocker) return waitOrBlocked(budgetBlocker);
  const size = context.replicas;
  const accepted = requiredAcceptValue(context, "restore-archive");
  const next = returnToArchive(context.ledger, { size, accepted }, observationTime(context));
  const message = `stopping ${formatAllMembers(size)}, to roll back to ${archiveName(archive)}, as accepted`;
  return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}

/**
 * Consumes the acceptance if the loss was resolved, automatically or by the user, while the archive was being checked.
 * Otherwise the acceptance would apply to the next loss.
 */
function consumeObsoleteAcceptance(context: LedgerContext): Step | undefined {
  if (!isArchiveBeingChecked(context) || !context.jobs?.known || hasLoss(context, "Total")) return undefined;
  const next = markAcceptanceUsed(context.ledger, requiredAcceptValue(context, "restore-archive"));
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    "nothing is lost any more: the cluster stays as it is",
  );
}

/**
 * Reads every byte of the archive before the surviving members are stopped, using a pod like the one that will restore
 * it. The existence of a PVC proves neither what its volume contains nor that any node can mount it.
 * @returns undefined once the check has succeeded
 */
function verifyArchiveReadable(context: ClusterContext, archive: Archive): Step | undefined {
  const { generation, nonce, digest } = archive;
  const task: ArchiveAttempt = {
    kind: "check",
    size: context.replicas,
    generation,
    nonce,
    digest,
  };
  const work = findArchiveJob(context, task);
  if (!work) return startArchiveJob(context, task, `checking ${archiveName(archive)} before any member is stopped`);
  if (work.phase === "Succeeded") return undefined;
  if (work.phase !== "Failed") return waitOrBlocked(archiveJobNotReady(context));
  if (mayRetry(context, work)) return deleteArchiveJob(context, "retrying the archive verification");
  return waitOrBlocked({
    check: "RestoreFailed",
    observed: `${archiveName(archive)} cannot be read: ${work.problem ?? "the Job that reads it failed"}`,
    needed: "a complete archive, before the remaining members are stopped",
    remedy:
      "nothing was stopped, and the operator retries every minute: fix the reported cause; " +
      `or, to keep the members' current data and confirm the loss: ${acceptCommand(context, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  });
}
