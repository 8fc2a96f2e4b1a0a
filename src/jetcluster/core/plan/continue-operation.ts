import { keepsStateWhenStopped } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { isLedgerIdle } from "../ledger/ledger.ts";
import type { LedgerContext } from "../model/cluster-context.ts";
import { stopPolicy } from "../model/spec/deletion-waivers.ts";
import { userAccepted } from "../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested } from "../model/spec/stop-or-restart-needed.ts";
import { recordVerifiedArchive } from "./archive/await-and-record-archive.ts";
import { restoreAfterPartialLoss } from "./archive/restore-after-partial-loss.ts";
import { restoreAfterTotalLoss } from "./archive/restore-after-total-loss.ts";
import { isHealthy, membersAccountedFor } from "./checks/cluster-health.ts";
import { passes } from "./checks/gates.ts";
import { continueBootstrap } from "./lifecycle/bootstrap.ts";
import { undoLatePassive } from "./lifecycle/reactivate-after-aborted-stop.ts";
import { continueStart } from "./lifecycle/start.ts";
import { continueStop, hasNothingToLose, stop } from "./lifecycle/stop.ts";
import { identifyCluster } from "./loss/record-current-members.ts";
import { continueMembershipChange } from "./scaling/continue-membership-change.ts";
import type { Step } from "./step/step.ts";

/** Continues the operation in progress, whatever the spec says by now. Each operation handles its own rollback. */
export function continueOperation(context: LedgerContext): Step | undefined {
  if (isLedgerIdle(context.ledger)) return undoLatePassive(context);
  return preemptOperation(context) ?? nextStep(context);
}

/** Returns a step that need not wait for the current operation to finish. */
function preemptOperation(context: LedgerContext): Step | undefined {
  const { operation } = context.ledger;
  if (stopsImmediately(context)) return stop(context, stopPolicy(context).because);
  const verified = operation?.kind === "Stop" ? recordVerifiedArchive(context, operation) : undefined;
  if (verified) return verified;
  const restore = mayRestoreDuringOperation(context) ? restoreAfterPartialLoss(context) : undefined;
  return restore ?? identifyCluster(context) ?? restoreInsteadOfChange(context);
}

function nextStep(context: LedgerContext): Step | undefined {
  const { operation, changing } = context.ledger;
  switch (operation?.kind) {
    case "Form":
      return continueBootstrap(context, operation);
    case "Stop":
      return continueStop(context, operation);
    case "Start":
      return continueStart(context, operation);
    case undefined:
      return changing && continueMembershipChange(context, changing);
  }
}

/**
 * A stop that keeps no state does not need a complete cluster. It does not wait for an operation that may never finish,
 * for example because of an unschedulable pod or a missing image.
 */
function stopsImmediately(context: LedgerContext): boolean {
  const { kind } = context.ledger.operation ?? {};
  if (!isStopRequested(context) || kind === "Stop" || kind === "Start") return false;
  if (hasNothingToLose(context)) return true;
  return (
    !keepsStateWhenStopped(context) &&
    (userAccepted(context, "lose-data") || !stopPolicy(context).asksBeforeLosingState)
  );
}

/**
 * The current operation may wait forever for lost members. A user who chooses to discard the remaining state and
 * restore the archive need not wait for that operation.
 */
function mayRestoreDuringOperation(context: LedgerContext): boolean {
  const { operation } = context.ledger;
  return operation?.kind !== "Start" || operation.step === "Releasing";
}

/** A change that lacks a pod may never finish, and after a total loss it has no data to protect. */
function restoreInsteadOfChange(context: LedgerContext): Step | undefined {
  const lacksPod = context.ledger.changing && !isHealthy(context) && passes(context, membersAccountedFor);
  return lacksPod ? restoreAfterTotalLoss(context) : undefined;
}
