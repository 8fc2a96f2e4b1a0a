import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { matchesAny } from "../../api/map-name.ts";
import { hasMapStore, mapStoresOf } from "../../api/map-stores.ts";

/** What the members hold of one map as the owners of its entries, as they measure it themselves. */
export interface MapFigures {
  readonly name: string;
  readonly entries: number;
  readonly ownedBytes: number;
  /** The number of indexes. Absent if there are none. */
  readonly indexes?: number;
}

const ownMaps = ["__jet.", "__sql."];

/** The engine's own; no user can leave it out. */
export function isOwnMap(name: string): boolean {
  return ownMaps.some((start) => name.startsWith(start));
}

/** Users' maps with entries that an archive leaves out because they have a `map-store`, and that the spec does not list. */
export function mapsWithStore(maps: readonly MapFigures[], spec: JetClusterSpec): MapFigures[] {
  const { exclude, include = [] } = spec.losslessRestart.archive.maps;
  const stores = mapStoresOf(spec);
  const listed = [...exclude, ...include];
  return maps.filter(
    ({ name, entries }) => entries > 0 && !isOwnMap(name) && !matchesAny(listed, name) && hasMapStore(stores, name),
  );
}
