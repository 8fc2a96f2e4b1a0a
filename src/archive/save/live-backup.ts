import { isSnapshotCopy } from "../../api/jetjob/labels-annotations-and-names.ts";
import { exportedSnapshotsList } from "../../engine/jobs/client.ts";
import { formatJobId, type JobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps, ClusterView } from "../../engine/maps/client.ts";
import { NoAnswerError } from "../../engine/protocol/errors.ts";
import { readLong } from "../../engine/protocol/hazelcast-serialization.ts";
import { createSplitReportReader } from "../../engine/read-split-report.ts";
import { withWatchdog } from "../async/run-with-periodic-check.ts";
import { liveJobs, type OpenCluster, openCluster } from "../cluster/connection.ts";
import { addedIndexes, saveRunTimeConfig } from "../cluster/copy-runtime-config.ts";
import { decodeJobIds } from "../cluster/decode-job-records.ts";
import { ProgressMeter } from "../cluster/progress-meter.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import {
  type ContentSelection,
  executionRecordsMap,
  isExportedSnapshot,
  isJobSnapshot,
  jobMaps,
  type OmittedItem,
  recordsMap,
  resultsMap,
  type SelectedMap,
  selectContents,
} from "../cluster/select-archive-contents.ts";
import { type Totals, totalsOfSizes } from "../cluster/time-left.ts";
import { type ArchivedMap, type ArchivedStructure, type Manifest, manifestVersion } from "../format/manifest.ts";
import type { Generation } from "../volume/generation-directories.ts";
import { copyJournals } from "./copy-event-journals.ts";
import { copyLiveExportedSnapshots } from "./copy-live-exported-snapshots.ts";
import { nonEmptyStructures } from "./copy-non-map-structures.ts";
import { type CopyRequest, checkClusterUnchanged, manifestHeader, withMapSizes } from "./copy-quiesced-cluster.ts";
import { type CopiedJob, type CopiedJobs, copyJobs, type SnapshotTimings } from "./copy-running-job-snapshots.ts";
import type { SampleOptions } from "./expiry/sample-for-expiring-entries.ts";
import { listDryRuns } from "./leave-out-dry-runs.ts";
import { Copier, uncheckedExpiry } from "./map-and-structure-copier.ts";
import { copyLiveMaps } from "./maps/copy-live-maps.ts";
import { choosePace, type GiveWay } from "./maps/give-way.ts";
import { lightJobs } from "./read-jobs-and-verify-copies.ts";
import { createThrottle } from "./throttle.ts";

export interface LiveBackupRequest extends CopyRequest {
  /** The expected cluster ID. If undefined, any cluster is accepted. */
  readonly clusterId?: string | undefined;
  /** The rate limit. Undefined means unlimited. */
  readonly bytesPerSecond: number | undefined;
  /** `Whole` fails the backup if one job cannot be copied. `Any` omits that job. */
  readonly snapshots: "Whole" | "Any";
  /** For how long the copy of the maps may give way to the members' other work. By default it does not. */
  readonly giveWayMillis?: number | undefined;
  readonly times?: Partial<SnapshotTimings>;
  /** The interval between checks of the cluster, in milliseconds. Defaults to 10 seconds. */
  readonly checkIntervalMillis?: number;
}

/**
 * Copies a running cluster. Each job is copied as of a complete snapshot. Each entry, and each queue, list and set,
 * is copied as it was at some moment during the copy. The files have the same format as those of `copyCluster` and are
 * restored in the same way.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function copyRunningCluster(request: LiveBackupRequest, generation: Generation): Promise<Manifest> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await copyRunningFrom(cluster, request, generation);
}

/** Like `copyRunningCluster`, with an existing connection. */
export async function copyRunningFrom(
  cluster: OpenCluster,
  request: LiveBackupRequest,
  generation: Generation,
): Promise<Manifest> {
  const { maps } = cluster;
  const before = await requireActive(maps);
  requireExpectedCluster(before, request);
  await requireNoMerge(cluster);
  // Abort if a stop has begun or members have left. The copy is then useless, and a stop needs the disk space.
  const checkCluster = async () => checkNoMigration(before, await requireActive(maps));
  const copy = async (signal: AbortSignal) => {
    const earlierCopies = await listSnapshotCopies(maps);
    const manifest = await copyAll(cluster, { ...request, signal }, { generation, before });
    await checkCluster();
    requireNoJobReplaced(earlierCopies, await listSnapshotCopies(maps));
    return manifest;
  };
  // A slow response is no reason to start over. If a member is gone, the copy itself fails.
  const checkIgnoringTimeouts = () =>
    checkCluster().catch((error: unknown) => (error instanceof NoAnswerError ? undefined : Promise.reject(error)));
  return await withWatchdog(copy, {
    check: checkIgnoringTimeouts,
    intervalMillis: request.checkIntervalMillis ?? 10_000,
    signal: request.signal,
  });
}

async function copyAll(
  cluster: OpenCluster,
  request: LiveBackupRequest,
  { generation, before }: { readonly generation: Generation; readonly before: ClusterView },
): Promise<Manifest> {
  const since = new Date().toISOString();
  const { maps } = cluster;
  const { lanes, streams, signal, choice, bytesPerSecond, snapshots: needed, times } = request;
  const listed = (await liveJobs(cluster)).filter(({ light }) => !light);
  const ids = listed.map(({ id }) => id);
  const meter = new ProgressMeter("copying", await estimateTotals(maps, ids, choice), request.onProgress);
  const throttle = bytesPerSecond === undefined ? {} : { throttle: createThrottle(bytesPerSecond) };
  const copier = new Copier(maps, { generation, lanes, streams, signal, meter, isRunning: true, ...throttle });
  // Copy the jobs first. Everything that a job wrote before its snapshot is then in the copied maps, and it repeats
  // later writes after a restore.
  const jobs = await copyJobs(maps, listed, { copier, signal, snapshots: needed, ...(times && { times }) });
  const giveWay = { millis: request.giveWayMillis, meter };
  const others = await copyDataAndResults(maps, jobs.copied, { copier, choice, signal, giveWay, ...throttle });
  const records = await copyRecords(maps, jobs, { copier, ended: others.ended });
  // Journals follow their maps, so that a restored job gets the event of every restored entry.
  const { isUnmanaged } = request.cluster;
  const journals = await copyJournals(maps, others, { copier, limitMillis: request.journalMillis, isUnmanaged });
  meter.end();
  const snapshots = jobs.copied.flatMap(({ snapshot }) => snapshot ?? []);
  const mapsOfEndedJobs = jobMapNames(jobs.copied.filter((job) => !records.jobs.includes(job)));
  const isKept = ({ name, kind, entries }: ArchivedMap | ArchivedStructure) =>
    (entries > 0 || kind === "user") && !mapsOfEndedJobs.has(name);
  const copied = [...records.maps, ...snapshots, ...others.maps];
  await copier.discard([...copied, ...others.structures].filter((each) => !isKept(each)));
  const added = await saveRunTimeConfig(maps, choice.declared, await addedIndexes(maps, others.leftOut));
  const structures = others.structures.filter(isKept);
  return {
    formatVersion: manifestVersion,
    ...manifestHeader(before, request, generation),
    jobs: records.jobs.map(({ archived }) => archived),
    schemas: copier.schemas,
    maps: [...copied.filter(isKept), ...journals.archived],
    notArchived: [
      ...others.leftOut,
      ...journals.leftOut,
      ...added.leftOut,
      ...jobs.leftOut.values(),
      ...(await withoutDryRuns(cluster, records.leftOut)),
      ...(await lightJobs(cluster)),
    ],
    ...(structures.length > 0 && { structures }),
    live: { since },
    ...(added.runTime && { runTime: added.runTime }),
  };
}

/**
 * Returns the current view of the cluster. A state other than ACTIVE means that a stop has begun or that an
 * administrator is working on the cluster.
 * @throws ArchiveRefusedError if the cluster is not ACTIVE
 */
async function requireActive(maps: ClusterMaps): Promise<ClusterView> {
  const view = await maps.readView();
  if (view.state === "ACTIVE") return view;
  const remedy = "the next backup runs when it is ACTIVE again";
  throw new ArchiveRefusedError("ClusterState", `the cluster is ${view.state}, not ACTIVE`, remedy);
}

/**
 * @throws ArchiveRefusedError if members joined or left or partitions migrated, because the copy might then lack
 * entries
 */
function checkNoMigration(before: ClusterView, now: ClusterView): void {
  checkClusterUnchanged(before, now);
  if (String(before.owners) === String(now.owners)) return;
  const observed = "entries moved between members while they were copied";
  throw new ArchiveRefusedError(
    "ClusterChanged",
    observed,
    "the next backup runs when partition migration has finished",
  );
}

/**
 * A merge that begins later changes the members, which the other checks notice.
 * @throws ArchiveRefusedError if a member has joined after a split, but has not yet copied the entries of its side
 */
async function requireNoMerge({ access, signal }: OpenCluster): Promise<void> {
  if (access.isUnmanaged) return;
  const read = createSplitReportReader(access.addresses);
  const { members, clusterName } = access;
  const reports = await Promise.all(members.map((address) => read({ address, clusterName }, signal)));
  if (!reports.some((report) => report.known && report.value?.isMerging)) return;
  const observed = "the sides of a split are still merging, so entries may be missing";
  throw new ArchiveRefusedError("ClusterChanged", observed, "the next backup runs when the merge has ended");
}

async function listSnapshotCopies(maps: ClusterMaps): Promise<string[]> {
  return (await maps.objects())
    .map(({ name }) => name)
    .filter((name) => isExportedSnapshot(name) && isSnapshotCopy(name));
}

/**
 * A JetJob waits for a running backup, but not for one whose node is silent. Such a backup could lack both the old job and the new
 * one, and still become the newest copy in the bucket.
 * @throws ArchiveRefusedError if a JetJob has copied its job's state in the meantime
 */
function requireNoJobReplaced(before: readonly string[], now: readonly string[]): void {
  const added = now.find((name) => !before.includes(name));
  if (added === undefined) return;
  const observed = `a JetJob began to replace its job during the copy, and created ${added}`;
  throw new ArchiveRefusedError("ContentChanged", observed, "the next backup has the new job");
}

/**
 * Rejects a cluster whose members were all replaced and have lost the state. Its backup would displace one that still
 * contains that state.
 * @throws ArchiveRefusedError
 */
function requireExpectedCluster({ clusterId: found }: ClusterView, { clusterId: wanted }: LiveBackupRequest): void {
  if (wanted === undefined || found === wanted) return;
  const observed = `the cluster is ${found}, not ${wanted}: all members were replaced`;
  throw new ArchiveRefusedError(
    "OtherCluster",
    observed,
    "see the JetCluster's StateLost condition for how to recover",
  );
}

/** Counts the entries for the progress estimate only. The number changes during the copy. */
async function estimateTotals(maps: ClusterMaps, jobs: readonly JobId[], choice: ContentSelection): Promise<Totals> {
  const contents = selectContents(await maps.objects(), jobs, choice);
  const { chosen } = await nonEmptyStructures(maps.structures, contents.structures);
  return totalsOfSizes([...(await withMapSizes(maps, contents.maps)), ...chosen]);
}

/** @param jobs the jobs that were submitted during the backup, by ID */
async function withoutDryRuns(cluster: OpenCluster, jobs: readonly OmittedItem[]): Promise<OmittedItem[]> {
  const dryRuns = jobs.length > 0 ? await listDryRuns(cluster) : [];
  return jobs.filter(({ name }) => !dryRuns.some(({ id }) => id === name));
}

function jobMapNames(jobs: readonly CopiedJob[]): ReadonlySet<string> {
  return new Set(jobs.flatMap(({ archived }) => jobMaps(archived.id)).map(({ name }) => name));
}

interface CopiedData {
  readonly maps: readonly ArchivedMap[];
  readonly structures: readonly ArchivedStructure[];
  readonly leftOut: readonly OmittedItem[];
  /** The jobs whose results are in the copy. */
  readonly ended: ReadonlySet<JobId>;
}

interface DataOptions extends SampleOptions {
  readonly copier: Copier;
  readonly choice: ContentSelection;
  readonly giveWay: GiveWay;
}

/** Copies everything except the jobs' snapshots and records. */
async function copyDataAndResults(
  maps: ClusterMaps,
  jobs: readonly CopiedJob[],
  { choice, giveWay, ...options }: DataOptions,
): Promise<CopiedData> {
  const { copier } = options;
  const ids = jobs.map(({ archived }) => archived.id);
  const contents = selectContents(await maps.objects(), ids, choice);
  const copied = new Set(jobs.map(({ snapshot }) => snapshot?.name));
  const isOther = ({ name, kind }: SelectedMap) =>
    !(copied.has(name) || isJobSnapshot(name) || name === resultsMap) &&
    kind !== "records" &&
    kind !== "executionRecords";
  const others = contents.maps.filter(isOther);
  const exported = await copyLiveExportedSnapshots(maps, others, copier);
  const remaining = others.filter(({ name }) => !isExportedSnapshot(name) && name !== exportedSnapshotsList);
  const sized = await withMapSizes(maps, remaining);
  const pace = await choosePace(maps, { ...contents, sized, jobs: ids.length }, giveWay);
  const copies = await copyLiveMaps(maps, sized, { ...options, pace });
  const filled = await nonEmptyStructures(maps.structures, contents.structures);
  const structures = await copier.structures(filled.chosen);
  // The engine writes a job's result before it removes the job's maps and record. Results are copied last, so any job
  // whose maps were removed during the copy has its result here.
  const ended = new Set<JobId>();
  const results = await copier.maps(await withMapSizes(maps, [{ name: resultsMap, kind: "results" }]), {
    onEntries(_, entries) {
      for (const id of decodeJobIds(entries)) ended.add(id);
    },
  });
  return {
    maps: [...exported, ...[...copies, ...results].map(({ archived }) => archived)],
    structures: [...structures, ...copies.map(({ expiring }) => expiring)],
    leftOut: [...contents.leftOut, ...filled.leftOut, ...uncheckedExpiry(copies)],
    ended,
  };
}

interface CopiedRecords {
  /** The jobs that had not ended when the records were copied. */
  readonly jobs: readonly CopiedJob[];
  readonly maps: readonly ArchivedMap[];
  readonly leftOut: readonly OmittedItem[];
}

/**
 * Copies job records and execution records in matching pairs. A restored job that lacks one of them would start without
 * its state.
 */
async function copyRecords(
  maps: ClusterMaps,
  { copied, leftOut }: CopiedJobs,
  { copier, ended }: { readonly copier: Copier; readonly ended: ReadonlySet<JobId> },
): Promise<CopiedRecords> {
  const wanted = new Set(copied.map(({ archived }) => archived.id).filter((id) => !ended.has(id)));
  const found = new Set<JobId>();
  const records = await copier.maps(await withMapSizes(maps, [{ name: recordsMap, kind: "records" }]), {
    archived(_, entries) {
      for (const id of decodeJobIds(entries)) found.add(id);
      return Array.from(entries).filter(({ key }) => wanted.has(formatJobId(readLong(key))));
    },
  });
  const jobs = copied.filter(({ archived: { id } }) => wanted.has(id) && found.has(id));
  const executionRecords = await copier.entries(
    { name: executionRecordsMap, kind: "executionRecords" },
    jobs.map(({ record }) => record),
  );
  const isNew = (id: JobId) => !(wanted.has(id) || ended.has(id) || leftOut.has(id));
  const reason = "it was submitted while the others were copied: the next backup has it";
  return {
    jobs,
    maps: [executionRecords, ...records.map(({ archived }) => archived)],
    leftOut: Array.from(found)
      .filter(isNew)
      .map((name) => ({ name, kind: "job", reason })),
  };
}
