import { keepsStateWhenStopped } from "../../api/lossless-restart.ts";
import { userAccepted } from "../evidence/accept.ts";
import type { Observation } from "../evidence/observation.ts";
import { isStopRequested } from "../evidence/wishes.ts";
import { isAtRest, type Ledger } from "../ledger.ts";
import { keepVerified } from "./archive-save.ts";
import { backToArchive } from "./back-to-archive.ts";
import { continueChange } from "./change.ts";
import { continueForm } from "./form.ts";
import { rememberMeanwhile } from "./remember-members.ts";
import { continueStart } from "./start.ts";
import type { Step } from "./step.ts";
import { becauseOf, continueStop, hasNothingToLose, stop, undoLatePassive } from "./stop.ts";

/** Continues the operation in progress, whatever the spec says by now. Each operation handles its own rollback. */
export function continueOperation(observation: Observation, ledger: Ledger): Step | undefined {
  if (isAtRest(ledger)) return undoLatePassive(observation, ledger);
  return leaveOperation(observation, ledger) ?? nextStep(observation, ledger);
}

/** Returns a step that need not wait for the current operation to finish. */
function leaveOperation(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation } = ledger;
  if (stopsAtOnce(observation, ledger)) return stop(observation, ledger, becauseOf(observation));
  const verified = operation?.kind === "Stop" ? keepVerified(observation, ledger, operation) : undefined;
  if (verified) return verified;
  const back = mayGoBack(observation, ledger) ? backToArchive(observation, ledger) : undefined;
  return back ?? rememberMeanwhile(observation, ledger);
}

function nextStep(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation, changing } = ledger;
  switch (operation?.kind) {
    case "Form":
      return continueForm(observation, ledger, operation);
    case "Stop":
      return continueStop(observation, ledger, operation);
    case "Start":
      return continueStart(observation, ledger, operation);
    default:
      return changing && continueChange(observation, ledger, changing);
  }
}

/**
 * A stop that keeps no state does not need a complete cluster. It does not wait for an operation that may never finish,
 * for example because of an unschedulable pod or a missing image.
 */
function stopsAtOnce(observation: Observation, ledger: Ledger): boolean {
  const { kind } = ledger.operation ?? {};
  if (!isStopRequested(observation) || kind === "Stop" || kind === "Start") return false;
  if (hasNothingToLose(observation, ledger)) return true;
  return (
    !keepsStateWhenStopped(observation) &&
    (userAccepted(observation, "lose-data") || becauseOf(observation) === "Remove")
  );
}

/**
 * The current operation may wait forever for lost members. A user who gives up the remaining state for the archive need
 * not wait for it.
 */
function mayGoBack(observation: Observation, { operation }: Ledger): boolean {
  return becauseOf(observation) !== "Remove" && (operation?.kind !== "Start" || operation.step === "Releasing");
}
