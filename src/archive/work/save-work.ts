import { plainName } from "../../engine/held-objects.ts";
import { type ClusterAccess, openCluster } from "../cluster.ts";
import { excludedByUser } from "../contents.ts";
import type { FileWork } from "../file-work.ts";
import type { Generation } from "../generations.ts";
import { keepGeneration } from "../keep-generation.ts";
import type { Manifest } from "../manifest.ts";
import { Meter } from "../progress.ts";
import { type AddedIndexes, addedIndexes } from "../run-time-config.ts";
import { type CopyRequest, copyCluster } from "../save.ts";
import type { NotedJob } from "../saved-jobs.ts";
import { startSecondThread } from "../second-thread.ts";
import { drainQueues, flushSlowMaps, refuseUnwritten, type Unwritten } from "../write-behind.ts";
import type { Archiving, SaveTask } from "./arguments.ts";
import type { WorkHealth } from "./health.ts";
import { noteJobs, untilStill } from "./noted-jobs.ts";
import { resultOf, type Saved, shortList, totalOf } from "./result.ts";
import { makeRoom } from "./room.ts";
import { streams } from "./streams.ts";

export interface SaveOptions {
  readonly access: ClusterAccess;
  readonly health: WorkHealth;
  readonly signal: AbortSignal;
}

/**
 * Checks the volume and the members, reports readiness, and waits until the cluster is quiesced. It then copies the
 * cluster and verifies the copy. Only after that may the new archive displace an older one. After a failure, the new
 * archive is removed.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function save(task: SaveTask, options: SaveOptions): Promise<Saved> {
  const older = await makeRoom(task);
  await using files = startSecondThread();
  const { unwritten, ...before } = await standingStill(task, options);
  const { busy, clients, snapshots } = task;
  const dropped = unwritten.map((map) => `unwritten entries/${map}`);
  const saved = await keepCopy(task, options, {
    ...{ files, older },
    async copy(request, generation) {
      const manifest = await copyCluster({ ...request, ...before, busy, clients, snapshots }, generation);
      const lost = manifest.notArchived.filter(({ reason }) => reason !== excludedByUser);
      dropped.push(...lost.map(({ kind, name }) => `${kind}/${plainName(name)}`));
      return manifest;
    },
  });
  return dropped.length > 0 ? { ...saved, dropped: shortList(dropped) } : saved;
}

interface Copying {
  readonly files: FileWork;
  /** The sizes of the existing archives, as returned by `makeRoom`. */
  readonly older: readonly number[];
  copy(request: CopyRequest, generation: Generation): Promise<Manifest>;
}

/**
 * Copies the cluster into a new generation in the task's directory, and keeps it once it is verified.
 * @throws the same errors as `keepGeneration`
 */
export async function keepCopy(
  task: Archiving,
  { access, health, signal }: SaveOptions,
  { files, older, copy }: Copying,
): Promise<Saved> {
  const { directory, owner, nonce, noted, uid, size: formedSize, exclude, include, mapStores, declared } = task;
  const began = performance.now();
  const copied = { files, streams: streams.save, signal, onProgress: health.progress };
  const request = { cluster: access, uid, formedSize, choice: { exclude, include, mapStores, declared }, ...copied };
  let meter: Meter | undefined;
  const kept = await keepGeneration({ directory, owner }, task.keep, {
    ...{ nonce, signal, files, noted, pinned: task.pinned },
    async copy(generation) {
      const manifest = await copy(request, generation);
      meter = new Meter("reading back", totalOf(manifest, "entries"), health.progress);
      return manifest;
    },
    onBlock: (counts) => meter?.add(counts),
  });
  meter?.end();
  return { ...resultOf(kept, began), olderStoredBytes: older.slice(0, task.keep - 1) };
}

/**
 * Reports readiness once all members are reachable, then waits for the operator to suspend the jobs and change the
 * cluster's state.
 * @throws ArchiveRefusedError if a write-behind MapStore cannot write its queue, unless the user has accepted that
 */
async function standingStill(task: SaveTask, { access, health, signal }: SaveOptions): Promise<StoppedCluster> {
  using cluster = await openCluster(access, signal);
  const { maps } = cluster;
  const patience = { patienceMillis: task.storePatienceMillis, awaitsProgress: task.unwritten === "Fail", signal };
  const checked = (unwritten: Unwritten) => {
    if (task.unwritten === "Fail") refuseUnwritten(unwritten);
    return unwritten.keys();
  };
  const jobs = await noteJobs(cluster);
  let indexes: AddedIndexes = [];
  // A PASSIVE cluster rejects this request and a flush. It is PASSIVE already if an earlier Job of this stop was replaced.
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
  const unflushed = checked((await unlessPassive(() => flushSlowMaps(maps, patience))) ?? new Map());
  await listIndexes();
  health.ready();
  const noted = await untilStill(cluster, jobs, task.busy, listIndexes);
  const unwritten = new Set([...unflushed, ...checked(await drainQueues(maps, patience))]);
  return { noted, indexes, unwritten: [...unwritten] };
}

interface StoppedCluster {
  readonly noted: readonly NotedJob[];
  readonly indexes: AddedIndexes;
  /** Maps whose write-behind queues will be lost. */
  readonly unwritten: readonly string[];
}
