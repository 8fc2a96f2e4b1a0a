import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { isUpdateHeldBySuspicion, outdatedPods } from "../checks/choose-next-outdated-pod.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown } from "../checks/job-status-and-quorum.ts";
import { noUnsavedJobState } from "../checks/jobs/unsaved-job-state.ts";
import { noLossDuringChange } from "../checks/unacknowledged-data-loss.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Updates the remaining pods after some pods got a new template because they could not run. The remaining pods are
 * replaced one at a time, in a maintenance window if any is configured. The only member of a cluster is not replaced,
 * because all state would be lost with it. Its template waits (`status.pendingTemplate`) for a change of the spec,
 * which then causes a restart.
 * @param base The ledger to record the update in. It is newer than the observed one if a change ends in the same write.
 */
export function updateRemainingPods(context: LedgerContext, base = context.ledger): Step | undefined {
  if (outdatedPods(context).length === 0 || context.statefulSet?.replicas === 1) return undefined;
  if (isUpdateHeldBySuspicion(context)) return undefined;
  const blocker = firstBlocker(context, [healthy, noLossDuringChange, jobsKnown, noUnsavedJobState]);
  if (blocker) return waitOrBlocked(blocker);
  const next = recordMembershipChange(base, { rollout: true }, observationTime(context));
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    "rolling out the new pod template to the remaining members",
  );
}
