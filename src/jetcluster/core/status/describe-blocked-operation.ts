import { acceptedBy, withNote } from "../../../api/common/obstacle.ts";
import { formatCount } from "../../../lib/format-numbers.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { archiveName } from "../ledger/archive-record-schema.ts";
import type { CurrentOperation } from "../ledger/current-operation.ts";
import { currentOperation } from "../ledger/current-operation.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { heldPods } from "../model/pods/held-pods.ts";
import { isEditInPlace } from "../model/settings/edit-in-place.ts";
import { targetReplicas } from "../model/spec/desired-and-current-replicas.ts";
import { ineffectiveAcceptance } from "../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested, needsFullRestart, podSpecChanged } from "../model/spec/stop-or-restart-needed.ts";
import type { Blocker, Step } from "../plan/step/step.ts";

interface PlanningState {
  readonly context: ClusterContext;

  readonly step: Step;
}

/** Adds what a gate does not know: the operation that it holds up, and an attempt to accept it that has no effect. */
export function blockerAsReported(state: PlanningState, blocker: Blocker): Blocker {
  const reported = { ...blocker, observed: observedWithOperation(state, blocker) };
  const note = acceptedBy(blocker).length > 0 ? describeIneffectiveAcceptance(state.context) : undefined;
  return note ? withNote(reported, note) : reported;
}

export function describeIneffectiveAcceptance(context: ClusterContext): string | undefined {
  const given = ineffectiveAcceptance(context);
  return given === undefined ? undefined : `the annotation is "${truncateText(given, 100)}" now, which accepts nothing`;
}

/**
 * Returns what a failed check observed, prefixed with the operation that it holds up: `Scaling down to 3 members is on
 * hold: …`.
 */
function observedWithOperation({ context, step }: PlanningState, blocker: Blocker): string {
  if (step.kind === "wait" && step.for === blocker) {
    return isStoppingOrStarting(context.ledger)
      ? prefixWithOperation(describeRestore(context), "is under way", blocker)
      : prefixWithOperation(describePendingOperation(context), "waits", blocker);
  }
  const isBlocked = step.kind === "blocked" && step.by[0] === blocker;
  return isBlocked ? prefixWithOperation(describePendingOperation(context), "is on hold", blocker) : blocker.observed;
}

/** The loss is no longer reported once its restore has begun, so nothing else says why the members stop and start. */
function describeRestore(context: ClusterContext): string | undefined {
  const { archive, pendingRestore } = context.ledger ?? {};
  if (!archive || pendingRestore?.nonce !== archive.nonce || isStopRequested(context)) return undefined;
  return pendingRestore.automatic
    ? `After the loss of all members, the automatic restore of ${archiveName(archive)}`
    : `The restore of ${archiveName(archive)}`;
}

/** A stop or a start mostly waits for its own work, which does not hold it up. */
function isStoppingOrStarting(ledger: Ledger | undefined): boolean {
  return ledger?.operation?.kind === "Stop" || ledger?.operation?.kind === "Start";
}

function prefixWithOperation(task: string | undefined, how: string, { observed }: Blocker): string {
  return task === undefined ? observed : `${task} ${how}: ${observed}`;
}

/** Names the running operation, or else the change that the spec requests and that is not done yet. */
function describePendingOperation(context: ClusterContext): string | undefined {
  const { ledger, statefulSet, templateHash } = context;
  if (context.deleting) return "The deletion";
  if (!ledger) return undefined;
  if (heldPods(context).length > 0) return "The save for the deleted pods";
  const operation = currentOperation(ledger);
  if (operation) return operationText(operation);
  if (ledger.stopped) return isStopRequested(context) ? undefined : "The start";
  if (ledger.formedSize === undefined) return undefined;
  if (isStopRequested(context)) return "The stop";
  const now = context.replicas;
  const wanted = targetReplicas(context);
  if (now !== wanted) return scalingText(now, wanted);
  if (isEditInPlace(context)) return "The change of settings";
  if (needsFullRestart(context)) return fullRestartText;
  return podSpecChanged(context) && statefulSet?.templateHash !== templateHash ? rollingUpdateText : undefined;
}

const fullRestartText = "The restart of all members";
const rollingUpdateText = "The rolling update";

function operationText({ kind, because, from, to }: CurrentOperation): string | undefined {
  switch (kind) {
    case "Form":
      return undefined;
    case "Grow":
    case "Shrink":
      return scalingText(from, to);
    case "Roll":
      return rollingUpdateText;
    case "Stop":
      return because === "Restart" ? fullRestartText : "The stop";
    case "Start":
      return "The start";
  }
}

function scalingText(from: number, to: number): string {
  return `Scaling ${to > from ? "up" : "down"} to ${formatCount(to, "member")}`;
}
