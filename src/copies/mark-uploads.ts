/**
 * Decides which marks an upload leaves in the bucket. A test copy of a cluster, or one that was recreated empty, has the same
 * prefix as the original, and must not change unnoticed what a recovery returns.
 */

import { type Copy, chosenMark, isComplete, type Mark, newestFirst } from "./catalog.ts";
import { backupsToForget, choose, markAgainst } from "./choose.ts";

/** Times are in milliseconds since the epoch. */
export interface Uploader {
  readonly uid: string;
  readonly createdAt?: number | undefined;
  /** The nonces of the copies on its volume that it has made or continues from. */
  readonly inherited: readonly string[];
}

interface Marking {
  readonly copy: Copy;
  readonly mark: Mark;
}

interface CatchUpPlan {
  /** The marks of the uploaded copy. */
  readonly marks: readonly Mark[];
  /** The user has chosen the uploaded copy, so these earlier marks against it no longer apply. */
  readonly cleared: readonly Mark[];
  /** The marks to add once the copy is in the bucket, so that a recovery always has one to choose. */
  readonly added: readonly Marking[];
}

/**
 * Plans the upload of a copy that a stop has saved or a restore has chosen.
 * @param source the copy on the volume, which an earlier JetCluster may have left there
 * @param restoredAt when a restore chose it
 */
export function planCatchUp(
  bucket: readonly Copy[],
  source: Copy,
  uploader: Uploader & { readonly restoredAt: number | undefined; readonly now: number },
): CatchUpPlan {
  const { uid, restoredAt, now } = uploader;
  const copies = newestFirst(bucket);
  const standing = standingOf(copies, source, uploader);
  // Only a backup that the user has requested or scheduled takes a prefix over.
  const isForeign = standing === "stranger" && (source.kind === "archive" || source.marks.includes("interim"));
  const marks = [...(isForeign ? ["foreign" as const] : []), ...(source.kind === "backup" ? ["extra" as const] : [])];
  if (restoredAt === undefined) return { marks, cleared: [], added: [] };
  const chosen: Marking = { copy: source, mark: chosenMark(uid, restoredAt) };
  if (standing !== "owner") return { marks, cleared: [], added: [chosen] };
  const isAgainst = (mark: Mark) => markAgainst({ marks: [mark] }) || mark.startsWith("disputed-by-");
  const cleared = copies.filter(({ nonce }) => nonce === source.nonce).flatMap((copy) => copy.marks.filter(isAgainst));
  const abandoned = copies
    .filter((copy) => copy.nonce !== source.nonce && copy.savedAt > source.savedAt && !copy.marks.includes("abandoned"))
    .filter(({ beganAt }) => beganAt <= restoredAt || beganAt > now);
  return {
    marks,
    cleared,
    added: [chosen, ...abandoned.toReversed().map((copy): Marking => ({ copy, mark: "abandoned" }))],
  };
}

function standingOf(
  bucket: readonly Copy[],
  source: Copy,
  { uid, inherited, restoredAt }: Uploader & { readonly restoredAt: number | undefined },
): "owner" | "successor" | "stranger" {
  const copies = bucket.filter(({ marks }) => !marks.includes("foreign"));
  const complete = copies.filter(isComplete);
  const [newest] = complete;
  if (!newest) {
    const unreadable = copies.filter(({ state }) => state !== "interrupted");
    return unreadable.length === 0 || unreadable.some(({ nonce }) => inherited.includes(nonce)) ? "owner" : "stranger";
  }
  if (newest.writer === uid || complete.find(({ kind }) => kind === "backup")?.writer === uid) return "owner";
  const isFinishingUpload = restoredAt === undefined && source.writer === newest.writer;
  if (isFinishingUpload && source.savedAt > newest.savedAt) return "successor";
  // After a backup, its cluster may still be running. After a stop, this one is its successor.
  const followsStop = newest.kind === "archive" && inherited.includes(newest.nonce);
  return followsStop && source.savedAt >= newest.savedAt ? "successor" : "stranger";
}

/** Whether the bucket has nothing as new as a copy that was uploaded earlier. A successor's state must stay the newest. */
export function hasLostCopy(bucket: readonly Copy[], source: Copy): boolean {
  return !bucket
    .filter(({ state }) => state === "complete" || state === "unreadable")
    .some((copy) => copy.nonce === source.nonce || (copy.savedAt >= source.savedAt && !markAgainst(copy)));
}

export interface UploadReview<C> {
  /** What a recovery would return without a question. */
  readonly latest: C | undefined;
  /** The copy that keeps a recovery from simply returning the uploaded one. */
  readonly rival: C | undefined;
  /** A mark to add, so that a recovery asks. */
  readonly dispute?: Marking;
}

/** Checks whether a recovery returns the copy that was just uploaded, and whether it should. */
export function reviewUpload<C extends Copy>(bucket: readonly C[], nonce: string, uploader: Uploader): UploadReview<C> {
  const { chosen: latest, rival } = choose(bucket, { kind: "recovery" });
  const disputed = (copy: C, by: string, other: C) =>
    ({ latest, rival: other, dispute: { copy, mark: `disputed-by-${by}` } }) as const;
  if (!latest) return { latest, rival: bucket.find(({ state }) => state === "unreadable" || state === "damaged") };
  if (latest.nonce !== nonce) {
    // The upload has merely come late if the same cluster has saved more since.
    const isLate = latest.writer === uploader.uid && uploader.inherited.includes(latest.nonce);
    return isLate ? { latest, rival } : disputed(latest, nonce, latest);
  }
  const other = rival ? undefined : findLivingWriter(newestFirst(bucket).filter(isComplete), uploader);
  return other ? disputed(latest, other.nonce, other) : { latest, rival };
}

/** A predecessor saves nothing after its successor's creation, so a JetCluster that does is running beside this one. */
function findLivingWriter<C extends Copy>(
  copies: readonly C[],
  { uid, createdAt, inherited }: Uploader,
): C | undefined {
  const counted = copies.filter((copy) => !markAgainst(copy));
  // The stops of a drill are no reason to doubt the cluster that was here before them.
  const isIntruder = ({ writer, savedAt }: Copy) =>
    !counted.some((copy) => copy.writer === writer) &&
    counted.some((copy) => copy.writer === uid && copy.savedAt < savedAt);
  const other = copies
    .filter(({ savedAt, nonce }) => savedAt > (createdAt ?? Infinity) && !inherited.includes(nonce))
    .find((copy) => copy.writer !== uid && !isIntruder(copy));
  const since = other && copies.slice(0, copies.indexOf(other)).filter(({ kind }) => kind === "backup");
  return since && since.length < backupsToForget ? other : undefined;
}
