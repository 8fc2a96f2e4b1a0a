import * as z from "zod";
import type { JetClusterSpec } from "./jet-cluster.ts";
import { isObject, mapConfigsOf } from "./map-configs.ts";

/**
 * The map configurations of the engine by their names, which may be patterns, and whether each has a MapStore. An archive
 * leaves maps with one out, because a restore would write into the store. Empty when none has one.
 */
export type MapStores = Readonly<Record<string, boolean>>;

const mapStoresSchema = z.record(z.string(), z.boolean());

/**
 * By the members' configuration; what clients configure at run time cannot be seen here. A store counts unless
 * `enabled: false` switches it off.
 */
export function mapStoresOf(spec: Pick<JetClusterSpec, "config">): MapStores {
  const stores = Object.entries(mapConfigsOf(spec))
    .map(([name, config]) => [name, hasStore(config["map-store"])] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return stores.some(([, stored]) => stored) ? Object.fromEntries(stores) : {};
}

/**
 * The engine takes one configuration for a map, and nothing from the others: that of its very name, else the pattern that
 * has most characters in common with it, else `default`. (`ConfigUtils.lookupByPattern`, `MatchingPointConfigPatternMatcher`)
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

/** As the StatefulSet carries them. @returns undefined where it says nothing that can be read */
export function readMapStores(text: string | undefined): MapStores | undefined {
  if (text === undefined) return undefined;
  try {
    return mapStoresSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

/** Only the first `*` stands for any characters. @returns -1 where the pattern is none, or does not match */
function inCommon(pattern: string, name: string): number {
  const star = pattern.indexOf("*");
  const [start, end] = [pattern.slice(0, Math.max(0, star)), pattern.slice(star + 1)];
  return star >= 0 && name.startsWith(start) && name.endsWith(end) ? start.length + end.length : -1;
}

function hasStore(store: unknown): boolean {
  return isObject(store) && store["enabled"] !== false && store["enabled"] !== "false";
}
