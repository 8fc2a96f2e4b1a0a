/** Mutations of the archive program. Each one disables one of its rules. */
export interface ProgramMutation {
  /** Restores the job records first, so the master sees them before their execution records exist. */
  readonly recordsFirst?: boolean;
  /** Restores the snapshots through proxies before their jobs are known. */
  readonly snapshotsFirst?: boolean;
  /** Restores the job records without proxies, so the master never learns of them. */
  readonly recordsUnseen?: boolean;
  /** Gives journals their usual time, although the save has a deadline. */
  readonly ignoresDeadline?: boolean;
  /** Does the same only if the deadline arises after the save has begun. */
  readonly ignoresHurry?: boolean;
  /** Leaves a dropped journal out of its result. */
  readonly hidesDroppedJournal?: boolean;
  /** Copies jobs whether or not they are suspended. */
  readonly takesAnyJob?: boolean;
  /** Saves the record of a stuck job with its actual status instead of SUSPENDED. */
  readonly leavesBusy?: boolean;
  /** Marks the archive as verified, and prunes older ones, before the files are read back. */
  readonly markFirst?: boolean;
  /** Prunes older archives before the new one is verified. */
  readonly pruneFirst?: boolean;
  /** Prunes the archive that the ledger names like any other. */
  readonly ignoresNoted?: boolean;
  /** Lets a doubtful copy displace good ones. */
  readonly ignoresDoubt?: boolean;
  /** Keeps the newest default backup on a full volume, even behind newer archives. */
  readonly sparesNewestBackup?: boolean;
  /** Does not tell the operator how much room the other copies take. */
  readonly hidesOtherCopies?: boolean;
  /** Restores the newest archive on the volume instead of the one that the ledger names. */
  readonly takesNewest?: boolean;
  /** Never finds a newer copy than the ledger names. */
  readonly trustsLedger?: boolean;
  /** Restores jobs with their archived quorum, whatever the size of the cluster. */
  readonly keepsQuorum?: boolean;
  /** Restores into a cluster even if it has other jobs. */
  readonly intoAnyCluster?: boolean;
  /** Assumes that the cluster stays PASSIVE and does not check again after the copy. */
  readonly looksOnce?: boolean;
  /** Does not verify what was written, and does not check the members again afterward. */
  readonly trustsWrites?: boolean;
}
