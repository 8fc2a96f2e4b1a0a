/** Saves and restores the configurations and indexes that applications added while the cluster ran. */

import { type ClusterMaps, mapService } from "../../engine/maps/client.ts";
import { mapInBatches } from "../../engine/send-requests-in-batches.ts";
import {
  addedAtRunTime,
  createConfigLookup,
  type DeclaredNames,
  type IndexDefinition,
  isInternal,
  isRestorable,
  type StructureConfig,
} from "../../hazelcast/data-structure-config.ts";
import type { Manifest } from "../format/manifest.ts";
import type { OmittedItem } from "./select-archive-contents.ts";

export type RunTimeConfig = NonNullable<Manifest["runTime"]>;
export type AddedIndexes = RunTimeConfig["indexes"];

/**
 * Lists the indexes that no configuration declares. The cluster must not be PASSIVE.
 * @param leftOut the maps among these are skipped, because the request would initialize an unused MapStore
 */
export async function addedIndexes(maps: ClusterMaps, leftOut: readonly OmittedItem[] = []): Promise<AddedIndexes> {
  const findConfig = createConfigLookup(await maps.configs());
  const skipped = new Set(leftOut.filter(({ kind }) => kind === "map").map(({ name }) => name));
  const names = (await maps.objects()).filter(
    ({ service, name }) => service === mapService && !isInternal(name) && !skipped.has(name),
  );
  const found = await mapInBatches(names, async ({ name: map }) => {
    const declared = findConfig("map", map)?.indexes ?? [];
    const added = (await maps.indexes(map)).filter((index) => !declared.some((other) => isSameIndex(index, other)));
    return added.map((index) => ({ map, index }));
  });
  return found.flat();
}

/** Hazelcast removes a leading `this.` from attributes, and generates the name of an index that has none. */
function isSameIndex(index: IndexDefinition, declared: IndexDefinition): boolean {
  if (declared.name !== undefined) return declared.name === index.name;
  const attributes = declared.attributes.map((attribute) => attribute.replace(/^this\./, ""));
  return declared.type === index.type && String(attributes) === String(index.attributes);
}

interface SavedRunTimeConfig {
  /** Undefined if applications added nothing that can be restored. */
  readonly runTime: RunTimeConfig | undefined;
  readonly leftOut: readonly OmittedItem[];
}

/**
 * Collects the configurations and indexes that applications added, for the manifest.
 * @param declared the configuration names in the members' configuration file, or undefined if that file is unknown, in
 * which case no configurations are saved
 */
export async function saveRunTimeConfig(
  maps: ClusterMaps,
  declared: DeclaredNames | undefined,
  indexes: AddedIndexes,
): Promise<SavedRunTimeConfig> {
  const added = declared ? addedAtRunTime(await maps.configs(), declared) : [];
  const configs = added.filter(isRestorable);
  return {
    runTime: configs.length + indexes.length > 0 ? { configs, indexes } : undefined,
    leftOut: added.filter((config) => !isRestorable(config)).map(omittedConfig),
  };
}

function omittedConfig({ section, name }: StructureConfig): OmittedItem {
  const reason = "a client added it at run time, and it has settings that a restore cannot apply";
  return section === "map"
    ? { kind: "map configuration", name, reason }
    : { kind: "configuration", name: `${section}/${name}`, reason };
}

/**
 * Adds the saved configurations to the cluster, before any data is written. A saved configuration is skipped if the
 * spec now declares one with the same name.
 */
export async function restoreConfigs(maps: ClusterMaps, { configs }: RunTimeConfig): Promise<void> {
  const present = new Set((await maps.configs()).map(({ section, name }) => `${section} ${name}`));
  const missing = configs.filter(isRestorable).filter(({ section, name }) => !present.has(`${section} ${name}`));
  await mapInBatches(missing, (config) => maps.addConfig(config));
}

/**
 * Adds a map's saved indexes, before its entries are written. A saved index is skipped if the spec now declares one
 * with the same name.
 */
export async function restoreIndexes(maps: ClusterMaps, map: string, indexes: AddedIndexes): Promise<void> {
  if (indexes.length === 0) return;
  if ((await missingIndexes(maps, map, indexes)).length === 0) return;
  // An earlier attempt may have restored the entries without their indexes. On Hazelcast 5.5, an index that fails on
  // existing entries outlasts the map's removal, and then rejects every write.
  if ((await maps.size(map)) > 0) await maps.remove(map);
  for (const { index } of await missingIndexes(maps, map, indexes)) await maps.addIndex(map, index);
}

async function missingIndexes(maps: ClusterMaps, map: string, indexes: AddedIndexes): Promise<AddedIndexes> {
  const present = (await maps.indexes(map)).map(({ name }) => name);
  return indexes.filter(({ index }) => !present.includes(index.name));
}
