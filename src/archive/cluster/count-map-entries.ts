import type { ClusterMaps } from "../../engine/maps/client.ts";
import type { SelectedMap } from "./select-archive-contents.ts";

/** A user can have thousands of small maps, so the agents count those if they can. */
export async function countMapEntries(maps: ClusterMaps, { name, kind }: SelectedMap): Promise<number> {
  const survey = kind === "user" ? await maps.survey(name) : undefined;
  return survey?.count ?? (await maps.size(name));
}
