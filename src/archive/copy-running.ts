import { type JobId, jobIdOf } from "../engine/job-id.ts";
import type { ClusterMaps, ClusterSight } from "../engine/maps.ts";
import { readLong } from "../engine/protocol/data.ts";
import { NoAnswerError } from "../engine/protocol/errors.ts";
import { liveJobs, type OpenCluster, openCluster } from "./cluster.ts";
import {
  type Choice,
  type ChosenMap,
  contentsOf,
  executionRecordsMap,
  type LeftOut,
  mapsOfJob,
  recordsMap,
  resultsMap,
} from "./contents.ts";
import { Copier } from "./copier.ts";
import { filledStructures } from "./copy-structures.ts";
import { copyWritten } from "./copy-written.ts";
import type { SampleOptions } from "./expiry-samples.ts";
import type { Generation } from "./generations.ts";
import { jobIdsOf } from "./job-records.ts";
import { type ArchivedMap, type ArchivedStructure, type Manifest, versionFor } from "./manifest.ts";
import { paceOf } from "./pace.ts";
import { Meter } from "./progress.ts";
import { ArchiveRefusedError } from "./refusal.ts";
import { addedIndexes, saveRunTimeConfig } from "./run-time-config.ts";
import { type CopiedJob, type CopiedJobs, copyJobs, type Times } from "./running-jobs.ts";
import { type CopyRequest, checkSame, headOf, sized } from "./save.ts";
import { lightJobs } from "./saved-jobs.ts";
import { watched } from "./watched.ts";

export interface RunningRequest extends CopyRequest {
  /** The expected cluster ID. If undefined, any cluster is accepted. */
  readonly clusterId?: string | undefined;
  /** The rate limit. Undefined means unlimited. */
  readonly bytesPerSecond: number | undefined;
  /** `Whole` fails the backup if one job cannot be copied. `Any` omits that job. */
  readonly snapshots: "Whole" | "Any";
  readonly times?: Partial<Times>;
  /** The interval between checks of the cluster, in milliseconds. Defaults to 10 seconds. */
  readonly every?: number;
}

/**
 * Copies a running cluster. Each job is copied as of a complete snapshot. Each map entry and each other data structure
 * is copied as it was at some moment during the copy. The files have the same format as those of `copyCluster` and are
 * restored in the same way.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function copyRunningCluster(request: RunningRequest, generation: Generation): Promise<Manifest> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await copyRunningFrom(cluster, request, generation);
}

/** Like `copyRunningCluster`, with an existing connection. */
export async function copyRunningFrom(
  cluster: OpenCluster,
  request: RunningRequest,
  generation: Generation,
): Promise<Manifest> {
  const { maps } = cluster;
  const before = await active(maps);
  refuseOther(before, request);
  // Abort if a stop has begun or members have left. The copy is then useless, and a stop needs the disk space.
  const look = async () => checkUnmoved(before, await active(maps));
  const copy = async (signal: AbortSignal) => {
    const manifest = await copyAll(cluster, { ...request, signal }, { generation, before });
    await look();
    return manifest;
  };
  // A slow response is no reason to start over. If a member is gone, the copy itself fails.
  const lookNow = () =>
    look().catch((error: unknown) => (error instanceof NoAnswerError ? undefined : Promise.reject(error)));
  return await watched(copy, { look: lookNow, every: request.every ?? 10_000, signal: request.signal });
}

async function copyAll(
  cluster: OpenCluster,
  request: RunningRequest,
  { generation, before }: { readonly generation: Generation; readonly before: ClusterSight },
): Promise<Manifest> {
  const since = new Date().toISOString();
  const { maps } = cluster;
  const { files, streams, signal, choice, bytesPerSecond, snapshots: needed, times } = request;
  const listed = (await liveJobs(cluster)).filter(({ light }) => !light);
  const ids = listed.map(({ id }) => id);
  const meter = new Meter("copying", await entriesNow(maps, ids, choice), request.onProgress);
  const pace = bytesPerSecond === undefined ? {} : { pace: paceOf(bytesPerSecond) };
  const copier = new Copier(maps, { generation, files, streams, signal, meter, isRunning: true, ...pace });
  // Copy the jobs first. Everything that a job wrote before its snapshot is then in the copied maps, and it repeats
  // later writes after a restore.
  const jobs = await copyJobs(maps, listed, { copier, signal, snapshots: needed, ...(times && { times }) });
  const others = await copyOthers(maps, jobs.copied, { copier, choice, signal, ...pace });
  const records = await copyRecords(maps, jobs, { copier, ended: others.ended });
  meter.end();
  const snapshots = jobs.copied.flatMap(({ snapshot }) => snapshot ?? []);
  const ofEnded = namesOfMaps(jobs.copied.filter((job) => !records.jobs.includes(job)));
  const isKept = ({ name, kind, entries }: ArchivedMap | ArchivedStructure) =>
    (entries > 0 || kind === "user") && !ofEnded.has(name);
  const copied = [...records.maps, ...snapshots, ...others.maps];
  await copier.discard([...copied, ...others.structures].filter((each) => !isKept(each)));
  const added = await saveRunTimeConfig(maps, choice.declared, await addedIndexes(maps));
  const { formatVersion, ...held } = versionFor(others.structures.filter(isKept), { since }, added.runTime);
  return {
    formatVersion,
    ...headOf(before, request, generation),
    jobs: records.jobs.map(({ archived }) => archived),
    schemas: copier.schemas,
    maps: copied.filter(isKept),
    notArchived: [
      ...others.leftOut,
      ...added.leftOut,
      ...jobs.leftOut.values(),
      ...records.leftOut,
      ...(await lightJobs(cluster)),
    ],
    ...held,
  };
}

/**
 * Returns the current view of the cluster. A state other than ACTIVE means that a stop has begun or that an
 * administrator is working on the cluster.
 * @throws ArchiveRefusedError if the cluster is not ACTIVE
 */
async function active(maps: ClusterMaps): Promise<ClusterSight> {
  const sight = await maps.look();
  if (sight.state === "ACTIVE") return sight;
  const remedy = "the next backup is made when it is ACTIVE again";
  throw new ArchiveRefusedError("ClusterState", `the cluster is ${sight.state}, not ACTIVE`, remedy);
}

/**
 * @throws ArchiveRefusedError if members joined or left or partitions migrated, because the copy might then lack
 * entries
 */
function checkUnmoved(before: ClusterSight, now: ClusterSight): void {
  checkSame(before, now);
  if (String(before.owners) === String(now.owners)) return;
  const observed = "entries moved between members while they were copied";
  throw new ArchiveRefusedError("ClusterChanged", observed, "the next backup is made when they have their places");
}

/**
 * Rejects a cluster whose members were all replaced and have lost the state. Its backup would displace one that still
 * contains that state.
 * @throws ArchiveRefusedError
 */
function refuseOther({ clusterId: found }: ClusterSight, { clusterId: wanted }: RunningRequest): void {
  if (wanted === undefined || found === wanted) return;
  const observed = `the cluster is ${found}, not ${wanted}: all members were replaced`;
  throw new ArchiveRefusedError("OtherCluster", observed, "the JetCluster's condition StateLost says what helps");
}

/** Counts the entries for the progress estimate only. The number changes during the copy. */
async function entriesNow(maps: ClusterMaps, jobs: readonly JobId[], choice: Choice): Promise<number> {
  const contents = contentsOf(await maps.objects(), jobs, choice);
  const { chosen } = await filledStructures(maps.structures, contents.structures);
  return [...(await sized(maps, contents.maps)), ...chosen].reduce((sum, { size }) => sum + size, 0);
}

function namesOfMaps(jobs: readonly CopiedJob[]): ReadonlySet<string> {
  return new Set(jobs.flatMap(({ archived }) => mapsOfJob(archived.id)).map(({ name }) => name));
}

interface Others {
  readonly maps: readonly ArchivedMap[];
  readonly structures: readonly ArchivedStructure[];
  readonly leftOut: readonly LeftOut[];
  /** The jobs whose results are in the copy. */
  readonly ended: ReadonlySet<JobId>;
}

/** Copies everything except the jobs' snapshots and records. */
async function copyOthers(
  maps: ClusterMaps,
  jobs: readonly CopiedJob[],
  { choice, ...options }: SampleOptions & { readonly copier: Copier; readonly choice: Choice },
): Promise<Others> {
  const { copier } = options;
  const ids = jobs.map(({ archived }) => archived.id);
  const contents = contentsOf(await maps.objects(), ids, choice);
  const copied = new Set(jobs.map(({ snapshot }) => snapshot?.name));
  const isOther = ({ name, kind }: ChosenMap) =>
    !(copied.has(name) || name.startsWith("__jet.snapshot.") || name === resultsMap) &&
    kind !== "records" &&
    kind !== "executionRecords";
  const copies = await copyWritten(maps, await sized(maps, contents.maps.filter(isOther)), options);
  const filled = await filledStructures(maps.structures, contents.structures);
  const structures = await copier.structures(filled.chosen);
  // The engine writes a job's result before it removes the job's maps and record. Results are copied last, so any job
  // whose maps were removed during the copy has its result here.
  const ended = new Set<JobId>();
  const results = await copier.maps(await sized(maps, [{ name: resultsMap, kind: "results" }]), {
    onEntries(_, entries) {
      for (const id of jobIdsOf(entries)) ended.add(id);
    },
  });
  return {
    maps: [...copies, ...results].map(({ archived }) => archived),
    structures: [...structures, ...copies.map(({ expiring }) => expiring)],
    leftOut: [...contents.leftOut, ...filled.leftOut],
    ended,
  };
}

interface Records {
  /** The jobs that had not ended when the records were copied. */
  readonly jobs: readonly CopiedJob[];
  readonly maps: readonly ArchivedMap[];
  readonly leftOut: readonly LeftOut[];
}

/**
 * Copies job records and execution records in matching pairs. A restored job that lacks one of them would start without
 * its state.
 */
async function copyRecords(
  maps: ClusterMaps,
  { copied, leftOut }: CopiedJobs,
  { copier, ended }: { readonly copier: Copier; readonly ended: ReadonlySet<JobId> },
): Promise<Records> {
  const wanted = new Set(copied.map(({ archived }) => archived.id).filter((id) => !ended.has(id)));
  const found = new Set<JobId>();
  const records = await copier.maps(await sized(maps, [{ name: recordsMap, kind: "records" }]), {
    archived(_, entries) {
      for (const id of jobIdsOf(entries)) found.add(id);
      return Array.from(entries).filter(({ key }) => wanted.has(jobIdOf(readLong(key))));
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
