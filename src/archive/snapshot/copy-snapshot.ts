/**
 * Copies a job's last snapshot to an exported snapshot of the same cluster, so that a new version of the job can start
 * from it. The engine's own export needs a license.
 *
 * The job's output is paused from its suspension until the operator has seen the `Copied` report. Everything that can
 * be done earlier is therefore done before the `Connected` report, for which the operator waits before it suspends the
 * job.
 */

import { type CopyReport, copyReport, stagingMap } from "../../engine/deploy/staging-reports.ts";
import type { JobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { objectReader, serializeString } from "../../engine/protocol/hazelcast-serialization.ts";
import type { EngineRest } from "../../engine/rest/client.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { deleteExportedSnapshot, registerExportedSnapshot } from "../cluster/exported-snapshots.ts";
import { exportedSnapshotMap } from "../cluster/select-archive-contents.ts";
import { writeReport } from "../cluster/write-report.ts";
import { lastSnapshotMap } from "../save/read-jobs-and-verify-copies.ts";
import { requireFreeHeap } from "./check-free-heap.ts";
import { copySnapshotMap, verifySnapshotCopy } from "./copy-and-verify-entries.ts";
import { copyLatestSnapshot } from "./copy-latest-snapshot.ts";
import { waitForPartitionBackups } from "./wait-for-partition-backups.ts";
import { readLiveJob, requireStillSuspended, type SuspendedJob, waitForSuspension } from "./watch-suspended-job.ts";

export interface SnapshotCopyRequest {
  readonly jobId: JobId;
  /** The name of the exported snapshot. An existing one of this name is replaced. */
  readonly snapshot: string;
  /** The key of the report in the staging map. */
  readonly reportKey: string;
  /** The number of partition backups that the cluster keeps of job state. */
  readonly backupCount: number;
  /** With `Latest`, the job may keep running, and its latest snapshot is copied. */
  readonly from?: "Latest" | undefined;
}

export interface SnapshotCopyContext {
  /** Opens a connection whose requests end when the signal is aborted. */
  connect(signal: AbortSignal): Promise<OpenCluster>;
  readonly rest: Pick<EngineRest, "health">;
  log(line: string): void;
  readonly signal: AbortSignal;
}

/** The cleanup must end within the pod's termination grace period. */
const cleanupMillis = 3_000;

/**
 * Waits until the job is suspended with a snapshot, however long that takes, and copies the snapshot. It changes
 * nothing if the copy has already been reported. After a failure, it deletes the partial copy if the cluster responds.
 * @throws the signal's reason, ClusterNotWholeError, EngineError, MalformedError, NoAnswerError, or an Error that says
 * which check failed
 */
export async function copySnapshot(request: SnapshotCopyRequest, context: SnapshotCopyContext): Promise<CopyReport> {
  try {
    using cluster = await context.connect(context.signal);
    const earlier = await readReport(cluster.maps, request);
    if (earlier?.kind === "Copied") return earlier;
    await prepare(cluster, request, context);
    if (request.from === "Latest") {
      const copied = await orCleanUp(copyLatestSnapshot(cluster, request, context.rest), cluster, request, context);
      await writeReport(cluster.maps, request, copied);
      return copied;
    }
    context.log(`waiting until job ${request.jobId} is suspended with a snapshot`);
    const job = await waitForSuspension(cluster, request.jobId);
    const startedAt = performance.now();
    const report = await orCleanUp(copyFinalSnapshot(cluster, job, request, context), cluster, request, context);
    // The copy stays even if this write fails. The report may have arrived, and the operator then cancels the job.
    await writeReport(cluster.maps, request, report);
    const millis = Math.round(performance.now() - startedAt);
    context.log(`copied snapshot ${job.snapshotId} of job ${job.id} to ${request.snapshot} in ${millis} ms`);
    return report;
  } catch (error) {
    // An interrupted request reports only that it was canceled.
    throw context.signal.aborted ? context.signal.reason : error;
  }
}

async function prepare({ maps }: OpenCluster, request: SnapshotCopyRequest, { log }: SnapshotCopyContext) {
  const { jobId, snapshot, backupCount } = request;
  // This comes first, because the existing copy of a job that has ended may be all that is left of its state.
  const { record } = await readLiveJob(maps, jobId);
  if (record && lastSnapshotMap(jobId, record) === exportedSnapshotMap(snapshot)) {
    throw new Error(
      `the state of job ${jobId} is in the exported snapshot ${snapshot} itself; copy it to another name`,
    );
  }
  await deleteExportedSnapshot(maps, snapshot);
  const [heaps, { members }] = await Promise.all([maps.heaps(), maps.readView()]);
  if (heaps.length < members.length) log("the free heap of members that collect no metrics is not checked");
  const snapshotBytes = record?.snapshot?.stats?.bytes ?? 0;
  requireFreeHeap(heaps, { jobId, snapshot, snapshotBytes, backupCount, members: members.length });
  await writeReport(maps, request, { kind: "Connected" });
}

async function copyFinalSnapshot(
  cluster: OpenCluster,
  job: SuspendedJob,
  request: SnapshotCopyRequest,
  context: SnapshotCopyContext,
): Promise<CopyReport> {
  const { maps } = cluster;
  const target = exportedSnapshotMap(request.snapshot);
  const copy = await copySnapshotMap(cluster, job.map, target);
  // A job that was resumed or canceled also causes wrong counts, so this check gives the better message.
  await requireStillSuspended(maps, job);
  const { summary, bytes } = verifySnapshotCopy(job, copy);
  await registerExportedSnapshot(maps, request.snapshot, summary);
  await waitForPartitionBackups(cluster, context.rest);
  // The wait can be long, and the operator cancels the job as soon as it sees the report.
  const [entries] = await Promise.all([maps.size(target), requireStillSuspended(maps, job)]);
  verifySnapshotCopy(job, { entries, summary });
  return { kind: "Copied", snapshotId: job.snapshotId, bytes };
}

async function orCleanUp(
  copy: Promise<CopyReport>,
  { maps }: OpenCluster,
  request: SnapshotCopyRequest,
  context: SnapshotCopyContext,
): Promise<CopyReport> {
  try {
    return await copy;
  } catch (error) {
    // Stop the writes that are still queued, because they would create the map again.
    maps.close();
    await deletePartialCopy(request, context);
    throw error;
  }
}

/** Uses a new connection, because the first one may be the cause of the failure. */
async function deletePartialCopy(request: SnapshotCopyRequest, { connect, log }: SnapshotCopyContext): Promise<void> {
  try {
    using cluster = await connect(AbortSignal.timeout(cleanupMillis));
    // Kubernetes can start two pods for one Job, and the other one may have succeeded.
    if ((await readReport(cluster.maps, request))?.kind === "Copied") return;
    await deleteExportedSnapshot(cluster.maps, request.snapshot);
  } catch (error) {
    log(`the partial copy ${request.snapshot} was not deleted: ${error instanceof Error ? error.message : error}`);
  }
}

async function readReport(maps: ClusterMaps, { reportKey }: SnapshotCopyRequest): Promise<CopyReport | undefined> {
  const value = await maps.get(stagingMap, serializeString(reportKey));
  if (!value) return undefined;
  try {
    return copyReport.parse(JSON.parse(objectReader(value).textObject() ?? ""));
  } catch (cause) {
    throw new Error(`the entry ${reportKey} of map ${stagingMap} is not the report of a copy`, { cause });
  }
}
