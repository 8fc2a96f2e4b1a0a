import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { hasMapStore, mapStoresFromSpec } from "../../../../api/jetcluster/maps/detect-map-stores.ts";
import { matchesAnyPattern } from "../../../../api/jetcluster/maps/match-name-patterns.ts";

/** The statistics that the members report for a map. They count only owned entries, not partition backups. */
export interface MapStats {
  readonly name: string;
  readonly entries: number;
  readonly ownedBytes: number;
  /** The number of indexes. Absent if there are none. */
  readonly indexes?: number;
}

const engineMapPrefixes = ["__jet.", "__sql."];

/** Returns whether the map is internal to the engine. Users cannot exclude such maps from an archive. */
export function isEngineMap(name: string): boolean {
  return engineMapPrefixes.some((start) => name.startsWith(start));
}

/**
 * Returns the non-empty user maps that an archive omits because they have a `map-store`, unless the spec includes or
 * excludes them explicitly.
 */
export function mapsWithStore(maps: readonly MapStats[], spec: JetClusterSpec): MapStats[] {
  const { exclude, include = [] } = spec.losslessRestart.archive.maps;
  const stores = mapStoresFromSpec(spec);
  const listed = [...exclude, ...include];
  return maps.filter(
    ({ name, entries }) =>
      entries > 0 && !isEngineMap(name) && !matchesAnyPattern(listed, name) && hasMapStore(stores, name),
  );
}
