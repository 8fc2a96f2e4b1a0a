/** Models the source of `spec.startFrom.copy`, which makes a new backup every few seconds, and the pod that reads it. */

import type { Task } from "../../../src/api/archive/task.ts";
import type { JobState } from "../model/deployment.ts";
import { exportedSnapshotMapName, lookupMap } from "../model/maps.ts";
import { ProgramAborted } from "../model/program-aborted.ts";
import type { Subcluster } from "../model/subcluster.ts";
import type { World } from "../world.ts";

const backupMillis = 3_000;
/** The positions of the source's copies are multiples of this, which no simulated job reaches by itself. */
const recordsPerBackup = 1_000_000;
const lookupEntries = 2;

export const isImported = (snapshot: string | undefined) => snapshot?.includes(".copy.") ?? false;
export const backupOf = ({ position }: JobState) => Math.floor(position / recordsPerBackup);

/** Returns the backup whose entries the map has, and whether it has all of them. It is undefined for an empty map. */
export function readLookup({ maps, jobs }: Subcluster) {
  const { size, value } = maps.read(lookupMap, jobs);
  return size > 0 ? { backup: Number(value), isWhole: size === lookupEntries } : undefined;
}

/** A client fills the map with entries that no backup has, unless a load has come first. */
export function fillLookup({ engine: { largest } }: World): void {
  if (largest && !readLookup(largest)) largest.maps.write(lookupMap, { size: lookupEntries, value: 0 }, false);
}

export function clearLookup({ engine }: World): void {
  engine.largest?.maps.write(lookupMap, { size: 0, value: null }, false);
}

/**
 * Follows the order of src/archive/import/import-task.ts.
 * @param step lets time pass, and fails if the pod or its member has ended
 */
export async function runImport(
  task: Task<"import">,
  world: World,
  step: () => Promise<Subcluster>,
  beforeFirstWrite: () => void,
): Promise<void> {
  const backup = task.name
    ? Number.parseInt(task.name, 10)
    : 1 + (Math.floor(world.timeline.now / backupMillis) % 100_000);
  const membersOf = ({ members }: Subcluster) => members.map(({ uuid }) => uuid);
  const first = await step();
  const members = membersOf(first);
  const present = task.maps.length > 0 ? readLookup(first) : undefined;
  if (present && present.backup !== backup) throw new ProgramAborted(`the map "${lookupMap}" has other entries`);
  beforeFirstWrite();
  if (task.writes === "State") {
    const state = { position: backup * recordsPerBackup, vertices: ["source", "count"] };
    (await step()).maps.write(exportedSnapshotMapName(task.snapshot), { size: 2, value: { state, size: 2 } }, false);
  } else if (!present?.isWhole) {
    for (let size = 1; size <= lookupEntries; size++)
      (await step()).maps.write(lookupMap, { size, value: backup }, false);
  }
  const last = await step();
  if (String(membersOf(last)) !== String(members)) throw new ProgramAborted("the members changed during the restore");
  const at = new Date(world.timeline.now).toISOString();
  const copy = {
    ...{ id: `backup-${backup}-${"0".repeat(16)}`, digest: "0".repeat(64), clusterUid: "source" },
    ...{ copiedAt: at, snapshotAt: at, wasRunning: true, hasJournals: false },
    maps: task.maps.map(({ name }) => ({ name, entries: lookupEntries })),
  };
  last.maps.staging.set(task.reportKey, { kind: "Imported", members, copy });
}
