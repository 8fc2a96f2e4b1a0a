import type { ClusterMaps } from "../../engine/maps/client.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";

/** Selects the maps that have an event journal, or all of them if the members do not reveal their configuration. */
export async function mayHaveJournal(maps: ClusterMaps, names: readonly string[]): Promise<readonly string[]> {
  const configs = names.length > 0 ? await maps.configs() : [];
  if (configs.length === 0) return names;
  const findConfig = createConfigLookup(configs);
  return names.filter((name) => findConfig("map", name)?.settings["event-journal@enabled"] === "true");
}
