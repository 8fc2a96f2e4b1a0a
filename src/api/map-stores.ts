import * as z from "zod";
import type { JetClusterSpec } from "./jet-cluster.ts";
import { isObject, mapConfigsOf } from "./map-configs.ts";

/**
 * Whether each map configuration has a MapStore, keyed by map name or pattern. Empty if none has one. Archives exclude
 * maps with a MapStore, because a restore would write to the store.
 */
export type MapStores = Readonly<Record<string, boolean>>;

const mapStoresSchema = z.record(z.string(), z.boolean());

/**
 * Reads the MapStores from the spec. Maps that clients configure at run time are not visible here. A MapStore counts
 * unless it has `enabled: false`.
 */
export function mapStoresOf(spec: Pick<JetClusterSpec, "config">): MapStores {
  const stores = Object.entries(mapConfigsOf(spec))
    .map(([name, config]) => [name, hasStore(config["map-store"])] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return stores.some(([, stored]) => stored) ? Object.fromEntries(stores) : {};
}

/**
 * Hazelcast applies exactly one configuration to a map: the one with its exact name, otherwise the pattern that matches
 * the most characters, otherwise `default` (`ConfigUtils.lookupByPattern`, `MatchingPointConfigPatternMatcher`).
 */
export function hasMapStore(stores: MapStores, map: string): boolean {
  const name = map.split("@", 1)[0] ?? "";
  if (Object.hasOwn(stores, name)) return stores[name] === true;
  let most = -1;
  let stored = stores["default"] === true;
  for (const [pattern, its] of Object.entries(stores)) {
    const common = inCommon(pattern, name);
    if (common <= most) continue;
    most = common;
    stored = its;
  }
  return stored;
}

/** Parses the StatefulSet's annotation. Returns undefined if it is missing or invalid. */
export function readMapStores(text: string | undefined): MapStores | undefined {
  if (text === undefined) return undefined;
  try {
    return mapStoresSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

/**
 * Returns the number of literal characters matched, or -1 if there is no wildcard or no match. Only the first `*` is a
 * wildcard.
 */
function inCommon(pattern: string, name: string): number {
  const star = pattern.indexOf("*");
  const [start, end] = [pattern.slice(0, Math.max(0, star)), pattern.slice(star + 1)];
  return star >= 0 && name.startsWith(start) && name.endsWith(end) ? start.length + end.length : -1;
}

function hasStore(store: unknown): boolean {
  return isObject(store) && store["enabled"] !== false && store["enabled"] !== "false";
}
