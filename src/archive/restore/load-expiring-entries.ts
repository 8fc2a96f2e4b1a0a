import { join } from "node:path";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { inParallel } from "../async/parallel.ts";
import { decodeExpiring } from "../format/expiring-entry-encoding.ts";
import type { ArchivedStructure } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import { loadOnLanes } from "./load-files.ts";
import type { LoadOptions } from "./load-options.ts";

type WrittenAs = "Put" | "Merged";

/**
 * Writes the expiring entries of a map, each with the time that remained when the cluster stopped. Repeating the
 * restore restarts that time.
 * @throws EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function loadExpiring(
  maps: ClusterMaps,
  { name, files }: ArchivedStructure,
  { generation, streams, signal, meter, renew = (data) => data }: LoadOptions,
  target = name,
): Promise<WrittenAs> {
  const { directory, manifest, digests } = generation;
  const expiry = maps.expiry(target);
  // A file has one partition after another, so several files keep more of the members' threads busy.
  const tasks = files.map((file) => async (stop: AbortSignal) => {
    const path = join(directory, file.path);
    for await (using entries of readMapFile(path, { nonce: manifest.generation.nonce, map: name, ...file }, digests)) {
      stop.throwIfAborted();
      const decoded = Array.from(entries, (entry) => decodeExpiring(path, entry));
      await expiry.put(decoded.map((entry) => ({ ...entry, key: renew(entry.key) })));
      meter.add({ entries: entries.length, bytes: entries.bytes });
    }
  });
  await inParallel(tasks, streams, signal);
  return "Put";
}

/**
 * Like `loadExpiring`, in batches if the engine has them. A batch is a merge, which listeners and MapStores would notice,
 * so it suits only a map that nothing observes.
 * @throws EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function loadExpiringInBatches(
  maps: ClusterMaps,
  saved: ArchivedStructure,
  options: LoadOptions,
  name = saved.name,
): Promise<WrittenAs> {
  const hasBatches = !options.renew && !options.hasStore?.(name) && (await maps.expiringWriter(name)) !== undefined;
  if (!hasBatches) return await loadExpiring(maps, saved, options, name);
  await loadOnLanes(maps, saved, options, { name, needsChecksum: false });
  return "Merged";
}
