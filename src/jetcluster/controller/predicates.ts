/**
 * Event predicates, which decide whether a change in an informer cache triggers a reconcile, and with what priority.
 */

import type { V1Pod, V1PodDisruptionBudget } from "@kubernetes/client-node";
import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { StoreChange } from "../../kube/cache/store.ts";
import { type AddOptions, backgroundPriority, livePriority } from "../../kube/queue/workqueue.ts";
import { type KubeObject, keyOf, resources } from "../../kube/resource-types.ts";
import { sameJson } from "../../lib/same-json.ts";
import type { ClusterStates } from "./per-cluster-state.ts";

/**
 * How urgently a change needs a reconcile. `Soon` waits briefly, because similar changes will follow and one reconcile
 * can handle them all. `Next` is queued behind work that is already in progress.
 */
export type Urgency = "Now" | "Next" | "Soon" | "Never";

/**
 * The queue options for each urgency. New clusters (`Next`) have a lower priority than other changes, so that creating
 * hundreds at once does not delay edits or clusters that are already in progress.
 */
export const enqueueOptions: Readonly<Record<Exclude<Urgency, "Never">, AddOptions>> = {
  Now: { priority: livePriority },
  Next: { priority: (livePriority + backgroundPriority) / 2 },
  Soon: { priority: livePriority, afterMillis: 1_000 },
};

/**
 * Decides whether and when a cache change triggers a reconcile. Every change does unless it is known to be irrelevant.
 */
export function classifyEvent(change: StoreChange<KubeObject>, states: Pick<ClusterStates, "find">): Urgency {
  const { previous, object } = change;
  if (!object) return "Now";
  if (object.kind === resources.pods.kind)
    return isStarting(object) && (!previous || isStarting(previous)) ? "Soon" : "Now";
  if (!previous) return object.kind === jetClusterResource.kind ? "Next" : "Now";
  if (!isStatusOnlyChange(previous, object)) return "Now";
  switch (object.kind) {
    case jetClusterResource.kind:
      return states.find(keyOf(object))?.statusCache.isOwnWrite(object as JetCluster) ? "Never" : "Now";
    // The operator counts the pods itself and does not need the StatefulSet's status.
    case resources.statefulSets.kind:
      return "Never";
    case resources.podDisruptionBudgets.kind:
      return budgetObservedGeneration(previous) === budgetObservedGeneration(object) ? "Never" : "Now";
    default:
      return "Now";
  }
}

/**
 * Returns whether a pod is pending and none of its containers has run. Creation, scheduling and setup cause several
 * updates in quick succession.
 */
function isStarting(pod: object): boolean {
  const { metadata, status }: V1Pod = pod;
  const hasRun = status?.containerStatuses?.some(({ state, lastState }) => !state?.waiting || lastState?.terminated);
  return status?.phase === "Pending" && metadata?.deletionTimestamp === undefined && !hasRun;
}

const budgetObservedGeneration = (budget: object) => (budget as V1PodDisruptionBudget).status?.observedGeneration;

/**
 * Returns whether only the status changed. Comparing the metadata is enough, because a spec change increments the
 * generation.
 */
function isStatusOnlyChange({ metadata: before }: KubeObject, { metadata: after }: KubeObject): boolean {
  return after.generation !== undefined && sameJson({ ...before, resourceVersion: after.resourceVersion }, after);
}
