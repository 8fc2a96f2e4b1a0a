import type { V1Pod, V1PodDisruptionBudget } from "@kubernetes/client-node";
import type { JetCluster } from "../api/jet-cluster.ts";
import { type KubeObject, resources } from "../kube/objects.ts";
import type { StoreChange } from "../kube/store.ts";
import { type AddOptions, backgroundPriority, livePriority } from "../kube/workqueue.ts";
import type { OwnStatus } from "./own-status.ts";
import { sameJson } from "./same-json.ts";

/** `Soon`: more of the kind follows, and one pass will do for all of it. `Next`: when what was begun has had its turn. */
export type Urgency = "Now" | "Next" | "Soon" | "Never";

/** Of hundreds of new clusters each step would else wait for that of all others, and so would every edit. */
export const queuedAs: Readonly<Record<Exclude<Urgency, "Never">, AddOptions>> = {
  Now: { priority: livePriority },
  Next: { priority: (livePriority + backgroundPriority) / 2 },
  Soon: { priority: livePriority, afterMillis: 1_000 },
};

/** Whether a change in a cache is worth a pass. Whatever is not known to be unimportant is. */
export function urgencyOf(change: StoreChange<KubeObject>, ownStatus: Pick<OwnStatus, "isEcho">): Urgency {
  const { previous, object } = change;
  if (!object) return "Now";
  if (object.kind === resources.pods.kind)
    return isStarting(object) && (!previous || isStarting(previous)) ? "Soon" : "Now";
  if (!previous) return object.kind === resources.jetClusters.kind ? "Next" : "Now";
  if (!differsInStatusAlone(previous, object)) return "Now";
  switch (object.kind) {
    case resources.jetClusters.kind:
      return ownStatus.isEcho(object as JetCluster) ? "Never" : "Now";
    // Pods are counted by themselves.
    case resources.statefulSets.kind:
      return "Never";
    case resources.podDisruptionBudgets.kind:
      return takenUp(previous) === takenUp(object) ? "Never" : "Now";
    default:
      return "Now";
  }
}

/** It is made, given a node and set up, all within a moment, and none of its containers has run. */
function isStarting(pod: object): boolean {
  const { metadata, status }: V1Pod = pod;
  const hasRun = status?.containerStatuses?.some(({ state, lastState }) => !state?.waiting || lastState?.terminated);
  return status?.phase === "Pending" && metadata?.deletionTimestamp === undefined && !hasRun;
}

const takenUp = (budget: object) => (budget as V1PodDisruptionBudget).status?.observedGeneration;

/** A change of the spec raises the generation. */
function differsInStatusAlone({ metadata: before }: KubeObject, { metadata: after }: KubeObject): boolean {
  return after.generation !== undefined && sameJson({ ...before, resourceVersion: after.resourceVersion }, after);
}
