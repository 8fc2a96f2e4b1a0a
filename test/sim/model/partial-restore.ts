import type { RestoreOneTask } from "../../../src/archive/partial/arguments.ts";
import type { ArchiveVolume, StoredGeneration } from "./archive-volume.ts";
import { asExportedSnapshots } from "./engine-versions.ts";
import { exportedSnapshotMapName } from "./maps.ts";
import { ProgramAborted } from "./program-aborted.ts";
import { stockIn, stockSize } from "./stock.ts";
import type { Subcluster } from "./subcluster.ts";

/** Models `archive restore-one` as two minutes of writes, each of which needs the same ACTIVE members. */
export async function restoreOne(
  task: RestoreOneTask,
  copies: readonly StoredGeneration[],
  currentSubcluster: () => Subcluster,
  step: (name: string, millis: number) => Promise<void>,
) {
  const { nonce } = task.source;
  const saved = stockIn(copies.find((copy) => copy.nonce === nonce)?.files.get(task.name));
  if (!saved) throw new ProgramAborted(`no backup has the map ${task.name}`);
  const members = () => String(currentSubcluster().members.map(({ uuid }) => uuid));
  const before = members();
  for (let size = 1; size <= stockSize; size++) {
    const { clusterId, state, maps } = currentSubcluster();
    if (clusterId !== task.clusterId || state !== "ACTIVE" || members() !== before)
      throw new ProgramAborted("the cluster has changed");
    maps.write(task.target, { size, value: size < stockSize ? { ...saved, restIn: nonce } : saved }, false);
    await step(`writes ${task.target}`, 2_000);
  }
  return { entries: stockSize, warnings: [] };
}

/** Models `archive restore-one --part=job` for a backup on the volume. */
export async function restoreOneJob(
  task: RestoreOneTask,
  volume: ArchiveVolume,
  currentSubcluster: () => Subcluster,
  step: (name: string) => Promise<void>,
) {
  const copy = volume.backups.good.find(({ nonce }) => nonce === task.source.nonce);
  const state = copy && asExportedSnapshots(copy.files).files.get(exportedSnapshotMapName(task.name));
  if (!state) throw new ProgramAborted(`no backup has the state of ${task.name}`);
  await step(`writes ${task.target}`);
  const { clusterId, maps } = currentSubcluster();
  if (clusterId !== task.clusterId) throw new ProgramAborted("the cluster has changed");
  maps.write(exportedSnapshotMapName(task.target), structuredClone(state), false);
  return { entries: state.size, warnings: [] };
}
