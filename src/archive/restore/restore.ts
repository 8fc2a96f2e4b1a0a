import { hasMapStore, type MapStores } from "../../api/jetcluster/maps/detect-map-stores.ts";
import { matchesAnyPattern } from "../../api/jetcluster/maps/match-name-patterns.ts";
import { jobStampsMap } from "../../engine/deploy/job-stamps.ts";
import { withPlatformDates } from "../../engine/maps/convert-4x-dates-to-5x.ts";
import { engineMinorVersion, isPlatform } from "../../engine/server-version.ts";
import { isCatalogCompatible, sqlCatalog } from "../../hazelcast/sql-catalog-compatibility.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "../cluster/connection.ts";
import { restoreConfigs } from "../cluster/copy-runtime-config.ts";
import { hasExternalStore } from "../cluster/has-external-store.ts";
import { type OnProgress, ProgressMeter } from "../cluster/progress-meter.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { executionRecordsMap, recordsMap } from "../cluster/select-archive-contents.ts";
import { totalsOf } from "../cluster/time-left.ts";
import {
  type ArchivedMap,
  type ArchivedStructure,
  archivedCollections,
  expiringKind,
  type Manifest,
  type MapKind,
} from "../format/manifest.ts";
import type { VerifiedGeneration } from "../volume/verified-generations.ts";
import type { Lanes } from "../worker/lanes.ts";
import { requireNoJobs, requireOnlyArchivedJobs, waitForRestoredJobs } from "./check-target-cluster-jobs.ts";
import { requireAllRestored } from "./detect-unrestorable-data.ts";
import { loadSnapshots, snapshotsToExport, summarizeExportedSnapshots } from "./jobs-as-exported-snapshots.ts";
import { loadJournals } from "./load-event-journals.ts";
import { loadMap } from "./load-map.ts";
import type { LoadOptions } from "./load-options.ts";
import { loadSideBySide, shareOf } from "./load-side-by-side.ts";
import { loadUserData } from "./load-user-data.ts";

const skippedCatalogName = `SQL catalog/${sqlCatalog}`;

export interface RestoreRequest {
  readonly cluster: ClusterAccess;
  /** The number of files that are read concurrently. */
  readonly streams: number;
  /** Defaults to the main thread alone. */
  readonly lanes?: Lanes;
  /**
   * Lowers the archived quorum of protected jobs to at most this many members. Set it only with the user's acceptance
   * and for a cluster that is not split, because the quorum prevents both sides of a split from running the same job.
   */
  readonly mostQuorum?: number | undefined;
  /** The size of the cluster, of which the quorum of protected jobs becomes a majority. By default, all members are present. */
  readonly size?: number | undefined;
  /**
   * Restores the state of the jobs as exported snapshots, from which the user resubmits them. Otherwise their records are
   * restored, which only the same minor version of the engine can read.
   */
  readonly asSnapshots?: boolean | undefined;
  readonly mapStores: MapStores;
  /** Maps to restore although they have a `map-store`. */
  readonly include?: readonly string[];
  /** The user has accepted a start without the data structures that the members reject. */
  readonly skipsUnrestorable?: boolean | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

export interface Restored {
  /** When jobs are restored as snapshots, the number of jobs whose state was exported. */
  readonly exportedSnapshots?: number;
  /**
   * When jobs are restored as snapshots, the names of the jobs that must start without state. Absent if there are none.
   */
  readonly withoutState?: readonly string[];
  /** What is in the archive but was not restored, as `kind/name`. */
  readonly skipped?: readonly string[];
}

/**
 * Restores an archive into a cluster that has no jobs, or only suspended jobs from this archive. It can be repeated
 * after a failure at any point, even with different members. It starts no jobs: the caller resumes those that were
 * running, and only after the promise has resolved. The order of the steps is the only safe one, as
 * docs/design/stop-and-start.md#restore-order explains.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function restoreCluster(request: RestoreRequest, generation: VerifiedGeneration): Promise<Restored> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await restoreInto(cluster, request, generation);
}

/** Like `restoreCluster`, with an existing connection. */
export async function restoreInto(
  cluster: OpenCluster,
  request: Omit<RestoreRequest, "cluster">,
  generation: VerifiedGeneration,
): Promise<Restored> {
  const { streams, lanes, mostQuorum, asSnapshots, signal, onProgress } = request;
  const { manifest } = generation;
  const engineVersion = await checkTargetCluster(cluster, manifest, request);
  if (manifest.runTime) await restoreConfigs(cluster.maps, manifest.runTime);
  await rejectNewStores(cluster, manifest, request);
  const exported = asSnapshots ? await snapshotsToExport(generation) : undefined;
  const data = dataToRestore(manifest, engineVersion, request);
  const loaded = [...data.maps, ...data.structures, ...(exported ?? []).map(({ map }) => map)];
  // Expiring entries are restored with their map.
  const totals = { ...totalsOf(loaded), structures: loaded.filter(({ kind }) => kind !== expiringKind).length };
  const renew = isPlatform(engineVersion) && !isPlatform(manifest.engine.version) ? withPlatformDates : undefined;
  const meter = new ProgressMeter("restoring", totals, onProgress);
  const target = { members: request.size ?? cluster.access.members.length, mostQuorum };
  const hasStore = (map: string) => hasMapStore(request.mapStores, map);
  const options = { generation, streams, lanes, target, renew, hasStore, signal, meter };
  await (exported ? requireNoJobs(cluster) : requireOnlyArchivedJobs(cluster, options));
  // Register the schemas before writing any value that needs them.
  for (const schema of manifest.schemas) await cluster.maps.addSchema(schema);
  if (!exported) {
    await loadRecords(cluster, options);
    await waitForRestoredJobs(
      cluster,
      manifest.jobs.map(({ id }) => id),
    );
  }
  // The user's data comes first because it is large, and no job needs to be checked while it is written.
  const { failed, skipped: incomplete } = await loadUserData(cluster.maps, data, options);
  if (!request.skipsUnrestorable) requireAllRestored(failed);
  const lostJournals = await loadJournals(cluster.maps, options);
  await loadEngineMaps(cluster, data, options);
  if (exported) {
    await loadSnapshots(cluster.maps, exported, options);
    // A job that was submitted during the restore has started with missing or partial state.
    await requireNoJobs(cluster);
  }
  options.meter.end();
  const skipped = [
    ...failed.map(({ kind, name }) => `${kind}/${name}`),
    ...incomplete,
    ...lostJournals,
    ...(data.lacksCatalog ? [skippedCatalogName] : []),
  ];
  return { ...(exported && summarizeExportedSnapshots(exported, manifest)), ...(skipped.length > 0 && { skipped }) };
}

/**
 * Checks that the cluster is ACTIVE, is not the archived cluster itself, and runs a compatible version.
 * @returns the cluster's engine version
 * @throws ArchiveRefusedError
 */
async function checkTargetCluster(
  { maps }: OpenCluster,
  manifest: Manifest,
  { asSnapshots }: Pick<RestoreRequest, "asSnapshots">,
): Promise<string> {
  const { clusterId, state, engineVersion } = await maps.readView();
  if (state !== "ACTIVE") {
    throw new ArchiveRefusedError(
      "ClusterState",
      `the cluster is ${state}, not ACTIVE`,
      "set the cluster state to ACTIVE",
    );
  }
  if (clusterId === manifest.cluster.id) {
    const remedy = "resume its jobs: their state is at least as recent as the archive";
    throw new ArchiveRefusedError("SameCluster", "the archive was created from this same cluster", remedy);
  }
  const { version, line } = manifest.engine;
  const observed = `the cluster runs ${engineVersion}, but the archive was created with ${version}`;
  if (!asSnapshots && engineMinorVersion(engineVersion) !== line) {
    throw new ArchiveRefusedError("EngineVersion", observed, `start the cluster with version ${line}`);
  }
  if (isPlatform(version) && !isPlatform(engineVersion)) {
    throw new ArchiveRefusedError(
      "EngineVersion",
      `${observed}, which 4.x cannot read`,
      "start the cluster with version 5.x",
    );
  }
  return engineVersion;
}

/**
 * Rejects maps and structures that have been given a store since the save. Restoring them would overwrite the store's
 * current content with entries that existed only in memory.
 * @throws ArchiveRefusedError
 */
async function rejectNewStores(
  { maps: { structures } }: OpenCluster,
  manifest: Manifest,
  { mapStores, include = [] }: Pick<RestoreRequest, "mapStores" | "include">,
): Promise<void> {
  const stored: { readonly name: string }[] = archivedCollections(manifest).filter(
    ({ name, kind, entries }) =>
      (kind === "user" || kind === expiringKind) &&
      entries > 0 &&
      hasMapStore(mapStores, name) &&
      !matchesAnyPattern(include, name),
  );
  for (const { kind, name } of manifest.structures ?? []) {
    if (kind !== expiringKind && (await hasExternalStore(structures, { kind, name }))) stored.push({ name });
  }
  if (stored.length === 0) return;
  const names = [...new Set(stored.map(({ name }) => name))].join(", ");
  const observed = `${names} now has a store, and the restore would write the archived entries to it`;
  const remedy =
    "remove the store from spec.config, or list the map in spec.losslessRestart.archive.maps.include to allow the writes";
  throw new ArchiveRefusedError("MapStoreAdded", observed, remedy);
}

/**
 * Writes the execution records first, because a job that has a record but no execution record starts without state.
 * Both must precede the snapshots, because the engine deletes the snapshots of jobs without a record.
 */
async function loadRecords(cluster: OpenCluster, options: LoadOptions): Promise<void> {
  for (const name of [executionRecordsMap, recordsMap]) {
    const map = options.generation.manifest.maps.find((each) => each.name === name);
    await loadMaps(cluster, map ? [map] : [], options);
  }
}

const engineMapOrder: readonly MapKind[] = ["resources", "snapshot", "results", "sql"];

async function loadEngineMaps(cluster: OpenCluster, { maps }: RestoreData, options: LoadOptions): Promise<void> {
  const byKind = Map.groupBy(maps, ({ kind }) => kind);
  for (const kind of engineMapOrder) await loadMaps(cluster, byKind.get(kind) ?? [], options);
}

async function loadMaps({ maps }: OpenCluster, chosen: readonly ArchivedMap[], options: LoadOptions): Promise<void> {
  const loads = chosen.map((map) => ({ share: shareOf(map), run: (own: LoadOptions) => loadMap(maps, map, own) }));
  await loadSideBySide(loads, options);
}

interface RestoreData {
  readonly maps: readonly ArchivedMap[];
  readonly structures: readonly ArchivedStructure[];
  /** Whether the archive has an SQL catalog that this version of Hazelcast cannot use. */
  readonly lacksCatalog: boolean;
}

/**
 * Selects the data to restore. A cluster with another minor version than the archive gets only the user's data, the
 * stamps of JetJobs, and the SQL catalog if that version is known to be able to read it.
 */
function dataToRestore(
  { maps, structures = [], engine }: Manifest,
  engineVersion: string,
  { asSnapshots }: Pick<RestoreRequest, "asSnapshots">,
): RestoreData {
  if (!asSnapshots) return { maps, structures, lacksCatalog: false };
  const keepsCatalog = isCatalogCompatible(engine.version, engineVersion);
  const isKept = ({ name }: { readonly name: string }) => keepsCatalog || !name.startsWith("__sql.");
  return {
    maps: maps.filter(({ kind, name }) => kind === "user" || kind === "sql" || name === jobStampsMap).filter(isKept),
    structures: structures.filter(isKept),
    lacksCatalog: ![...maps, ...structures].every(isKept),
  };
}
