import { sqlCatalog } from "../../hazelcast/sql-catalog.ts";
import type { ArchiveName } from "../keep-generation.ts";
import { archivedIn, type Manifest, storedBytesOf } from "../manifest.ts";

/** The operator reads this as the pod's last words: at most 4 kB, so no list of jobs or maps is in it. */
export interface Saved {
  readonly generation: number;
  readonly nonce: string;
  readonly digest: string;
  readonly clusterId: string;
  readonly version: string;
  readonly entries: number;
  readonly bytes: number;
  readonly jobs: number;
  /** Of a cluster that ran: jobs that are not in it. The manifest names them, with the reasons. */
  readonly jobsLeftOut?: number;
  /** ISO 8601. */
  readonly savedAt: string;
  /** Of a cluster that ran: when the copy began. */
  readonly since?: string;
  /** Members that one of the jobs needs at most. */
  readonly quorum: number;
  /** Of the jobs, or the ids of those without one; as many as there is room for. */
  readonly names: readonly string[];
  /** Of a restored one: the jobs that ran or the others, whichever are fewer; neither where there are too many of both. */
  readonly ran?: readonly string[];
  readonly rested?: readonly string[];
  /** Of a restore into another line of the engine: jobs whose state waits for them. The cluster has the names (`EngineJobs.exportedSnapshots`). */
  readonly exportedSnapshots?: number;
  /** The same: the jobs that have none, as many as there is room for. */
  readonly withoutState?: readonly string[];
  /** The number of objects in the SQL catalog. Absent if there are none. */
  readonly sqlObjects?: number;
  /** What a stop did not save, or what a restore skipped, as `kind/name`. See `shortList`. */
  readonly dropped?: readonly string[];
  /** Of the files on the volume. */
  readonly storedBytes: number;
  /** Of a save: the same of each older archive that `keep` leaves beside it, newest first. */
  readonly olderStoredBytes?: readonly number[];
  /** From the first entry that was copied, or restored, until all was done. */
  readonly millis: number;
}

/** What the operator is told of an archive. @param began when the work on it began, by `performance.now()` */
export function resultOf(
  { number, nonce, digest, manifest }: ArchiveName & { readonly manifest: Manifest },
  began: number,
): Saved {
  const catalog = archivedIn(manifest).find(({ name }) => name === sqlCatalog);
  return {
    ...{ generation: number, nonce, digest },
    clusterId: manifest.cluster.id,
    version: manifest.engine.version,
    entries: totalOf(manifest, "entries"),
    bytes: totalOf(manifest, "bytes"),
    jobs: manifest.jobs.length,
    ...(manifest.live && { jobsLeftOut: manifest.notArchived.filter(({ kind }) => kind === "job").length }),
    savedAt: manifest.createdAt,
    ...(manifest.live && { since: manifest.live.since }),
    quorum: Math.max(0, ...manifest.jobs.map((job) => job.quorum)),
    names: fitting(manifest.jobs.map(({ id, name = id }) => name)),
    ...(catalog && { sqlObjects: catalog.entries }),
    storedBytes: storedBytesOf(manifest),
    millis: Math.round(performance.now() - began),
  };
}

/** The first of them, as many as half of a pod's last words hold. */
export function fitting(names: readonly string[], bytes = 2_000): string[] {
  let left = bytes;
  return names.filter((name) => {
    left -= Buffer.byteLength(JSON.stringify(name)) + 1;
    return left >= 0;
  });
}

/** Shortens a list to what the termination message has room for beside the jobs. A last entry counts what was cut. */
export function shortList(items: readonly string[]): string[] {
  const shown = fitting(items, 600);
  return shown.length < items.length ? [...shown, `and ${items.length - shown.length} more`] : shown;
}

/** Of all maps and structures. */
export function totalOf(manifest: Manifest, count: "entries" | "bytes"): number {
  return archivedIn(manifest).reduce((all, each) => all + each[count], 0);
}
