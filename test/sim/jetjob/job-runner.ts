/** Models how the engine accepts, runs and terminates the jobs of JetJobs. */

import type { JobStamp } from "../../../src/jetjob/core/ledger/job-stamp.ts";
import { type Deployment, emptyState } from "../model/deployment.ts";
import type { Engine } from "../model/engine.ts";
import { type Job, snapshotInterval } from "../model/jobs.ts";
import { completeState, exportedSnapshotMapName } from "../model/maps.ts";
import type { Subcluster } from "../model/subcluster.ts";
import { behaviorOf, verticesOf } from "./programs.ts";

export type JobRequest = Pick<Deployment, "name" | "program" | "marker" | "initialSnapshot"> & {
  /** The engine chooses the ID of an SQL job. */
  readonly id: string | undefined;
};

/** The master frees the name of a job this long after it lists the job as ended. */
const nameReleaseMillis = 150;

function stampOf({ name }: Deployment, { maps }: Subcluster): Partial<JobStamp> {
  return JSON.parse(maps.stamps[`job:${name}`] ?? "{}");
}

export class JobRunner {
  readonly #engine: Engine;
  /** The IDs of the flaky jobs whose failure has happened. */
  readonly #failed = new Set<string>();
  /** The jobs and snapshots from which each seek has moved, by its ID. */
  readonly seekOrigins = new Map<string, Set<string>>();
  #ids = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  newJobId(): string {
    return `0000-0000-0000-${(++this.#ids).toString(16).padStart(4, "0")}`;
  }

  /** @returns the exception with which the engine rejects the submission. */
  submit(subcluster: Subcluster, { id = this.newJobId(), ...request }: JobRequest): string | undefined {
    const { jobs } = subcluster;
    const isNameTaken = jobs.results.some(
      (ended) => ended.deployment.name === request.name && this.holdsName(subcluster, ended.id),
    );
    if (isNameTaken || jobs.named(request.name)) {
      // The engine deletes the record of the rejected ID, even if that is the record of the job that is running.
      jobs.forget(id);
      return "JobAlreadyExistsException";
    }
    const vertices = verticesOf(request.program);
    const deployment = { ...request, vertices, submittedAt: this.#engine.timeline.now, initialState: emptyState };
    // The quorum comes from the members that are present, so a job that is submitted to a minority runs there.
    jobs.submit({ id, protected: true, autoScaling: true, chunks: 1, deployment }, subcluster.members.length);
    this.#engine.startJobs(subcluster);
    return undefined;
  }

  holdsName({ jobs }: Subcluster, endedJob: string): boolean {
    return jobs.results.some(
      ({ id, endedAt }) => id === endedJob && this.#engine.timeline.now - endedAt < nameReleaseMillis,
    );
  }

  /** Called when a job begins an execution. */
  started(job: Job, subcluster: Subcluster): void {
    const { deployment } = job;
    if (!deployment) return;
    this.#applySeek(job, deployment, subcluster);
    const behavior = behaviorOf(deployment.program);
    const { random } = this.#engine;
    if (behavior === "flaky" && !this.#failed.has(job.id)) {
      this.#during(job, snapshotInterval + random.between(100, 3_000), () => {
        this.#failed.add(job.id);
        this.fail(job, subcluster, "the sink is unreachable");
      });
    }
    if (job.snapshot || !this.#loadInitialState(job, deployment, subcluster)) return;
    if (behavior === "unloadable") subcluster.jobs.end(job, "ClassNotFoundException: com.example.Job");
    if (behavior === "slow") job.runsSince += random.between(15_000, 60_000);
    if (behavior === "incompatible") {
      this.#during(job, random.between(100, 4_000), () => this.fail(job, subcluster, "InvalidClassException: Count"));
    }
  }

  #applySeek(job: Job, deployment: Deployment, subcluster: Subcluster): void {
    const seek = stampOf(deployment, subcluster).kafka?.moving;
    if (seek?.jobId !== job.id || seek.snapshotId !== (job.snapshot?.id ?? -1)) return;
    job.lastSeek = seek.id;
    this.seekOrigins.set(seek.id, new Set(this.seekOrigins.get(seek.id)).add(`${job.id}/${seek.snapshotId}`));
  }

  #loadInitialState(job: Job, deployment: Deployment, subcluster: Subcluster): boolean {
    const { initialSnapshot } = deployment;
    if (initialSnapshot === undefined) {
      // The agent notes the offsets of the first execution.
      const sinceMillis = deployment.sinceMillis ?? stampOf(deployment, subcluster).replay?.sinceMillis;
      if (sinceMillis !== undefined) job.deployment = { ...deployment, sinceMillis };
      return true;
    }
    const initialState = completeState(subcluster.maps.read(exportedSnapshotMapName(initialSnapshot), subcluster.jobs));
    if (initialState) job.deployment = { ...deployment, initialState };
    else this.fail(job, subcluster, `State for job '${job.id}' in ${initialSnapshot} is missing or corrupted`);
    return initialState !== undefined;
  }

  /** Runs the action after the delay, unless the job's current execution has ended by then. */
  #during(job: Job, millis: number, action: () => void): void {
    const { runsSince } = job;
    this.#engine.timeline.after(millis, () => job.status === "RUNNING" && job.runsSince === runsSince && action());
  }

  fail(job: Job, subcluster: Subcluster, cause: string): void {
    subcluster.jobs.suspend(job, "engine", subcluster.members.length);
    job.cause = cause;
  }

  cancel(job: Job, subcluster: Subcluster): void {
    const { timeline, random } = this.#engine;
    if (job.status === "RUNNING") job.status = "COMPLETING";
    timeline.after(random.between(5, 300), () => subcluster.jobs.end(job));
  }
}
