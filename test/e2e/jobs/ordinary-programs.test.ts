/** Runs programs that were not written for the operator, on a single member of the newest engine. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { jarImageRecipe } from "../../images/job-images.ts";
import { packageMavenProject } from "../../images/maven.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { programJar } from "../../integration/launcher/program-jar.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type JobSpec, jobCondition, type TestedJob, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-programs", "orders");
const springBoot = { image: "jet.local/spring-boot-job:1", path: "/jobs/greeting.jar" };

let operator: Release | undefined;
let shell: UserShell;
let reader: EngineClient;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "programs", version });
  shell = userShell(clusterHost.kubeconfigPath);
  await cluster.apply(jetJobClusterSpec(version, 1));
  await cluster.kubectl("create", "configmap", "program", `--from-file=job.jar=${await programJar()}`);
  const project = join(import.meta.dirname, "spring-boot");
  await packageMavenProject(join(project, "pom.xml"));
  const recipe = await jarImageRecipe(springBoot.image, join(project, "target/greeting.jar"), springBoot.path);
  await clusterHost.importImage((await cachedImage(recipe, console.log)).tar);
  await cluster.ready(1);
  reader = await nextReader(undefined, connectionTarget(cluster, version));
});
afterAll(async () => {
  shell?.end();
  await operator?.end();
});

const program = (...args: string[]) => ({ configMap: { name: "program", key: "job.jar" }, arguments: args });
const plugin = (command: string) => shell.run(`kubectl jet ${command} -n ${cluster.namespace}`);
const mapping = (name: string) =>
  `CREATE OR REPLACE MAPPING ${name} TYPE IMap OPTIONS ('keyFormat'='bigint', 'valueFormat'='bigint')`;

async function apply(name: string, spec: JobSpec): Promise<TestedJob> {
  const job = testedJob(cluster, name, () => operator);
  await job.apply(spec);
  return job;
}

/** Waits until the job has completed or needs the user, and returns the message of its Ready condition. */
async function expectOutcome(job: TestedJob, reason: string): Promise<string | undefined> {
  const ended = await job.waitFor(reason, (each) => jobCondition(each, "Reconciling")?.status === "False");
  const ready = jobCondition(ended, "Ready");
  expect(ready?.reason, ready?.message).toBe(reason);
  return ready?.message;
}

test("says where main was ended when it waits for a batch job before its streaming job", async () => {
  const job = await apply("load", { jar: program("load-then-stream") });
  expect(await expectOutcome(job, "Completed")).toMatch(/Program\.java:\d+.*own JetJob/);
  expect(await plugin("status jetjob/load")).toMatch(/Program\.java:\d+/);
});

test("names the job that main has started with CREATE JOB", async () => {
  const create = "CREATE JOB ticking AS SINK INTO ticks SELECT v, v FROM TABLE(generate_stream(1))";
  const job = await apply("creates", { jar: program("sql", mapping("ticks"), create) });
  expect(await expectOutcome(job, "PreparationFailed")).toMatch(/: ticking \([-\w]+\)\..*does not try again/);
});

test("mounts files for main, and quotes its last error line without the Secret", async () => {
  await cluster.kubectl("create", "configmap", "model", "--from-literal=name=forest");
  await cluster.kubectl("create", "secret", "generic", "login", "--from-literal=word=sesame");
  const files = [
    { mountPath: "/etc/model", configMap: { name: "model" } },
    { mountPath: "/etc/login", secret: { name: "login", key: "word" } },
  ];
  const job = await apply("files", { jar: program("read-files", "/etc/model/name", "/etc/login"), pod: { files } });
  expect(await expectOutcome(job, "PreparationFailed")).toContain("The model forest rejects [redacted]");
  await job.remove();
});

test("runs a Spring Boot jar that calls System.exit, and keeps its output", async () => {
  await expectOutcome(await apply("spring", { jar: springBoot }), "Completed");
  expect(await reader.entries("greetings")).toEqual([["hello", "Hello"]]);
  expect(await plugin("logs jetjob/spring")).toContain("Submitted hello");
});

test("completes a batch statement with the default settings, which kubectl wait can tell", async () => {
  await apply("once", { sql: { mappings: [mapping("once")], statement: "INSERT INTO once VALUES (1,1),(2,2)" } });
  await cluster.kubectl("wait", "jetjob/once", "--for=jsonpath={.status.phase}=Completed", "--timeout=3m");
  expect(await reader.size("once")).toBe(2);
});

test("has neither repeated nor deleted a preparation meanwhile", async () => {
  const names = await cluster.kubectl("get", "jobs", "-o=jsonpath={.items[*].metadata.name}");
  expect(names.split(" ")).toEqual(["creates", "load", "once", "spring"].map((name) => `${name}-prepare-2`));
});
