import type { Task } from "../../api/archive/task.ts";
import { deadlineRequestPath, hurryRequestPath } from "../../api/jetcluster/archive-pod-requests.ts";
import { dateOfNewCopy } from "../../copies/catalog.ts";
import { clientFacingName } from "../../engine/metrics/non-map-object-sizes.ts";
import { type ClusterAccess, openCluster } from "../cluster/connection.ts";
import { type AddedIndexes, addedIndexes } from "../cluster/copy-runtime-config.ts";
import { ProgressMeter } from "../cluster/progress-meter.ts";
import { excludedByUser } from "../cluster/select-archive-contents.ts";
import { totalsOf } from "../cluster/time-left.ts";
import { keyForNewCopy } from "../encryption/admit-copy.ts";
import { archivedFiles, type Manifest } from "../format/manifest.ts";
import type { NamedKey } from "../format/seal-manifest.ts";
import { type CopyRequest, copyCluster } from "../save/copy-quiesced-cluster.ts";
import {
  defaultDrainTimeoutMillis,
  drainQueues,
  flushSlowMaps,
  requireAllWritten,
  type Unwritten,
} from "../save/drain-write-behind-queues.ts";
import { interceptorsKind } from "../save/list-unfinished-work.ts";
import type { RecordedJob } from "../save/read-jobs-and-verify-copies.ts";
import { type Generation, markGeneration } from "../volume/generation-directories.ts";
import { writeVerifiedGeneration } from "../volume/verified-generations.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { countLanes } from "../worker/count-lanes.ts";
import { type StartedLanes, startLanes } from "../worker/lane-threads.ts";
import { type ArchiveJobResult, buildJobResult, shortList, withLimit } from "./build-job-result.ts";
import { saveStreams } from "./concurrency-limits.ts";
import type { JobHealthServer } from "./health-server.ts";
import { dropOversizedJournals, timeForJournals } from "./journal-limits.ts";
import {
  freeingRoomOnFailure,
  marksOf,
  openVolume,
  prepareVolume,
  pruneVolume,
  type VolumePolicy,
} from "./prune-and-check-free-space.ts";
import { recordJobs, waitUntilQuiesced } from "./record-jobs-until-quiesced.ts";
import { reportOccupiedRoom } from "./room-on-volume.ts";

/** A save or a backup whose members and nonce are known. */
export type ArchivingTask = Task<"save" | "backup"> & { readonly nonce: string; readonly size: number };

export interface TaskContext {
  readonly access: ClusterAccess;
  readonly health: JobHealthServer;
  readonly signal: AbortSignal;
}

/**
 * Checks the key, the volume and the members, reports readiness, and waits until the cluster is quiesced. It then copies the
 * cluster and verifies the copy. Only after that may the new archive displace an older one. After a failure, the new
 * archive is removed.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function runSaveTask(task: Task<"save">, options: TaskContext): Promise<ArchiveJobResult> {
  const policy = await openVolume(task);
  return await freeingRoomOnFailure(policy, () => saveCluster(task, policy, options));
}

async function saveCluster(task: Task<"save">, policy: VolumePolicy, options: TaskContext): Promise<ArchiveJobResult> {
  const key = await keyForNewCopy(task);
  await prepareVolume(policy);
  await using lanes = startLanes(countLanes(options.access.members.length), options.access, options.signal);
  const { hasDeadline, journalMillis } = watchDeadline(task, options);
  const { unwritten, ...before } = await prepareAndWaitForStop(task, options, hasDeadline);
  const { busy, clients, snapshots } = task;
  const dropped = unwritten.map((map) => `unwritten entries/${map}`);
  const saved = await copyAndVerify(task, options, {
    ...{ lanes, policy, key },
    async copy(request, generation) {
      const copied = await copyCluster({ ...request, ...before, busy, clients, snapshots, journalMillis }, generation);
      const manifest = await dropOversizedJournals(copied, generation.directory, task.keep);
      const lost = manifest.notArchived.filter(({ reason }) => reason !== excludedByUser);
      // The list may be cut short, and interceptors hold no data.
      lost.sort((a, b) => Number(a.kind === interceptorsKind) - Number(b.kind === interceptorsKind));
      dropped.push(...lost.map(({ kind, name }) => `${kind}/${clientFacingName(name)}`));
      return manifest;
    },
  });
  return withLimit(dropped.length > 0 ? { ...saved, dropped: shortList(dropped) } : saved, lanes);
}

interface CopyStep {
  readonly lanes: StartedLanes;
  readonly policy: VolumePolicy;
  readonly key: NamedKey | undefined;
  copy(request: CopyRequest, generation: Generation): Promise<Manifest>;
}

/**
 * Copies the cluster into a new generation, which displaces older ones once it is verified.
 * @throws the same errors as `writeVerifiedGeneration`
 */
export async function copyAndVerify(
  task: ArchivingTask,
  { access, health, signal }: TaskContext,
  { lanes, policy, key, copy }: CopyStep,
): Promise<ArchiveJobResult> {
  const { owner, nonce, uid, size: formedSize, exclude, include, mapStores, declared } = task;
  const startedAt = performance.now();
  const copied = { lanes, streams: saveStreams(lanes.count), signal, onProgress: health.progress };
  const request = { cluster: access, uid, formedSize, choice: { exclude, include, mapStores, declared }, ...copied };
  let meter: ProgressMeter | undefined;
  const kept = await writeVerifiedGeneration(
    { directory: policy.folder, owner },
    {
      ...{ nonce, signal, lanes, key },
      async copy(generation) {
        for (const mark of marksOf(task)) await markGeneration(generation, mark);
        const manifest = withJobsOnHoldRunning(await copy(request, generation), task);
        meter = new ProgressMeter("reading back", totalsOf(archivedFiles(manifest)), health.progress);
        const savedAt = dateOfNewCopy(await listVolume(policy.volume), Date.parse(manifest.createdAt), task.notedAt);
        return { ...manifest, createdAt: new Date(savedAt).toISOString() };
      },
      onBlock: (counts) => meter?.add(counts),
      onFile: () => meter?.endStructure(),
    },
  );
  meter?.end();
  const withCopy = { ...policy, added: kept.nonce };
  // A failure here must not cost the verified copy.
  await pruneVolume(withCopy).catch(() => {});
  const copies = await listVolume(policy.volume).catch(() => undefined);
  return { ...buildJobResult(kept, startedAt), ...(copies && reportOccupiedRoom(copies, withCopy)) };
}

/** A restore would take a job on hold for one that its user has suspended, and would never resume it. */
function withJobsOnHoldRunning(manifest: Manifest, { held = [] }: ArchivingTask): Manifest {
  const jobs = manifest.jobs.map((job) => (held.includes(job.id) ? { ...job, statusBefore: "RUNNING" } : job));
  return { ...manifest, jobs };
}

/**
 * Reports readiness once all members are reachable, then waits for the operator to suspend the jobs and change the
 * cluster's state.
 * @throws ArchiveRefusedError if a write-behind MapStore cannot write its queue, unless the user has accepted that
 */
async function prepareAndWaitForStop(
  task: Task<"save">,
  { access, health, signal }: TaskContext,
  hasDeadline: () => boolean,
): Promise<StoppedCluster> {
  using cluster = await openCluster(access, signal);
  const { maps } = cluster;
  const writeBehindOptions = {
    timeoutMillis: task.storeTimeoutMillis ?? defaultDrainTimeoutMillis,
    awaitsProgress: !task.dropsUnwritten,
    hasDeadline,
    signal,
  };
  const checked = (unwritten: Unwritten) => {
    if (!task.dropsUnwritten) requireAllWritten(unwritten);
    return unwritten.keys();
  };
  const jobs = await recordJobs(cluster);
  let indexes: AddedIndexes = [];
  // A PASSIVE cluster rejects requests to list indexes or to flush maps. The cluster is already PASSIVE if this Job
  // replaces an earlier Job of the same stop.
  const unlessPassive = async <T>(request: () => Promise<T>) => {
    try {
      return await request();
    } catch (error) {
      if (["PASSIVE", "IN_TRANSITION"].includes(await maps.state())) return undefined;
      throw error;
    }
  };
  const listIndexes = async () => {
    indexes = (await unlessPassive(() => addedIndexes(maps))) ?? indexes;
  };
  const unflushed = checked((await unlessPassive(() => flushSlowMaps(maps, writeBehindOptions))) ?? new Map());
  await listIndexes();
  health.ready();
  const recordedJobs = await waitUntilQuiesced(cluster, jobs, task.busy, listIndexes);
  const unwritten = new Set([...unflushed, ...checked(await drainQueues(maps, writeBehindOptions))]);
  return { recordedJobs, indexes, unwritten: [...unwritten] };
}

interface StoppedCluster {
  readonly recordedJobs: readonly RecordedJob[];
  readonly indexes: AddedIndexes;
  /** Maps whose write-behind queues will be lost. */
  readonly unwritten: readonly string[];
}

/** A deadline can arise during the save, because pods can be deleted at any time. */
export function watchDeadline(
  task: Pick<Task<"save">, "nonce" | "journalsUntil" | "journalMillis">,
  { health, signal }: Pick<TaskContext, "health" | "signal">,
): { hasDeadline(): boolean; journalMillis(since: number): number } {
  const [deadline, hurry] = [deadlineRequestPath(task.nonce), hurryRequestPath(task.nonce)];
  const received = new Set<string>();
  // The copy itself reports an abort.
  for (const path of [deadline, hurry])
    health.waitForRequest(path, signal).then(
      () => received.add(path),
      () => {},
    );
  return {
    hasDeadline: () => received.size > 0 || task.journalsUntil !== undefined,
    journalMillis: (since) => timeForJournals({ ...task, isHurried: received.has(hurry) }, since),
  };
}
