/**
 * Returns how many members must be in one view before a job may resume: more than half of `size`. At most one side of a
 * network split can have that many.
 */
export function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1;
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
