import { usesArchive } from "../../api/lossless-restart.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import { isBeingChecked } from "../plan/archive-work.ts";
import { type Assessment, explainHeld, type Verdict } from "./assessment.ts";

/** A wait counts as stalled after this long. Pods, volumes and joins normally take from seconds to a few minutes. */
export const waitDeadlineMillis = 600_000;

/**
 * An abnormal-true condition (kstatus). True if the operator cannot continue without the user, or has waited longer
 * than a step should take.
 */
export function stalled(a: Assessment): Verdict {
  const type = "Stalled";
  const first = a.unmet[0];
  if (a.step.kind === "blocked" && first) {
    return { type, status: "True", reason: first.check, message: explainHeld(a, first) };
  }
  if (first && !isCopying(a, first.check) && waitedMillis(a, first.check) > waitDeadlineMillis) {
    return {
      type,
      status: "True",
      reason: first.check,
      message: `Waiting for more than ${waitDeadlineMillis / 60_000} minutes. ${explainHeld(a, first)}`,
    };
  }
  const failed = failedBefore(a);
  if (failed) return { type, status: "True", ...failed };
  return { type, status: "False", reason: "Progressing", message: "Nothing stands in the way." };
}

/**
 * Reports a failed save or restore until an attempt succeeds. Each attempt is a separate, short wait, so it would never
 * reach the deadline.
 */
function failedBefore({ observation, ledger, cluster }: Assessment): { reason: string; message: string } | undefined {
  const last = ledger?.lastOperation;
  const isWanted = usesArchive(observation) && (isStopRequested(observation) || needsFullRestart(observation));
  if (isWanted && last?.kind === "Stop" && last.result === "Abandoned" && last.message !== undefined) {
    return { reason: "SaveFailed", message: `The last stop failed and is tried again: ${last.message}.` };
  }
  const said = cluster.status?.conditions?.find(({ type }) => type === "Stalled");
  const tried = ledger?.operation?.step === "Loading" || isBeingChecked(observation);
  const goesOn = tried && said?.status === "True" && said.reason === "RestoreFailed";
  return goesOn ? { reason: said.reason, message: said.message } : undefined;
}

/**
 * A copy in progress is not stalled. If it stops making progress, the user's timeout or the Job's own timeout ends it.
 */
function isCopying({ observation }: Assessment, check: string): boolean {
  return observation.archiveProgress?.known === true && (check === "Archiving" || check === "Restoring");
}

/** Returns how long the same check has been failing, according to the status. */
function waitedMillis(a: Assessment, check: string): number {
  const since = a.cluster.status?.blockedBy?.find((b) => b.check === check)?.since;
  return since === undefined ? 0 : a.observation.now - Date.parse(since);
}
