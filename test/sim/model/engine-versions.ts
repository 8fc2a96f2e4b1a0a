/** Helpers for modeling a restore into a different minor version of the engine. */

import type { StoredObject } from "./api-server.ts";
import type { Job } from "./jobs.ts";
import {
  clientsMap,
  type Entries,
  executionRecordsMap,
  exportedSnapshotMapName,
  isExportedState,
  snapshotMapName,
} from "./maps.ts";
import { stockMap } from "./stock.ts";

export function podImage(pod: StoredObject | undefined): string {
  const { containers = [] } = (pod?.spec ?? {}) as { containers?: { image: string }[] };
  return containers[0]?.image ?? "";
}

/** Returns the engine version of a pod, taken from its image tag. */
export const podEngineVersion = (pod: StoredObject | undefined) => podImage(pod).split(":")[1] ?? "";

export function haveSameMinorVersion(one = "", other = ""): boolean {
  return one.split(".", 2).join() === other.split(".", 2).join();
}

/**
 * Converts archived maps for a different minor version of the engine. Job records are dropped, and each job's last
 * snapshot is exported under the job's name.
 */
export function asExportedSnapshots(maps: ReadonlyMap<string, Entries>) {
  const files = new Map(
    [...maps].filter(([name, entries]) => [clientsMap, stockMap].includes(name) || isExportedState(name, entries)),
  );
  const withoutState: string[] = [];
  for (const job of Object.values((maps.get(executionRecordsMap)?.value ?? {}) as Record<string, Job>)) {
    const state = job.snapshot && maps.get(snapshotMapName(job));
    const name = job.deployment?.name ?? job.id;
    if (state) files.set(exportedSnapshotMapName(name), state);
    else if (!files.has(exportedSnapshotMapName(name))) withoutState.push(name);
  }
  return { files, withoutState };
}
