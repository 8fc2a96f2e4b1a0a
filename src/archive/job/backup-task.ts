import { uncheckedKinds } from "../../api/jetcluster/unchecked-kinds.ts";
import { formatCount } from "../../lib/format-numbers.ts";
import { keyForNewCopy } from "../encryption/admit-copy.ts";
import { findLockedCopies } from "../encryption/find-locked-copies.ts";
import { journalKind } from "../format/journal-encoding.ts";
import { type Manifest, totalStoredBytes } from "../format/manifest.ts";
import { copyRunningCluster } from "../save/live-backup.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { countLanes, type LaneCount } from "../worker/count-lanes.ts";
import { startLanes } from "../worker/lane-threads.ts";
import { acquireLock } from "./backup-lock.ts";
import { type ArchiveJobResult, shortList, truncateToBytes, withLimit } from "./build-job-result.ts";
import { dropOversizedJournals, timeForJournals } from "./journal-limits.ts";
import {
  freeingRoomOnFailure,
  openVolume,
  prepareVolume,
  requireSpaceForStop,
  type VolumePolicy,
} from "./prune-and-check-free-space.ts";
import { type ArchivingTask, copyAndVerify, type TaskContext } from "./save-task.ts";

export type ResolvedBackupTask = Extract<ArchivingTask, { kind: "backup" }>;

/** This list shares the termination message with the sizes of the archives. */
const droppedListBytes = 200;
/** The room for the item that counts the unchecked maps whose names do not fit. */
const unnamedMapsBytes = 50;

/**
 * Backs up a running cluster and verifies the copy. Backups are stored in their own directory, apart from stop
 * archives. Neither kind counts toward the other's `keep`, and a backup is never mistaken for the archive that the
 * cluster should start from.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function runBackupTask(
  task: ResolvedBackupTask,
  options: TaskContext,
  copyCluster = copyRunningCluster,
): Promise<ArchiveJobResult> {
  const policy = await openVolume(task);
  await using _lock = await acquireLock(policy.folder, options.signal);
  return await freeingRoomOnFailure(policy, () => writeBackup(task, policy, options, copyCluster));
}

async function writeBackup(
  task: ResolvedBackupTask,
  policy: VolumePolicy,
  options: TaskContext,
  copyCluster: typeof copyRunningCluster,
): Promise<ArchiveJobResult> {
  const { bytesPerSecond, clusterId, snapshots } = task;
  // A requested backup has the arguments of the default ones, and the user waits for it.
  const limits = { bytesPerSecond, giveWayMillis: task.default ? task.giveWayMillis : undefined };
  const journalMillis = (since: number) => timeForJournals(task, since);
  const key = await keyForNewCopy(task);
  await prepareVolume(policy);
  await using lanes = startLanes(countBackupLanes(task), options.access, options.signal);
  options.health.ready();
  let dropped: string[] = [];
  const saved = await copyAndVerify(task, options, {
    ...{ lanes, policy, key },
    async copy(request, generation) {
      const copied = await copyCluster({ ...request, ...limits, clusterId, snapshots, journalMillis }, generation);
      const manifest = await dropOversizedJournals(copied, generation.directory, task.keep);
      await requireSpaceForStop(policy, totalStoredBytes(manifest));
      dropped = listDropped(manifest);
      return manifest;
    },
  });
  const locked = key && (await findLockedCopies(await listVolume(policy.volume).catch(() => []), task.encryption));
  return withLimit({ ...saved, ...locked, ...(dropped.length > 0 && { dropped }) }, lanes);
}

/** A default backup needs a second lane only to copy a job's snapshot before the next one replaces it. */
function countBackupLanes(task: ResolvedBackupTask): LaneCount {
  const all = countLanes(task.members.length);
  return task.default && all.count >= 2 ? { count: 2, boundBy: "defaultBackup" } : all;
}

/**
 * Lists the missing journals, and then the maps with unchecked times to live. Every item about such a map has its kind,
 * because the operator takes all other items for journals.
 */
function listDropped({ notArchived }: Manifest): string[] {
  const itemsOf = (wanted: string) =>
    notArchived.filter(({ kind }) => kind === wanted).map(({ kind, name }) => `${kind}/${name}`);
  const unchecked = itemsOf(uncheckedKinds.expiry);
  const bytes = droppedListBytes - (unchecked.length > 0 ? unnamedMapsBytes : 0);
  const journals = shortList(itemsOf(journalKind), bytes);
  const named = truncateToBytes(unchecked, bytes - Buffer.byteLength(JSON.stringify(journals)));
  const unnamed = unchecked.length - named.length;
  const count = unnamed > 0 ? [`${uncheckedKinds.expiry}/${formatCount(unnamed, "unnamed map")}`] : [];
  return [...journals, ...named, ...count];
}
