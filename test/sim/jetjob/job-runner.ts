/** Models how the engine accepts, runs and terminates the jobs of JetJobs. */

import { type Deployment, emptyState } from "../model/deployment.ts";
import type { Engine } from "../model/engine.ts";
import type { Island } from "../model/island.ts";
import { type Job, snapshotInterval } from "../model/jobs.ts";
import { completeState, exportedSnapshotMapName } from "../model/maps.ts";
import { behaviorOf, verticesOf } from "./programs.ts";

export type JobRequest = Pick<Deployment, "name" | "program" | "marker" | "initialSnapshot"> & {
  /** The engine chooses the ID of an SQL job. */
  readonly id: string | undefined;
};

/** The master frees the name of a job this long after it lists the job as ended. */
const nameReleaseMillis = 150;

export class JobRunner {
  readonly #engine: Engine;
  /** The IDs of the flaky jobs whose failure has happened. */
  readonly #failed = new Set<string>();
  #ids = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  newJobId(): string {
    return `0000-0000-0000-${(++this.#ids).toString(16).padStart(4, "0")}`;
  }

  /** @returns the exception with which the engine rejects the submission. */
  submit(island: Island, { id = this.newJobId(), ...request }: JobRequest): string | undefined {
    const { jobs } = island;
    const isHeld = jobs.results.some(
      (ended) => ended.deployment.name === request.name && this.holdsName(island, ended.id),
    );
    if (isHeld || jobs.named(request.name)) {
      // The engine deletes the record of the rejected ID, even if that is the record of the job that is running.
      jobs.forget(id);
      return "JobAlreadyExistsException";
    }
    const vertices = verticesOf(request.program);
    const deployment = { ...request, vertices, submittedAt: this.#engine.timeline.now, initialState: emptyState };
    // The quorum comes from the members that are present, so a job that is submitted to a minority runs there.
    jobs.submit({ id, protected: true, autoScaling: true, chunks: 1, deployment }, island.members.length);
    this.#engine.startJobs(island);
    return undefined;
  }

  holdsName({ jobs }: Island, endedJob: string): boolean {
    return jobs.results.some(
      ({ id, endedAt }) => id === endedJob && this.#engine.timeline.now - endedAt < nameReleaseMillis,
    );
  }

  /** Called when a job begins an execution. */
  started(job: Job, island: Island): void {
    const { deployment } = job;
    if (!deployment) return;
    const behavior = behaviorOf(deployment.program);
    const { random } = this.#engine;
    if (behavior === "flaky" && !this.#failed.has(job.id)) {
      this.#during(job, snapshotInterval + random.between(100, 3_000), () => {
        this.#failed.add(job.id);
        this.#fail(job, island, "the sink is unreachable");
      });
    }
    if (job.snapshot || !this.#loadInitialState(job, deployment, island)) return;
    if (behavior === "unloadable") island.jobs.end(job, "ClassNotFoundException: com.example.Job");
    if (behavior === "slow") job.runsSince += random.between(15_000, 60_000);
    if (behavior === "incompatible") {
      this.#during(job, random.between(100, 4_000), () => this.#fail(job, island, "InvalidClassException: Count"));
    }
  }

  #loadInitialState(job: Job, deployment: Deployment, island: Island): boolean {
    const { initialSnapshot } = deployment;
    if (initialSnapshot === undefined) return true;
    const initialState = completeState(island.maps.read(exportedSnapshotMapName(initialSnapshot), island.jobs));
    if (initialState) job.deployment = { ...deployment, initialState };
    else this.#fail(job, island, `State for job '${job.id}' in ${initialSnapshot} is missing or corrupted`);
    return initialState !== undefined;
  }

  /** Runs the action after the delay, unless the job's current execution has ended by then. */
  #during(job: Job, millis: number, action: () => void): void {
    const { runsSince } = job;
    this.#engine.timeline.after(millis, () => job.status === "RUNNING" && job.runsSince === runsSince && action());
  }

  #fail(job: Job, island: Island, cause: string): void {
    island.jobs.suspend(job, "engine", island.members.length);
    job.cause = cause;
  }

  /** A snapshot that is in progress can still complete. */
  suspendForcefully(job: Job, island: Island): void {
    const { timeline, random } = this.#engine;
    job.status = "COMPLETING";
    timeline.after(random.between(20, 1_500), () => {
      if (job.status !== "COMPLETING") return;
      if (random.chance(0.25)) island.jobs.takeLastSnapshot(job);
      island.jobs.suspend(job, "operator", island.members.length);
    });
  }

  cancel(job: Job, island: Island): void {
    const { timeline, random } = this.#engine;
    if (job.status === "RUNNING") job.status = "COMPLETING";
    timeline.after(random.between(5, 300), () => island.jobs.end(job));
  }
}
