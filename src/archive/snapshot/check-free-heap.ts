/**
 * Checks that the members have room for the copy of a snapshot. The copy stays while the new job runs, and a running
 * job holds two snapshots whenever it takes one. A member therefore needs room for the copy and for one more snapshot,
 * in addition to the job's state and its last snapshot.
 */

import type { JobId } from "../../engine/jobs/job-id.ts";
import type { MemberHeap } from "../../engine/maps/read-member-heaps.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import { exportedSnapshotMap, isJobSnapshot, snapshotMap } from "../cluster/select-archive-contents.ts";

export interface PlannedCopy {
  readonly jobId: JobId;
  /** The name of the exported snapshot. */
  readonly snapshot: string;
  /** The size of the job's last snapshot, without partition backups. */
  readonly snapshotBytes: number;
  readonly backupCount: number;
  readonly members: number;
}

/** The garbage collector needs the rest. */
const usableHeapFraction = 0.9;
/** What a member holds apart from maps and job state, such as its network buffers. */
const baselineBytes = 48_000_000;

/** @throws an Error with the numbers and the remedy, for the first member that has too little room */
export function requireFreeHeap(heaps: readonly MemberHeap[], copy: PlannedCopy): void {
  const { snapshotBytes, backupCount, members } = copy;
  const stateBytes = snapshotBytes / members;
  const storedBytes = stateBytes * Math.min(members, 1 + backupCount);
  const needed = 2 * storedBytes;
  for (const heap of heaps) {
    // The reported usage includes garbage and is often close to the maximum, so it serves only as an upper limit.
    const held = Math.min(heap.usedBytes, baselineBytes + stateBytes + storedBytes + otherDataBytes(heap, copy));
    const free = Math.max(0, heap.maxBytes * usableHeapFraction - held);
    if (free >= needed) continue;
    const size = (bytes: number) => formatShortSize(Math.round(bytes));
    throw new Error(
      `member ${heap.address.host} has about ${size(free)} free of its ${size(heap.maxBytes)} heap, ` +
        `but needs ${size(needed)} for its part of the copy and of the next snapshot (${size(snapshotBytes)} each, ` +
        "plus partition backups); raise the JetCluster's spec.resources.limits.memory or add members",
    );
  }
}

/**
 * Estimates the memory of all maps and of the other jobs' state. The job's own snapshots are left out, because the
 * metrics may have been collected while it had two. So is an earlier copy, which has been deleted since.
 */
function otherDataBytes({ maps }: MemberHeap, { jobId, snapshot }: PlannedCopy): number {
  const ignored = [snapshotMap(jobId, 0), snapshotMap(jobId, 1), exportedSnapshotMap(snapshot)];
  let total = 0;
  for (const { name, role, bytes } of maps) {
    // A job's processors hold about as much state as its snapshot.
    if (!ignored.includes(name)) total += role === "Owner" && isJobSnapshot(name) ? 2 * bytes : bytes;
  }
  return total;
}
