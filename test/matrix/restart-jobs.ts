/** Restarts the matrix's jobs while all members stay, because some faults need a member that has run the job before. */

import { testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import { whileConnected } from "./java-client.ts";
import { deployMillis, type JobTarget, type MatrixJob } from "./matrix-jobs.ts";

/** Suspends and resumes every streaming pipeline twice. */
export async function suspendAndResume(jobs: readonly MatrixJob[], target: JobTarget): Promise<void> {
  const { client, cluster } = target;
  const restart = async (job: MatrixJob) => {
    if (job.submission === "client") return await client.call("suspendAndResume", job);
    await (await patchJob(job, target, { suspend: true })).waitForPhase("Suspended", deployMillis);
    return await (await patchJob(job, target, { suspend: false })).ready(deployMillis);
  };
  const twice = (job: MatrixJob) => restart(job).then(() => restart(job));
  await whileConnected(client, cluster, () => Promise.all(jobs.filter(isStreamingPipeline).map(twice)));
}

/** Gives every streaming JetJob with a JAR a new revision, by an argument that its program ignores. */
export async function upgradeJetJobs(jobs: readonly MatrixJob[], target: JobTarget): Promise<void> {
  const upgrade = async (job: MatrixJob) => {
    const jetJob = await patchJob(job, target, { jar: { arguments: [job.name, job.rows, String(Date.now())] } });
    await jetJob.ready(deployMillis);
  };
  await Promise.all(jobs.filter((job) => isStreamingPipeline(job) && job.submission === "jetjob").map(upgrade));
}

/** Suspends every streaming JetJob with a JAR, so that no output repeats, and then starts each from the given `startFrom`. */
export async function replaceJetJobState(
  jobs: readonly MatrixJob[],
  target: JobTarget,
  startFrom: (job: string) => Promise<object>,
): Promise<void> {
  const chosen = jobs.filter((job) => isStreamingPipeline(job) && job.submission === "jetjob");
  for (const job of chosen)
    await (await patchJob(job, target, { suspend: true })).waitForPhase("Suspended", deployMillis);
  for (const job of chosen)
    await (await patchJob(job, target, { suspend: false, startFrom: await startFrom(job.name) })).ready(deployMillis);
}

function isStreamingPipeline({ isBatch, select }: MatrixJob): boolean {
  return !isBatch && select === undefined;
}

export async function patchJob({ name }: MatrixJob, { cluster }: JobTarget, spec: object) {
  await cluster.kubectl("patch", "jetjob", name, "--type=merge", `--patch=${JSON.stringify({ spec })}`);
  return testedJob(cluster, name, () => undefined);
}
