import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { withPartialLoss } from "../../ledger/transitions.ts";
import { isArchiveBeingChecked } from "../../model/archive/attempts.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/losses.ts";
import { lostAtOnce, restartedWhilePassive } from "../../model/loss/missing-members.ts";
import { observationTime } from "../../model/observation.ts";
import { consumeExistingAcceptance, userAccepted } from "../../model/spec/acceptance.ts";
import { planEffect } from "../step/effect.ts";
import type { Step } from "../step/step.ts";

/**
 * Records a possible partial loss immediately. Once all members are back, the only remaining evidence is what the
 * engine itself finds missing.
 */
export function detectPartialLoss(context: LedgerContext): Step | undefined {
  const { stopped, operation, changing } = context.ledger;
  if (stopped || hasLoss(context, "Total", "Partial") || keepsStateOnMemberVolumes(context)) return undefined;
  const isBeingPopulated =
    operation?.kind === "Form" || (operation?.kind === "Start" && operation.step !== "Releasing");
  if (isBeingPopulated || operation?.step === "Halting") return undefined;
  // Scaling or a rolling update brings new members of its own.
  const replaced = changing ? undefined : restartedWhilePassive(context);
  const message = replaced ?? lostAtOnce(context);
  if (message === undefined) return undefined;
  const loss = { at: observationTime(context), says: message, certain: replaced !== undefined };
  const next = { ...withPartialLoss(context.ledger, loss), ...consumeEarlierAcceptance(context) };
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Like `consumeExistingAcceptance`, for the write that records a new loss. If the user has accepted restoring the archive for an
 * earlier loss, that acceptance stays valid for this one. The engine reveals a loss gradually, and the archive is being
 * checked in the meantime.
 */
export function consumeEarlierAcceptance(context: LedgerContext) {
  const wasReported = hasLoss(context, "Partial", "VanishedJobs") || isArchiveBeingChecked(context);
  return wasReported && userAccepted(context, "restore-archive") ? {} : consumeExistingAcceptance(context);
}
