/** Waits for the suspension of the job whose snapshot is copied, and checks that the job stays suspended. */

import { setTimeout as pause } from "node:timers/promises";
import type { JobStatus } from "../../engine/jobs/client.ts";
import { type ExecutionRecord, readExecutionRecord } from "../../engine/jobs/job-config-and-record-codec.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { hasEnded } from "../../hazelcast/job-status.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { fetchExecutionRecord } from "../save/copy-running-job-snapshots.ts";
import { lastSnapshotMap } from "../save/read-jobs-and-verify-copies.ts";
import { snapshotIdentity } from "../save/save-stuck-jobs.ts";

interface LiveJob {
  readonly status: JobStatus;
  /** Undefined for a moment while the job is created or removed. */
  readonly record: ExecutionRecord | undefined;
}

export interface SuspendedJob {
  readonly id: JobId;
  readonly record: ExecutionRecord;
  readonly snapshotId: number;
  /** The map that holds the job's last snapshot. */
  readonly map: string;
}

/** The suspension usually follows within seconds. Until it is seen, every interval adds to the job's pause. */
const polling = { fastMillis: 50, fastForMillis: 10_000, slowMillis: 250 };

/** @throws if the job has ended or is unknown */
export async function readLiveJob(maps: ClusterMaps, id: JobId): Promise<LiveJob> {
  const [status, entry] = await Promise.all([maps.jobStatus(id), fetchExecutionRecord(maps, id)]);
  if (status === undefined) throw new Error(`the cluster has no job ${id}`);
  if (hasEnded({ status })) throw new Error(`job ${id} has ended with status ${status}`);
  return { status, record: entry && readExecutionRecord(entry.value) };
}

/**
 * Waits without a time limit until the job is suspended and has a snapshot.
 * @throws if the job ends
 */
export async function waitForSuspension({ maps, signal }: OpenCluster, id: JobId): Promise<SuspendedJob> {
  const slowFrom = performance.now() + polling.fastForMillis;
  for (;;) {
    const { status, record } = await readLiveJob(maps, id);
    // The status changes first. Only a record with the suspension is certain to name the last snapshot.
    const map = status === "SUSPENDED" && record?.suspension ? lastSnapshotMap(id, record) : undefined;
    if (map !== undefined && record?.snapshot) return { id, record, snapshotId: record.snapshot.id, map };
    await pause(performance.now() < slowFrom ? polling.fastMillis : polling.slowMillis, undefined, { signal });
  }
}

/** @throws if the job has ended, is no longer suspended, or has taken another snapshot in the meantime */
export async function requireStillSuspended(maps: ClusterMaps, job: SuspendedJob): Promise<void> {
  const { status, record } = await readLiveJob(maps, job.id);
  if (status === "SUSPENDED" && record && snapshotIdentity(record) === snapshotIdentity(job.record)) return;
  const now = `it is now ${status} with snapshot ${record?.snapshot?.id ?? "none"}`;
  throw new Error(`job ${job.id} did not stay suspended while its snapshot ${job.snapshotId} was copied: ${now}`);
}
