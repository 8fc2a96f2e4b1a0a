import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { matchesAny } from "../../api/map-name.ts";
import { hasMapStore, mapStoresOf } from "../../api/map-stores.ts";

/** The statistics that the members report for a map. They count only owned entries, not partition backups. */
export interface MapFigures {
  readonly name: string;
  readonly entries: number;
  readonly ownedBytes: number;
  /** The number of indexes. Absent if there are none. */
  readonly indexes?: number;
}

const ownMaps = ["__jet.", "__sql."];

/** Returns whether the map is internal to the engine. Users cannot exclude such maps from an archive. */
export function isOwnMap(name: string): boolean {
  return ownMaps.some((start) => name.startsWith(start));
}

/**
 * Returns the non-empty user maps that an archive omits because they have a `map-store`, unless the spec includes or
 * excludes them explicitly.
 */
export function mapsWithStore(maps: readonly MapFigures[], spec: JetClusterSpec): MapFigures[] {
  const { exclude, include = [] } = spec.losslessRestart.archive.maps;
  const stores = mapStoresOf(spec);
  const listed = [...exclude, ...include];
  return maps.filter(
    ({ name, entries }) => entries > 0 && !isOwnMap(name) && !matchesAny(listed, name) && hasMapStore(stores, name),
  );
}
