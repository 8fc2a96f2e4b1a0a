import { keepsStateWhenStopped } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { isLedgerIdle, type Ledger } from "../ledger/ledger.ts";
import type { Observation } from "../model/observation.ts";
import { userAccepted } from "../model/spec/acceptance.ts";
import { isStopRequested } from "../model/spec/spec-diff.ts";
import { recordVerifiedArchive } from "./archive/archive-save.ts";
import { restoreAfterPartialLoss } from "./archive/restore-after-partial-loss.ts";
import { continueBootstrap } from "./lifecycle/bootstrap.ts";
import { continueStart } from "./lifecycle/start.ts";
import { continueStop, hasNothingToLose, stop, stopReason, undoLatePassive } from "./lifecycle/stop.ts";
import { recordMembersDuringChange } from "./loss/member-records.ts";
import { continueMembershipChange } from "./scaling/membership-change.ts";
import type { Step } from "./step/step.ts";

/** Continues the operation in progress, whatever the spec says by now. Each operation handles its own rollback. */
export function continueOperation(observation: Observation, ledger: Ledger): Step | undefined {
  if (isLedgerIdle(ledger)) return undoLatePassive(observation, ledger);
  return preemptOperation(observation, ledger) ?? nextStep(observation, ledger);
}

/** Returns a step that need not wait for the current operation to finish. */
function preemptOperation(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation } = ledger;
  if (stopsImmediately(observation, ledger)) return stop(observation, ledger, stopReason(observation));
  const verified = operation?.kind === "Stop" ? recordVerifiedArchive(observation, ledger, operation) : undefined;
  if (verified) return verified;
  const restore = mayRestoreDuringOperation(observation, ledger)
    ? restoreAfterPartialLoss(observation, ledger)
    : undefined;
  return restore ?? recordMembersDuringChange(observation, ledger);
}

function nextStep(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation, changing } = ledger;
  switch (operation?.kind) {
    case "Form":
      return continueBootstrap(observation, ledger, operation);
    case "Stop":
      return continueStop(observation, ledger, operation);
    case "Start":
      return continueStart(observation, ledger, operation);
    default:
      return changing && continueMembershipChange(observation, ledger, changing);
  }
}

/**
 * A stop that keeps no state does not need a complete cluster. It does not wait for an operation that may never finish,
 * for example because of an unschedulable pod or a missing image.
 */
function stopsImmediately(observation: Observation, ledger: Ledger): boolean {
  const { kind } = ledger.operation ?? {};
  if (!isStopRequested(observation) || kind === "Stop" || kind === "Start") return false;
  if (hasNothingToLose(observation, ledger)) return true;
  return (
    !keepsStateWhenStopped(observation) &&
    (userAccepted(observation, "lose-data") || stopReason(observation) === "Remove")
  );
}

/**
 * The current operation may wait forever for lost members. A user who gives up the remaining state for the archive need
 * not wait for it.
 */
function mayRestoreDuringOperation(observation: Observation, { operation }: Ledger): boolean {
  return stopReason(observation) !== "Remove" && (operation?.kind !== "Start" || operation.step === "Releasing");
}
