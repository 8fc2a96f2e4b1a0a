import type { JetJob, JetJobSpec } from "../../../src/api/jetjob/jet-job.ts";
import { sameJson } from "../../../src/lib/same-json.ts";
import { emptyState, type JobState } from "../model/deployment.ts";
import { requestedProgram } from "./programs.ts";

interface Request {
  readonly generation: number | undefined;
  readonly spec: JetJobSpec;
  readonly program: string;
  /** The state behind the committed output when the spec was written. */
  readonly state: JobState;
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
  /** The jobs that the engine has accepted, oldest first, with the JetJob's generation at that time. */
  readonly jobs: { readonly id: string; readonly program: string; readonly generation: number | undefined }[] = [];
  /** When each program last ran. */
  readonly ranAt = new Map<string, number>();
  /** When the JetJob last had no Ready condition that was wrongly True. */
  accurateAt = 0;
  /** When the status first reported the suspension that the spec still asks for. */
  suspendedAt: number | undefined;
  /** When the cluster's ledger last named this JetJob as the holder of the lock. */
  lockedAt = Number.NEGATIVE_INFINITY;
  /** True from the acceptance of a restore until the output has gone back. */
  mayGoBack = false;
  wasStateRemovedByHand = false;
  wasLedgerDeleted = false;

  constructor(jetJob: JetJob) {
    this.jetJob = jetJob;
  }

  get name(): string {
    return this.jetJob.metadata.name;
  }

  written(jetJob: JetJob, now: number): void {
    this.jetJob = jetJob;
    const {
      spec,
      status,
      metadata: { generation },
    } = jetJob;
    const isReported = status?.phase === "Suspended" && !status.rollout && status.observedGeneration === generation;
    this.suspendedAt = spec.suspend ? (this.suspendedAt ?? (isReported ? now : undefined)) : undefined;
    const previous = this.requests.at(-1);
    if (previous?.generation === generation) return;
    if (spec.startFrom && !sameJson(spec.startFrom, previous?.spec.startFrom)) this.unusedStarts.push(spec.startFrom);
    this.requests.push({ generation, spec, program: requestedProgram(spec), state: this.committed });
  }
}

/** Returns the vertices whose state a program would drop without the spec's permission. */
export function droppedVertices(state: JobState, vertices: readonly string[], { upgrade }: JetJobSpec): string[] {
  return state.vertices.filter((vertex) => !vertices.includes(vertex) && !upgrade.dropStateOf.includes(vertex));
}
