import { copyRunningCluster } from "../copy-running.ts";
import { storedBytesOf } from "../manifest.ts";
import { startSecondThread } from "../second-thread.ts";
import { openBackups } from "../volume.ts";
import type { BackupTask } from "./arguments.ts";
import { takeTurn } from "./backup-turn.ts";
import type { Saved } from "./result.ts";
import { leaveRoomForStop, makeRoom, removeAged } from "./room.ts";
import { keepCopy, type SaveOptions } from "./save-work.ts";

/**
 * Backs up a running cluster and verifies the copy. Backups are stored in their own directory, apart from stop
 * archives. Neither kind counts toward the other's `keep`, and a backup is never mistaken for the archive that the
 * cluster should start from.
 * @throws ArchiveError, ArchiveRefusedError, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function backUp(task: BackupTask, options: SaveOptions): Promise<Saved> {
  const { directory: volume, owner, bytesPerSecond, clusterId, snapshots } = task;
  const own = { ...task, directory: await openBackups(volume, owner) };
  await using _turn = await takeTurn(own.directory, options.signal);
  const older = await makeRoom(own);
  await using files = startSecondThread();
  options.health.ready();
  const saved = await keepCopy(own, options, {
    ...{ files, older },
    async copy(request, generation) {
      const manifest = await copyRunningCluster({ ...request, bytesPerSecond, clusterId, snapshots }, generation);
      await leaveRoomForStop(volume, storedBytesOf(manifest));
      return manifest;
    },
  });
  await removeAged(own, Date.now());
  return saved;
}
