/** Implements `archive catch-up`, which makes the bucket return the copy that a stop has saved or a restore has chosen. */

import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { ArchiveError } from "../../format/errors.ts";
import { buildJobResult } from "../../job/build-job-result.ts";
import { findForeignGenerations } from "../../volume/foreign-generations.ts";
import { listGenerations } from "../../volume/generation-directories.ts";
import { checkVolume, findBackupDirectories } from "../../volume/volume-ownership.ts";
import type { CatchUpTask } from "../arguments.ts";
import type { Storage } from "../bucket-generations-and-owner.ts";
import { maxNoteLength } from "../describe-copies.ts";
import { describeUpload, writerOf } from "../find-second-writer.ts";
import { removeSuperseded, tryCleanup, upload } from "../upload.ts";
import { planCatchUp } from "./plan-catch-up.ts";
import {
  type BucketCopy,
  incompleteMark,
  latestCopy,
  listBucketCopies,
  locationOf,
  markKey,
  stopsOf,
  whyPassedOver,
  writeMarks,
} from "./stops-and-marks.ts";

/**
 * It only reads the volume and can be repeated, so it may be killed at any time. It deletes no backup.
 * @throws ArchiveError
 */
export async function catchUp(storage: Storage, task: CatchUpTask, signal: AbortSignal) {
  const startedAt = performance.now();
  const { copy, source, isStop, isInterim, inherited } = await readVolume(task);
  const before = (await listBucketCopies(storage, signal)).map(withFacts);
  const { rival, abandoned, clearsMarks } = planCatchUp(task, source, before, inherited);
  const folder = isStop ? stopsOf(storage) : storage;
  // Only a backup that the user has requested or scheduled takes a prefix over.
  const isForeign = rival && (isStop || isInterim);
  const marks = {
    ...incompleteMark(task.incompleteMaps),
    ...(isForeign && { foreign: "" }),
    ...(!isStop && { extra: "" }),
  };
  const uploaded = await upload(storage, task.owner, copy, signal, { folder, marks });
  // The other copies are marked last, so that a recovery always has one to choose.
  for (const mark of before.find(({ nonce }) => nonce === copy.nonce)?.marks ?? [])
    if (clearsMarks && whyPassedOver({ marks: [mark] }))
      await storage.bucket.remove(markKey(storage, copy, mark), signal);
  for (const each of abandoned.toReversed()) await writeMarks(storage, each, { abandoned: "" }, signal);
  const notRemoved = await tryCleanup(async () => {
    const removal = isStop ? await removeSuperseded(folder, task.retention, signal, copy.nonce) : undefined;
    if (removal?.problem) throw removal.problem;
  });
  const latest = latestCopy(await listBucketCopies(storage, signal));
  return {
    ...buildJobResult({ ...copy, ...uploaded }, startedAt),
    // The ledger has the jobs already, and the termination message needs the room.
    names: [],
    location: locationOf(folder, copy),
    ...(latest && { latest: timeAndLocation(latest) }),
    ...(rival && latest?.nonce !== copy.nonce && { otherWriter: describeUpload(rival) }),
    ...(notRemoved && { notRemoved: truncateText(notRemoved.message, maxNoteLength) }),
  };
}

export function timeAndLocation(copy: BucketCopy) {
  return { at: new Date(withFacts(copy).at).toISOString(), location: locationOf(copy.folder, copy) };
}

async function readVolume({ directory, owner, uid, nonce: noted }: CatchUpTask) {
  await checkVolume(directory, owner);
  const directories = [directory, ...(await findBackupDirectories(directory))];
  const all = (await Promise.all(directories.map((each) => listGenerations(each)))).flat();
  const copy = all.find(({ nonce, content }) => nonce === noted && content.kind === "complete");
  if (copy?.content.kind !== "complete")
    throw new ArchiveError(directory, `has no complete copy with the nonce ${noted}`);
  const foreign = await findForeignGenerations({ directory, uid, noted });
  const inherited = all.map(({ nonce }) => nonce).filter((nonce) => !foreign.includes(nonce));
  const { cluster, live, createdAt } = copy.content.manifest;
  const source = { writer: cluster.uid, at: Date.parse(live?.since ?? createdAt) };
  return { copy, source, isStop: !live, isInterim: copy.content.interim, inherited };
}

function withFacts(copy: BucketCopy) {
  const since = copy.content.kind === "complete" ? copy.content.manifest.live?.since : undefined;
  const isUnreadable = copy.content.kind === "unreadable";
  return { ...copy, isUnreadable, writer: writerOf(copy), at: new Date(since ?? copy.createdAt).getTime() };
}
