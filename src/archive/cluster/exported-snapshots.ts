/** An exported snapshot is a map with a job's state, and an entry with its summary in the engine's list of them. */

import { exportedSnapshotsList } from "../../engine/jobs/client.ts";
import { isSnapshotSummary } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { ClusterMaps, RawEntries } from "../../engine/maps/client.ts";
import { serializeString } from "../../engine/protocol/hazelcast-serialization.ts";
import { exportedSnapshotMap } from "./select-archive-contents.ts";

/** Returns a copy of the serialized summary, if it is among these entries of a snapshot. */
export function findSnapshotSummary(entries: RawEntries): Buffer | undefined {
  for (const { value } of entries) if (isSnapshotSummary(value)) return Buffer.from(value);
  return undefined;
}

/** Adds a snapshot to the engine's list. Call it only when the snapshot's map is complete. */
export async function registerExportedSnapshot(maps: ClusterMaps, name: string, summary: Buffer): Promise<void> {
  await maps.createProxy(exportedSnapshotsList);
  const list = maps.writer(exportedSnapshotsList);
  await list.add([{ key: serializeString(name), value: summary }]);
  await list.finish();
}

/** Returns the serialized summary under which the engine lists a snapshot, or undefined if it is not listed. */
export function readRegisteredSummary(maps: ClusterMaps, name: string): Promise<Buffer | undefined> {
  return maps.get(exportedSnapshotsList, serializeString(name));
}

/** Removes the list entry first, so that a listed snapshot is always complete. It succeeds if neither exists. */
export async function deleteExportedSnapshot(maps: ClusterMaps, name: string): Promise<void> {
  await maps.delete(exportedSnapshotsList, serializeString(name));
  await maps.remove(exportedSnapshotMap(name));
}
