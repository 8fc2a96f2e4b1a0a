import { type ExecutionRecord, suspendedRecord } from "../engine/job-data.ts";
import type { RawEntries } from "../engine/maps.ts";
import type { OpenCluster } from "./cluster.ts";
import { type ChosenMap, executionRecordsMap, type LeftOut, snapshotMap } from "./contents.ts";
import { ArchiveRefusedError } from "./refusal.ts";
import { recordsOf, type SavedJob } from "./saved-jobs.ts";

/**
 * A busy job is one that did not come to rest, because one of its steps blocks, or that cannot start. It is saved as of the last snapshot
 * that it finished, which nothing changes until the next one is finished: the engine writes snapshots to two maps in turn
 * (docs/decisions/0042-save-despite-stuck-jobs.md).
 */

/** Without the maps in which a busy job's next snapshot may be under way: a part of one would pass for a damaged one. */
export function withoutUnfinished(maps: readonly ChosenMap[], jobs: readonly SavedJob[]): ChosenMap[] {
  const unfinished = new Set(
    jobs.flatMap(({ busy, archived: { id }, record }) => {
      if (!busy) return [];
      const whole = record.exportedSnapshotName === undefined ? record.snapshot?.dataMapIndex : undefined;
      return [0, 1].filter((index) => index !== whole).map((index) => snapshotMap(id, index));
    }),
  );
  return maps.filter(({ name }) => !unfinished.has(name));
}

/** A restored job must be listed as suspended, or the engine starts it before its snapshot is there. */
export function restingRecords(map: string, entries: RawEntries): RawEntries {
  if (map !== executionRecordsMap) return entries;
  return Array.from(entries, ({ key, value }) => ({ key, value: suspendedRecord(value) }));
}

/**
 * What was copied of a job's snapshot is whole only if no other one was finished meanwhile. A cluster that is not PASSIVE also lets a
 * suspended job go on when a client asks for it. @throws ArchiveRefusedError
 */
export async function checkUnchanged(cluster: OpenCluster, jobs: readonly SavedJob[]): Promise<void> {
  const now = await recordsOf(
    cluster,
    jobs.map(({ archived }) => archived.id),
  );
  for (const { archived, record, busy } of jobs) {
    const after = now.get(archived.id);
    if (after && snapshotOf(after) === snapshotOf(record)) continue;
    const observed = `job ${archived.name ?? archived.id} went on while it was copied`;
    const remedy = busy ? "the next attempt saves its newer snapshot" : "do not resume jobs during a stop";
    throw new ArchiveRefusedError("ContentChanged", observed, remedy);
  }
}

/** Which snapshot a job goes on from. */
export function snapshotOf({ snapshot, exportedSnapshotName }: ExecutionRecord): string {
  return `${snapshot?.id}/${snapshot?.dataMapIndex}/${exportedSnapshotName}`;
}

/** For the people who read the manifest. */
export function doneAgain(jobs: readonly SavedJob[]): LeftOut[] {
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
