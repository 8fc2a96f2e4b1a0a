import { formatAllMembers } from "../../../../lib/format-numbers.ts";
import { type Archive, archiveName } from "../../ledger/archive-record-schema.ts";
import { returnToArchive } from "../../ledger/stop-transitions.ts";
import { markAcceptanceUsed } from "../../ledger/transitions.ts";
import { editCommand } from "../../messages/kubectl-commands.ts";
import { isArchiveBeingChecked } from "../../model/archive/find-archive-job.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { partialLossSinceArchive } from "../../model/loss/partial-loss-since-archive.ts";
import { observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { archiveVolumeExists } from "../checks/archive/archive-volume-usable.ts";
import { whyCopyDoesNotFit } from "../checks/archive/copy-fits-cluster.ts";
import { firstBlocker } from "../checks/gates.ts";
import { evictionsBlocked } from "../checks/pods-ready-or-terminated.ts";
import { archiveVersionMatches } from "../checks/upgrade/minor-version-compatible.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, type Step, waitOrBlocked } from "../step/step.ts";
import { verifyCopy } from "./verify-copy-before-restore.ts";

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
  const blocker =
    firstBlocker(context, [archiveVolumeExists, archiveVersionMatches(archive)]) ?? whyTooSmall(context, archive);
  if (blocker) return waitOrBlocked(blocker);
  const verification = verifyCopy(context, archive);
  if (verification) return verification;
  const budgetBlocker = firstBlocker(context, [evictionsBlocked]);
  if (budgetBlocker) return waitOrBlocked(budgetBlocker);
  const size = context.replicas;
  const accepted = requiredAcceptValue(context, "restore-archive");
  const next = returnToArchive(context.ledger, { size, accepted }, observationTime(context));
  const message = `stopping ${formatAllMembers(size)}, to roll back to ${archiveName(archive)}, as accepted`;
  return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}

/** Applies the checks of the start that follows. Each of their remedies replaces the acceptance of the restore, or cancels it. */
function whyTooSmall(context: LedgerContext, archive: Archive): Blocker | undefined {
  const { blocker, edit } = whyCopyDoesNotFit(context, archive) ?? {};
  if (!blocker) return undefined;
  const again = "nothing was stopped; accept the restore again after this";
  if (blocker.check === "NotEnoughMemory") return { ...blocker, remedy: `${again}: ${blocker.remedy}` };
  return {
    ...blocker,
    remedy: `${again}: ${edit}; to use fewer members, accept acknowledge-loss and use kubectl jet backup restore`,
    accepts: ["acknowledge-loss"],
    command: editCommand("jetcluster", context.cluster.metadata),
  };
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
