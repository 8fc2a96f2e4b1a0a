/**
 * Returns how many members must be in one view before a job may resume: more than half of `size`. At most one side of a
 * network split can have that many.
 */
export function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1;
}

/** The cluster that jobs are restored into. */
export interface RestoreTarget {
  /** Includes the members that are absent during the restore. */
  readonly members: number;
  /** An upper limit for the quorum of each job, which the user has accepted. */
  readonly mostQuorum?: number | undefined;
}

/**
 * Returns the quorum of a restored job, which is 0 if it has no split-brain protection. The engine raises a quorum only
 * when a member joins, and the members have joined before the restore. A job from a smaller cluster would therefore
 * run on both sides of a split.
 */
export function quorumAfterRestore(archived: number, { members, mostQuorum = archived }: RestoreTarget): number {
  return archived === 0 ? 0 : Math.max(Math.min(archived, mostQuorum), majorityOf(members));
}

/**
 * Returns the partition backups needed to survive the loss of a minority. A split can remove ⌊(size−1)/2⌋ members and
 * still leave a majority. With fewer backups, a job's record can be lost with those members (observed on a real engine
 * with a 2|3 split and one backup).
 */
export function backupsForMinorityLoss(size: number): number {
  return Math.max(0, Math.floor((size - 1) / 2));
}

/** Rounds a required number of members up to a valid cluster size, which is odd. */
export const roundUpToOdd = (size: number) => (size % 2 === 0 ? size + 1 : size);
