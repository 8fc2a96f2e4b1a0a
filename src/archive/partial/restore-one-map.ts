/** Writes one map while clients and jobs use the cluster. The map is never destroyed, so its listeners, indexes and journal stay. */

import { join } from "node:path";
import type { Task } from "../../api/archive/task.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { decodeExpiring } from "../format/expiring-entry-encoding.ts";
import type { ArchivedStructure, Manifest } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { requireAllRestored, tryToRestore } from "../restore/detect-unrestorable-data.ts";
import { loadExpiring, loadExpiringInBatches } from "../restore/load-expiring-entries.ts";
import { writeFiles } from "../restore/load-map.ts";
import type { LoadOptions } from "../restore/load-options.ts";
import { findByName, listMaps } from "./list-contents.ts";
import type { RestorablePart } from "./restorable-part.ts";

export type SavedMap = ReturnType<typeof listMaps>[number];

export function mapPart(manifest: Manifest, task: Task<"restore-one">): RestorablePart {
  const { name, target } = task;
  const saved = findByName(manifest, "map", listMaps(manifest), name);
  if (saved.entries === 0) throw new Error(`the map "${name}" is empty in this backup; choose an earlier one`);
  return {
    collections: collectionsOf(saved),
    targetMap: target,
    check: (maps) => checkTarget(maps, task),
    async write(maps, options) {
      const warnings = await writeMap(maps, saved, task, options);
      const size = await maps.size(target);
      if (size === saved.entries) return warnings;
      return [
        ...warnings,
        `The map now has ${size} entries instead of ${saved.entries}, because of other writers, locks, expiry or eviction.`,
      ];
    },
  };
}

export function collectionsOf({ permanent, expiring }: SavedMap): RestorablePart["collections"] {
  return [permanent, ...(expiring ? [expiring] : [])];
}

type Target = Pick<Task<"restore-one">, "target" | "replace">;

/**
 * @returns warnings for the user
 * @throws ArchiveRefusedError if the members reject the values
 */
export async function writeMap(
  maps: ClusterMaps,
  saved: SavedMap,
  to: Target,
  options: LoadOptions,
): Promise<string[]> {
  let warnings: string[] = [];
  const rejection = await tryToRestore({ kind: "map", name: to.target }, async () => {
    await writePermanent(maps, saved, to, options);
    if (saved.expiring) warnings = await writeExpiring(maps, saved.expiring, to, options);
  });
  if (rejection) requireAllRestored([rejection]);
  return warnings;
}

/** Members that do not reveal their configuration may have any of these. */
async function readFeatures(maps: ClusterMaps, name: string) {
  const configs = await maps.configs();
  const config = createConfigLookup(configs)("map", name);
  const mayHave = (setting: string, value: string) => configs.length === 0 || config?.settings[setting] === value;
  return {
    isKnown: configs.length > 0,
    hasStore: mayHave("map-store@enabled", "true"),
    hasJournal: mayHave("event-journal@enabled", "true"),
    deserializes: mayHave("in-memory-format", "OBJECT") || Boolean(config?.indexes.length),
  };
}

/** Returns a clause such as "has a MapStore, which…", if more than the map would notice the writes. */
export async function describeSideEffects(maps: ClusterMaps, name: string): Promise<string | undefined> {
  const { isKnown, hasStore, hasJournal } = await readFeatures(maps, name);
  const effects = [
    hasStore && "a MapStore, which will write the restored entries to its database",
    hasJournal &&
      "an event journal, whose readers will get an event for each removed or restored entry, and can lose events if it overflows",
  ].filter(Boolean);
  return effects.length > 0 ? `${isKnown ? "has" : "may have"} ${effects.join(", and ")}` : undefined;
}

async function checkTarget(
  maps: ClusterMaps,
  { target, replace, allowSideEffects }: Task<"restore-one">,
): Promise<string[]> {
  const refusal = (observed: string, remedy: string) =>
    new Error(`the map "${target}" ${observed}; add ${remedy}, or restore into another map with --as`);
  // This comes first, because asking for the size makes a MapLoader load the map.
  const effects = allowSideEffects ? undefined : await describeSideEffects(maps, target);
  if (effects !== undefined) throw refusal(effects, "--allow-side-effects to accept that");
  const size = replace ? 0 : await maps.size(target);
  if (size > 0) throw refusal(`has ${size} entries`, "--replace to discard them");
  const { hasStore } = await readFeatures(maps, target);
  return hasStore ? ["Entries that exist only in the MapStore's database remain there."] : [];
}

async function writePermanent(maps: ClusterMaps, saved: SavedMap, { target, replace }: Target, options: LoadOptions) {
  await maps.createProxy(target);
  if (replace && (await maps.size(target)) > 0) {
    const { hasStore, deserializes } = await readFeatures(maps, target);
    if (deserializes || (await maps.indexes(target)).length > 0) await writeFirstEntry(maps, saved, target, options);
    // Clearing would also delete the entries in the database, of which the backup may hold only a part.
    await maps.empty(target, hasStore ? "Evict" : "Clear");
  }
  await writeFiles(maps, saved.permanent, options, { name: target });
}

/** Uses batches only if the agents confirm that nothing observes the map. */
async function writeExpiring(maps: ClusterMaps, saved: ArchivedStructure, { target }: Target, options: LoadOptions) {
  const isObserved = async () => (await maps.survey(target))?.isObserved;
  const load = (await isObserved()) === false ? loadExpiringInBatches : loadExpiring;
  const wasMerged = (await load(maps, saved, options, target)) === "Merged";
  if (!wasMerged || !(await isObserved())) return [];
  return [
    `A listener or an interceptor was added to "${target}" during the restore, and may have seen merges instead of puts.`,
  ];
}

/** Finds out whether the members can deserialize the values, while the map still has its entries. */
async function writeFirstEntry(
  maps: ClusterMaps,
  { name, permanent, expiring }: SavedMap,
  target: string,
  { generation }: LoadOptions,
) {
  const file = [...permanent.files, ...(expiring?.files ?? [])].find(({ entries }) => entries > 0);
  if (!file) return;
  const path = join(generation.directory, file.path);
  for await (const [first] of readMapFile(path, { ...file, nonce: generation.manifest.generation.nonce, map: name })) {
    if (!first) continue;
    const writer = maps.writer(target);
    await writer.add([permanent.files.includes(file) ? first : decodeExpiring(path, first)]);
    return await writer.finish();
  }
}
