/**
 * A map that belongs to an imported job. It is written only if each entry that it holds is in the copy with the same value.
 * That one rule needs no record of who wrote what: nothing is ever overwritten, an interrupted import can be continued, and
 * several jobs can name the same map.
 */

import { join } from "node:path";
import type { Task } from "../../api/archive/task.ts";
import type { ClusterMaps, RawEntry } from "../../engine/maps/client.ts";
import { decodeExpiring } from "../format/expiring-entry-encoding.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { findByName, listMaps } from "../partial/list-contents.ts";
import type { LocalCopy } from "../partial/local-copy.ts";
import type { RestorablePart } from "../partial/restorable-part.ts";
import { collectionsOf, describeSideEffects, type SavedMap, writeMap } from "../partial/restore-one-map.ts";
import { copyField } from "./choose-copy.ts";

/** `check` fetches the map's files if it needs them. */
export function importedMap(
  copy: LocalCopy,
  { name, allowSideEffects }: Task<"import">["maps"][number],
): RestorablePart {
  const saved = findByName(copy.manifest, "map", listMaps(copy.manifest), name);
  const refusal = (observed: string, remedy: string) =>
    new Error(`the map "${name}" of this cluster ${observed}; ${remedy}, or take it off ${copyField}.maps`);
  let present = 0;
  return {
    collections: collectionsOf(saved),
    targetMap: name,
    async check(maps) {
      // This comes first, because asking for the size makes a MapLoader load the map.
      const effects = allowSideEffects ? undefined : await describeSideEffects(maps, name);
      if (effects !== undefined) throw refusal(effects, "set its allowSideEffects to accept that");
      const size = await maps.size(name);
      present = size > 0 && size <= saved.entries ? await countPresentEntries(maps, copy, saved) : 0;
      // The size is read again, because entries may have expired.
      if ((await maps.size(name)) <= present) return [];
      throw refusal(`has ${size} entries, of which some differ from the copy's`, "stop its writers and clear it");
    },
    write: async (maps, options) => (present < saved.entries ? writeMap(maps, saved, { target: name }, options) : []),
  };
}

const parallelReads = 128;

async function countPresentEntries(maps: ClusterMaps, copy: LocalCopy, saved: SavedMap): Promise<number> {
  const isPresent = async ({ key, value }: RawEntry) => (await maps.get(saved.name, key))?.equals(value);
  let present = 0;
  for await (const entries of readEntries(copy, saved)) {
    for (let start = 0; start < entries.length; start += parallelReads)
      present += (await Promise.all(entries.slice(start, start + parallelReads).map(isPresent))).filter(Boolean).length;
  }
  return present;
}

async function* readEntries(copy: LocalCopy, saved: SavedMap): AsyncGenerator<readonly RawEntry[]> {
  const { name: map, permanent, expiring } = saved;
  const { nonce } = copy.manifest.generation;
  await copy.fetch(collectionsOf(saved));
  for (const file of [...permanent.files, ...(expiring?.files ?? [])]) {
    const path = join(copy.directory, file.path);
    const decode = (entry: RawEntry) => (permanent.files.includes(file) ? entry : decodeExpiring(path, entry));
    for await (using entries of readMapFile(path, { ...file, nonce, map }, copy.digests))
      yield Array.from(entries, decode);
  }
}
