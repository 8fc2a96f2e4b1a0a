import type { Ledger } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { Observation } from "../../model/observation.ts";
import { firstBlocker, healthy, jobsKnown } from "../checks/gates.ts";
import { outdatedPods } from "../checks/outdated-pods.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Updates the remaining pods after some pods got a new template because they could not run. The others are replaced one
 * at a time, in a maintenance window if any is configured. A single member is not replaced, because all state would be
 * lost with it. Its template waits (`status.pendingTemplate`) for a change of the spec, which then causes a restart.
 */
export function updateRemainingPods(observation: Observation, ledger: Ledger): Step | undefined {
  if (outdatedPods(observation).length === 0 || observation.statefulSet?.replicas === 1) return undefined;
  const blocker = firstBlocker(observation, [healthy, jobsKnown]);
  if (blocker) return waitOrBlocked(blocker);
  const next = recordMembershipChange(ledger, { rollout: true }, observationTime(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "rolling out the new pod template to the remaining members",
  );
}
