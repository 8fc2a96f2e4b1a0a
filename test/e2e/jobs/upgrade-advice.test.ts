/** Runs the commands that a JetJob's status prints while one session stays open, so each test depends on the one before. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run, until } from "../../cluster/run.ts";
import { mavenArtifact } from "../../images/maven.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { type InstalledPlugin, installPlugin } from "../support/operator/installed-plugin.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-upgrade-advice", "orders");
const job = testedJob(cluster, "sessions", () => operator);
let operator: Release | undefined;
let plugin: InstalledPlugin;

const sql = (text: string) =>
  plugin.runLine(`kubectl jet sql -n ${cluster.namespace} ${cluster.name} -o=json "${text}"`);
const submit = (file: string, ...args: string[]) =>
  plugin.start("-n", cluster.namespace, "submit", cluster.name, file, "--", ...args).result;

async function followCommand(): Promise<void> {
  const { status } = await job.waitFor("a patch", (each) => /--patch/.test(each.status?.blockedBy?.[0]?.command ?? ""));
  await plugin.runLine(status!.blockedBy![0]!.command!);
  await job.ready();
}

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "upgrade-advice", version: newestEngine });
  await cluster.apply(jetJobClusterSpec(newestEngine, 1));
  plugin = await installPlugin();
  const engine = await mavenArtifact(`com.hazelcast:hazelcast:${newestEngine}`, console.log);
  const source = join(import.meta.dirname, "../support/jobs/java/Sessions.java");
  await run(["javac", "--release", "17", "-proc:none", "-cp", engine, "-d", plugin.directory, source]);
  // The second JAR is not compressed, which gives it another checksum.
  await plugin.runLine(
    "jar cfe sessions-1.0.jar Sessions Sessions.class && jar c0fe sessions-2.0.jar Sessions Sessions.class",
  );
  await cluster.ready(1);
  for (const map of ["input", "sessions"])
    await sql(`CREATE MAPPING \\"${map}\\" TYPE IMap OPTIONS ('keyFormat' = 'bigint', 'valueFormat' = 'bigint')`);
});
afterAll(async () => {
  plugin?.[Symbol.dispose]();
  await operator?.end();
});

const addInput = (rows: string) => sql(`SINK INTO \\"input\\" VALUES ${rows}`);

test("warns about unnamed stages at the first deployment", async () => {
  await addInput("(0, 1), (1, 2)");
  expect(await submit("sessions-1.0.jar", "100")).toMatchObject({
    code: 0,
    errors: expect.stringMatching(/StagesAmbiguous.*-global-2/s),
  });
  await job.waitFor("input", ({ status }) => status?.flow?.lastInputRevision === 1);
});

test("a broken upgrade on a quiet source becomes Ready, and the printed command rolls it back", async () => {
  expect(await submit("sessions-2.0.jar", "100", "broken")).toMatchObject({
    code: 0,
    printed: expect.stringContaining("Input: revision 2"),
  });
  await addInput("(2, 3)");
  await followCommand();
  await job.waitFor("input", ({ status }) => status?.flow?.lastInputRevision === 3);
});

test("the printed command changes the gap, and the session has every event once", async () => {
  expect(await submit("sessions-1.0.jar", "500")).toMatchObject({ code: 1 });
  await followCommand();
  await addInput("(3, 4), (4, 400), (5, 9000)");
  const row = await until("the session", async () => (await sql("SELECT this FROM sessions")).trim() || undefined, {
    timeoutMillis: 120_000,
  });
  expect(Number(JSON.parse(row).this)).toBe(5);
});
