/**
 * Copies the entries of a snapshot from one map to another, and checks that the copy is complete. The checks find
 * entries that are missing from the snapshot's map. They cannot find state that the engine lost while it took the
 * snapshot, because its own counts leave that state out too (docs/design/results.md#snapshot-check).
 */

import { readSnapshotSummary } from "../../engine/jobs/job-config-and-record-codec.ts";
import { createSemaphore } from "../../lib/semaphore.ts";
import { inParallel } from "../async/parallel.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { findSnapshotSummary } from "../cluster/exported-snapshots.ts";
import { partitionsForStream } from "../save/maps/copy-maps.ts";
import { largeBatchesAtOnce, readBatches } from "../save/maps/copy-partitions.ts";
import { describeSnapshotDamage } from "../save/read-jobs-and-verify-copies.ts";
import type { SuspendedJob } from "./watch-suspended-job.ts";

const streams = 8;
const prefetchedPartitions = 2;

interface SnapshotCopy {
  /** The size of the target map after the copy. */
  readonly entries: number;
  readonly summary: Buffer | undefined;
}

/**
 * Holds only a few batches and the writer's buffer in memory, whatever the size of the snapshot.
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function copySnapshotMap({ maps, signal }: OpenCluster, from: string, to: string): Promise<SnapshotCopy> {
  // Without a proxy, the members would not list the map, and neither a stop nor a backup would save it.
  await maps.createProxy(to);
  const reader = maps.reader(from);
  const writer = maps.writer(to);
  const limits = { ahead: prefetchedPartitions, large: createSemaphore(largeBatchesAtOnce) };
  let summary: Buffer | undefined;
  const tasks = Array.from({ length: streams }, (_, stream) => async (stop: AbortSignal) => {
    const partitions = partitionsForStream(stream, streams, maps.partitionCount).map((each) => reader.partition(each));
    for await (using entries of readBatches(partitions, reader, limits)) {
      stop.throwIfAborted();
      summary ??= findSnapshotSummary(entries);
      await writer.add(entries);
    }
  });
  await inParallel(tasks, streams, signal);
  await writer.finish();
  return { entries: await maps.size(to), summary };
}

/**
 * Compares the copy with the job's execution record and with the engine's summary of the snapshot.
 * @returns the serialized summary, and the size of the state in bytes
 * @throws if they differ
 */
export function verifySnapshotCopy({ id, record, snapshotId }: SuspendedJob, { entries, summary }: SnapshotCopy) {
  const damage = describeSnapshotDamage(id, id, record, { entries: () => entries });
  if (damage !== undefined) throw new Error(damage);
  const subject = `snapshot ${snapshotId} of job ${id}`;
  if (!summary) throw new Error(`${subject} lacks the entry that marks it as complete`);
  const found = readSnapshotSummary(summary);
  if (found.snapshotId !== snapshotId || found.jobId !== id) {
    throw new Error(`the map of ${subject} holds snapshot ${found.snapshotId} of job ${found.jobId}`);
  }
  if (entries !== found.chunks + 1) {
    throw new Error(`${subject} has ${found.chunks + 1} entries by its summary, and ${entries} in the copy`);
  }
  return { summary, bytes: found.bytes };
}
