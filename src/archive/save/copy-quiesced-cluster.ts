import type { JobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps, ClusterView } from "../../engine/maps/client.ts";
import type { ClusterState } from "../../engine/rest/client.ts";
import { mapInBatches } from "../../engine/send-requests-in-batches.ts";
import { engineMinorVersion } from "../../engine/server-version.ts";
import { type ClusterAccess, type OpenCluster, openCluster } from "../cluster/connection.ts";
import { type AddedIndexes, saveRunTimeConfig } from "../cluster/copy-runtime-config.ts";
import { countMapEntries } from "../cluster/count-map-entries.ts";
import { decodeJobIds } from "../cluster/decode-job-records.ts";
import { type OnProgress, ProgressMeter } from "../cluster/progress-meter.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import {
  type ContentSelection,
  executionRecordsMap,
  type OmittedItem,
  recordsMap,
  type SelectedMap,
  selectContents,
} from "../cluster/select-archive-contents.ts";
import { totalsOfSizes } from "../cluster/time-left.ts";
import { type ArchivedMap, type ArchivedStructure, type Manifest, manifestVersion } from "../format/manifest.ts";
import type { Generation } from "../volume/generation-directories.ts";
import type { Lanes } from "../worker/lanes.ts";
import { type CopiedJournals, copyJournals } from "./copy-event-journals.ts";
import { checkStructureSizes, nonEmptyStructures, type SizedStructure } from "./copy-non-map-structures.ts";
import { disconnectClients, requireNoClients } from "./disconnect-clients.ts";
import { unsavableDryRuns, withoutRecordsOf } from "./leave-out-dry-runs.ts";
import { listUnfinishedWork } from "./list-unfinished-work.ts";
import { Copier, uncheckedExpiry } from "./map-and-structure-copier.ts";
import type { SizedMap } from "./maps/copy-maps.ts";
import {
  type CopiedMaps,
  checkJobRecords,
  damagedSnapshots,
  lightJobs,
  type RecordedJob,
  readJobsToSave,
} from "./read-jobs-and-verify-copies.ts";
import {
  checkSnapshotsUnchanged,
  markRecordsSuspended,
  stuckJobNotes,
  withoutUnfinishedSnapshots,
} from "./save-stuck-jobs.ts";
import { type CountedMap, checkEntryCounts } from "./verify-entry-counts.ts";

/** The options that are common to copying a quiesced cluster and a running one. */
export interface CopyRequest {
  readonly cluster: ClusterAccess;
  /** UID of the JetCluster. */
  readonly uid: string;
  readonly formedSize: number;
  readonly choice: ContentSelection;
  readonly lanes: Lanes;
  /** The number of partitions that are read concurrently. */
  readonly streams: number;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
  /** Returns the time that is left for event journals, which are copied last. By default it is unlimited. */
  readonly journalMillis?: (since: number) => number;
}

export interface SaveRequest extends CopyRequest {
  /** The jobs as they were before they were suspended. */
  readonly recordedJobs: readonly RecordedJob[];
  /**
   * Applies when stuck jobs keep the cluster from becoming PASSIVE. With `Gone`, the save fails if a client is still
   * connected, because its writes might not be saved. With `Any`, connected clients are tolerated.
   */
  readonly clients: "Gone" | "Any";
  /**
   * The stuck jobs, which need not be suspended (src/archive/save/save-stuck-jobs.ts). A cluster with such a job cannot
   * become PASSIVE, so it is saved in NO_MIGRATION.
   */
  readonly busy: readonly JobId[];
  /** With `Whole`, the save fails if a job's snapshot is damaged. With `Any`, it continues and notes the damage. */
  readonly snapshots: "Whole" | "Any";
  /** The map indexes, as listed before the cluster became PASSIVE. */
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
  const before = await requireQuiesced(maps, request);
  const acceptsWrites = before.state !== "PASSIVE";
  if (acceptsWrites) await disconnectClients(cluster, request.clients);
  const dryRuns = await unsavableDryRuns(cluster, request.busy);
  const jobs = await readJobsToSave(cluster, request.recordedJobs, request.busy, dryRuns);
  const ids = jobs.map(({ archived }) => archived.id);
  const { maps: all, structures, leftOut } = selectContents(await maps.objects(), ids, request.choice);
  const chosen = withoutUnfinishedSnapshots(all, jobs);
  const sizes = await withMapSizes(maps, chosen);
  const filled = await nonEmptyStructures(maps.structures, structures);
  const copied = await copySelected(
    maps,
    { maps: sizes, structures: filled.chosen, leftOut },
    { request, generation, dryRuns },
  );
  checkClusterUnchanged(before, await requireQuiesced(maps, request));
  // A stuck job may write to maps and all other structures. It repeats those writes when it resumes from its snapshot.
  const writableKinds = acceptsWrites ? ["user", "results"] : [];
  const withoutWritable = <T extends SelectedMap>(each: readonly T[]) =>
    each.filter(({ kind }) => !writableKinds.includes(kind));
  checkEntryCounts(
    withoutWritable(copied.counted),
    withoutWritable(sizes),
    withoutWritable(await withMapSizes(maps, chosen)),
  );
  if (!acceptsWrites) await checkStructureSizes(maps.structures, filled.chosen, copied.structures);
  checkJobRecords(jobs, copied);
  const damaged = damagedSnapshots(jobs, copied, request.snapshots);
  if (acceptsWrites) await checkSnapshotsUnchanged(cluster, jobs);
  if (acceptsWrites && request.clients === "Gone") await requireNoClients(cluster);
  const added = await saveRunTimeConfig(maps, request.choice.declared, request.indexes ?? []);
  return {
    formatVersion: manifestVersion,
    ...manifestHeader(before, request, generation),
    jobs: jobs.map(({ archived }) => archived),
    schemas: copied.schemas,
    maps: [...copied.maps.filter(({ entries, kind }) => entries > 0 || kind === "user"), ...copied.journals.archived],
    notArchived: [
      ...leftOut,
      ...filled.leftOut,
      ...copied.journals.leftOut,
      ...added.leftOut,
      ...stuckJobNotes(jobs),
      ...damaged,
      ...(await lightJobs(cluster)),
      ...(acceptsWrites ? [] : await listUnfinishedWork(maps, request.signal)),
      ...copied.unchecked,
    ],
    ...(copied.structures.length > 0 && { structures: [...copied.structures] }),
    ...(added.runTime && { runTime: added.runTime }),
  };
}

/** Returns the manifest fields that identify the cluster and the generation, and the creation time. */
export function manifestHeader(view: ClusterView, request: CopyRequest, { number, nonce }: Generation) {
  return {
    engine: { version: view.engineVersion, line: engineMinorVersion(view.engineVersion) },
    cluster: {
      id: view.clusterId,
      name: request.cluster.clusterName,
      uid: request.uid,
      formedSize: request.formedSize,
      partitionCount: view.owners.length,
    },
    generation: { number, nonce },
    createdAt: new Date().toISOString(),
  } as const;
}

/**
 * Whether a cluster can be saved in this state. Only PASSIVE rejects client writes, but the change to PASSIVE waits
 * indefinitely for every job, so NO_MIGRATION is accepted if jobs are stuck.
 */
export function isQuiesced(state: ClusterState, busy: readonly JobId[]): boolean {
  return state === "PASSIVE" || (state === "NO_MIGRATION" && busy.length > 0);
}

/** @throws ArchiveRefusedError if the cluster's state still allows client writes or partition migration */
async function requireQuiesced(maps: ClusterMaps, { busy }: SaveRequest): Promise<ClusterView> {
  const view = await maps.readView();
  if (!isQuiesced(view.state, busy)) {
    const needed = busy.length > 0 ? "NO_MIGRATION" : "PASSIVE";
    throw new ArchiveRefusedError(
      "ClusterState",
      `the cluster is ${view.state}, not ${needed}`,
      "do not change the cluster state during a stop",
    );
  }
  return view;
}

/** @throws ArchiveRefusedError if the cluster's ID, members or state changed during the copy */
export function checkClusterUnchanged(before: ClusterView, after: ClusterView): void {
  const isSame = before.clusterId === after.clusterId && String(before.members) === String(after.members);
  if (isSame && before.state === after.state) return;
  const what = isSame
    ? "the cluster's state changed while it was copied"
    : "members joined or left while the data was being copied";
  throw new ArchiveRefusedError("ClusterChanged", what, "if it fails again, check that all pods stay ready");
}

export function withMapSizes(maps: ClusterMaps, chosen: readonly SelectedMap[]): Promise<SizedMap[]> {
  return mapInBatches(chosen, async (map) => ({ ...map, size: await countMapEntries(maps, map) }));
}

interface Copied extends CopiedMaps {
  readonly maps: readonly ArchivedMap[];
  readonly counted: readonly CountedMap[];
  readonly structures: readonly ArchivedStructure[];
  readonly unchecked: readonly OmittedItem[];
  readonly journals: CopiedJournals;
  readonly schemas: Manifest["schemas"];
}

async function copySelected(
  maps: ClusterMaps,
  chosen: {
    readonly maps: readonly SizedMap[];
    readonly structures: readonly SizedStructure[];
    readonly leftOut: readonly OmittedItem[];
  },
  { request, generation, dryRuns }: { request: SaveRequest; generation: Generation; dryRuns: ReadonlySet<JobId> },
): Promise<Copied> {
  const meter = new ProgressMeter("copying", totalsOfSizes([...chosen.maps, ...chosen.structures]), request.onProgress);
  const jobIds = new Map([recordsMap, executionRecordsMap].map((name) => [name, new Set<JobId>()]));
  const { lanes, streams, signal } = request;
  const copier = new Copier(maps, { generation, lanes, streams, signal, meter });
  const omitted = new Map<string, number>();
  const hasRecords = ({ name }: SizedMap) => jobIds.has(name);
  const records = await copier.maps(chosen.maps.filter(hasRecords), {
    archived(map, entries) {
      const kept = withoutRecordsOf(dryRuns, map, entries);
      omitted.set(map, (omitted.get(map) ?? 0) + entries.length - kept.length);
      return request.busy.length > 0 ? markRecordsSuspended(map, kept) : kept;
    },
    onEntries(map, entries) {
      const ids = jobIds.get(map);
      if (ids) for (const id of decodeJobIds(entries)) ids.add(id);
    },
  });
  const others = await copier.maps(chosen.maps.filter((map) => !hasRecords(map)));
  const copies = new Map([...records, ...others].map((copy) => [copy.archived.name, copy]));
  const copied = chosen.maps.flatMap(({ name }) => copies.get(name) ?? []);
  await lanes.disconnect();
  const structures = await copier.structures(chosen.structures);
  const journals = await copyJournals(maps, chosen, { copier, limitMillis: request.journalMillis });
  meter.end();
  const archived = copied.map((copy) => copy.archived);
  const counted = copied.map(({ archived: { name, kind, entries }, expiring, expired }) => {
    return { name, kind, entries: entries + expiring.entries + expired + (omitted.get(name) ?? 0) };
  });
  const byName = new Map(archived.map((map) => [map.name, map]));
  return {
    maps: archived,
    counted,
    unchecked: uncheckedExpiry(copied),
    journals,
    structures: [...structures, ...copied.map(({ expiring }) => expiring)].filter(({ entries }) => entries > 0),
    schemas: copier.schemas,
    entries: (map) => byName.get(map)?.entries ?? 0,
    jobIds: (map) => jobIds.get(map) ?? new Set(),
  };
}
