import { groupBy } from "../../lib/group-by.ts";
import type { Observation, PodFacts } from "./observation.ts";
import { inUse } from "./placement.ts";

/**
 * Of the member at each address the number of its zone, as `groupsOf` gives groups.
 * @returns undefined unless all were started with one
 */
export function zoneGroupsOf({ pods }: Observation, hosts: readonly string[]): number[] | undefined {
  const byHost = new Map(pods.map((pod) => [pod.address, inUse(pod, "zone")]));
  const zones = hosts.map((host) => byHost.get(host));
  if (zones.length === 0 || zones.includes(undefined)) return undefined;
  const names = [...new Set(zones)].sort();
  return zones.map((zone) => names.indexOf(zone));
}

/** Members that run, by the zone that the engine knows them in, in the order of the zones' names. */
export function membersByZone({ pods }: Pick<Observation, "pods">): [zone: string, pods: PodFacts[]][] {
  const placed = pods.filter((pod) => pod.address !== undefined && !pod.terminating && inUse(pod, "zone"));
  return [...groupBy(placed, (pod) => inUse(pod, "zone") ?? "")].sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * The member with the most partitions holds one of so many shares. Each zone has the same part of them: of five members in three zones
 * one holds a third.
 * @param size the members with a lower ordinal count; without zones it is the answer
 */
export function sharesOf({ pods }: Pick<Observation, "pods">, size = Number.POSITIVE_INFINITY): number {
  const sizes = membersByZone({ pods: pods.filter(({ ordinal }) => ordinal < size) }).map(([, those]) => those.length);
  if (sizes.length === 0) return size;
  const smallest = Math.min(...sizes);
  // The engine divides a zone that is alone in two.
  return sizes.length === 1 ? Math.max(1, smallest - (smallest % 2)) : sizes.length * smallest;
}
