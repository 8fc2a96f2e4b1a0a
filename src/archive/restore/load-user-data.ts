import type { ClusterMaps, NamedStructure } from "../../engine/maps/client.ts";
import { hasUnconvertibleDate } from "../../engine/maps/convert-4x-dates-to-5x.ts";
import { type AddedIndexes, restoreIndexes } from "../cluster/copy-runtime-config.ts";
import { type ArchivedMap, type ArchivedStructure, expiringKind } from "../format/manifest.ts";
import { tryToRestore, type Unrestorable } from "./detect-unrestorable-data.ts";
import { loadMap, type MapToLoad } from "./load-map.ts";
import { loadStructure } from "./load-non-map-structure.ts";
import type { LoadOptions } from "./load-options.ts";
import { type Load, loadSideBySide, shareOf } from "./load-side-by-side.ts";

interface UserData {
  readonly maps: readonly ArchivedMap[];
  readonly structures: readonly ArchivedStructure[];
}

interface Outcome {
  readonly rejection: Unrestorable | undefined;
  /** What the restored structure lacks, as `kind/name`. */
  readonly skipped: readonly string[];
}

/** Restores the user's data structures and maps. If the members reject one of them, the rest are still restored. */
export async function loadUserData(maps: ClusterMaps, data: UserData, options: LoadOptions) {
  const indexes = Map.groupBy(options.generation.manifest.runTime?.indexes ?? [], ({ map }) => map);
  const expiring = new Map(
    data.structures.filter(({ kind }) => kind === expiringKind).map((each) => [each.name, each]),
  );
  const ofStructures = data.structures.flatMap(({ kind, ...structure }) =>
    kind === expiringKind ? [] : [structureLoad(maps, { ...structure, kind })],
  );
  const ofMaps = data.maps
    .filter(({ kind }) => kind === "user")
    .map((map): Load<Outcome> => {
      const whole = { ...map, expiring: expiring.get(map.name) };
      // The stores of several maps may share a database, which should not get more writers than before the stop.
      const share = options.hasStore?.(map.name) ? 1 : shareOf(map, whole.expiring);
      return { share, run: (own) => loadUserMap(maps, whole, indexes.get(map.name) ?? [], own) };
    });
  const outcomes = await loadSideBySide([...ofStructures, ...ofMaps], options);
  return {
    failed: outcomes.flatMap(({ rejection }) => rejection ?? []),
    skipped: outcomes.flatMap(({ skipped }) => skipped),
  };
}

function structureLoad(maps: ClusterMaps, structure: ArchivedStructure & NamedStructure): Load<Outcome> {
  return {
    share: shareOf(structure),
    run: async (options) => ({
      rejection: await tryToRestore(structure, () => loadStructure(maps, structure, options)),
      skipped: [],
    }),
  };
}

async function loadUserMap(
  maps: ClusterMaps,
  map: MapToLoad,
  indexes: AddedIndexes,
  options: LoadOptions,
): Promise<Outcome> {
  const { name } = map;
  const skipped = new Set<string>();
  const convert = options.renew;
  const renew =
    convert &&
    ((key: Buffer) => {
      if (hasUnconvertibleDate(key)) skipped.add(`dates in keys/${name}`);
      return convert(key);
    });
  const load = (added: AddedIndexes) =>
    tryToRestore({ kind: "map", name }, async () => {
      await restoreIndexes(maps, name, added);
      await loadMap(maps, map, { ...options, renew });
    });
  let rejection = await load(indexes);
  if (rejection && indexes.length > 0) {
    // Retry without the archived indexes. The user cannot remove them by editing the spec, and an application can add
    // them again later.
    await maps.remove(name);
    rejection = await load([]);
    if (!rejection) skipped.add(`indexes/${name}`);
  }
  return { rejection, skipped: [...skipped] };
}
