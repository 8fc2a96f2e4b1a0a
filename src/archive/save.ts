import { mapInBatches } from "../engine/batches.ts";
import type { JobId } from "../engine/job-id.ts";
import type { ClusterMaps, ClusterSight } from "../engine/maps.ts";
import type { ClusterState } from "../engine/rest.ts";
import { engineLine } from "../engine/server-version.ts";
import { checkUnchanged, doneAgain, restingRecords, withoutUnfinished } from "./busy-jobs.ts";
import { endClients, refuseClients } from "./clients-gone.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "./cluster.ts";
import { type Choice, type ChosenMap, contentsOf, executionRecordsMap, recordsMap } from "./contents.ts";
import { Copier } from "./copier.ts";
import type { SizedMap } from "./copy-maps.ts";
import { checkStructures, filledStructures, type SizedStructure } from "./copy-structures.ts";
import type { FileWork } from "./file-work.ts";
import type { Generation } from "./generations.ts";
import { jobIdsOf } from "./job-records.ts";
import { type ArchivedMap, type ArchivedStructure, type Manifest, versionFor } from "./manifest.ts";
import { Meter, type OnProgress } from "./progress.ts";
import { ArchiveRefusedError } from "./refusal.ts";
import { type AddedIndexes, saveRunTimeConfig } from "./run-time-config.ts";
import { type CountedMap, checkCounts } from "./saved-counts.ts";
import { type CopiedMaps, checkJobs, damagedSnapshots, lightJobs, type NotedJob, savedJobs } from "./saved-jobs.ts";

/** The options that are common to copying a quiesced cluster and a running one. */
export interface CopyRequest {
  readonly cluster: ClusterAccess;
  /** UID of the JetCluster. */
  readonly uid: string;
  readonly formedSize: number;
  readonly choice: Choice;
  /** Compresses and writes the files. */
  readonly files: FileWork;
  /** The number of partitions that are read concurrently. */
  readonly streams: number;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

export interface SaveRequest extends CopyRequest {
  /** The jobs as they were before they were suspended. */
  readonly noted: readonly NotedJob[];
  /**
   * Applies when there are stuck jobs. `Gone` fails the save if a client is still connected, because its writes might
   * not be saved.
   */
  readonly clients: "Gone" | "Any";
  /**
   * The stuck jobs, which need not be suspended (src/archive/busy-jobs.ts). A cluster with such a job cannot become
   * PASSIVE, so it is saved in NO_MIGRATION.
   */
  readonly busy: readonly JobId[];
  /** `Whole` fails the save if one job's snapshot is damaged. `Any` saves the rest. */
  readonly snapshots: "Whole" | "Any";
  /** The indexes, as listed before the cluster became PASSIVE. */
  readonly indexes?: AddedIndexes;
}

/**
 * Copies a quiesced cluster, which is PASSIVE and has all jobs suspended. Writes the files of a generation, syncs them
 * to disk and returns their manifest. It does not write the manifest, so the directory does not count as an archive
 * yet, whatever happens in the meantime.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function copyCluster(request: SaveRequest, generation: Generation): Promise<Manifest> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await copyFrom(cluster, request, generation);
}

/** Like `copyCluster`, with an existing connection. */
export async function copyFrom(cluster: OpenCluster, request: SaveRequest, generation: Generation): Promise<Manifest> {
  const { maps } = cluster;
  const before = await standingStill(maps, request);
  const isOpen = before.state !== "PASSIVE";
  if (isOpen) await endClients(cluster, request.clients);
  const jobs = await savedJobs(cluster, request.noted, request.busy);
  const ids = jobs.map(({ archived }) => archived.id);
  const { maps: all, structures, leftOut } = contentsOf(await maps.objects(), ids, request.choice);
  const chosen = withoutUnfinished(all, jobs);
  const sizes = await sized(maps, chosen);
  const filled = await filledStructures(maps.structures, structures);
  const copied = await copyChosen(maps, { maps: sizes, structures: filled.chosen }, { request, generation });
  checkSame(before, await standingStill(maps, request));
  // A stuck job may write to maps and all other structures. It repeats those writes when it resumes from its snapshot.
  const written = isOpen ? ["user", "results"] : [];
  const still = <T extends ChosenMap>(each: readonly T[]) => each.filter(({ kind }) => !written.includes(kind));
  checkCounts(still(copied.counted), still(sizes), still(await sized(maps, chosen)));
  if (!isOpen) await checkStructures(maps.structures, filled.chosen, copied.structures);
  checkJobs(jobs, copied);
  const damaged = damagedSnapshots(jobs, copied, request.snapshots);
  if (isOpen) await checkUnchanged(cluster, jobs);
  if (isOpen && request.clients === "Gone") await refuseClients(cluster);
  const added = await saveRunTimeConfig(maps, request.choice.declared, request.indexes ?? []);
  const { formatVersion, ...held } = versionFor(copied.structures, undefined, added.runTime);
  return {
    formatVersion,
    ...headOf(before, request, generation),
    jobs: jobs.map(({ archived }) => archived),
    schemas: copied.schemas,
    maps: copied.maps.filter(({ entries, kind }) => entries > 0 || kind === "user"),
    notArchived: [
      ...leftOut,
      ...filled.leftOut,
      ...added.leftOut,
      ...doneAgain(jobs),
      ...damaged,
      ...(await lightJobs(cluster)),
    ],
    ...held,
  };
}

/** Returns the manifest fields that identify the cluster and the generation, and the creation time. */
export function headOf(sight: ClusterSight, request: CopyRequest, { number, nonce }: Generation) {
  return {
    engine: { version: sight.engineVersion, line: engineLine(sight.engineVersion) },
    cluster: {
      id: sight.clusterId,
      name: request.cluster.clusterName,
      uid: request.uid,
      formedSize: request.formedSize,
      partitionCount: sight.owners.length,
    },
    generation: { number, nonce },
    createdAt: new Date().toISOString(),
  } as const;
}

/**
 * Whether a cluster can be saved in this state. Only PASSIVE rejects client writes, but the change to PASSIVE waits
 * indefinitely for every job, so NO_MIGRATION is accepted if jobs are stuck.
 */
export function isStill(state: ClusterState, busy: readonly JobId[]): boolean {
  return state === "PASSIVE" || (state === "NO_MIGRATION" && busy.length > 0);
}

/** @throws ArchiveRefusedError if the cluster's state still allows client writes or partition migration */
async function standingStill(maps: ClusterMaps, { busy }: SaveRequest): Promise<ClusterSight> {
  const sight = await maps.look();
  if (!isStill(sight.state, busy)) {
    const needed = busy.length > 0 ? "NO_MIGRATION" : "PASSIVE";
    throw new ArchiveRefusedError(
      "ClusterState",
      `the cluster is ${sight.state}, not ${needed}`,
      "do not change it during a stop",
    );
  }
  return sight;
}

/** @throws ArchiveRefusedError if the cluster's ID, members or state changed during the copy */
export function checkSame(before: ClusterSight, after: ClusterSight): void {
  const isSame = before.clusterId === after.clusterId && String(before.members) === String(after.members);
  if (isSame && before.state === after.state) return;
  const what = isSame
    ? "the cluster's state changed while it was copied"
    : "members came or went while they were copied";
  throw new ArchiveRefusedError("ClusterChanged", what, "if it fails again, check that all pods stay ready");
}

export function sized(maps: ClusterMaps, chosen: readonly ChosenMap[]): Promise<SizedMap[]> {
  return mapInBatches(chosen, async (map) => ({ ...map, size: await maps.size(map.name) }));
}

interface Copied extends CopiedMaps {
  readonly maps: readonly ArchivedMap[];
  readonly counted: readonly CountedMap[];
  readonly structures: readonly ArchivedStructure[];
  readonly schemas: Manifest["schemas"];
}

async function copyChosen(
  maps: ClusterMaps,
  chosen: { readonly maps: readonly SizedMap[]; readonly structures: readonly SizedStructure[] },
  { request, generation }: { request: SaveRequest; generation: Generation },
): Promise<Copied> {
  const total = [...chosen.maps, ...chosen.structures].reduce((sum, { size }) => sum + size, 0);
  const meter = new Meter("copying", total, request.onProgress);
  const jobIds = new Map([recordsMap, executionRecordsMap].map((name) => [name, new Set<JobId>()]));
  const { files, streams, signal } = request;
  const copier = new Copier(maps, { generation, files, streams, signal, meter });
  const copied = await copier.maps(chosen.maps, {
    ...(request.busy.length > 0 && { archived: restingRecords }),
    onEntries(map, entries) {
      const ids = jobIds.get(map);
      if (ids) for (const id of jobIdsOf(entries)) ids.add(id);
    },
  });
  const structures = await copier.structures(chosen.structures);
  meter.end();
  const archived = copied.map((copy) => copy.archived);
  const counted = copied.map(({ archived: { name, kind, entries }, expiring, expired }) => {
    return { name, kind, entries: entries + expiring.entries + expired };
  });
  const byName = new Map(archived.map((map) => [map.name, map]));
  return {
    maps: archived,
    counted,
    structures: [...structures, ...copied.map(({ expiring }) => expiring)].filter(({ entries }) => entries > 0),
    schemas: copier.schemas,
    entries: (map) => byName.get(map)?.entries ?? 0,
    jobIds: (map) => jobIds.get(map) ?? new Set(),
  };
}
