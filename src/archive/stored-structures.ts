import { hasMapStore } from "../api/map-stores.ts";
import type { ClusterStructures, NamedStructure } from "../engine/maps.ts";

/** Whether the members' current configuration backs the data structure with a store outside the cluster. */
export async function isStored(structures: ClusterStructures, { kind, name }: NamedStructure): Promise<boolean> {
  return hasMapStore(await structures.stores(kind), name);
}
