import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

/** True if the spec requests a stop, with `suspend` or zero replicas, and all members have stopped. */
export function suspended(assessment: Assessment): ConditionResult {
  const type = "Suspended";
  const isRequested = assessment.cluster.spec.suspend || assessment.cluster.spec.replicas === 0;
  const running = assessment.context.replicas > 0 || assessment.context.pods.length > 0;
  if (!isRequested) return { type, status: "False", reason: "Running", message: "No stop was requested." };
  if (running)
    return { type, status: "False", reason: "StillRunning", message: "A stop was requested; members still run." };
  return { type, status: "True", reason: "Suspended", message: "Stopped on request." };
}
