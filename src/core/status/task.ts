import { countText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { isStopRequested, needsFullRestart, podSpecChanged } from "../evidence/wishes.ts";
import type { Ledger, OperationRecord } from "../ledger.ts";
import { underWay } from "../ledger-record.ts";
import type { Step, Unmet } from "../plan/step.ts";

interface Held {
  readonly observation: Observation;
  readonly ledger: Ledger | undefined;
  readonly step: Step;
}

/**
 * Returns what a failed check observed, prefixed with the operation that it holds up: `Scaling down to 3 members is on
 * hold: …`.
 */
export function observedOf({ observation, ledger, step }: Held, unmet: Unmet): string {
  if (step.kind === "wait" && step.for === unmet && !isCopied(ledger)) {
    return told(taskOf(observation, ledger), "waits", unmet);
  }
  const isHeld = step.kind === "blocked" && step.by[0] === unmet;
  return isHeld ? told(taskOf(observation, ledger), "is on hold", unmet) : unmet.observed;
}

/** A stop or a start mostly waits for its own work, so its waits get no prefix. */
function isCopied(ledger: Ledger | undefined): boolean {
  return ledger?.operation?.kind === "Stop" || ledger?.operation?.kind === "Start";
}

function told(task: string | undefined, how: string, { observed }: Unmet): string {
  return task === undefined ? observed : `${task} ${how}: ${observed}`;
}

/** Names the running operation, or else the change that the spec requests and that is not done yet. */
function taskOf(observation: Observation, ledger: Ledger | undefined): string | undefined {
  const { cluster, statefulSet, templateHash } = observation;
  if (cluster.metadata.deletionTimestamp !== undefined) return "The deletion";
  if (!ledger) return undefined;
  const operation = underWay(ledger);
  if (operation) return operationText(operation);
  if (ledger.stopped) return isStopRequested(observation) ? undefined : "The start";
  if (ledger.formedSize === undefined) return undefined;
  if (isStopRequested(observation)) return "The stop";
  const [now, wanted] = [statefulSet?.replicas ?? 0, desiredReplicas(cluster.spec)];
  if (now !== wanted) return scaling(now, wanted);
  if (needsFullRestart(observation)) return restartOfAll;
  return podSpecChanged(observation) && statefulSet?.templateHash !== templateHash ? restartOfEach : undefined;
}

const restartOfAll = "The restart of all members";
const restartOfEach = "The restart of the members one by one";

function operationText({ kind, because, from, to }: OperationRecord): string | undefined {
  switch (kind) {
    case "Form":
      return undefined;
    case "Grow":
    case "Shrink":
      return scaling(from, to);
    case "Roll":
      return restartOfEach;
    case "Stop":
      return because === "Restart" ? restartOfAll : "The stop";
    case "Start":
      return "The start";
  }
}

function scaling(from: number, to: number): string {
  return `Scaling ${to > from ? "up" : "down"} to ${countText(to, "member")}`;
}
