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
  /** Undefined: whichever it is. */
  readonly clusterId?: string | undefined;
  /** Undefined: as many as there are. */
  readonly bytesPerSecond: number | undefined;
  /** Whether one job that cannot be copied is a reason to copy nothing. */
  readonly snapshots: "Whole" | "Any";
  readonly times?: Partial<Times>;
  /** Milliseconds between two looks at the cluster. Default: 10 s. */
  readonly every?: number;
}

/**
 * Copies a cluster that goes on working: each job as of a whole snapshot, each entry of a map and each other structure as it was at some
 * moment of the copy. The files are as those of `copyCluster`, and are restored in the same way.
 * @throws ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, ArchiveError
 */
export async function copyRunningCluster(request: RunningRequest, generation: Generation): Promise<Manifest> {
  using cluster = await openCluster(request.cluster, request.signal);
  return await copyRunningFrom(cluster, request, generation);
}

/** The same, from a cluster that is open. */
export async function copyRunningFrom(
  cluster: OpenCluster,
  request: RunningRequest,
  generation: Generation,
): Promise<Manifest> {
  const { maps } = cluster;
  const before = await active(maps);
  refuseOther(before, request);
  // A stop has begun, or members went: what was copied is of no use, and a stop needs its room.
  const look = async () => checkUnmoved(before, await active(maps));
  const copy = async (signal: AbortSignal) => {
    const manifest = await copyAll(cluster, { ...request, signal }, { generation, before });
    await look();
    return manifest;
  };
  // Slow to answer is no reason to begin again: when a member is gone the copy finds out itself.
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
  // Jobs first: what one has written until its snapshot is then in the maps that are copied, and what it writes later it writes again.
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

/** Another state means that a stop has begun, or that somebody is at work on the cluster. @throws ArchiveRefusedError */
async function active(maps: ClusterMaps): Promise<ClusterSight> {
  const sight = await maps.look();
  if (sight.state === "ACTIVE") return sight;
  const remedy = "the next backup is made when it is ACTIVE again";
  throw new ArchiveRefusedError("ClusterState", `the cluster is ${sight.state}, not ACTIVE`, remedy);
}

/** @throws ArchiveRefusedError when members came or went, or entries move between them, of which some might be missing in the copy */
function checkUnmoved(before: ClusterSight, now: ClusterSight): void {
  checkSame(before, now);
  if (String(before.owners) === String(now.owners)) return;
  const observed = "entries moved between members while they were copied";
  throw new ArchiveRefusedError("ClusterChanged", observed, "the next backup is made when they have their places");
}

/**
 * The members that were to be copied are all gone, and others are there without their state: their backup would take the place of one that has
 * it. @throws ArchiveRefusedError
 */
function refuseOther({ clusterId: found }: ClusterSight, { clusterId: wanted }: RunningRequest): void {
  if (wanted === undefined || found === wanted) return;
  const observed = `the cluster is ${found}, not ${wanted}: all members were replaced`;
  throw new ArchiveRefusedError("OtherCluster", observed, "the JetCluster's condition StateLost says what helps");
}

/** For the forecast alone: there are others when they are copied. */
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
  /** Jobs whose results are in the copy. */
  readonly ended: ReadonlySet<JobId>;
}

/** Everything but the jobs' snapshots and records. */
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
  // The engine writes a job's result first, and then removes its maps and its record. So whose maps were removed while they were copied
  // has its result in here.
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
  /** Those that had not ended by then. */
  readonly jobs: readonly CopiedJob[];
  readonly maps: readonly ArchivedMap[];
  readonly leftOut: readonly LeftOut[];
}

/** Each record has its execution record and the other way round: a restored job that lacks one starts from nothing. */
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
