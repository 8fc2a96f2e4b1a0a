/**
 * Decides what `archive catch-up` may change. A test copy of a cluster, or one that was recreated empty, has the same prefix
 * as the original, and its stop or restore must not change what a recovery returns.
 */

import type { CatchUpTask } from "../arguments.ts";
import type { Mark } from "./stops-and-marks.ts";

export interface CopyFacts {
  readonly nonce: string;
  /** The UID of the JetCluster that made it. Undefined if the copy is incomplete. */
  readonly writer: string | undefined;
  /** Its upload may be complete, as with a copy in cold storage. */
  readonly isUnreadable?: boolean;
  /** When the copy began, in milliseconds since the epoch. */
  readonly at: number;
  readonly isStop: boolean;
  readonly marks: readonly Mark[];
}

interface CatchUpPlan<Copy> {
  /** The newest copy, if it shows that the prefix has the state of another JetCluster. */
  readonly rival: Copy | undefined;
  readonly abandoned: readonly Copy[];
  /** The user has chosen the uploaded copy, so that earlier marks against it no longer apply. */
  readonly clearsMarks: boolean;
}

/**
 * @param source the copy to upload, which an earlier JetCluster may have left on the volume
 * @param copies sorted newest first
 * @param inherited the nonces of the copies on the volume that this JetCluster has made or continues from
 */
export function planCatchUp<Copy extends CopyFacts>(
  { uid, nonce, abandoned: period }: Pick<CatchUpTask, "uid" | "nonce" | "abandoned">,
  source: Pick<CopyFacts, "writer" | "at">,
  copies: readonly Copy[],
  inherited: readonly string[],
): CatchUpPlan<Copy> {
  const complete = copies.filter(({ writer, marks }) => writer !== undefined && !marks.includes("foreign"));
  const [newest] = complete;
  const unreadable = copies.filter((copy) => copy.isUnreadable && !copy.marks.includes("foreign"));
  if (!newest && unreadable[0] && !unreadable.some((copy) => inherited.includes(copy.nonce)))
    return { rival: unreadable[0], abandoned: [], clearsMarks: false };
  const newestBackup = complete.find(({ isStop }) => !isStop);
  if (!newest || newest.writer === uid || newestBackup?.writer === uid) {
    const abandoned = copies
      .filter((copy) => copy.nonce !== nonce && !copy.marks.includes("abandoned"))
      .filter(({ at }) => period && period.after < at && at <= period.until);
    return { rival: undefined, abandoned, clearsMarks: period !== undefined };
  }
  const finishesUpload = !period && source.writer === newest.writer && source.at > newest.at;
  if (finishesUpload) return { rival: undefined, abandoned: [], clearsMarks: false };
  // After a backup, its cluster may still be running. After a stop, this one is its successor.
  const isSuccessor = newest.isStop && inherited.includes(newest.nonce);
  const isGoingBack = copies.some((copy) => copy.nonce === nonce && copy.at < newest.at);
  return { rival: isSuccessor && !isGoingBack ? undefined : newest, abandoned: [], clearsMarks: false };
}
