/**
 * Replaces the events that the restore's own writes have caused with the archived ones, so that jobs continue at their
 * saved positions.
 */

import { join } from "node:path";
import { type ClusterMaps, type DistributedObject, mapService } from "../../engine/maps/client.ts";
import { EngineError } from "../../engine/protocol/errors.ts";
import { convertEvent } from "../../engine/protocol/messages/event-journals.ts";
import { inParallel } from "../async/parallel.ts";
import { mayHaveJournal } from "../cluster/find-journaled-maps.ts";
import { archivedJournal, decodeJournalParts, journalKind } from "../format/journal-encoding.ts";
import type { ArchivedMap } from "../format/manifest.ts";
import { readMapFile } from "../format/read-and-verify-map-file.ts";
import type { LoadOptions } from "./load-options.ts";
import { loadSideBySide, shareOf } from "./load-side-by-side.ts";

/**
 * Call this after the maps are restored.
 * @returns the journals that are lost and that no stop has reported, as `kind/name`
 * @throws ClusterNotWholeError, MalformedError, NoAnswerError, ArchiveError
 */
export async function loadJournals(maps: ClusterMaps, options: LoadOptions): Promise<string[]> {
  const { manifest } = options.generation;
  const leftOut = (wanted: string) =>
    manifest.notArchived.filter(({ kind }) => kind === wanted).map(({ name }) => name);
  const restored = manifest.maps.filter(({ kind }) => kind === "user").map(({ name }) => name);
  const lost = new Set(manifest.live ? leftOut(journalKind) : []);
  // A position belongs to a partition, and another count assigns the keys differently.
  const hasSamePartitions = manifest.cluster.partitionCount === maps.partitionCount;
  const byName = new Map(manifest.maps.map((map) => [map.name, map]));
  const names = await mayHaveJournal(maps, [...restored, ...leftOut("map")]);
  const journals = names.map((name) => ({ name, archived: byName.get(archivedJournal(name).name) }));
  const loads = journals.map(({ name, archived }) => ({
    // The members' executor may have a short queue, so it gets no more tasks at once than from `restartEmpty`.
    share: Math.max(1 / options.streams, shareOf(archived)),
    run: async (own: LoadOptions) =>
      archived && hasSamePartitions && isAccepted(maps, () => load(maps, { service: mapService, name }, archived, own)),
  }));
  const loaded = await loadSideBySide(loads, options);
  for (const { name, archived } of journals.filter((_, index) => !loaded[index])) {
    if (archived && archived.entries > 0) lost.add(name);
    await isAccepted(maps, async () => {
      const hasJournal = await restartEmpty(maps, { service: mapService, name }, options);
      // The backups of earlier operators have no journals, and do not say so.
      if (hasJournal && !archived && manifest.live && restored.includes(name)) lost.add(name);
    });
  }
  for (const name of leftOut("cache")) {
    await isAccepted(maps, () => restartEmpty(maps, { service: "hz:impl:cacheService", name }, options));
  }
  return [...lost].map((name) => `${journalKind}/${name}`);
}

const attempts = 3;

/** Members may lack the agent or have turned this part of it off, which must not keep the cluster from starting. */
async function isAccepted(maps: ClusterMaps, write: () => Promise<unknown>): Promise<boolean> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    try {
      await write();
      return true;
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      // This throws if a member has left, so that the whole restore is repeated.
      await maps.readView();
    }
  }
  return false;
}

async function load(maps: ClusterMaps, map: DistributedObject, archived: ArchivedMap, options: LoadOptions) {
  const { generation, signal, meter, renew } = options;
  for (const file of archived.files) {
    const expected = { nonce: generation.manifest.generation.nonce, map: archived.name, ...file };
    for await (using stored of readMapFile(join(generation.directory, file.path), expected, generation.digests)) {
      for (const part of decodeJournalParts(stored)) {
        signal.throwIfAborted();
        const events = renew ? part.events.map((event) => convertEvent(event, renew)) : part.events;
        await maps.writeJournal(map, { ...part, events });
      }
      meter.add({ entries: stored.length, bytes: stored.bytes });
    }
  }
}

/**
 * Lets an empty journal begin beyond every position that a job can have saved. The engine moves a position that is too
 * low to the oldest event, which skips nothing. It moves one that is too high to the end, at every restart of the job.
 * The agent's `JournalOverflows` class recognizes the multiple of 2^30, and does not count the jump as a loss.
 * @returns whether the structure has a journal
 */
async function restartEmpty(maps: ClusterMaps, owner: DistributedObject, { streams, signal }: LoadOptions) {
  const empty = { firstSequence: BigInt(Math.floor(Date.now() / 1_000)) << 30n, events: [], replaces: true };
  const hasJournal = await maps.writeJournal(owner, { ...empty, partition: 0 });
  if (!hasJournal) return false;
  const others = Array.from({ length: maps.partitionCount - 1 }, (_, index) => async () => {
    await maps.writeJournal(owner, { ...empty, partition: index + 1 });
  });
  await inParallel(others, streams, signal);
  return true;
}
