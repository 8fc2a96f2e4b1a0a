/** The two searches of src/archive/object-storage, over the simulated volume and bucket. */

import type { NewerSearchTask, SearchTask } from "../../../src/archive/object-storage/arguments.ts";
import { whyCopyIsSkipped } from "../../../src/archive/object-storage/search/why-copy-is-skipped.ts";
import { successResult } from "./archive-result.ts";
import type { ArchiveVolume, StoredGeneration } from "./archive-volume.ts";
import { type Bucket, copiedAt } from "./bucket.ts";
import { ProgramAborted } from "./program-aborted.ts";

export async function searchCopies(
  task: SearchTask | NewerSearchTask,
  volume: ArchiveVolume,
  bucket: Bucket,
  step: (name: string) => Promise<void>,
) {
  await step("opens the volume");
  volume.claim(`${task.owner.namespace}/${task.owner.name}`);
  const local = [...volume.good, ...volume.backups.good];
  const hasNoted = task.kind === "search" && local.some(({ nonce }) => nonce === task.noted);
  const uploaded = task.location && !hasNoted ? bucket.list() : [];
  const copies = [...local, ...uploaded].sort((a, b) => copiedAt(b) - copiedAt(a));
  const { found, skipped } =
    task.kind === "search" ? findIntact(task, copies) : findNewer(task, copies, uploaded, bucket);
  if (!found) return { noBackup: true, skipped };
  if (uploaded.includes(found)) await bucket.copyTo(volume, found, step);
  return { ...successResult(found), location: task.location && bucket.locationOf(found), skipped };
}

function findIntact({ noted, clusterId, before }: SearchTask, copies: readonly StoredGeneration[]) {
  const isEarlier = (copy: StoredGeneration) =>
    copy.manifest?.live && copy.manifest.clusterId === clusterId && copiedAt(copy) < before;
  const found = copies.find((copy) => !copy.decayed && (copy.nonce === noted || isEarlier(copy)));
  if (!found) throw new ProgramAborted("CopyUnreadable: no intact copy");
  return { found, skipped: undefined };
}

function findNewer(
  task: NewerSearchTask,
  copies: readonly StoredGeneration[],
  uploaded: readonly StoredGeneration[],
  { marks }: Bucket,
) {
  const newer = copies.filter((copy) => copy.nonce !== task.noted && copiedAt(copy) > task.newerThan);
  const found = newer.find((copy) => {
    const { writer = "", clusterId = "", live, doubtful = false } = copy.manifest ?? {};
    const abandoned = marks.get(copy.nonce) === "abandoned";
    const backup = uploaded.includes(copy) ? "UploadedBackup" : "LocalBackup";
    return (
      !copy.decayed &&
      !whyCopyIsSkipped(task, {
        writer,
        clusterId,
        at: copiedAt(copy),
        doubtful,
        abandoned,
        kind: live ? backup : "Archive",
      })
    );
  });
  const skips = newer.filter((copy) => !found || copiedAt(copy) > copiedAt(found));
  return { found, skipped: skips.map(({ nonce }) => nonce).join("; ") || undefined };
}
