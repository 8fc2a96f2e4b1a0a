import { hasMapStore, type MapStores } from "../api/map-stores.ts";
import { withPlatformDates } from "../engine/java-dates.ts";
import { engineLine, isPlatform } from "../engine/server-version.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "./cluster.ts";
import { executionRecordsMap, recordsMap } from "./contents.ts";
import { loadSnapshots, snapshotsToExport, summaryOf } from "./exported-snapshots.ts";
import type { VerifiedGeneration } from "./keep-generation.ts";
import { type LoadOptions, loadMap } from "./load-map.ts";
import { loadStructure } from "./load-structure.ts";
import { type ArchivedMap, expiringKind, type Manifest, type MapKind } from "./manifest.ts";
import { Meter, type OnProgress } from "./progress.ts";
import { ArchiveRefusedError } from "./refusal.ts";
import { refuseJobs, refuseOtherJobs, takenOver } from "./restored-jobs.ts";
import { isStored } from "./stored-structures.ts";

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
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

export interface Restored {
  /** Jobs whose state waits for them, where they are restored as snapshots. */
  readonly exportedSnapshots?: number;
  /** The same: names of the others, which begin anew. Absent: there are none. */
  readonly withoutState?: readonly string[];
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
  { streams, mostQuorum, jobs, mapStores, signal, onProgress }: Omit<RestoreRequest, "cluster">,
  generation: VerifiedGeneration,
): Promise<Restored> {
  const { manifest } = generation;
  const engineVersion = await refuseOtherCluster(cluster, manifest, jobs);
  await refuseNewStores(cluster, manifest, mapStores);
  const exported = jobs && (await snapshotsToExport(generation));
  const others = exported ? manifest.maps.filter(({ kind }) => kind === "user" || kind === "sql") : manifest.maps;
  const loaded = [...others, ...(manifest.structures ?? []), ...(exported ?? []).map(({ map }) => map)];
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
  await loadOthers(cluster, others, options);
  if (exported) {
    await loadSnapshots(cluster.maps, exported, options);
    // One that was submitted meanwhile has begun without its state, or with half of it.
    await refuseJobs(cluster);
  }
  options.meter.end();
  return exported ? summaryOf(exported, manifest) : {};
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
  mapStores: MapStores,
): Promise<void> {
  const stored: { readonly name: string }[] = manifest.maps.filter(
    ({ name, kind, entries }) => kind === "user" && entries > 0 && hasMapStore(mapStores, name),
  );
  for (const { kind, name } of manifest.structures ?? []) {
    if (kind !== expiringKind && (await isStored(structures, { kind, name }))) stored.push({ name });
  }
  if (stored.length === 0) return;
  const names = stored.map(({ name }) => name).join(", ");
  const observed = `${names} had no MapStore when it was archived, and has one now: its entries would be written into it`;
  const remedy =
    "set spec.suspend: true, take the map-store out of spec.config, set suspend: false; add it again when the map is empty";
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

/** Users' maps first: they are large, and no job needs to be looked at while they are written. */
const order: readonly MapKind[] = ["user", "resources", "snapshot", "results", "sql"];

async function loadOthers(cluster: OpenCluster, maps: readonly ArchivedMap[], options: LoadOptions): Promise<void> {
  const { structures = [] } = options.generation.manifest;
  for (const structure of structures) {
    const { kind } = structure;
    // With their map.
    if (kind !== expiringKind) await loadStructure(cluster.maps, { ...structure, kind }, options);
  }
  for (const kind of order) {
    for (const map of maps.filter((each) => each.kind === kind)) await loadMap(cluster.maps, map, options);
  }
}
