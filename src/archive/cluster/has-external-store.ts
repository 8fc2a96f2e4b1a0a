import { hasMapStore } from "../../api/jetcluster/maps/detect-map-stores.ts";
import type { ClusterStructures, NamedStructure } from "../../engine/maps/client.ts";

/** Whether the members' current configuration backs the data structure with a store outside the cluster. */
export async function hasExternalStore(
  structures: ClusterStructures,
  { kind, name }: NamedStructure,
): Promise<boolean> {
  return hasMapStore(await structures.stores(kind), name);
}
