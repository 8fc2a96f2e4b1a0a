/** Groups the job rows into jobs, and submits them in both ways that users do. */

import { findingKinds } from "../../src/api/jetjob/findings.ts";
import { until } from "../cluster/run.ts";
import { type JobSpec, testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { buildJars } from "./build-jars.ts";
import { programJar } from "./cluster-spec.ts";
import type { JavaClient, Row } from "./java-client.ts";
import { clientJarWithOwnClasses, ownClassImage } from "./own-class-jars.ts";

/** A client submits with the engine's default settings. A JetJob has the operator's defaults. */
export const submissions = ["client", "jetjob"] as const;
export type Submission = (typeof submissions)[number];

/** JetJobs are submitted one after another, so this is the time allowed for all of them. */
export const deployMillis = 900_000;

export interface MatrixJob {
  readonly name: string;
  /** Separated by commas. */
  readonly rows: string;
  readonly submission: Submission;
  readonly isBatch: boolean;
  readonly hasOwnClasses: boolean;
  /** The exported snapshot from which a client starts it. */
  readonly snapshot?: string | undefined;
  readonly select: string | undefined;
}

export interface JobTarget {
  readonly cluster: TestedCluster;
  readonly client: JavaClient;
  readonly version: EngineVersion;
}

export function jobsFor(rows: readonly Row[], ways: readonly Submission[]): MatrixJob[] {
  const groups = Map.groupBy(
    rows.filter(({ job }) => job !== undefined),
    ({ job }) => job,
  );
  return [...groups].flatMap(([job, carried]) =>
    ways.map((submission) => ({
      name: `${submission}-${job}`,
      rows: carried.map(({ name }) => name).join(","),
      submission,
      isBatch: job?.endsWith("batch") === true,
      hasOwnClasses: job?.startsWith("own-classes") === true,
      select: carried[0]?.select,
    })),
  );
}

/** Starts a job unless it is active, so a batch job runs again and a job that one operation ended faces the next too. */
export async function ensureStarted(job: MatrixJob, { cluster, client, version }: JobTarget): Promise<void> {
  if (!["null", "FAILED", "COMPLETED"].includes(await client.call("jobStatus", job))) return;
  await client.call("prepareJob", job);
  if (job.submission === "client") {
    const jar = job.hasOwnClasses ? await clientJarWithOwnClasses(version) : (await buildJars(version)).program;
    await client.call("submitJob", { ...job, jar });
  } else {
    const jetJob = testedJob(cluster, job.name, () => undefined);
    await jetJob.remove();
    await jetJob.apply(jetJobSpec(job, version));
    if (!job.isBatch) await jetJob.ready(deployMillis);
  }
  const isRunning = async () => {
    const status = await client.call("jobStatus", job);
    if (status !== "RUNNING") throw new Error(`it is ${status}`);
    return true;
  };
  await until(`the job ${job.name} to run`, isRunning, { timeoutMillis: deployMillis, everyMillis: 1_000 });
}

/** The rows cover every stage of the engine, including those that hold back a revision. */
const acceptFindings = [...findingKinds];

export function jetJobSpec({ name, rows, hasOwnClasses, select }: MatrixJob, version: EngineVersion): JobSpec {
  if (select !== undefined) {
    // The generator begins at 0 after each restart, so a window that kept its state would drop the input as late.
    const config = select.includes("TUMBLE") ? ({ processingGuarantee: "None" } as const) : {};
    return { sql: { statement: `SINK INTO "${name}" ${select}` }, config, acceptFindings };
  }
  return {
    jar: { ...(hasOwnClasses ? ownClassImage : { configMap: programJar(version) }), arguments: [name, rows] },
    acceptFindings,
  };
}
