import { placementWanted } from "../desired/placement.ts";
import type { Observation } from "../evidence/observation.ts";
import { reachedAt, untold, whyUntold, withoutAddress } from "../evidence/placement.ts";
import type { Gate } from "./gates.ts";
import type { Unmet } from "./step.ts";

/**
 * Prevents replacing, stopping or adding a member if the new pod would wait for its placement information, possibly
 * forever. A forecast cannot know the placement and skips this check.
 */
export function placesKnown(
  observation: Observation,
  size = observation.statefulSet?.replicas ?? 0,
): Unmet | undefined {
  return observation.placement && (addressesGiven(observation, size) ?? podsCanBeTold(observation));
}

export function addressesGiven(observation: Observation, size: number): Unmet | undefined {
  if (!observation.cluster.spec.externalAccess) return undefined;
  const ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);
  const lacking = ordinals.filter((ordinal) => !reachedAt(observation, ordinal));
  if (lacking.length === 0) return undefined;
  return { check: "AddressPending", needed: "an address for each member", ...withoutAddress(observation, lacking) };
}

/**
 * Checks that the placement can be determined for the running members, even though they do not use it. Pods that are
 * already waiting are ignored, because they may need this very change.
 */
const podsCanBeTold: Gate = (observation) => {
  const wanted = placementWanted(observation.cluster.spec);
  const all = observation.pods
    .filter(({ ready, terminating }) => ready && !terminating)
    .flatMap((pod) => untold(pod.place, wanted).map((what) => ({ pod, ...whyUntold(observation, pod, what) })));
  const first = all.find(({ remedy }) => remedy !== undefined) ?? all[0];
  if (!first) return undefined;
  const told = {
    observed: `${first.pod.name} ${first.observed}`,
    needed: "to know where members are, before any of them restarts",
  };
  return first.remedy === undefined
    ? { check: "PlacementPending", ...told, remedy: "no action needed: it ends by itself" }
    : { check: "PlacementUnknown", ...told, remedy: first.remedy };
};
