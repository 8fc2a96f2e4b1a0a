import type { Observation, PodFacts } from "../evidence/observation.ts";
import { inUse } from "../evidence/placement.ts";
import { masterPodOf } from "../evidence/views.ts";

/** Returns the pods whose template differs from the current template of the StatefulSet, highest ordinal first. */
export function outdatedPods({ pods, statefulSet }: Observation): PodFacts[] {
  return pods
    .filter((pod) => pod.templateHash !== statefulSet?.templateHash && !pod.terminating)
    .sort((a, b) => b.ordinal - a.ordinal);
}

/**
 * Chooses the next pod to replace. A pod with a failing sidecar comes first. The others follow zone by zone, so that a
 * bad template shows while all other zones still have the old one. The master and its zone come last, because every
 * change of master restarts the jobs.
 */
export function nextToReplace(observation: Observation, outdated: readonly PodFacts[]): PodFacts | undefined {
  const master = masterPodOf(observation);
  const zoneOf = (pod: PodFacts | undefined) => (pod && inUse(pod, "zone")) ?? "";
  const rank = (pod: PodFacts) =>
    (pod.readyButForSidecar ? 0 : 4) + Number(pod === master) + Number(zoneOf(pod) === zoneOf(master));
  return outdated.toSorted((a, b) => rank(a) - rank(b) || zoneOf(a).localeCompare(zoneOf(b), "en"))[0];
}
