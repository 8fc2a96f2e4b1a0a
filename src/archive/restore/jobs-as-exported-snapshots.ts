/**
 * Restores the state of jobs as exported snapshots. This is used for another minor version of the engine, which cannot
 * read the archived job records.
 */

import type { ClusterMaps, RawEntries } from "../../engine/maps/client.ts";
import { decodeExecutionRecords } from "../cluster/decode-job-records.ts";
import { findSnapshotSummary, registerExportedSnapshot } from "../cluster/exported-snapshots.ts";
import {
  executionRecordsMap,
  exportedSnapshotMap,
  exportedSnapshotName,
  isExportedSnapshot,
} from "../cluster/select-archive-contents.ts";
import type { ArchivedMap, Manifest } from "../format/manifest.ts";
import { describeSnapshotDamage, lastSnapshotMap } from "../save/read-jobs-and-verify-copies.ts";
import type { VerifiedGeneration } from "../volume/verified-generations.ts";
import { readArchivedEntries } from "./check-target-cluster-jobs.ts";
import { loadMap } from "./load-map.ts";
import type { LoadOptions } from "./load-options.ts";

interface ExportedSnapshot {
  /** The name to specify when submitting a job from this snapshot. */
  readonly name: string;
  readonly map: ArchivedMap;
  /** True for the state of an archived job, false for a snapshot that had already been exported. */
  readonly job: boolean;
}

/**
 * Returns the snapshots to export. Each job's last snapshot is named after the job, or after its ID if it has no name.
 * A previously exported snapshot of the same name is omitted once the job has its own snapshot, even an incomplete one,
 * because it would reset the job to the state from which it once started.
 * @throws ArchiveError, MalformedError
 */
export async function snapshotsToExport(generation: VerifiedGeneration): Promise<readonly ExportedSnapshot[]> {
  const { jobs, maps, notArchived } = generation.manifest;
  const byName = new Map(maps.map((map) => [map.name, map]));
  const records = decodeExecutionRecords(await readArchivedEntries(generation, executionRecordsMap));
  const exported = new Map<string, ExportedSnapshot>();
  const outdated = new Set(
    notArchived.filter(({ kind }) => kind === "job").map(({ name }) => exportedSnapshotMap(name)),
  );
  for (const { id, name = id } of jobs) {
    const record = records.get(id);
    if (record?.snapshot) outdated.add(exportedSnapshotMap(name));
    const map = record && byName.get(lastSnapshotMap(id, record) ?? "");
    const entries = (mapName: string) => byName.get(mapName)?.entries ?? 0;
    if (!map || map.entries === 0 || describeSnapshotDamage(name, id, record, { entries })) continue;
    // Job names are unique in the engine, but very long names are truncated here and can collide.
    const uniqueName = exported.has(exportedSnapshotMap(name)) ? id : name;
    exported.set(exportedSnapshotMap(uniqueName), { name: uniqueName, map, job: true });
  }
  for (const map of maps) {
    if (!isExportedSnapshot(map.name) || map.entries === 0 || outdated.has(map.name)) continue;
    exported.set(map.name, { name: exportedSnapshotName(map.name), map, job: false });
  }
  return [...exported.values()];
}

/** Counts the jobs whose state was exported, and lists the jobs that have no state to start from. */
export function summarizeExportedSnapshots(snapshots: readonly ExportedSnapshot[], { jobs }: Manifest) {
  const kept = new Set(snapshots.map(({ name }) => name));
  const withoutState = jobs.map(({ id, name = id }) => name).filter((name) => !kept.has(name));
  return {
    exportedSnapshots: snapshots.filter(({ job }) => job).length,
    ...(withoutState.length > 0 && { withoutState }),
  };
}

/**
 * Writes the snapshots and registers each in the engine's list of exported snapshots.
 * @throws the same errors as `loadMap`
 */
export async function loadSnapshots(
  maps: ClusterMaps,
  snapshots: readonly ExportedSnapshot[],
  options: LoadOptions,
): Promise<void> {
  for (const { name, map } of snapshots) {
    const target = exportedSnapshotMap(name);
    // Remove leftovers of another archive or of a partial restore.
    if ((await maps.size(target)) > 0) await maps.remove(target);
    let summary: Buffer | undefined;
    const onEntries = (entries: RawEntries) => {
      summary ??= findSnapshotSummary(entries);
    };
    await loadMap(maps, map, options, { name: target, onEntries });
    if (summary) await registerExportedSnapshot(maps, name, summary);
    options.meter.endStructure();
  }
}
