/** What the engine model knows about a job that has a name and a state, as the jobs of JetJobs do. */

import type { CopyReport, ImportReport, PreparationReport } from "../../../src/engine/deploy/staging-reports.ts";

/** The content of a snapshot. Each snapshot of a job consumes one input record and commits its result. */
export interface JobState {
  /** The number of input records that have been consumed. */
  readonly position: number;
  /** The names of the vertices that hold state. */
  readonly vertices: readonly string[];
}

export const emptyState: JobState = { position: 0, vertices: [] };

export interface Deployment {
  readonly name: string;
  readonly program: string;
  /** The program's vertices. All of them hold state. */
  readonly vertices: readonly string[];
  readonly marker: string | undefined;
  readonly submittedAt: number;
  /** The exported snapshot that the job reads at each start until it has a snapshot of its own. */
  readonly initialSnapshot: string | undefined;
  /** The state that the job found at its last start without a snapshot of its own. */
  readonly initialState: JobState;
  /** The time from which the job has read Kafka, if it has begun without a snapshot. */
  readonly sinceMillis?: number | undefined;
}

export function stateInSnapshot({ initialState, vertices }: Deployment, snapshotId: number): JobState {
  return { position: initialState.position + snapshotId + 1, vertices };
}

/** What remains of a job that was canceled, or that the members could not load. */
export interface JobResult {
  readonly id: string;
  readonly deployment: Deployment;
  readonly endedAt: number;
  /** Undefined if the job was canceled. */
  readonly failure: string | undefined;
}

/** A helper's entry in the staging map. */
export type StagedEntry =
  (PreparationReport & { readonly name: string; readonly program: string }) | CopyReport | ImportReport;
