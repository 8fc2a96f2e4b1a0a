/**
 * Copies the last snapshot of a job that keeps running. As in a backup, the copy is complete if the job's execution
 * record still names the same snapshot afterwards.
 */

import type { CopyReport } from "../../engine/deploy/staging-reports.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import type { EngineRest } from "../../engine/rest/client.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { deleteExportedSnapshot, registerExportedSnapshot } from "../cluster/exported-snapshots.ts";
import { exportedSnapshotMap } from "../cluster/select-archive-contents.ts";
import { lastSnapshotMap } from "../save/read-jobs-and-verify-copies.ts";
import { snapshotIdentity } from "../save/save-stuck-jobs.ts";
import { copySnapshotMap, verifySnapshotCopy } from "./copy-and-verify-entries.ts";
import { waitForPartitionBackups } from "./wait-for-partition-backups.ts";
import { readLiveJob } from "./watch-suspended-job.ts";

const maxAttempts = 10;

/** @throws the errors of the cluster's client, or an Error that says which check failed. A partial copy may remain. */
export async function copyLatestSnapshot(
  cluster: OpenCluster,
  { jobId: id, snapshot }: { readonly jobId: JobId; readonly snapshot: string },
  rest: Pick<EngineRest, "health">,
): Promise<CopyReport> {
  const { maps } = cluster;
  const target = exportedSnapshotMap(snapshot);
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const { record } = await readLiveJob(maps, id);
    const map = record && lastSnapshotMap(id, record);
    if (map === undefined || !record?.snapshot) throw new Error(`job ${id} has no snapshot`);
    const copy = await copySnapshotMap(cluster, map, target);
    const after = (await readLiveJob(maps, id)).record;
    if (after && snapshotIdentity(after) === snapshotIdentity(record)) {
      await waitForPartitionBackups(cluster, rest);
      const job = { id, record, snapshotId: record.snapshot.id, map };
      const { summary, bytes } = verifySnapshotCopy(job, { ...copy, entries: await maps.size(target) });
      await registerExportedSnapshot(maps, snapshot, summary);
      return { kind: "Copied", snapshotId: job.snapshotId, bytes };
    }
    await deleteExportedSnapshot(maps, snapshot);
  }
  throw new Error(
    `job ${id} took its next snapshot before the last one was copied, ${maxAttempts} times; suspend the job for the copy, or lengthen its snapshot interval`,
  );
}
