import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { ClusterMaps, NamedStructure } from "../../engine/maps/client.ts";
import { structureSettings } from "../../engine/maps/non-map-structures.ts";
import { ReadTooLargeError, refuseLargeReads } from "../../engine/maps/read-structures/heap-room.ts";
import { ReaderOvertakenError } from "../../engine/maps/read-structures/ringbuffer.ts";
import type { StructureConfig } from "../../hazelcast/data-structure-config.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { ContentChecksum } from "../format/content-checksum.ts";
import type { ArchivedStructure } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";

import type { LoadOptions } from "./load-options.ts";

/**
 * Recreates one data structure other than a map, such as a queue, and verifies its content. Leftovers of an earlier
 * restore are cleared first, so repeating the restore does not duplicate items.
 * @throws ArchiveRefusedError if the structure in the cluster differs afterwards
 * @throws EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function loadStructure(
  maps: ClusterMaps,
  archived: ArchivedStructure & NamedStructure,
  { generation, signal, meter, renew }: LoadOptions,
): Promise<void> {
  const { structures } = maps;
  const { directory, manifest, digests } = generation;
  const written = new ContentChecksum();
  await structures.createEmpty(archived);
  for (const file of archived.files) {
    const expected = { nonce: manifest.generation.nonce, map: archived.name, ...file };
    for await (using stored of readMapFile(join(directory, file.path), expected, digests)) {
      signal.throwIfAborted();
      // Convert the values too, because structures without keys look up items by their serialized bytes.
      const items = renew ? Array.from(stored, ({ key, value }) => ({ key: renew(key), value: renew(value) })) : stored;
      written.add(items);
      await structures.append(archived, items);
      meter.add({ entries: stored.length, bytes: stored.bytes });
    }
  }
  const actual = await readBackWhenReplicated(structures, archived, written.entries);
  if (actual instanceof ContentChecksum ? String(actual) === String(written) : actual.entries === written.entries)
    return;
  const { kind, name, entries } = archived;
  const observed = `${kind} ${name} has ${actual.entries} entries after ${entries} archived entries were written`;
  const settings = structureSettings(await maps.configs(), archived);
  const tooSmall = actual.entries < entries ? neededSetting(archived, settings) : undefined;
  if (tooSmall !== undefined) throw new ArchiveRefusedError("TooSmall", observed, `it needs ${tooSmall}`);
  const mayExpire = kind === "ringbuffer" && actual.entries < entries && settings["time-to-live-seconds"] !== "0";
  if (mayExpire && (await structures.ringbufferWrites(name)) === entries) return;
  throw new ArchiveRefusedError("NotAllWritten", observed, "prevent clients from connecting, and repeat the restore");
}

type Settings = StructureConfig["settings"];

/**
 * Returns the setting that keeps the data structure from holding all archived entries, with the value that it needs.
 */
function neededSetting({ kind, entries }: ArchivedStructure, settings: Settings): string | undefined {
  if (kind === "multimap")
    return settings["value-collection-type"] === "SET" ? "value-collection-type: LIST" : undefined;
  const limit = kind === "ringbuffer" ? "capacity" : "max-size";
  return Number(settings[limit]) < entries ? `${limit}: ${entries} or more` : undefined;
}

const replicationTimeoutMillis = 30_000;
const pollMillis = 250;

/**
 * Reads the structure back. A replicated map is polled until it is complete, because the engine responds to a put
 * before all members have the entry.
 */
async function readBackWhenReplicated(
  structures: ClusterMaps["structures"],
  structure: NamedStructure,
  entries: number,
): Promise<ReadBack> {
  const deadline = performance.now() + (structure.kind === "replicated map" ? replicationTimeoutMillis : 0);
  for (;;) {
    const actual = await readBack(structures, structure);
    if (actual.entries >= entries || performance.now() > deadline) return actual;
    await pause(pollMillis);
  }
}

type ReadBack = ContentChecksum | { readonly entries: number };

/**
 * Only counts the entries of a structure that cannot be read in batches. The members' metrics do not yet show the heap
 * that the restore has just filled, and a verification must not be what exhausts it.
 */
async function readBack(structures: ClusterMaps["structures"], structure: NamedStructure): Promise<ReadBack> {
  const actual = new ContentChecksum();
  try {
    for await (using batch of structures.read(structure, refuseLargeReads)) actual.add(batch);
    return actual;
  } catch (error) {
    if (!(error instanceof ReadTooLargeError || error instanceof ReaderOvertakenError)) throw error;
    return { entries: await structures.size(structure) };
  }
}
