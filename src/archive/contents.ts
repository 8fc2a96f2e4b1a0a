/** Names the engine's internal maps, and selects the maps and data structures that go into an archive. */

import { matchesAny } from "../api/map-name.ts";
import { hasMapStore, type MapStores } from "../api/map-stores.ts";
import { structures } from "../api/structures.ts";
import type { JobId } from "../engine/job-id.ts";
import { type DistributedObject, isStructureKind, type NamedStructure } from "../engine/maps.ts";
import type { DeclaredNames } from "../hazelcast/structure-config.ts";
import type { MapKind } from "./manifest.ts";

export const recordsMap = "__jet.records";
export const executionRecordsMap = "__jet.executionRecords";
/** Holds the results of ended jobs, keyed by job ID. */
export const resultsMap = "__jet.results";

/** Returns the name of one of the two maps between which a job's snapshots alternate. */
export function snapshotMap(id: JobId, index: number): string {
  return `__jet.snapshot.${id}.${index}`;
}

/** Returns the name of the map with the classes, JARs and files that the job was submitted with. */
function resourcesMap(id: JobId): string {
  return `__jet.resources.${id}`;
}

const exportedPrefix = "__jet.exportedSnapshot.";

/**
 * Returns the name of an exported snapshot's map. A job that is submitted with the snapshot's name starts from this
 * state.
 */
export function exportedSnapshotMap(snapshot: string): string {
  return `${exportedPrefix}${snapshot}`;
}

export function isExportedSnapshot(map: string): boolean {
  return map.startsWith(exportedPrefix);
}

/** Returns the maps that belong to a job. */
export function mapsOfJob(id: JobId): ChosenMap[] {
  return [
    { name: snapshotMap(id, 0), kind: "snapshot" },
    { name: snapshotMap(id, 1), kind: "snapshot" },
    { name: resourcesMap(id), kind: "resources" },
  ];
}

/**
 * Whether a restore creates a proxy for the map, which registers its name with the members. A job's own maps get none,
 * because every few seconds the engine deletes registered maps whose job it does not know. The engine registers them
 * itself when the job starts.
 */
export function isKnownByName(map: string): boolean {
  return !(map.startsWith("__jet.snapshot.") || map.startsWith("__jet.resources."));
}

/** The settings that determine which maps and configurations are archived. */
export interface Choice {
  /** Map name patterns, in which `*` matches any characters. The engine's internal maps are never excluded. */
  readonly exclude: readonly string[];
  readonly mapStores: MapStores;
  /** Maps to archive although they have a `map-store`. */
  readonly include?: readonly string[];
  /** Configurations with other names were added by clients. Without this list, no configuration is saved. */
  readonly declared?: DeclaredNames | undefined;
}

export interface ChosenMap {
  readonly name: string;
  readonly kind: MapKind;
}

export interface LeftOut {
  readonly name: string;
  /** The kind of object, such as `map` or `queue`. */
  readonly kind: string;
  readonly reason: string;
}

export interface Contents {
  readonly maps: readonly ChosenMap[];
  readonly structures: readonly NamedStructure[];
  readonly leftOut: readonly LeftOut[];
}

/**
 * Selects what goes into the archive. A job's maps are selected by job ID even if the engine does not list them,
 * because it does not list restored maps until their job has run again.
 */
export function contentsOf(objects: readonly DistributedObject[], jobs: readonly JobId[], choice: Choice): Contents {
  const maps: ChosenMap[] = [
    { name: executionRecordsMap, kind: "executionRecords" },
    { name: recordsMap, kind: "records" },
    ...jobs.flatMap(mapsOfJob),
  ];
  const held: NamedStructure[] = [];
  const leftOut: LeftOut[] = [];
  const taken = new Set(maps.map(({ name }) => name));
  for (const { service, name } of objects) {
    const { kind, archived } = structures[service] ?? {};
    if (kind === undefined) continue;
    if (kind !== "map") {
      if (archived && isStructureKind(kind)) held.push({ kind, name });
      else leftOut.push({ name, kind, reason: "the engine lets no client read it as it is" });
    } else if (!taken.has(name)) {
      const as = mapKindOf(name);
      const reason = as === "user" ? reasonAgainst(name, choice) : undefined;
      if (reason) leftOut.push({ name, kind, reason });
      else if (as) maps.push({ name, kind: as });
    }
  }
  return { maps, structures: held, leftOut };
}

/** Returns undefined for a map of a job that no longer has a record. The engine deletes such maps itself. */
function mapKindOf(name: string): MapKind | undefined {
  if (!isKnownByName(name)) return undefined;
  if (name.startsWith("__sql.")) return "sql";
  if (isExportedSnapshot(name)) return "snapshot";
  return name.startsWith("__jet.") ? "results" : "user";
}

export const excludedByUser = "left out by losslessRestart.archive.maps.exclude";

function reasonAgainst(name: string, { exclude, include = [], mapStores }: Choice): string | undefined {
  if (matchesAny(exclude, name)) return excludedByUser;
  if (hasMapStore(mapStores, name) && !matchesAny(include, name)) {
    return "it has a map-store and is not listed in losslessRestart.archive.maps.include";
  }
  return undefined;
}
