/** Models the pods that prepare a revision and copy a snapshot. They get their task from the real pod spec. */

import type { V1PodSpec } from "@kubernetes/client-node";
import { unchangedExitCode } from "../../../src/api/archive/restored-part.ts";
import { formatResult } from "../../../src/api/archive/result.ts";
import { runCommandName, type Task } from "../../../src/api/archive/task.ts";
import {
  helperContainerName,
  jarContainerName,
  jobLabel,
} from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { taskOf } from "../../archive-tasks.ts";
import type { StoredObject } from "../model/api-server.ts";
import { beginForcedSuspension } from "../model/engine-jobs.ts";
import { type Job, snapshotInterval } from "../model/jobs.ts";
import { completeState, exportedSnapshotMapName, snapshotMapName } from "../model/maps.ts";
import { isInCluster, type Member } from "../model/member.ts";
import { ProgramAborted } from "../model/program-aborted.ts";
import { isClosedToNewMembers, isSafe, type Subcluster } from "../model/subcluster.ts";
import type { World } from "../world.ts";
import { runImport } from "./imports.ts";
import type { JobRunner } from "./job-runner.ts";
import { behaviorOf, mainClassOf, programInStatement, risksOf, verticesOf } from "./programs.ts";

export type HelperTrouble = "Evicted" | "PullFails" | "Unschedulable";

export interface HelperEnvironment {
  /** Each new pod meets the first of these, and removes it. */
  readonly troubles: HelperTrouble[];
  /** Without a registry, a node reports no digest that could be pulled. */
  hasRegistry: boolean;
  /** Identifies the content that the tags have now. It serves as the image's digest and as the jar's checksum. */
  build: number;
  /** How long a pod takes to start. The default is a few seconds. */
  startMillis?: number;
}

const troubledStatus: Record<HelperTrouble, Record<string, unknown>> = {
  Evicted: { phase: "Failed", reason: "Evicted" },
  PullFails: {
    phase: "Pending",
    initContainerStatuses: [
      { name: jarContainerName, state: { waiting: { reason: "ErrImagePull", message: "i/o timeout" } } },
    ],
  },
  Unschedulable: { phase: "Pending", conditions: [{ type: "PodScheduled", status: "False", message: "no nodes" }] },
};

/** The exit codes for the causes that are not the fault of the program. */
const exitCodes: Record<string, number> = { killed: 137, terminated: 143, "the cluster does not respond": 75 };

export function runHelperPods(world: World, runner: JobRunner, environment: HelperEnvironment): void {
  const { api, timeline, random } = world;
  api.listen(({ resource, type, before, object }) => {
    const { labels, deletionTimestamp, name, uid } = object.metadata;
    if (resource !== resources.pods || labels?.[jobLabel.task] === undefined) return;
    if (type === "ADDED") timeline.beside(new HelperPod(world, runner, object).run(environment));
    if (type !== "MODIFIED" || deletionTimestamp === before?.metadata.deletionTimestamp) return;
    timeline.after(random.between(100, 5_000), () => {
      if (api.get(resources.pods, name)?.metadata.uid === uid) api.remove("kubelet", resources.pods, name);
    });
  });
}

/** The program keeps working for as long as its pod exists, which is the worst case of a slow termination. */
class HelperPod {
  readonly #world: World;
  readonly #runner: JobRunner;
  readonly #pod: StoredObject;
  readonly #args: readonly string[];
  #member: Member | undefined;
  #pulled = {};

  constructor(world: World, runner: JobRunner, pod: StoredObject) {
    this.#world = world;
    this.#runner = runner;
    this.#pod = pod;
    this.#args = (pod.spec as unknown as V1PodSpec).containers[0]?.args ?? [];
  }

  async run(environment: HelperEnvironment): Promise<void> {
    const { timeline, random } = this.#world;
    await timeline.sleep(environment.startMillis ?? random.between(300, 4_000));
    const trouble = environment.troubles.shift();
    if (trouble) return this.#setStatus(troubledStatus[trouble]);
    const program = this.#option("argument") ?? programInStatement(this.#option("statement") ?? "");
    if (behaviorOf(program) === "missing") {
      const state = { waiting: { reason: "ImagePullBackOff", message: "not found" } };
      return this.#setStatus({
        phase: "Pending",
        initContainerStatuses: [{ name: jarContainerName, image: program, state }],
      });
    }
    const jarSha256 = this.#pull(environment);
    this.#setStatus({ phase: "Running" });
    const { joined } = this.#world.engine;
    this.#member = joined.length > 0 ? random.pick(joined) : undefined;
    const task = this.#args[0] === runCommandName ? taskOf({ args: this.#args }) : undefined;
    let failureCode = task?.kind === "import" ? unchangedExitCode : 1;
    const beforeFirstWrite = () => {
      failureCode = 1;
    };
    try {
      if (task?.kind === "copy-snapshot") await this.#copy(task);
      else if (task?.kind === "import")
        await runImport(task, this.#world, () => this.#step(200, 2_000), beforeFirstWrite);
      else if (this.#option("force-job")) await this.#force();
      else await this.#prepare(program, jarSha256);
      await timeline.sleep(random.between(50, 2_000));
      this.#exit("Succeeded", { exitCode: 0 });
    } catch (error) {
      if (!(error instanceof ProgramAborted)) throw error;
      const message = task ? formatResult(error.failure) : error.message;
      this.#exit("Failed", { exitCode: exitCodes[error.message] ?? failureCode, message });
    }
  }

  /** @returns the checksum of the jar, if the pod has one. */
  #pull({ hasRegistry, build }: HelperEnvironment): string | undefined {
    const image = (this.#pod.spec as unknown as V1PodSpec).initContainers?.find(
      ({ name }) => name === jarContainerName,
    )?.image;
    if (image === undefined) return this.#option("sha256");
    const digest = image.split("@sha256:")[1] ?? String(build).padStart(64, "0");
    const imageID = `${hasRegistry ? "example.com/job@" : ""}sha256:${digest}`;
    this.#pulled = { initContainerStatuses: [{ name: jarContainerName, imageID }] };
    return digest;
  }

  async #prepare(program: string, jarSha256: string | undefined): Promise<void> {
    while (this.#option("held") && !(await this.#wait(500)).maps.staging.has(`${this.#option("key")}/begin`));
    const { maps } = await this.#step(1_000, 8_000);
    if (behaviorOf(program) === "throwing") throw new ProgramAborted("main threw an exception");
    if ((this.#option("sha256") ?? jarSha256) !== jarSha256) throw new ProgramAborted("the jar has another checksum");
    maps.staging.set(this.#option("key") ?? "", {
      kind: "Prepared",
      name: this.#option("name") ?? "",
      program,
      ...(this.#option("statement") === undefined && {
        jobId: this.#runner.newJobId(),
        mainClass: mainClassOf(program),
      }),
      ...(jarSha256 && { jarSha256 }),
      vertices: verticesOf(program),
      risks: risksOf(program),
      startRisks: [{ stage: "source", kind: "KafkaSource" }],
      guarantee: "EXACTLY_ONCE",
      snapshotIntervalMillis: snapshotInterval,
    });
  }

  async #force(): Promise<void> {
    const subcluster = await this.#step(1_000, 8_000);
    const job = subcluster.jobs.get(this.#option("force-job") ?? "");
    if (job?.status === "COMPLETING" && String(job.snapshot?.id ?? -1) === this.#option("force-snapshot")) {
      beginForcedSuspension(this.#world.engine, subcluster, job);
    }
  }

  /** Follows the order of src/archive/snapshot/copy-snapshot.ts. */
  async #copy(task: Task<"copy-snapshot">): Promise<void> {
    let subcluster = await this.#step(200, 2_000);
    liveJob(subcluster, task);
    subcluster.maps.deleteExportedSnapshot(task.snapshot);
    subcluster.maps.staging.set(task.reportKey, { kind: "Connected" });
    const needsSuspension = task.from === undefined;
    while ((needsSuspension && liveJob(subcluster, task).status !== "SUSPENDED") || !liveJob(subcluster, task).snapshot)
      subcluster = await this.#wait(250);
    const { snapshot } = liveJob(subcluster, task);
    const entries = subcluster.maps.read(snapshotMapName(liveJob(subcluster, task)), subcluster.jobs);
    if (!snapshot || !completeState(entries)) throw new ProgramAborted("the snapshot is incomplete");
    const map = exportedSnapshotMapName(task.snapshot);
    try {
      subcluster = await this.#step(50, this.#world.hasFault("snapshots take long") ? 30_000 : 1_500);
      subcluster.maps.write(map, entries, false);
      do subcluster = await this.#wait(100);
      while (!isSafe(subcluster));
      const job = liveJob(subcluster, task);
      if (needsSuspension && (job.status !== "SUSPENDED" || job.snapshot?.id !== snapshot.id))
        throw new ProgramAborted("the job was resumed");
      if (!completeState(subcluster.maps.read(map, subcluster.jobs)))
        throw new ProgramAborted("the copy is incomplete");
    } catch (error) {
      if (!isClosedToNewMembers(subcluster)) subcluster.maps.deleteExportedSnapshot(task.snapshot);
      throw error;
    }
    subcluster.maps.staging.set(task.reportKey, { kind: "Copied", snapshotId: snapshot.id, bytes: 1 });
  }

  async #step(least: number, most: number): Promise<Subcluster> {
    const { random } = this.#world;
    const subcluster = await this.#wait(random.between(least, most));
    if (this.#world.hasFault("archive pods are killed") && random.chance(0.15)) throw new ProgramAborted("killed");
    return subcluster;
  }

  /** Returns the subcluster of the member that the pod is connected to, which may be either side of a split. */
  async #wait(millis: number): Promise<Subcluster> {
    await this.#world.timeline.sleep(millis);
    const { name, uid } = this.#pod.metadata;
    if (this.#world.api.get(resources.pods, name)?.metadata.uid !== uid) throw new ProgramAborted("terminated");
    const subcluster = this.#member && isInCluster(this.#member) ? this.#member.subcluster : undefined;
    if (!subcluster || isClosedToNewMembers(subcluster)) throw new ProgramAborted("the cluster does not respond");
    return subcluster;
  }

  #option(name: string): string | undefined {
    const prefix = `--${name}=`;
    return this.#args.find((argument) => argument.startsWith(prefix))?.slice(prefix.length);
  }

  #exit(phase: string, terminated: { readonly exitCode: number; readonly message?: string }): void {
    this.#setStatus({ phase, containerStatuses: [{ name: helperContainerName, state: { terminated } }] });
  }

  #setStatus(status: Record<string, unknown>): void {
    const { name, uid } = this.#pod.metadata;
    this.#world.api.change("kubelet", resources.pods, name, (pod) =>
      pod.metadata.uid === uid ? { ...pod, status: { ...this.#pulled, ...status } } : pod,
    );
  }
}

function liveJob({ jobs }: Subcluster, { jobId }: Task<"copy-snapshot">): Job {
  const job = jobs.get(jobId);
  if (!job) throw new ProgramAborted(`the cluster has no job ${jobId}`);
  return job;
}
