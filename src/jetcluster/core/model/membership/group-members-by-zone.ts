import type { Observation } from "../observation.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { placementInUse } from "../pods/pod-zone-and-public-address.ts";

/**
 * Returns the zone index of the member at each address, in the same form as `partitionGroupIndexes`.
 * @returns Undefined unless all members were started with a zone.
 */
export function zoneGroupIndexes({ pods }: Observation, hosts: readonly string[]): number[] | undefined {
  const byHost = new Map(pods.map((pod) => [pod.address, placementInUse(pod, "zone")]));
  const zones = hosts.map((host) => byHost.get(host));
  if (zones.length === 0 || zones.includes(undefined)) return undefined;
  const names = [...new Set(zones)].sort();
  return zones.map((zone) => names.indexOf(zone));
}

/** Groups the running members by the zone that they were started with, sorted by zone name. */
export function membersByZone({ pods }: Pick<Observation, "pods">): [zone: string, pods: PodFacts[]][] {
  const placed = pods.filter((pod) => pod.address !== undefined && !pod.terminating && placementInUse(pod, "zone"));
  return [...Map.groupBy(placed, (pod) => placementInUse(pod, "zone") ?? "")].sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * Returns n such that the most loaded member holds 1/n of the partitions. Each zone holds an equal part, so with five
 * members in three zones, one member holds a third.
 * @param size Only members with a lower ordinal count. Without zones, this is also the result.
 */
export function partitionShareCount({ pods }: Pick<Observation, "pods">, size = Number.POSITIVE_INFINITY): number {
  const sizes = membersByZone({ pods: pods.filter(({ ordinal }) => ordinal < size) }).map(([, those]) => those.length);
  if (sizes.length === 0) return size;
  const smallest = Math.min(...sizes);
  // The engine splits a single zone into two groups.
  return sizes.length === 1 ? Math.max(1, smallest - (smallest % 2)) : sizes.length * smallest;
}
