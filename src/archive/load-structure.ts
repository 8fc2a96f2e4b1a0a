import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { ClusterMaps, NamedStructure } from "../engine/maps.ts";
import { lookupIn, type StructureConfig, sectionOf } from "../hazelcast/structure-config.ts";
import { readMapFile } from "./block-reader.ts";
import { ContentSum } from "./content-sum.ts";
import type { LoadOptions } from "./load-map.ts";
import type { ArchivedStructure } from "./manifest.ts";
import { ArchiveRefusedError } from "./refusal.ts";

/**
 * Recreates one data structure and verifies its content. Leftovers of an earlier restore are cleared first, so
 * repeating the restore does not duplicate items.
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
  const written = new ContentSum();
  await structures.makeEmpty(archived);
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
  const there = await contentOnceThere(structures, archived, written.entries);
  if (String(there) === String(written)) return;
  const { kind, name, entries } = archived;
  const observed = `${kind} ${name} has ${there.entries} entries after ${entries} archived ones were written`;
  const settings = await settingsOf(maps, archived);
  const tooSmall = there.entries < entries ? neededSetting(archived, settings) : undefined;
  if (tooSmall !== undefined) throw new ArchiveRefusedError("TooSmall", observed, `it needs ${tooSmall}`);
  const mayExpire = kind === "ringbuffer" && there.entries < entries && settings["time-to-live-seconds"] !== "0";
  if (mayExpire && (await structures.ringbufferWrites(name)) === entries) return;
  throw new ArchiveRefusedError("NotAllWritten", observed, "keep clients out, and repeat the restore");
}

type Settings = StructureConfig["settings"];

async function settingsOf(maps: ClusterMaps, { kind, name }: NamedStructure): Promise<Settings> {
  // The ringbuffer of a reliable topic uses the configuration with the topic's name.
  return lookupIn(await maps.configs())(sectionOf(kind), name.replace(/^_hz_rb_/, ""))?.settings ?? {};
}

/** Returns the setting that keeps the data structure from holding all archived entries, with the value that it needs. */
function neededSetting({ kind, entries }: ArchivedStructure, settings: Settings): string | undefined {
  if (kind === "multimap")
    return settings["value-collection-type"] === "SET" ? "value-collection-type: LIST" : undefined;
  const limit = kind === "ringbuffer" ? "capacity" : "max-size";
  return Number(settings[limit]) < entries ? `${limit}: ${entries} or more` : undefined;
}

const replicationMillis = 30_000;
const lookMillis = 250;

/**
 * Reads the structure back. A replicated map is polled until it is complete, because the engine responds to a put
 * before all members have the entry.
 */
async function contentOnceThere(
  structures: ClusterMaps["structures"],
  structure: NamedStructure,
  entries: number,
): Promise<ContentSum> {
  const until = performance.now() + (structure.kind === "replicated map" ? replicationMillis : 0);
  for (;;) {
    const there = new ContentSum();
    for await (using batch of structures.read(structure)) there.add(batch);
    if (there.entries >= entries || performance.now() > until) return there;
    await pause(lookMillis);
  }
}
