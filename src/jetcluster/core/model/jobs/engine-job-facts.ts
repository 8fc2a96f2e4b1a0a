/** What an observation contains about the jobs in the engine. The facts about JetJobs are in jet-job-facts.ts. */

import type { LostRecords } from "../../../../api/common/lost-records.ts";
import type { SnapshotDelay } from "../../../../hazelcast/blocked-jobs.ts";
import type { Millis } from "../../../../lib/millis.ts";

type JobStatus =
  | "NOT_RUNNING"
  | "STARTING"
  | "RUNNING"
  | "SUSPENDED"
  | "SUSPENDED_EXPORTING_SNAPSHOT"
  | "COMPLETING"
  | "FAILED"
  | "COMPLETED"
  /** A status that this operator does not recognize. The operator leaves such a job alone. */
  | "UNKNOWN";

/**
 * Whether a job's recent snapshots are complete. The engine can silently lose entries of large snapshots. `emitted` and
 * `stored` count entries over all compared snapshots. `chunks` is the number of chunks in the last snapshot.
 */
export type SnapshotCompleteness =
  /** The job has no state or no snapshot yet, or the snapshot is too small to lose entries. */
  | { readonly kind: "Small"; readonly chunks: number }
  | { readonly kind: "Complete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  | { readonly kind: "Incomplete"; readonly chunks: number; readonly emitted: number; readonly stored: number }
  /** The snapshot is large, and its emitted and stored entries have not been compared yet or cannot be compared. */
  | { readonly kind: "Unchecked"; readonly chunks: number; readonly why: string; readonly since: Millis };

export interface JobFacts {
  readonly id: string;
  readonly name: string | undefined;
  readonly status: JobStatus;
  /** Whether the job has split-brain protection. Undefined if its configuration could not be read. */
  readonly protected: boolean | undefined;
  /**
   * The number of members that the engine requires to start the job. The engine only ever raises it. It is 0 for an
   * unprotected job.
   */
  readonly quorum: number | undefined;
  /** False for a job without a processing guarantee. It has no snapshots, and starts empty after every restart. */
  readonly keepsState: boolean | undefined;
  /** Set if such a job is running and has a stage that may hold state. */
  readonly hasUnsavedState?: true;
  /**
   * The engine's reason for the suspension. It is empty both after a user's request and after a job without
   * auto-scaling lost a member, because the engine does not distinguish the two (observed on real engines). See
   * src/jetcluster/core/model/jobs/infer-suspension-cause.ts.
   */
  readonly suspension: string | undefined;
  /**
   * The engine's reason for the failure. Undefined if the job has not failed, and before 5.2, where the engine does not
   * report it.
   */
  readonly failure: string | undefined;
  /** The CREATE JOB statement of an SQL job. */
  readonly statement?: string;
  /** False if the engine does not restart the job automatically after it loses a member or the master. */
  readonly autoScaling: boolean | undefined;
  /** Milliseconds between two snapshots. */
  readonly snapshotInterval: Millis | undefined;
  readonly snapshot: SnapshotFacts | undefined;
  readonly snapshotDelay?: SnapshotDelay | undefined;
  /** True for some seconds after a member has left, until the job runs and has completed a new snapshot. */
  readonly isRecovering?: boolean;
  /** The submission time, by the clock of the member that received the job. */
  readonly submittedAt: Millis;
  /**
   * When the job's execution record last changed, by the master's clock. For a suspended job this is the time of the
   * suspension, and for a starting job the time when the start began. It is undefined for a job whose execution record
   * was never written (`JobRepository.writeJobExecutionRecord`).
   */
  readonly recordedAt: Millis | undefined;
  /** Set if the job executes, but its snapshots are overdue. It has completed none since this time. */
  readonly snapshotsOverdueSince?: Millis | undefined;
  /** What the members report now. The ledger keeps it for longer. */
  readonly lostRecords?: readonly LostRecords[];
  /** The Kafka records that the job has read and that are dated in the future. They need not have caused a loss. */
  readonly futureRecords?: string;
  /**
   * For a job that is neither running nor suspended: how long the operator has seen it in transition, and how long it
   * has made no progress. These are durations, because they are measured with a different clock than the observation's.
   */
  readonly transition?: { readonly forMillis: Millis; readonly idleMillis: Millis } | undefined;
  /**
   * The job's snapshot when it was last seen neither suspended nor being suspended. Undefined if this operator process
   * has never seen the job in such a state.
   */
  readonly lastActive: { readonly snapshot: SnapshotFacts | undefined } | undefined;
  /** Whether the job's snapshots contain all its state. */
  readonly completeness: SnapshotCompleteness;
}

/** The last completed snapshot. The times are by the clock of the member that was master then. */
export interface SnapshotFacts {
  readonly id: number;
  readonly startedAt: Millis;
  readonly endedAt: Millis;
}

/** The job list of one side of a network split. */
export interface SplitSideFacts {
  /** The UUIDs of the members on this side. */
  readonly members: readonly string[];
  readonly jobs: JobsFacts;
}

/**
 * The unfinished jobs from a single job list. A single list can show that earlier knowledge about the jobs is outdated,
 * but the jobs count as known only after a second list confirms it.
 */
export interface UnconfirmedJobs {
  readonly clusterId: string | undefined;
  readonly jobs: readonly Pick<JobFacts, "id" | "status">[];
}

/**
 * The job list is known only after two matching lists have come from the same cluster and master, because a single
 * empty list proves nothing. `unconfirmed` holds the first list while the second is pending.
 */
export type JobsFacts =
  | {
      readonly known: false;
      readonly reason: string;
      /**
       * True if the members respond but cannot read their data, because it was written with other serialization
       * settings.
       */
      readonly otherSerialization?: boolean;
      readonly unconfirmed?: UnconfirmedJobs;
    }
  | { readonly known: true; readonly clusterId: string | undefined; readonly jobs: readonly JobFacts[] };
