import type { Observation } from "../evidence/observation.ts";
import type { Ledger } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, healthy, jobsKnown } from "./gates.ts";
import { outdatedPods } from "./outdated.ts";
import { type Step, waitOrBlocked } from "./step.ts";

/**
 * Updates the remaining pods after some pods got a new template because they could not run. The others are replaced one
 * at a time, in a maintenance window if any is configured. A single member is not replaced, because all state would be
 * lost with it. Its template waits (`status.pendingTemplate`) for a change of the spec, which then causes a restart.
 */
export function rollRest(observation: Observation, ledger: Ledger): Step | undefined {
  if (outdatedPods(observation).length === 0 || observation.statefulSet?.replicas === 1) return undefined;
  const unmet = firstUnmet(observation, [healthy, jobsKnown]);
  if (unmet) return waitOrBlocked(unmet);
  const next = changeMembers(ledger, { rollout: true }, timeOf(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "the other members get the new pod template, too",
  );
}
