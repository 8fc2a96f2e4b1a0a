/** Prepares and submits the program of a JetJob, and replaces a running job with it. */

import type { JetJob } from "../../../../src/api/jetjob/jet-job.ts";
import { snapshotCopyName } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { createJobDeployer } from "../../../../src/engine/deploy/client.ts";
import type { CopyReport } from "../../../../src/engine/deploy/staging-reports.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import type { JobId } from "../../../../src/engine/jobs/job-id.ts";
import { copyJob } from "../../../../src/jetjob/core/desired/copy-job.ts";
import { type HelperContext, stagingKey } from "../../../../src/jetjob/core/desired/helper-inputs.ts";
import { launcherConfigMap } from "../../../../src/jetjob/core/desired/launcher-config-map.ts";
import { prepareJob } from "../../../../src/jetjob/core/desired/prepare-job.ts";
import { programOf } from "../../../../src/jetjob/core/model/program.ts";
import { poll, unwrap } from "../../job-upgrade/engine-control.ts";
import { pollMillis } from "../engine-watcher.ts";
import { type Baseline, desiredContext } from "./baseline-context.ts";
import { startHelper } from "./helper-job.ts";

interface PreparedJob {
  /** The preparation's key in the staging map. */
  readonly key: string;
  readonly jobId: JobId;
  readonly vertices: readonly string[];
}

const commands = createEngineJobs();
const deployer = createJobDeployer();

export async function deploy(baseline: Baseline, job: JetJob): Promise<void> {
  await submit(baseline, await prepare(baseline, job), undefined);
}

/** Submits the job from the state that a restore into another engine version has left under its name. */
export async function resubmit(baseline: Baseline, job: JetJob): Promise<void> {
  const prepared = await prepare(baseline, job);
  await requireStateFits(baseline, prepared, job.metadata.name);
  await submit(baseline, prepared, job.metadata.name);
  await baseline.engine.waitForSnapshots([prepared.jobId], 0);
}

export async function upgradeJob(baseline: Baseline, job: JetJob, oldJobId: JobId): Promise<void> {
  const { engine, signal } = baseline;
  const prepared = await prepare(baseline, job);
  const snapshot = snapshotCopyName(job.metadata.name, baseline.nextAttempt());
  const copyKey = await suspendAndCopy(baseline, job, oldJobId, snapshot);
  await requireStateFits(baseline, prepared, snapshot);
  unwrap(await deployer.cancel(engine.target(), oldJobId, signal));
  baseline.begin("cancel and submit");
  await waitUntilNameIsFree(baseline, oldJobId);
  await submit(baseline, prepared, snapshot);
  unwrap(await deployer.discard(engine.target(), copyKey, signal));
  await engine.waitForSnapshots([prepared.jobId], 0);
}

function helperContext(baseline: Baseline, job: JetJob): HelperContext {
  return { job, cluster: desiredContext(baseline), clusterName: baseline.cluster.handle.name };
}

async function prepare(baseline: Baseline, job: JetJob): Promise<PreparedJob> {
  const { cluster, engine, signal } = baseline;
  const context = helperContext(baseline, job);
  const classes = launcherConfigMap(context);
  const path = `${cluster.handle.at("configmaps", classes.metadata?.name ?? "")}?fieldManager=baseline&force=true`;
  await cluster.handle.api.request("PATCH", path, classes, "application/apply-patch+yaml");
  const task = { task: "prepare", attempt: baseline.nextAttempt(), program: programOf(job.spec) } as const;
  const helper = await startHelper(baseline, prepareJob(context, task));
  baseline.begin("prepare job");
  const key = stagingKey(job, task.attempt);
  const { jobId = "", vertices } = await helper.waitFor("its report", pollMillis.long, async ({ address }) =>
    address === undefined ? undefined : unwrap(await deployer.preparation(engine.target(), key, signal)),
  );
  return { key, jobId, vertices };
}

/** @returns the key of the copy's report */
async function suspendAndCopy(baseline: Baseline, job: JetJob, jobId: JobId, snapshot: string): Promise<string> {
  const { engine, signal } = baseline;
  const task = { task: "copy", attempt: baseline.nextAttempt(), jobId, snapshot } as const;
  const helper = await startHelper(baseline, copyJob(helperContext(baseline, job), task));
  baseline.begin("start copy pod");
  const key = stagingKey(job, task.attempt);
  const waitForReport = (kind: CopyReport["kind"], everyMillis: number) =>
    helper.waitFor(`the report ${kind}`, everyMillis, async () => {
      const report = unwrap(await deployer.copy(engine.target(), key, signal));
      return report?.kind === kind || undefined;
    });
  await waitForReport("Connected", pollMillis.long);
  unwrap(await commands.suspend(engine.target(), jobId, signal));
  baseline.begin("suspend and copy");
  await waitForReport("Copied", pollMillis.short);
  return key;
}

async function requireStateFits({ engine, signal }: Baseline, { vertices }: PreparedJob, snapshot: string) {
  const stateful = unwrap(await deployer.statefulVertices(engine.target(), { exported: snapshot }, signal));
  const dropped = stateful.filter((vertex) => !vertices.includes(vertex));
  if (dropped.length > 0) throw new Error(`the prepared job would drop the state of ${dropped.join(", ")}`);
}

/**
 * The master lists a job as ended before it frees the job's name, and a submission cannot be repeated. It rejects the
 * suspension of an ended job in either case, but refers to the job's result only once the name is free.
 */
async function waitUntilNameIsFree({ engine, signal }: Baseline, id: JobId): Promise<void> {
  await engine.waitForEnd(id);
  await poll(`the name of job ${id} to be free`, { everyMillis: pollMillis.short, signal }, async () => {
    const answer = await commands.suspend(engine.target(), id, signal);
    if (!answer.known && answer.reason.includes("already has a result")) return true;
    throw new Error(answer.known ? "the job can still be suspended" : answer.reason);
  });
}

async function submit(baseline: Baseline, { key, jobId }: PreparedJob, snapshot: string | undefined): Promise<void> {
  const { engine, signal } = baseline;
  unwrap(await deployer.submitJar(engine.target(), { key, jobId, snapshot }, signal));
  baseline.begin("first snapshot");
  unwrap(await deployer.discard(engine.target(), key, signal));
}
