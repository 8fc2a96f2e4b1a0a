import type { LedgerContext } from "../../model/cluster-context.ts";
import { targetReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { needsFullRestart } from "../../model/spec/stop-or-restart-needed.ts";
import { refreshQuorums } from "../scaling/lower-job-quorums.ts";
import { scaleDown } from "../scaling/scale-down.ts";
import { scaleUp } from "../scaling/scale-up.ts";
import { isRefusedEdit } from "../step/is-refused-spec-edit.ts";
import { blocked, type Step } from "../step/step.ts";
import { changePods } from "./choose-restart-or-rolling-update.ts";

/** Scales first and updates pods afterward, so that new members get the same template as the existing members. */
export function applySpecChanges(context: LedgerContext): Step | undefined {
  const step = targetReplicas(context) === context.replicas ? changePods(context) : resize(context);
  if (!step) return refreshQuorums(context);
  return isRefusedEdit(step) ? (continueDespiteRefusal(context, step) ?? step) : step;
}

/**
 * Continues the work that does not depend on a refused edit of the spec, such as a rolling update after a refused
 * resize. A full restart does not continue, because the cluster would start at the refused size.
 */
function continueDespiteRefusal(context: LedgerContext, refusal: Step): Step | undefined {
  const isResize = targetReplicas(context) !== context.replicas;
  const rollout = isResize && !needsFullRestart(context) ? changePods(context) : undefined;
  if (rollout?.kind !== "blocked" || refusal.kind !== "blocked") return rollout ?? refreshQuorums(context);
  return blocked(
    ...refusal.by,
    ...rollout.by.filter(({ check }) => refusal.by.every((other) => other.check !== check)),
  );
}

function resize(context: LedgerContext): Step | undefined {
  const { replicas } = context;
  const desiredSize = targetReplicas(context);
  return desiredSize > replicas ? scaleUp(context, desiredSize) : scaleDown(context, desiredSize);
}
