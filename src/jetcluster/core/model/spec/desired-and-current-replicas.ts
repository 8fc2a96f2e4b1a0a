import { maxReplicas } from "../../../../api/common/validation-limits.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Observation } from "../observation.ts";

/**
 * Returns the number of members that should exist now. If the StatefulSet was deleted without its pods, the orphaned
 * pods count.
 */
export function currentClusterSize({ statefulSet, pods }: Pick<Observation, "statefulSet" | "pods">): number {
  return statefulSet?.replicas ?? pods.filter(({ terminating }) => !terminating).length;
}

/**
 * Returns the number of members in the spec, rounded up to an odd number if the user allows it (`evenReplicas:
 * RoundUp`). With an even number, a job may not restart at all after a split into two equal halves.
 */
export function desiredReplicas(spec: Pick<JetClusterSpec, "replicas">): number {
  if (spec.replicas === 0 || spec.replicas % 2 === 1) return spec.replicas;
  return Math.min(spec.replicas + 1, maxReplicas);
}
