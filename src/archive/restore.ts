import { matchesAny } from "../api/map-name.ts";
import { hasMapStore, type MapStores } from "../api/map-stores.ts";
import { withPlatformDates } from "../engine/java-dates.ts";
import { engineLine, isPlatform } from "../engine/server-version.ts";
import { isCatalogCompatible, sqlCatalog } from "../hazelcast/sql-catalog.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "./cluster.ts";
import { executionRecordsMap, recordsMap } from "./contents.ts";
import { loadSnapshots, snapshotsToExport, summaryOf } from "./exported-snapshots.ts";
import type { VerifiedGeneration } from "./keep-generation.ts";
import { type LoadOptions, loadMap } from "./load-map.ts";
import { loadStructure } from "./load-structure.ts";
import { type ArchivedMap, type ArchivedStructure, expiringKind, type Manifest, type MapKind } from "./manifest.ts";
import { Meter, type OnProgress } from "./progress.ts";
import { ArchiveRefusedError } from "./refusal.ts";
import { refuseJobs, refuseOtherJobs, takenOver } from "./restored-jobs.ts";
import { type AddedIndexes, restoreConfigs, restoreIndexes } from "./run-time-config.ts";
import { isStored } from "./stored-structures.ts";
import { refuseUnrestorable, tryToRestore, type Unrestorable } from "./unrestorable.ts";

const lostCatalog = `SQL catalog/${sqlCatalog}`;

/** Undefined: as their records, which only the same line of the engine can read. */
export type RestoredAs = "AsSnapshots" | undefined;

export interface RestoreRequest {
  readonly cluster: ClusterAccess;
  /** Files that are read at once. */
  readonly streams: number;
  /**
   * Protected jobs that need more members than so many shall need no more: their archived quorum is lowered. Only where a
   * person has accepted it, in a cluster that is whole: it is what protects against two halves running the same job.
   */
  readonly mostQuorum?: number;
  /** What becomes of the jobs. */
  readonly jobs?: RestoredAs;
  readonly mapStores: MapStores;
  /** Maps to restore although they have a `map-store`. */
  readonly include?: readonly string[];
  /** `Skip`: the user has accepted a start without the data structures that the members reject. */
  readonly unrestorable?: "Fail" | "Skip";
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

export interface Restored {
  /** Jobs whose state waits for them, where they are restored as snapshots. */
  readonly exportedSnapshots?: number;
  /** The same: names of the others, which begin anew. Absent: there are none. */
  readonly withoutState?: readonly string[];
  /** What is in the archive but was not restored, as `kind/name`. */
  readonly skipped?: readonly string[];
}

/**
 * Writes an archive into a cluster that has no jobs, or only those of this archive, all still suspended: it may be repeated
 * after a failure at any point, also with other members. Starts no job: the caller resumes those that ran, after this has
 * resolved and not before. The order is the only safe one; docs/decisions/0065-restore-order.md says why.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function restoreCluster(request: RestoreRequest, generation: VerifiedGeneration): Promise<Restored> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await restoreInto(cluster, request, generation);
}

/** The same, into a cluster that is open. */
export async function restoreInto(
  cluster: OpenCluster,
  request: Omit<RestoreRequest, "cluster">,
  generation: VerifiedGeneration,
): Promise<Restored> {
  const { streams, mostQuorum, jobs, signal, onProgress } = request;
  const { manifest } = generation;
  const engineVersion = await refuseOtherCluster(cluster, manifest, jobs);
  if (manifest.runTime) await restoreConfigs(cluster.maps, manifest.runTime);
  await refuseNewStores(cluster, manifest, request);
  const exported = jobs && (await snapshotsToExport(generation));
  const data = dataToRestore(manifest, engineVersion, jobs);
  const loaded = [...data.maps, ...data.structures, ...(exported ?? []).map(({ map }) => map)];
  const total = loaded.reduce((sum, { entries }) => sum + entries, 0);
  const renew = isPlatform(engineVersion) && !isPlatform(manifest.engine.version) ? withPlatformDates : undefined;
  const meter = new Meter("restoring", total, onProgress);
  const options = { generation, streams, mostQuorum, renew, signal, meter };
  await (exported ? refuseJobs(cluster) : refuseOtherJobs(cluster, options));
  // Before any value that needs them, in whichever map.
  for (const schema of manifest.schemas) await cluster.maps.addSchema(schema);
  if (!exported) {
    await loadRecords(cluster, options);
    await takenOver(
      cluster,
      manifest.jobs.map(({ id }) => id),
    );
  }
  // The user's data comes first because it is large, and no job needs to be checked while it is written.
  const { failed, withoutIndexes } = await loadUserData(cluster, data, options);
  if (request.unrestorable !== "Skip") refuseUnrestorable(failed);
  await loadEngineMaps(cluster, data, options);
  if (exported) {
    await loadSnapshots(cluster.maps, exported, options);
    // One that was submitted meanwhile has begun without its state, or with half of it.
    await refuseJobs(cluster);
  }
  options.meter.end();
  const skipped = [
    ...failed.map(({ kind, name }) => `${kind}/${name}`),
    ...withoutIndexes.map((name) => `indexes/${name}`),
    ...(data.lacksCatalog ? [lostCatalog] : []),
  ];
  return { ...(exported && summaryOf(exported, manifest)), ...(skipped.length > 0 && { skipped }) };
}

/** @returns the version that the cluster runs. @throws ArchiveRefusedError */
async function refuseOtherCluster({ maps }: OpenCluster, manifest: Manifest, jobs: RestoredAs): Promise<string> {
  const { clusterId, state, engineVersion } = await maps.look();
  if (state !== "ACTIVE") {
    throw new ArchiveRefusedError("ClusterState", `the cluster is ${state}, not ACTIVE`, "set it ACTIVE");
  }
  if (clusterId === manifest.cluster.id) {
    const remedy = "resume its jobs: their state is newer than the archive or the same";
    throw new ArchiveRefusedError("SameCluster", "this is the cluster that the archive was made of", remedy);
  }
  const { version, line } = manifest.engine;
  const observed = `the cluster runs ${engineVersion}, and the archive is of ${version}`;
  if (jobs === undefined && engineLine(engineVersion) !== line) {
    throw new ArchiveRefusedError("EngineVersion", observed, `start it with a version ${line}`);
  }
  if (isPlatform(version) && !isPlatform(engineVersion)) {
    throw new ArchiveRefusedError("EngineVersion", `${observed}, which 4.x cannot read`, "start it with a version 5.x");
  }
  return engineVersion;
}

/** Entries that were in memory alone would be written into the store, over what it has by now. @throws ArchiveRefusedError */
async function refuseNewStores(
  { maps: { structures } }: OpenCluster,
  manifest: Manifest,
  { mapStores, include = [] }: Pick<RestoreRequest, "mapStores" | "include">,
): Promise<void> {
  const stored: { readonly name: string }[] = manifest.maps.filter(
    ({ name, kind, entries }) =>
      kind === "user" && entries > 0 && hasMapStore(mapStores, name) && !matchesAny(include, name),
  );
  for (const { kind, name } of manifest.structures ?? []) {
    if (kind !== expiringKind && (await isStored(structures, { kind, name }))) stored.push({ name });
  }
  if (stored.length === 0) return;
  const names = stored.map(({ name }) => name).join(", ");
  const observed = `${names} has a store now, into which the restore would write the archived entries`;
  const remedy =
    "remove the store from spec.config, or list the map in spec.losslessRestart.archive.maps.include to allow the writes";
  throw new ArchiveRefusedError("MapStoreAdded", observed, remedy);
}

/**
 * Execution records first: a job whose record is there without one starts from nothing. Both before any snapshot: the
 * engine deletes the snapshots of jobs without a record.
 */
async function loadRecords(cluster: OpenCluster, options: LoadOptions): Promise<void> {
  for (const name of [executionRecordsMap, recordsMap]) {
    const map = options.generation.manifest.maps.find((each) => each.name === name);
    if (map) await loadMap(cluster.maps, map, options);
  }
}

/** Restores the user's data structures and maps. One that the members reject does not keep the others from being restored. */
async function loadUserData({ maps }: OpenCluster, data: Data, options: LoadOptions) {
  const indexes = Map.groupBy(options.generation.manifest.runTime?.indexes ?? [], ({ map }) => map);
  const failed: (Unrestorable | undefined)[] = [];
  for (const structure of data.structures) {
    const { kind } = structure;
    // Expiring entries are restored with their map.
    if (kind === expiringKind) continue;
    failed.push(await tryToRestore(structure, () => loadStructure(maps, { ...structure, kind }, options)));
  }
  const withoutIndexes: string[] = [];
  for (const map of data.maps.filter(({ kind }) => kind === "user")) {
    const { name } = map;
    const load = (added: AddedIndexes) =>
      tryToRestore({ kind: "map", name }, async () => {
        await restoreIndexes(maps, name, added);
        await loadMap(maps, map, options);
      });
    let rejection = await load(indexes.get(name) ?? []);
    if (rejection && indexes.has(name)) {
      // No edit of the spec can remove an index that is in the archive, and an application can add it again.
      await maps.remove(name);
      rejection = await load([]);
      if (!rejection) withoutIndexes.push(name);
    }
    failed.push(rejection);
  }
  return { failed: failed.filter((each) => each !== undefined), withoutIndexes };
}

const order: readonly MapKind[] = ["resources", "snapshot", "results", "sql"];

async function loadEngineMaps(cluster: OpenCluster, { maps }: Data, options: LoadOptions): Promise<void> {
  for (const kind of order) {
    for (const map of maps.filter((each) => each.kind === kind)) await loadMap(cluster.maps, map, options);
  }
}

interface Data {
  readonly maps: readonly ArchivedMap[];
  readonly structures: readonly ArchivedStructure[];
  /** Whether the archive has an SQL catalog that this version of Hazelcast cannot use. */
  readonly lacksCatalog: boolean;
}

/** Another minor version gets only the user's data, and the SQL catalog if it is known to read it. */
function dataToRestore({ maps, structures = [], engine }: Manifest, engineVersion: string, jobs: RestoredAs): Data {
  if (!jobs) return { maps, structures, lacksCatalog: false };
  const keepsCatalog = isCatalogCompatible(engine.version, engineVersion);
  const isKept = ({ name }: { readonly name: string }) => keepsCatalog || !name.startsWith("__sql.");
  return {
    maps: maps.filter(({ kind }) => kind === "user" || kind === "sql").filter(isKept),
    structures: structures.filter(isKept),
    lacksCatalog: ![...maps, ...structures].every(isKept),
  };
}
