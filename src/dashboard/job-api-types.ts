/** The messages of a job's page. `api-types.ts` describes the streams. */

import type {
  Backlog,
  Blocker,
  ConditionView,
  EventsMessage,
  JobRow,
  OperationView,
  Part,
  SessionMessage,
  SuggestedCommand,
} from "./api-types.ts";

export interface RevisionView {
  readonly revision: number;
  readonly jobId: string;
  readonly source?: string | undefined;
  readonly startedFrom?: string | undefined;
  readonly submittedAt: string;
  readonly current: boolean;
}

interface SnapshotView {
  readonly completedAt: string;
  readonly bytes: number;
  readonly durationMillis: number;
}

export type JobOwner =
  | { readonly kind: "JetJob"; readonly name: string; readonly path: string }
  /** It has left the job suspended for the next JetJob of its name. */
  | { readonly kind: "DeletedJetJob"; readonly name: string }
  | { readonly kind: "None" | "Unknown" };

export interface JobView {
  readonly row: JobRow;
  /** Set on the page of a job's ID. */
  readonly owner?: JobOwner | undefined;
  readonly clusterPath: string;
  readonly jobId?: string | undefined;
  /** The engine's status, such as RUNNING, or SAVED. Absent if a stopped cluster has no engine to ask. */
  readonly engineStatus?: string | undefined;
  /** From the load signals, if the cluster has them. */
  readonly backlog?: Backlog | undefined;
  /** The split-brain protection, such as `needs 2 members`. */
  readonly protection?: string | undefined;
  readonly rollout?: OperationView | undefined;
  /** Newest first. Empty for a job without a JetJob. */
  readonly revisions: readonly RevisionView[];
  /** From the status, which is refreshed every five minutes. */
  readonly items?: { readonly in: number; readonly out: number; readonly countedAt: string } | undefined;
  readonly lastSnapshot?: SnapshotView | undefined;
  /** A suspended job has yet to read Kafka's records since this time, and the earlier ones, such as `700 records`. */
  readonly suspendedLag?: { readonly since: string; readonly earlier?: string | undefined } | undefined;
  /** Set if the job is known to have no processing guarantee. */
  readonly takesNoSnapshots?: boolean | undefined;
  readonly snapshotCopies: readonly string[];
  /** What a restart can do to the results, and input that is lost or about to be. */
  readonly warnings?: readonly { readonly reason: string; readonly message: string }[] | undefined;
  /** `current` is false once the job has recovered. */
  readonly lastError?:
    | {
        readonly message: string;
        readonly at?: string | undefined;
        readonly revision?: number | undefined;
        readonly current: boolean;
      }
    | undefined;
  readonly blockers: readonly Blocker[];
  readonly conditions: readonly ConditionView[];
  /** The vertex names from the JetJob's ledger, which has no edges. Shown as a list when `live` has no data. */
  readonly stages: readonly string[];
  readonly commands: readonly SuggestedCommand[];
}

/** A measurement is absent while the engine does not report it. Rates need two readings. */
export interface LoadMeasurements {
  readonly inPerSecond?: number | undefined;
  readonly outPerSecond?: number | undefined;
  /** The fullest input queue, from 0 to 1. */
  readonly queueFill?: number | undefined;
  readonly kafkaLagRecords?: number | undefined;
  readonly watermarkLagMillis?: number | undefined;
}

export interface VertexView extends LoadMeasurements {
  readonly name: string;
  /** The number of processors in the cluster. */
  readonly parallelism?: number | undefined;
  readonly totalIn?: number | undefined;
  readonly totalOut?: number | undefined;
  /** The late events that were dropped since the job last started. Absent unless the stage counts them. */
  readonly lateEvents?: number | undefined;
}

export interface EdgeView {
  readonly from: string;
  readonly to: string;
  readonly distributed: boolean;
  readonly partitioned: boolean;
}

interface LoadSample {
  readonly atMillis: number;
  /** What the sources emit and the sinks receive, the fullest queue and the largest lag. */
  readonly job: LoadMeasurements;
  /** In the order of `LiveView.vertices`. */
  readonly vertices: readonly LoadMeasurements[];
}

export interface LiveView {
  /** The pod through which the measurements are read. */
  readonly member: string;
  readonly vertices: readonly VertexView[];
  readonly edges: readonly EdgeView[];
  /** The vertex that holds the job back, if there is one. */
  readonly slowVertex?: string | undefined;
  /** Absent if the job keeps up, or while there are too few samples to tell. */
  readonly backlog?: Backlog | undefined;
  /** Set if the graph has no measurements, for example because the job is suspended. */
  readonly note?: string | undefined;
  /** One sample every five seconds while a page of the job was open, for up to 15 minutes, oldest first. */
  readonly history: readonly LoadSample[];
}

export interface LogLine {
  readonly at: string;
  readonly pod: string;
  /** A helper pod prepares a revision or copies a snapshot. Of a member, only the lines about the job are sent. */
  readonly source: "helper" | "member";
  readonly text: string;
}

/** Each message replaces the previous one of its type. */
export type JobMessage =
  | SessionMessage
  | { readonly type: "job"; readonly part: Part<JobView> }
  | { readonly type: "live"; readonly part: Part<LiveView> }
  /** The last 500 lines, oldest first. */
  | { readonly type: "logs"; readonly part: Part<readonly LogLine[]> }
  | EventsMessage;
