import { type ExecutionRecord, suspendedRecord } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { RawEntries } from "../../engine/maps/client.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import {
  executionRecordsMap,
  type OmittedItem,
  type SelectedMap,
  snapshotMap,
} from "../cluster/select-archive-contents.ts";
import { fetchExecutionRecords, type SavedJob } from "./read-jobs-and-verify-copies.ts";

/**
 * A stuck job (`busy` in arguments and fields) could not be suspended, because one of its processors blocks or because
 * it cannot start. It is saved as of its last completed snapshot. That snapshot does not change until the next one
 * completes, because the engine alternates between two snapshot maps (docs/design/stop-and-start.md#stuck-jobs).
 */

/**
 * Excludes the maps to which a stuck job may be writing its next snapshot. A partial snapshot would be mistaken for a
 * damaged one.
 */
export function withoutUnfinishedSnapshots(maps: readonly SelectedMap[], jobs: readonly SavedJob[]): SelectedMap[] {
  const unfinished = new Set(
    jobs.flatMap(({ busy, archived: { id }, record }) => {
      if (!busy) return [];
      const completeIndex = record.exportedSnapshotName === undefined ? record.snapshot?.dataMapIndex : undefined;
      return [0, 1].filter((index) => index !== completeIndex).map((index) => snapshotMap(id, index));
    }),
  );
  return maps.filter(({ name }) => !unfinished.has(name));
}

/**
 * Marks execution records as suspended. Otherwise the engine would start a restored job before its snapshot is loaded.
 */
export function markRecordsSuspended(map: string, entries: RawEntries): RawEntries {
  if (map !== executionRecordsMap) return entries;
  return Array.from(entries, ({ key, value }) => ({ key, value: suspendedRecord(value) }));
}

/**
 * Checks that no job completed another snapshot during the copy, which would make the copied snapshot incomplete. This
 * applies to suspended jobs too, because clients can resume them while the cluster is not PASSIVE.
 * @throws ArchiveRefusedError
 */
export async function checkSnapshotsUnchanged(cluster: OpenCluster, jobs: readonly SavedJob[]): Promise<void> {
  const now = await fetchExecutionRecords(
    cluster,
    jobs.map(({ archived }) => archived.id),
  );
  for (const { archived, record, busy } of jobs) {
    const after = now.get(archived.id);
    if (after && snapshotIdentity(after) === snapshotIdentity(record)) continue;
    const observed = `job ${archived.name ?? archived.id} made progress while it was being copied`;
    const remedy = busy ? "the next attempt saves its newer snapshot" : "do not resume jobs during a stop";
    throw new ArchiveRefusedError("ContentChanged", observed, remedy);
  }
}

/** Identifies the snapshot from which a job would resume. */
export function snapshotIdentity({ snapshot, exportedSnapshotName }: ExecutionRecord): string {
  return `${snapshot?.id}/${snapshot?.dataMapIndex}/${exportedSnapshotName}`;
}

/** Returns manifest notes that show the user from which point each stuck job will resume. */
export function stuckJobNotes(jobs: readonly SavedJob[]): OmittedItem[] {
  return jobs
    .filter(({ busy }) => busy)
    .map(({ archived: { id, name = id }, record: { snapshot } }) => {
      const at = snapshot?.stats && new Date(snapshot.stats.endedAt).toISOString();
      const from =
        at === undefined
          ? "it has no snapshot and will start from the beginning"
          : `it will resume from its snapshot of ${at}`;
      return { name, kind: "last snapshot of a job", reason: `the job could not be suspended in time: ${from}` };
    });
}
