import { maxReplicas } from "../../../../api/common/validation-limits.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Observation } from "../observation.ts";
import { observedLedger } from "../observed-ledger.ts";

type ObservedPods = Pick<Observation, "cluster" | "statefulSet" | "pods">;

/**
 * Returns the number of members that should exist now. If the StatefulSet was deleted without its pods, the orphaned
 * pods decide.
 */
export function currentClusterSize(observation: ObservedPods): number {
  return observation.statefulSet?.replicas ?? sizeToKeepPods(observation);
}

/**
 * Returns the size of the smallest StatefulSet that keeps every pod that can stay. Kubernetes deletes the pods of an earlier
 * JetCluster only some time after it, so they must not make a new one look like a cluster that has its state.
 */
export function sizeToKeepPods({ cluster, statefulSet, pods }: ObservedPods): number {
  const createdAt = Date.parse(cluster.metadata.creationTimestamp ?? "");
  const hasEarlierOwner = !statefulSet && pods.some((pod) => pod.hasOwner && pod.createdAt < createdAt);
  const staying = pods.filter((pod) => !pod.terminating && !(hasEarlierOwner && pod.hasOwner));
  return Math.max(0, ...staying.map((pod) => pod.ordinal + 1));
}

/**
 * Returns the number of members in the spec, rounded up to an odd number if the user allows it (`evenReplicas:
 * RoundUp`). With an even number, a job may not restart at all after a split into two equal halves.
 */
export function desiredReplicas(spec: Pick<JetClusterSpec, "replicas">): number {
  if (spec.replicas === 0 || spec.replicas % 2 === 1) return spec.replicas;
  return Math.min(spec.replicas + 1, maxReplicas);
}

/** Returns the size that the planner works toward, which is the one in the spec unless autoscaling chooses it. */
export function targetReplicas(observation: Pick<Observation, "cluster" | "statefulSet">): number {
  const ledger = observedLedger(observation);
  // A cluster keeps its size when autoscaling is turned on, and when its ledger is rebuilt.
  return withAutoscaledSize(observation.cluster.spec, ledger?.autoscaledReplicas ?? ledger?.formedSize);
}

/** Returns the size that results from the spec if autoscaling has chosen this one. */
export function withAutoscaledSize(spec: JetClusterSpec, chosen = 0): number {
  const minimum = desiredReplicas(spec);
  if (spec.autoscaling?.mode !== "Automatic" || minimum === 0) return minimum;
  return Math.max(minimum, Math.min(spec.autoscaling.maxReplicas, desiredReplicas({ replicas: chosen })));
}
