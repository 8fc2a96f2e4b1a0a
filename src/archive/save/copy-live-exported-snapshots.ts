/**
 * Copies the exported snapshots of a running cluster. The operator and users create and delete them at any time, and
 * the engine cannot start a job from a part of one. A snapshot that changes during the copy is therefore left out.
 */

import { exportedSnapshotsList } from "../../engine/jobs/client.ts";
import { readSnapshotSummary } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { ClusterMaps, RawEntry } from "../../engine/maps/client.ts";
import { serializeString } from "../../engine/protocol/hazelcast-serialization.ts";
import { findSnapshotSummary, readRegisteredSummary } from "../cluster/exported-snapshots.ts";
import { exportedSnapshotName, isExportedSnapshot, type SelectedMap } from "../cluster/select-archive-contents.ts";
import type { ArchivedMap } from "../format/manifest.ts";
import type { Copier } from "./map-and-structure-copier.ts";

/**
 * @param chosen the maps to copy. Those that hold no exported snapshot are ignored.
 * @returns the complete snapshots, and the engine's list with the entries of only those
 * @throws the same errors as `Copier.maps`
 */
export async function copyLiveExportedSnapshots(
  maps: ClusterMaps,
  chosen: readonly SelectedMap[],
  copier: Copier,
): Promise<ArchivedMap[]> {
  const copies: ArchivedMap[] = [];
  const list: RawEntry[] = [];
  for (const map of chosen.filter(({ name }) => isExportedSnapshot(name))) {
    const name = exportedSnapshotName(map.name);
    const before = await readRegisteredSummary(maps, name);
    const { archived, summary } = await copyWithSummary(maps, map, copier);
    const after = await readRegisteredSummary(maps, name);
    const isComplete = summary !== undefined && archived.entries === readSnapshotSummary(summary).chunks + 1;
    // The count alone would not reveal a snapshot that was replaced by another one of the same size.
    if (!isComplete || before?.toString("hex") !== after?.toString("hex")) await copier.discard([archived]);
    else {
      copies.push(archived);
      if (after) list.push({ key: serializeString(name), value: after });
    }
  }
  if (list.length > 0) copies.push(await copier.entries({ name: exportedSnapshotsList, kind: "results" }, list));
  return copies;
}

async function copyWithSummary(maps: ClusterMaps, map: SelectedMap, copier: Copier) {
  let summary: Buffer | undefined;
  const [copy] = await copier.maps([{ ...map, size: await maps.size(map.name) }], {
    onEntries(_, entries) {
      summary ??= findSnapshotSummary(entries);
    },
  });
  if (!copy) throw new Error(`internal error: no result for map ${map.name}`);
  return { archived: copy.archived, summary };
}
