import type { ClusterContext } from "../../model/cluster-context.ts";
import { undividedView } from "../../model/membership/group-members-by-view.ts";
import type { Effect, Preconditions, Step, Warning } from "./step.ts";

/**
 * Returns a step that makes one write or engine call. The step carries preconditions from this observation, which the
 * controller compares with a fresh observation right before it acts.
 * @param message the text for the status, the event and the log
 */
export function planEffect(context: ClusterContext, effect: Effect, message: string, warning?: Warning): Step {
  return {
    kind: "effect",
    effect,
    preconditions: capturePreconditions(context),
    message,
    ...(warning !== undefined && { warning }),
  };
}

export function capturePreconditions(context: ClusterContext): Preconditions {
  return {
    clusterUid: context.cluster.metadata.uid,
    generation: context.cluster.metadata.generation,
    statefulSetUid: context.statefulSet?.uid,
    ledgerEpoch: context.ledger?.epoch,
    view: undividedView(context.views)?.key,
    pods: context.pods.filter((pod) => (pod.ready || pod.readyButForSidecar) && !pod.terminating).map((pod) => pod.uid),
  };
}
