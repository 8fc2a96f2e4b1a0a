/** Helpers for modeling a restore into a different minor version of the engine. */

import type { StoredObject } from "./api-server.ts";
import type { Job } from "./jobs.ts";
import { clientsMap, type Entries, executionRecordsMap, snapshotMapName } from "./maps.ts";

export function podImage(pod: StoredObject | undefined): string {
  const { containers = [] } = (pod?.spec ?? {}) as { containers?: { image: string }[] };
  return containers[0]?.image ?? "";
}

/** Returns the engine version of a pod, taken from its image tag. */
export const podEngineVersion = (pod: StoredObject | undefined) => podImage(pod).split(":")[1] ?? "";

export function haveSameMinorVersion(one = "", other = ""): boolean {
  return one.split(".", 2).join() === other.split(".", 2).join();
}

export const exportedSnapshotMapName = (snapshot: string) => `__jet.exportedSnapshot.${snapshot}`;

/**
 * Converts archived maps for a different minor version of the engine. Job records are dropped, and each job's last
 * snapshot is exported under the job's name.
 */
export function asExportedSnapshots(maps: ReadonlyMap<string, Entries>) {
  const files = new Map([...maps].filter(([name]) => name === clientsMap));
  const withoutState: string[] = [];
  for (const job of Object.values((maps.get(executionRecordsMap)?.value ?? {}) as Record<string, Job>)) {
    const state = job.snapshot && maps.get(snapshotMapName(job));
    if (state) files.set(exportedSnapshotMapName(job.id), state);
    else withoutState.push(job.id);
  }
  return { files, withoutState };
}
