import { recordToRestore } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { ClusterMaps, RawEntries } from "../../engine/maps/client.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { inParallel } from "../async/parallel.ts";
import { countMapEntries } from "../cluster/count-map-entries.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { needsProxyOnRestore } from "../cluster/select-archive-contents.ts";
import { ContentChecksum } from "../format/content-checksum.ts";
import type { ArchivedMap, ArchivedStructure } from "../format/manifest.ts";
import { loadExpiringInBatches } from "./load-expiring-entries.ts";
import { type FilesTarget, loadOnLanes, type Written } from "./load-files.ts";
import type { LoadOptions } from "./load-options.ts";

/** Only the user's maps have expiring entries. */
export type MapToLoad = ArchivedMap & { readonly expiring?: ArchivedStructure | undefined };

export interface LoadTarget {
  /** The name of the map to write to. */
  readonly name: string;
  /** Called with every batch that is written. The entries are valid only during the call. */
  onEntries?(entries: RawEntries): void;
}

/**
 * Writes one map and verifies its entry count. Maps that jobs depend on are also verified by content. The operation is
 * idempotent.
 * @throws ArchiveRefusedError if the map in the cluster differs afterwards
 * @throws EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function loadMap(
  maps: ClusterMaps,
  map: MapToLoad,
  options: LoadOptions,
  target: LoadTarget = map,
): Promise<void> {
  const { name } = target;
  if (needsProxyOnRestore(name)) await maps.createProxy(name);
  const { expiring, kind } = map;
  const entries = map.entries + (expiring?.entries ?? 0);
  // The size of a map that was archived empty is not checked, because any entries that it has now come from a MapStore
  // that was configured after the save.
  if (entries === 0) return;
  const { content, partitions } = await writeFiles(maps, map, options, target);
  if (expiring) await loadExpiringInBatches(maps, expiring, options);
  const found = await countMapEntries(maps, { name, kind });
  const hasExpectedSize = found === entries || (expiring && found < entries && found >= map.entries);
  const expectedMap = { ...map, name, entries };
  if (!hasExpectedSize && !(await isSizeDifferenceExpected(maps, expectedMap, found)))
    throwNotAllWritten(expectedMap, `${found} entries`);
  if (!needsContentCheck(map)) return;
  // Read back only the written partitions. The size check shows that the others are empty.
  const actual = await readBackChecksum(maps, name, partitions, options);
  if (String(actual) !== String(content))
    throwNotAllWritten(expectedMap, `different content (${actual}, archived ${content})`);
}

/** Maps that jobs depend on are read back and compared by content. */
function needsContentCheck({ kind }: ArchivedMap): boolean {
  return kind !== "user" && kind !== "results";
}

function throwNotAllWritten({ name, entries }: ArchivedMap, found: string): never {
  const observed = `map ${name} has ${found} after ${entries} archived entries were written`;
  throw new ArchiveRefusedError("NotAllWritten", observed, "prevent clients from connecting, and repeat the restore");
}

/**
 * Whether a different entry count has a legitimate cause. A user's map may expire or evict entries, and a MapLoader may
 * add some. The results map may also hold jobs that the user had to cancel before this restore could begin.
 */
async function isSizeDifferenceExpected(
  maps: ClusterMaps,
  { name, kind, entries }: ArchivedMap,
  found: number,
): Promise<boolean> {
  if (kind === "results") return found > entries;
  if (kind !== "user") return false;
  if (found < entries) return await maps.expiresOrEvicts(name);
  return createConfigLookup(await maps.configs())("map", name)?.settings["map-store@enabled"] === "true";
}

export function writeFiles(
  maps: ClusterMaps,
  map: ArchivedMap,
  options: LoadOptions,
  { name, onEntries }: LoadTarget,
): Promise<Written> {
  const conversion = conversionFor(map, options);
  const observed = (archived: RawEntries) => {
    const entries = conversion?.(archived) ?? archived;
    onEntries?.(entries);
    return entries;
  };
  const convert = onEntries ? observed : conversion;
  return loadOnLanes(maps, map, options, { name, needsChecksum: needsContentCheck(map), convert });
}

function conversionFor({ kind }: ArchivedMap, { target, renew }: LoadOptions): FilesTarget["convert"] {
  if (kind === "executionRecords")
    return (archived) => Array.from(archived, ({ key, value }) => ({ key, value: recordToRestore(value, target) }));
  if (kind === "user" && renew)
    return (archived) => Array.from(archived, ({ key, value }) => ({ key: renew(key), value }));
  return undefined;
}

async function readBackChecksum(
  maps: ClusterMaps,
  name: string,
  partitions: ReadonlySet<number>,
  { streams, signal }: LoadOptions,
): Promise<ContentChecksum> {
  const reader = maps.reader(name);
  const sum = new ContentChecksum();
  const tasks = Array.from(partitions, (partition) => async (stop: AbortSignal) => {
    for await (using entries of reader.partition(partition)) {
      stop.throwIfAborted();
      sum.add(entries);
    }
  });
  await inParallel(tasks, streams, signal);
  return sum;
}
