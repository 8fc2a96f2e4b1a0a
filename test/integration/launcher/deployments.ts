import { expect } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createJobDeployer } from "../../../src/engine/deploy/client.ts";
import type { PreparationReport } from "../../../src/engine/deploy/staging-reports.ts";
import { createEngineJobs, type Job, type JobStatus, type MemberTarget } from "../../../src/engine/jobs/client.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { isVersionAtLeast } from "../../../src/engine/server-version.ts";
import { stagingKey } from "../../../src/jetjob/core/desired/helper-inputs.ts";
import { type PreparationCase, preparationInputs } from "../../unit/jetjob/core/desired/preparation-fixture.ts";
import { sqlJar } from "../archive/shop-classes.ts";
import { eventually } from "../engine/eventually.ts";
import { type ClusterOptions, startCluster, type TestCluster } from "../engine/members.ts";
import { type PodResult, runPreparationPod, type Surroundings } from "./preparation-pod.ts";
import { programJar } from "./program-jar.ts";

export const deployer = createJobDeployer({ addresses: podOrLoopbackAddresses() });
export const engineJobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
export const signal = new AbortController().signal;

/** The source of `programJar`. */
export const jar = { image: "example/fraud:1", path: "/jobs/fraud.jar" };

export const hasSqlJobs = (version: string) => isVersionAtLeast(version, 5, 4);

export function knownValue<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

export interface Prepared {
  readonly key: string;
  readonly report: PreparationReport;
}

type Attempt = PreparationCase & Partial<Surroundings>;

/** A real cluster, with the steps by which the operator deploys a job to it. */
export class Deployments implements AsyncDisposable {
  readonly cluster: TestCluster;
  /** The youngest member, so that requests are forwarded to the master if there are several. */
  readonly target: MemberTarget;
  readonly #version: string;
  #attempts = 0;

  private constructor(cluster: TestCluster, version: string) {
    this.cluster = cluster;
    this.target = { address: cluster.members.at(-1)!.address, clusterName: cluster.name };
    this.#version = version;
  }

  static async start(options: ClusterOptions): Promise<Deployments> {
    const classPath = options.version.startsWith("4.") ? [] : [await sqlJar(options.version)];
    return new Deployments(await startCluster({ heap: "320m", classPath, ...options }), options.version);
  }

  async runPod(attempt: Attempt): Promise<PodResult & { readonly key: string }> {
    const inputs = preparationInputs({ version: this.#version, attempt: ++this.#attempts, ...attempt });
    const members = this.cluster.members.map(({ address }) => address.host);
    const imageFiles = { [jar.path]: await programJar() };
    const key = stagingKey(inputs[0].job, inputs[1].attempt);
    return { key, ...(await runPreparationPod(inputs, { members, imageFiles, ...attempt })) };
  }

  async prepare(attempt: Attempt): Promise<Prepared> {
    const { key, exitCode, message, log } = await this.runPod(attempt);
    expect({ exitCode, message }, log).toEqual({ exitCode: 0, message: "" });
    return { key, report: knownValue(await deployer.preparation(this.target, key, signal))! };
  }

  /** Expects the pod to fail without leaving a report. */
  async reject(attempt: Attempt): Promise<PodResult> {
    const result = await this.runPod(attempt);
    expect(result.exitCode, result.log).not.toBe(0);
    expect(knownValue(await deployer.preparation(this.target, result.key, signal))).toBeUndefined();
    return result;
  }

  /** Submits a prepared jar, and returns the job's ID when it runs. */
  async submit({ key, report }: Prepared, snapshot?: string): Promise<string> {
    const jobId = report.jobId!;
    knownValue(await deployer.submitJar(this.target, { key, jobId, snapshot }, signal));
    await this.waitFor(jobId, "RUNNING");
    return jobId;
  }

  async cancel(id: string): Promise<Job> {
    knownValue(await deployer.cancel(this.target, id, signal));
    return (await eventually(
      () => this.find(id),
      (job) => job?.endedAt !== undefined,
    ))!;
  }

  async list(): Promise<readonly Job[]> {
    return knownValue(await engineJobs.list(this.target, signal)).jobs;
  }

  async find(idOrMarker: string): Promise<Job | undefined> {
    return (await this.list()).find(({ id, marker }) => id === idOrMarker || marker === idOrMarker);
  }

  async waitFor(idOrMarker: string, status: JobStatus): Promise<Job> {
    return (await eventually(
      () => this.find(idOrMarker),
      (job) => job?.status === status,
      60_000,
    ))!;
  }

  async details(id: string) {
    const { config, record } = knownValue(await engineJobs.details(this.target, [id], signal)).get(id)!;
    return { config: knownValue(config), record: knownValue(record) };
  }

  /** Waits for the job's first snapshot, and returns where its last one is. */
  async lastSnapshot(jobId: string) {
    const { record } = await eventually(
      () => this.details(jobId),
      (job) => job.record?.snapshot !== undefined,
    );
    return { jobId, dataMapIndex: record!.snapshot!.dataMapIndex };
  }

  /** Sends a command of TestMember.java to the master. */
  command(line: string): Promise<string> {
    return this.cluster.members[0]!.command(line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}
