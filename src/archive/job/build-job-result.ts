import type { ArchiveResult } from "../../api/archive/result.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { sqlCatalog } from "../../hazelcast/sql-catalog-compatibility.ts";
import { isArchivedJournal, journaledMap } from "../format/journal-encoding.ts";
import { archivedCollections, type Manifest, totalStoredBytes } from "../format/manifest.ts";
import type { ArchiveName } from "../volume/verified-generations.ts";
import type { StartedLanes } from "../worker/lane-threads.ts";
import { maxTerminationMessageLength } from "./report-result.ts";

/** The result about a copy, with the fields that the program always reports. */
export interface ArchiveJobResult extends ArchiveResult {
  readonly savedAt: string;
  readonly quorum: number;
  readonly names: string[];
  readonly storedBytes: number;
  readonly millis: number;
}

/** Adds the lanes and their limit, unless the termination message has no room for them. */
export function withLimit(
  result: ArchiveJobResult,
  lanes: Pick<StartedLanes, "count" | "describeLimit">,
): ArchiveJobResult {
  const limitedBy = lanes.describeLimit();
  const extended = { ...result, lanes: lanes.count, ...(limitedBy !== undefined && { limitedBy }) };
  return Buffer.byteLength(JSON.stringify(extended)) <= maxTerminationMessageLength ? extended : result;
}

/**
 * Builds the result that is reported to the operator.
 * @param startedAt the value of `performance.now()` when the work began
 */
export function buildJobResult(
  { number, nonce, digest, manifest }: ArchiveName & { readonly manifest: Manifest },
  startedAt: number,
): ArchiveJobResult {
  const catalog = archivedCollections(manifest).find(({ name }) => name === sqlCatalog);
  const heaps = leastJournalHeaps(manifest);
  const journalHeapBytes = heaps.reduce((sum, { bytes }) => sum + bytes, 0);
  const ownConfig = createConfigLookup(manifest.runTime?.configs ?? []);
  const journals = truncateToBytes(
    heaps.filter(({ name, bytes }) => bytes >= 2 ** 20 && !ownConfig("map", name)),
    journalListBytes,
  );
  const nameBytes = listBytes - (journals.length > 0 ? Buffer.byteLength(JSON.stringify({ journals })) : 0);
  const data = { ...manifest, maps: manifest.maps.filter((map) => !isArchivedJournal(map)) };
  return {
    ...{ generation: number, nonce, digest },
    clusterId: manifest.cluster.id,
    version: manifest.engine.version,
    entries: manifestTotal(data, "entries"),
    bytes: manifestTotal(data, "bytes"),
    ...(journalHeapBytes > 0 && { journalHeapBytes }),
    ...(journals.length > 0 && { journals }),
    jobs: manifest.jobs.length,
    ...(manifest.live && { jobsLeftOut: manifest.notArchived.filter(({ kind }) => kind === "job").length }),
    savedAt: manifest.createdAt,
    ...(manifest.live && { since: manifest.live.since }),
    quorum: Math.max(0, ...manifest.jobs.map((job) => job.quorum)),
    names: truncateToBytes(
      manifest.jobs.map(({ id, name = id }) => name),
      nameBytes,
    ),
    ...(catalog && { sqlObjects: catalog.entries }),
    ...(manifest.encryptedWith !== undefined && { encryptedWith: manifest.encryptedWith }),
    storedBytes: totalStoredBytes(manifest),
    millis: Math.round(performance.now() - startedAt),
  };
}

const listBytes = 2_000;
const journalListBytes = 300;

/** The objects of an event and its key take at least this much more than the archive's framing. */
const heapBytesPerEvent = 35;

/**
 * An archive has a value up to twice, as the new value of one event and as the old value of the next. In the heap, the
 * two events share it, and the last event of a key shares its value with the map.
 */
function leastJournalHeaps(manifest: Manifest) {
  const collections = archivedCollections(manifest);
  const heaps = manifest.maps.filter(isArchivedJournal).map((journal) => {
    const inMap = collections
      .filter(({ name }) => name === journaledMap(journal))
      .reduce((sum, { bytes }) => sum + bytes, 0);
    const bytes = Math.round(Math.max(0, journal.bytes - inMap) / 2) + journal.entries * heapBytesPerEvent;
    return { name: journaledMap(journal), events: journal.entries, bytes };
  });
  return heaps.sort((a, b) => b.bytes - a.bytes);
}

/** Returns as many leading items as fit into `bytes`, which defaults to half of a termination message. */
export function truncateToBytes<Item>(items: readonly Item[], bytes = listBytes): Item[] {
  let bytesLeft = bytes;
  return items.filter((item) => {
    bytesLeft -= Buffer.byteLength(JSON.stringify(item)) + 1;
    return bytesLeft >= 0;
  });
}

/**
 * Shortens a list to the space that the job names leave in the termination message. If items are cut, a final item says
 * how many.
 */
export function shortList(items: readonly string[], bytes = 600): string[] {
  const shown = truncateToBytes(items, bytes);
  return shown.length < items.length ? [...shown, `and ${items.length - shown.length} more`] : shown;
}

/** Sums a count over all maps and data structures. */
function manifestTotal(manifest: Manifest, count: "entries" | "bytes"): number {
  return archivedCollections(manifest).reduce((all, each) => all + each[count], 0);
}
