/** Mistakes and failures that a JetJob must survive. Each test has its own JetJob, so that they can run concurrently. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { jarImageRecipe } from "../../images/job-images.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { expectRefusedUpgrade } from "../support/archive/refused-upgrade.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { type JobSpec, type TestedJob, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { sampleJobArguments, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import {
  expectExactlyOnce,
  historyAfterProgress,
  jetJobClusterSpec,
  readResults,
  type Switches,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { startServerPod } from "../support/kubernetes/server-pod.ts";
import { testedEngines } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const version = testedEngines[0]!;
const cluster = testedCluster("jet-e2e-job-mistakes", "orders");
const target = connectionTarget(cluster, version);
const fromImage = { image: `jet.local/versioned-job:${version}`, path: "/jobs/job.jar" };
const url = "http://jars:8000/job.jar";
/** Several preparation pods compete for the processors, and one of them has to time out. */
const timeoutMillis = 600_000;
const testOptions = { timeout: 2 * timeoutMillis };

let operator: Release | undefined;
let reader: EngineClient;
let sha256: string;
/** The address of the web server, which is not a registry. */
let serverAddress: string;

const jobNamed = (name: string) => testedJob(cluster, name, () => operator);

beforeAll(async () => {
  const { namespace } = cluster;
  operator = await operatorFor(namespace, { name: "job-mistakes", version });
  await cluster.apply({ ...jetJobClusterSpec(version, 1), jobs: {} });
  const jar = await uploadVersionedJar(cluster, version);
  sha256 = createHash("sha256").update(readFileSync(jar)).digest("hex");
  const { tar } = await cachedImage(await jarImageRecipe(fromImage.image, jar, fromImage.path), console.log);
  await clusterHost.importImage(tar);
  const command = ["httpd", "-f", "-p", "8000", "-h", "/jobs"];
  await startServerPod({ namespace, name: "jars", image: fromImage.image, command, ports: [8000] });
  serverAddress = `${await cluster.kubectl("get", "pod", "jars", "-o=jsonpath={.status.podIP}")}:8000`;
  await cluster.ready(1);
  reader = await nextReader(undefined, target);
});
afterAll(() => operator?.end());

/** Deploys v1, and returns once it has written results. */
async function deploy(name: string, switches: Partial<Switches> = {}, more: JobSpec = {}): Promise<TestedJob> {
  const job = jobNamed(name);
  await job.apply({ ...versionedSpec(name, { version: "v1", ...switches }), ...more });
  await job.ready();
  await expectExactlyOnce(reader, name, ["v1"]);
  return job;
}

/** Returns the spec of a version whose jar comes from another source than the ConfigMap. */
function withSource(name: string, label: string, source: NonNullable<JobSpec["jar"]>): JobSpec {
  const { jar, config } = versionedSpec(name, { version: label });
  return { jar: { ...source, arguments: jar.arguments }, config };
}

test("waits until the cluster allows JetJobs", async () => {
  const job = jobNamed("early");
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  expect((await job.waitForReason("JetJobsNotAllowed")).status?.jobId).toBeUndefined();
  await cluster.apply(jetJobClusterSpec(version, 1));
  await job.ready();
  await expectExactlyOnce(reader, job.name, ["v1"]);
  await job.remove();
});

test("reports a missing cluster, which does not hold back the deletion", async () => {
  const job = jobNamed("homeless");
  await job.apply({ ...versionedSpec(job.name, { version: "v1" }), cluster: "absent" });
  const { status } = await job.waitForReason("ClusterNotFound");
  expect(status).toMatchObject({ phase: "Pending", blockedBy: [{ observed: expect.stringContaining("absent") }] });
  await job.remove();
});

interface Mistake {
  readonly name: string;
  readonly spec: (name: string) => JobSpec;
  readonly mentions: string | RegExp;
  readonly reason?: string;
}

const sourced = (source: () => NonNullable<JobSpec["jar"]>) => (name: string) => withSource(name, "bad", source());
const behaving = (behavior: NonNullable<Switches["behavior"]>) => (name: string) =>
  versionedSpec(name, { version: "bad", behavior });
const sql = () => ({ sql: { statement: "SINK INTO nowhere SELECT * FROM nothing" } });

const mistakes: readonly Mistake[] = [
  {
    name: "main-hangs",
    spec: (name) => ({ ...behaving("MainHangs")(name), upgrade: { progressDeadlineSeconds: 180 } }),
    mentions: /main|in time/,
  },
  { name: "wrong-path", spec: sourced(() => ({ ...fromImage, path: "/jobs/absent.jar" })), mentions: "absent.jar" },
  { name: "wrong-checksum", spec: sourced(() => ({ url, sha256: "0".repeat(64) })), mentions: "sha256" },
  {
    name: "wrong-class",
    spec: sourced(() => ({ ...fromImage, mainClass: "sample.Absent" })),
    mentions: "sample.Absent",
  },
  { name: "main-throws", spec: behaving("MainThrows"), mentions: "fails on purpose" },
  { name: "no-job", spec: behaving("NoJob"), mentions: "defined no job" },
  { name: "two-jobs", spec: behaving("TwoJobs"), mentions: "more than one job" },
  version === "4.5.4"
    ? { name: "sql-on-jet-4", spec: sql, mentions: "4.5", reason: "SqlNotSupported" }
    : { name: "invalid-sql", spec: sql, mentions: "nowhere" },
];

describe.concurrent("with several JetJobs in one cluster", testOptions, () => {
  test.each(mistakes)("the mistake $name leaves the running job untouched", async (mistake) => {
    const { name, spec, mentions, reason = "PreparationFailed" } = mistake;
    const job = await deploy(name);
    const refused = await expectRefusedUpgrade(job, spec(name), { reason, mentions, timeoutMillis });
    await expectExactlyOnce(reader, name, ["v1"]);
    await job.apply(versionedSpec(name, { version: "v1" }));
    expect((await job.ready()).status?.jobId).toBe(refused.status?.jobId);
    await job.remove();
  });

  test("retries a pull that fails, and leaves the running job untouched", async () => {
    const job = await deploy("no-registry");
    await job.apply(withSource(job.name, "bad", { ...fromImage, image: `${serverAddress}/absent:1` }));
    await job.waitFor("the failed pull", ({ status }) => status?.blockedBy?.[0]?.observed.includes("absent") === true);
    expect((await job.read()).status).toMatchObject({ revision: 1, jobStatus: "RUNNING" });
    await expectExactlyOnce(reader, job.name, ["v1"]);
    await job.remove();
  });

  test("keeps the state when the jar moves to an image and then to a URL", async () => {
    const job = await deploy("sources");
    await job.apply(withSource(job.name, "image", fromImage));
    await job.ready();
    await expectExactlyOnce(reader, job.name, ["v1", "image"]);
    await job.apply(withSource(job.name, "url", { url, sha256 }));
    await job.ready();
    await expectExactlyOnce(reader, job.name, ["v1", "image", "url"]);
    await job.remove();
  });

  test("drops only the state of a stage that dropStateOf names", async () => {
    const job = await deploy("dropping");
    await job.apply({
      ...versionedSpec(job.name, { version: "v2", stage: "tally" }),
      upgrade: { dropStateOf: ["count"] },
    });
    await job.ready();
    const history = await historyAfterProgress(reader, job.name, "v2");
    expect(history).toMatchObject({ versions: ["v1", "v2"], emptyStarts: 1, missing: 0, repeated: 0 });
    expect(history.wrong).toBeGreaterThan(0);
    await job.remove();
  });

  test("upgrades a job without a processing guarantee only from scratch", async () => {
    const config = { processingGuarantee: "None" } as const;
    const job = await deploy("no-guarantee", {}, { config });
    const next = { ...versionedSpec(job.name, { version: "v2" }), config };
    await expectRefusedUpgrade(job, next, { reason: "NoGuarantee", mentions: "FromScratch" });
    await job.apply({ ...next, upgrade: { mode: "FromScratch" } });
    await job.ready();
    expect(await historyAfterProgress(reader, job.name, "v2")).toMatchObject({
      versions: ["v1", "v2"],
      emptyStarts: 2,
    });
    await job.remove();
  });

  test("takes over a job that was submitted by hand only with adopt, and keeps its state", async () => {
    const job = jobNamed("adopted");
    const sample = { name: job.name, map: job.name, keys: 10, rate: 50 };
    await submitSampleJob(clusterHost, target, sample);
    const before = await waitForCount(reader, { map: job.name, keys: 10, count: 100, timeoutMillis });
    const spec = { jar: { ...fromImage, mainClass: "sample.SampleJob", arguments: sampleJobArguments(sample) } };
    await job.apply(spec);
    await job.waitForReason("NameInUse");
    await job.apply({ ...spec, adopt: true });
    expect((await job.ready()).status?.revisions?.[0]?.startedFrom).toEqual(expect.any(String));
    await waitForNewProgress(reader, before, job.name);
    await job.remove();
  });

  test("takes over a job whose name Kubernetes does not accept, and keeps it apart from other JetJobs", async () => {
    const job = jobNamed("fraud-scores");
    const sample = { name: "Fraud Scores", map: job.name, keys: 10, rate: 50 };
    await submitSampleJob(clusterHost, target, sample);
    const before = await waitForCount(reader, { map: job.name, keys: 10, count: 100, timeoutMillis });
    const jar = { ...fromImage, mainClass: "sample.SampleJob", arguments: sampleJobArguments(sample) };
    const spec = { jar, jobName: sample.name, adopt: true };
    await job.apply(spec);
    const { status } = await job.ready();
    await waitForNewProgress(reader, before, job.name);
    await expect(job.apply({ ...spec, jobName: "other" })).rejects.toThrow("jobName cannot");

    const twin = jobNamed("twin");
    await twin.apply(spec);
    await twin.waitForReason("NameInUse");
    await twin.remove();

    await cluster.kubectl("delete", "jetjob", job.name);
    await job.apply({ jar });
    await job.waitForReason("LedgerNameTaken");
    await cluster.kubectl("delete", "jetjob", job.name);
    await job.apply(spec);
    expect((await job.ready()).status?.jobId).toBe(status?.jobId);
    await cluster.waitFor("its name", (now) => now.status?.jobs?.some(({ name }) => name === sample.name) === true);
    await job.remove();
  });

  test("goes back to the previous program with either state, once the user has chosen", async () => {
    const job = await deploy("undone");
    const rollback = (...flags: string[]) => runPlugin(cluster.namespace, "rollback", `jetjob/${job.name}`, ...flags);
    const upgrade = async (label: string) => {
      await job.apply(versionedSpec(job.name, { version: label }));
      return (await job.ready()).status?.snapshotCopies?.at(-1);
    };
    await expect(rollback("--state=current")).rejects.toThrow("no previous program");
    await upgrade("v2");
    await expectExactlyOnce(reader, job.name, ["v1", "v2"]);
    await expect(rollback()).rejects.toThrow("nothing was changed");
    await rollback("--state=current");
    await job.ready();
    await expectExactlyOnce(reader, job.name, ["v1", "v2", "v1"]);
    const copy = await upgrade("v3");
    await rollback("--state=previous");
    const { spec, status } = await job.ready();
    expect([spec.jar, status?.revisions?.[0]?.startedFrom]).toEqual([
      versionedSpec(job.name, { version: "v1" }).jar,
      copy,
    ]);
    await job.remove();
  });

  test("reports StateLost for a job that was canceled by hand, and starts it again only with startFrom", async () => {
    const job = await deploy("canceled");
    const cancel = (...flags: string[]) => runPlugin(cluster.namespace, "cancel", cluster.name, job.name, ...flags);
    await expect(cancel()).rejects.toThrow("The JetJob canceled then waits with StateLost");
    await cancel("--yes");
    expect((await job.waitForReason("StateLost")).status?.phase).toBe("Failed");
    const edited = versionedSpec(job.name, { version: "edited" });
    await job.apply(edited);
    await sleep(20_000);
    expect((await job.waitForReason("StateLost")).status?.rollout).toBeUndefined();
    await job.apply({ ...versionedSpec(job.name, { version: "v2" }), startFrom: { empty: true, token: "1" } });
    await job.ready();
    const history = await historyAfterProgress(reader, job.name, "v2");
    expect(history).toMatchObject({ versions: ["v1", "v2"], emptyStarts: 2, wrong: 0 });
    await job.remove();
  });

  test("resumes a job from its state after a later failure", async () => {
    const job = await deploy("failing", { behavior: "FailOnRequest" });
    const { jobId } = (await job.read()).status ?? {};
    await reader.set("failures", job.name, "fail");
    const failed = await job.waitForPhase("Restarting");
    expect(failed.status?.lastError?.message).toContain("mapUsingIMap");
    await reader.set("failures", job.name, "recover");
    // The map sink has no transactions, so the results since the last snapshot may be written again.
    expect(await historyAfterProgress(reader, job.name, "v1")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
    const { status } = await job.ready();
    expect(status?.jobId).toBe(jobId);
    expect(status?.restarts).toBeGreaterThan(0);
    await job.remove();
  });

  test("does not run a completed batch job again until its program changes", async () => {
    const job = jobNamed("batch");
    const versions = async () => (await readResults(reader, job.name)).map((result) => result.version);
    const spec = versionedSpec(job.name, { version: "v1", behavior: "Batch" });
    await job.apply(spec);
    const { jobId } = (await job.waitForPhase("Completed")).status ?? {};
    await job.apply({ ...spec, upgrade: { progressDeadlineSeconds: 300 } });
    await sleep(30_000);
    expect((await job.read()).status).toMatchObject({ phase: "Completed", jobId });
    expect(await versions()).toEqual(["v1", "v1", "v1"]);
    await job.apply(versionedSpec(job.name, { version: "v2", behavior: "Batch" }));
    await job.waitFor("the second run", ({ status }) => status?.phase === "Completed" && status.jobId !== jobId);
    expect(await versions()).toEqual(["v1", "v1", "v1", "v2", "v2", "v2"]);
    await job.remove();
  });

  test("leaves the job running when a JetJob with the policy Orphan is deleted", async () => {
    const job = await deploy("orphan", {}, { deletionPolicy: "Orphan" });
    await job.remove();
    await expectExactlyOnce(reader, job.name, ["v1"]);
  });
});
