import { matchesAny } from "../api/map-name.ts";
import { hasMapStore, type MapStores } from "../api/map-stores.ts";
import { structures } from "../api/structures.ts";
import type { JobId } from "../engine/job-id.ts";
import { type DistributedObject, isStructureKind, type NamedStructure } from "../engine/maps.ts";
import type { DeclaredNames } from "../hazelcast/structure-config.ts";
import type { MapKind } from "./manifest.ts";

export const recordsMap = "__jet.records";
export const executionRecordsMap = "__jet.executionRecords";
/** Of jobs that have ended, by their ids. */
export const resultsMap = "__jet.results";

/** The two maps that hold a job's snapshots in turn. */
export function snapshotMap(id: JobId, index: number): string {
  return `__jet.snapshot.${id}.${index}`;
}

/** Classes, jars and files that the job was submitted with. */
function resourcesMap(id: JobId): string {
  return `__jet.resources.${id}`;
}

const exportedPrefix = "__jet.exportedSnapshot.";

/** State that a job begins with that is submitted with the snapshot's name. */
export function exportedSnapshotMap(snapshot: string): string {
  return `${exportedPrefix}${snapshot}`;
}

export function isExportedSnapshot(map: string): boolean {
  return map.startsWith(exportedPrefix);
}

/** Maps that go with the job. */
export function mapsOfJob(id: JobId): ChosenMap[] {
  return [
    { name: snapshotMap(id, 0), kind: "snapshot" },
    { name: snapshotMap(id, 1), kind: "snapshot" },
    { name: resourcesMap(id), kind: "resources" },
  ];
}

/**
 * Whether a restore makes the map known by name. Not so a job's own maps: the engine deletes those that it knows and whose
 * job it does not know, every few seconds. It makes them known itself when the job starts.
 */
export function isKnownByName(map: string): boolean {
  return !(map.startsWith("__jet.snapshot.") || map.startsWith("__jet.resources."));
}

/** What a user leaves out of the archive, and what cannot be in it. */
export interface Choice {
  /** Names of maps; `*` stands for any characters. The engine's own maps are never left out. */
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
  /** `map`, `queue` … */
  readonly kind: string;
  readonly reason: string;
}

export interface Contents {
  readonly maps: readonly ChosenMap[];
  readonly structures: readonly NamedStructure[];
  readonly leftOut: readonly LeftOut[];
}

/**
 * Decides what goes into the archive. A job's maps are taken by the job's id, whether the engine lists them or not: it
 * forgets the names of maps that a restore has written until their job has run again.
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

/** Undefined: of a job that has no record any more; the engine deletes it itself. */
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
