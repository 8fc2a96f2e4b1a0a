import type { JetJob, JetJobSpec } from "../../../src/api/jetjob/jet-job.ts";
import { sameJson } from "../../../src/lib/same-json.ts";
import { type Deployment, emptyState, type JobState } from "../model/deployment.ts";
import type { Job } from "../model/jobs.ts";
import { isImported } from "./imports.ts";
import { requestedProgram } from "./programs.ts";

interface Request {
  readonly generation: number | undefined;
  readonly spec: JetJobSpec;
  readonly program: string;
  /** The state behind the committed output when the spec was written. */
  readonly state: JobState;
}

interface AcceptedJob {
  readonly id: string;
  readonly program: string;
  /** The JetJob's generation when the engine accepted the job. */
  readonly generation: number | undefined;
  /** The spec asked for another program at that time, and this one had committed the last output. */
  readonly isRollback: boolean;
  readonly acceptedAt: number;
  /** True once the job has had no snapshot at a failure, at a suspension or at its progress deadline. */
  missedFirstSnapshot?: boolean;
  hasCommitted?: boolean;
}

/** What the user has asked of one JetJob and what has happened to its jobs, whatever the operator has recorded. */
export class JobHistory {
  /** The last version of the JetJob, also after its deletion. */
  jetJob: JetJob;
  readonly requests: Request[] = [];
  /** The values of `spec.startFrom` that no job has committed output from yet. */
  readonly unusedStarts: NonNullable<JetJobSpec["startFrom"]>[] = [];
  /** The state behind the last output that was committed, and the program that committed it. */
  committed: JobState & { readonly program?: string } = emptyState;
  /** The jobs that the engine has accepted, oldest first. */
  readonly jobs: AcceptedJob[] = [];
  /** The IDs of the jobs that existed when the user asked for a restart. */
  readonly restartedJobs = new Set<string>();
  /** When each program last ran. */
  readonly ranAt = new Map<string, number>();
  /** When the JetJob last had no Ready condition that was wrongly True. */
  accurateAt = 0;
  /** When the status first reported the suspension that the spec still asks for. */
  suspendedAt: number | undefined;
  /** When the cluster's ledger last named this JetJob as the holder of the lock. */
  lockedAt = Number.NEGATIVE_INFINITY;
  /** When the job was accepted that has last replaced committed state by `spec.startFrom`, and when it first had output. */
  replacedState: { readonly at: number; readonly committedAt: number } | undefined;
  /** True from the acceptance of a restore until the output has gone back. */
  mayGoBack = false;
  wasStateRemovedByHand = false;
  wasLedgerDeleted = false;
  /** When the user last deleted the ledger, or the engine last lost data. */
  recordsLostAt = Number.NEGATIVE_INFINITY;
  /** True if the status did not name any job yet when the ledger was deleted. */
  wasLedgerDeletedBeforeFirstReport = false;

  constructor(jetJob: JetJob) {
    this.jetJob = jetJob;
  }

  get name(): string {
    return this.jetJob.metadata.name;
  }

  written(jetJob: JetJob, now: number): void {
    const isSameObject = this.jetJob.metadata.uid === jetJob.metadata.uid;
    this.jetJob = jetJob;
    const {
      spec,
      status,
      metadata: { generation },
    } = jetJob;
    const isReported = status?.phase === "Suspended" && !status.rollout && status.observedGeneration === generation;
    this.suspendedAt = spec.suspend ? (this.suspendedAt ?? (isReported ? now : undefined)) : undefined;
    const previous = this.requests.at(-1);
    if (isSameObject && previous?.generation === generation) return;
    if (spec.startFrom && this.#isNewStart(spec.startFrom, previous)) this.unusedStarts.push(spec.startFrom);
    this.requests.push({ generation, spec, program: requestedProgram(spec), state: this.committed });
  }

  /** For a copy, only the token counts. */
  #isNewStart(start: NonNullable<JetJobSpec["startFrom"]>, previous: Request | undefined): boolean {
    if (!start.copy) return !sameJson(start, previous?.spec.startFrom);
    return !this.requests.some(({ spec }) => spec.startFrom?.copy && spec.startFrom.token === start.token);
  }

  accepted(id: string, program: string, acceptedAt: number): void {
    const { spec, metadata } = this.jetJob;
    const isRollback = program !== requestedProgram(spec) && program === this.committed.program;
    this.jobs.push({ id, program, generation: metadata.generation, isRollback, acceptedAt });
  }

  hasCommitted(id: string): void {
    for (const job of this.jobs) if (job.id === id) job.hasCommitted = true;
  }

  lacksSnapshot({ id, cause, status }: Job, now: number): void {
    const job = this.jobs.findLast((each) => each.id === id);
    const deadlineMillis = this.jetJob.spec.upgrade.progressDeadlineSeconds * 1_000;
    const isInterrupted = status === "SUSPENDED" && this.requests.some(({ spec }) => spec.suspend);
    if (job && (cause !== undefined || isInterrupted || now - job.acceptedAt > deadlineMillis))
      job.missedFirstSnapshot = true;
  }

  /** Returns whether the mode `FromScratch` explains that this job starts without state. */
  startsFromScratch({ program, initialSnapshot }: Deployment): boolean {
    const isRequested = this.requests.some(
      (each) => each.program === program && each.spec.upgrade.mode === "FromScratch",
    );
    return isRequested && initialSnapshot === undefined && this.committed.program !== program;
  }

  /** The job's name in the engine. */
  get jobName(): string {
    return this.jetJob.spec.jobName ?? this.name;
  }

  /**
   * Returns the index of the unused start that a job has applied, or -1. A job that starts from scratch anyway does not
   * use up a start that was set after its program, because its rollout may already have been under way.
   */
  startAppliedBy(deployment: Deployment): number {
    const first = this.requests.find(({ program }) => program === deployment.program);
    const canApply = (start: JetJobSpec["startFrom"]) =>
      !this.startsFromScratch(deployment) || sameJson(start, first?.spec.startFrom);
    const isAtTime = (time: string | undefined) => (time && Date.parse(time)) === deployment.sinceMillis;
    const { initialSnapshot } = deployment;
    return this.unusedStarts.findIndex((start) =>
      start.copy
        ? isImported(initialSnapshot)
        : start.snapshot === initialSnapshot && isAtTime(start.time) && canApply(start),
    );
  }
}

/** Returns the vertices whose state a program would drop without the spec's permission. */
export function droppedVertices(state: JobState, vertices: readonly string[], { upgrade }: JetJobSpec): string[] {
  return state.vertices.filter((vertex) => !vertices.includes(vertex) && !upgrade.dropStateOf.includes(vertex));
}
