/** What a chaos run records, and all that the checker may use. Times are milliseconds since the epoch. */

import type { Anomaly } from "../consistency/checker.ts";
import type { Total } from "../e2e/support/jobs/kafka.ts";
import type { Step } from "./schedule.ts";

export interface History {
  readonly seed: number;
  /** The number of partition backups of both job state and maps. */
  readonly backupCount: number;
  readonly startedAt: number;
  /** The first episode has no steps. It shows that the workload is correct before any fault. */
  readonly episodes: EpisodeRecord[];
  readonly statuses: StatusChange[];
  readonly samples: EngineSample[];
}

export interface EpisodeRecord {
  readonly startedAt: number;
  /** In the order in which they ended. */
  readonly steps: StepRecord[];
  /** Absent while the episode is running. */
  checkpoint?: Checkpoint;
}

export interface StepResult {
  /** A step is skipped if it is impossible for a legitimate reason, such as killing a member of a stopped cluster. */
  readonly outcome: "Done" | "Skipped" | "Failed";
  readonly detail: string;
  /** The pods whose members a fault took away. */
  readonly victims?: readonly string[];
}

export interface StepRecord extends StepResult {
  readonly kind: Step["kind"];
  readonly startedAt: number;
  readonly endedAt: number;
}

/** The state of the cluster and its data after an episode. */
export interface Checkpoint {
  /** When the cluster had recovered, or when the wait for that ended. */
  readonly at: number;
  readonly endedAt: number;
  /** What still prevented the recovery when the wait ended. */
  readonly obstacle?: string;
  /** Absent if a cluster that had not recovered could not be read. */
  readonly data?: CheckedData | undefined;
  /** The number of missing or changed entries among those that a weighted run wrote before its first episode. */
  readonly missingBallast?: number | undefined;
  readonly outputs: readonly JobOutput[];
}

export interface JobOutput {
  readonly job: string;
  /** The number of input rounds whose results must have arrived. */
  readonly rounds: number;
  /** The records that were committed since the previous checkpoint. */
  readonly totals: readonly Total[];
}

export interface CheckedData {
  /** The number of acknowledged operations since the start of the run. */
  readonly acknowledged: number;
  /** Only those that no earlier checkpoint has. */
  readonly anomalies: readonly Anomaly[];
}

export interface StatusChange {
  readonly at: number;
  /** The JetJob's name. Absent for the JetCluster. */
  readonly job?: string;
  readonly summary: string;
  readonly reportsLoss: boolean;
}

/** The responses of all members that could be queried at one time, without involving the operator. */
export interface EngineSample {
  readonly at: number;
  readonly views: readonly View[];
}

export interface View {
  readonly pod: string;
  /** The UUIDs in the member's member list. */
  readonly members: readonly string[];
  readonly runningJobs: readonly string[];
}
