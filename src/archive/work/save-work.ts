import { type ClusterAccess, openCluster } from "../cluster.ts";
import type { FileWork } from "../file-work.ts";
import type { Generation } from "../generations.ts";
import { keepGeneration } from "../keep-generation.ts";
import type { Manifest } from "../manifest.ts";
import { Meter } from "../progress.ts";
import { type CopyRequest, copyCluster } from "../save.ts";
import type { NotedJob } from "../saved-jobs.ts";
import { startSecondThread } from "../second-thread.ts";
import type { Archiving, SaveTask } from "./arguments.ts";
import type { WorkHealth } from "./health.ts";
import { noteJobs, untilStill } from "./noted-jobs.ts";
import { resultOf, type Saved, totalOf } from "./result.ts";
import { makeRoom } from "./room.ts";
import { streams } from "./streams.ts";

export interface SaveOptions {
  readonly access: ClusterAccess;
  readonly health: WorkHealth;
  readonly signal: AbortSignal;
}

/**
 * Finds room and members, says that it is ready, waits until the cluster stands still, copies it, reads everything back.
 * Only then an older archive may go for it; after a failure nothing of the new one is left.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function save(task: SaveTask, options: SaveOptions): Promise<Saved> {
  const older = await makeRoom(task);
  await using files = startSecondThread();
  const noted = await standingStill(task, options);
  const { busy, clients, snapshots } = task;
  return await keepCopy(task, options, {
    ...{ files, older },
    copy: (request, generation) => copyCluster({ ...request, noted, busy, clients, snapshots }, generation),
  });
}

interface Copying {
  readonly files: FileWork;
  /** As `makeRoom` gives them. */
  readonly older: readonly number[];
  copy(request: CopyRequest, generation: Generation): Promise<Manifest>;
}

/** Keeps what is copied in the task's directory, once all of it has been read back. @throws as `keepGeneration` */
export async function keepCopy(
  task: Archiving,
  { access, health, signal }: SaveOptions,
  { files, older, copy }: Copying,
): Promise<Saved> {
  const { directory, owner, nonce, noted, uid, size: formedSize, exclude, mapStores } = task;
  const began = performance.now();
  const copied = { files, streams: streams.save, signal, onProgress: health.progress };
  const request = { cluster: access, uid, formedSize, choice: { exclude, mapStores }, ...copied };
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
 * Says that all members are reached, and waits for the operator: it suspends the jobs and then changes the cluster's state.
 * @returns the jobs of the cluster
 */
async function standingStill({ busy }: SaveTask, { access, health, signal }: SaveOptions): Promise<NotedJob[]> {
  using cluster = await openCluster(access, signal);
  const noted = await noteJobs(cluster);
  health.ready();
  return await untilStill(cluster, noted, busy);
}
