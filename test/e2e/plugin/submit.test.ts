/** Follows a 60 MB JAR from the installed plugin through the life of a cluster, so each test depends on the one before. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { listStoredJars } from "../../../src/engine/deploy/stored-jars.ts";
import { defaultLimits } from "../../../src/engine/jobs/client.ts";
import { withSession } from "../../../src/engine/protocol/authenticated-session.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { jarWithPadding } from "../../images/padded-jar.ts";
import { versionedJobJar } from "../../images/sample-job.ts";
import { removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  type ResultReader,
  type Switches,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { type InstalledPlugin, installPlugin } from "../support/operator/installed-plugin.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-submit", "orders");
const job = testedJob(cluster, "counter", () => operator);
const broken = { version: "broken", behavior: "FailAtStart" } as const;

let operator: Release | undefined;
let plugin: InstalledPlugin;
let bucket: TestedBucket;
let original: Buffer;

const applyCluster = (more: JetClusterSpecInput = {}) =>
  cluster.apply({
    ...jetJobClusterSpec(newestEngine, 1),
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "1536Mi" } },
    // The test lists the stored JARs from this machine.
    network: { policy: "None" },
    ...more,
  });

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "submit", version: newestEngine });
  await importEngineImage("5.5.0");
  await applyCluster({ version: "5.5.0" });
  plugin = await installPlugin();
  console.log(`The plugin runs on Node ${plugin.nodeVersion}.`);
  original = readFileSync(await jarWithPadding(await versionedJobJar("platform", console.log), 60));
  await cluster.ready(1);
});
afterAll(async () => {
  plugin?.[Symbol.dispose]();
  await bucket?.[Symbol.asyncDispose]();
  await operator?.end();
});

const start = (...argv: string[]) => plugin.start("-n", cluster.namespace, ...argv);

async function succeeds({ result }: ReturnType<typeof start>): Promise<string> {
  const { code, printed, errors } = await result;
  expect(code, errors).toBe(0);
  return printed;
}

async function fails({ result }: ReturnType<typeof start>, message: RegExp): Promise<void> {
  expect(await result).toMatchObject({ code: 1, errors: expect.stringMatching(message) });
}

/** Overwrites the JAR, as a build does. Its ZIP comment gives each version another checksum. */
function submit(switches: Switches, ...flags: string[]) {
  const file = join(plugin.directory, "counter-1.0.jar");
  const comment = Buffer.from(switches.version);
  writeFileSync(file, Buffer.concat([original.subarray(0, -2), Buffer.from([comment.length, 0]), comment]));
  return start("submit", cluster.name, file, ...flags, "--", ...versionedSpec(job.name, switches).jar.arguments);
}

const sqlReader: ResultReader = {
  async entries(map) {
    const mapping = `CREATE OR REPLACE MAPPING ${map} TYPE IMap OPTIONS ('keyFormat' = 'varchar', 'valueFormat' = 'varchar')`;
    const lines = await succeeds(
      start("sql", cluster.name, "-o=json", `${mapping}; SELECT __key AS id, this FROM ${map}`),
    );
    const rows = lines.split("\n").flatMap((line) => (line ? [JSON.parse(line)] : []));
    return rows.map((row) => [row.id, row.this]);
  },
};

/** @param repeated a backup of a running cluster has results that are newer than its snapshot */
async function expectState(versions: readonly string[], repeated: unknown = 0): Promise<void> {
  const history = await historyAfterProgress(sqlReader, job.name, versions.at(-1) ?? "");
  expect(history).toEqual({ versions, emptyStarts: 1, wrong: 0, missing: 0, repeated });
}

async function storedJars() {
  const address = { host: (await cluster.pods())[0]?.status.podIP ?? "", port: port.member };
  return withSession(
    { address, clusterName: cluster.name, limits: defaultLimits, signal: new AbortController().signal },
    listStoredJars,
  );
}

function signalDuringUpload(running: ReturnType<typeof start>, signal: NodeJS.Signals) {
  running.child.stderr.on(
    "data",
    (chunk) => / [1-9]\d%/.test(String(chunk)) && !running.child.killed && running.child.kill(signal),
  );
  return running;
}

test("submits a JAR, whose results SQL shows", async () => {
  expect(await succeeds(submit({ version: "v1" }))).toMatch(/counter created\nRevision 1 is running/);
  await expectState(["v1"]);
});

test("leaves the job untouched by a JAR that does not fit, a missing permission and an interrupted upload", async () => {
  const huge = join(plugin.directory, "counter.jar");
  for (let copy = 0; copy < 5; copy++) appendFileSync(huge, original);
  await fails(start("submit", cluster.name, huge), /was not uploaded: it needs about .* kubectl patch/);
  await cluster.kubectl(
    "create",
    "role",
    "author",
    "--verb=get,list,patch",
    "--resource=jetjobs,jetclusters,pods,services,statefulsets",
  );
  await cluster.kubectl("create", "rolebinding", "author", "--role=author", "--user=author");
  await fails(submit({ version: "v2" }, "--as=author"), /pods\/portforward/);
  await fails(signalDuringUpload(submit({ version: "v2" }), "SIGINT"), /canceled/);
  expect(await storedJars()).toHaveLength(1);
  await signalDuringUpload(submit({ version: "v2" }), "SIGKILL").result;
  expect(await storedJars()).toContainEqual(expect.objectContaining({ isComplete: false }));
  expect(await job.read()).toMatchObject({
    metadata: { generation: 1 },
    status: { revision: 1, jobStatus: "RUNNING" },
  });
});

test("resumes the upload of a changed JAR, and continues the state", async () => {
  const running = submit({ version: "v2" });
  await succeeds(running);
  expect((await running.result).errors).toMatch(/^Uploading .*: +[1-9]\d%/);
  await expectState(["v1", "v2"]);
});

test("keeps the JAR through an engine upgrade", async () => {
  const { jobId } = (await job.read()).status ?? {};
  await applyCluster();
  await job.waitFor("the resubmission", ({ status }) => ![jobId, undefined].includes(status?.jobId));
  await job.ready();
  await expectState(["v1", "v2"]);
});

test("rolls back after a stop and a start, and removes the JAR that failed", async () => {
  await applyCluster({ suspend: true });
  await expect.poll(() => cluster.pods(), { timeout: 300_000, interval: 1_000 }).toEqual([]);
  await applyCluster();
  await job.ready();
  await fails(submit(broken), /fails on purpose.*RolledBack\); revision 2 is running/s);
  await expectState(["v1", "v2"]);
  const sha256 = (await job.read()).spec.jar?.sha256;
  expect(await submit({ version: "v2" }).result).toMatchObject({
    code: 0,
    errors: expect.stringContaining("already in the cluster"),
  });
  await expect
    .poll(storedJars, { timeout: 30_000, interval: 1_000 })
    .not.toContainEqual(expect.objectContaining({ sha256 }));
  expect(await storedJars()).toHaveLength(2);
});

test("rolls back after a restore from a bucket", async () => {
  bucket = await startBucket();
  await createSecrets(cluster);
  await applyCluster({ backup: { to: { s3: bucket.s3() } } });
  await cluster.ready(1);
  await succeeds(start("backup", "create", cluster.name));
  await removeWithVolumes(cluster);
  await job.remove();
  const s3 = { ...bucket.s3(), prefix: `${cluster.namespace}/${cluster.name}` };
  await applyCluster({ restoreFrom: { s3, suspendJobs: false } });
  await clusterHost.kubectl(["apply", "-f", "-"], {
    input: await succeeds(submit({ version: "v2" }, "--dry-run", "-o", "yaml")),
  });
  await job.ready();
  await fails(submit(broken), /RolledBack\); revision 2 is running/);
  await expectState(["v1", "v2"], expect.any(Number));
});

test("removes the JARs with the JetJob", async () => {
  await job.remove();
  expect(await storedJars()).toEqual([]);
});

test("submits an SQL script, and keeps its job when the next one is invalid", async () => {
  const submitScript = (column: string, ...flags: string[]) => {
    const script = `-- Numbers; as text.
CREATE MAPPING numbers TYPE IMap OPTIONS ('keyFormat' = 'varchar', 'valueFormat' = 'varchar');
CREATE JOB copy_numbers OPTIONS ('snapshotIntervalMillis' = '1000') AS
SINK INTO numbers SELECT CAST(${column} AS VARCHAR), 'a;b' FROM TABLE(generate_stream(10));
SELECT * FROM numbers;`;
    writeFileSync(join(plugin.directory, "numbers.sql"), script);
    return start("submit", cluster.name, "numbers.sql", ...flags);
  };
  const previewedSpec = async (column: string) =>
    JSON.parse(await succeeds(submitScript(column, "--dry-run=server", "-o=json"))).spec;
  const storedSpec = async () => JSON.parse(await cluster.kubectl("get", "jetjob", "copy-numbers", "-o=json")).spec;
  const previewed = await previewedSpec("v");
  expect(await succeeds(submitScript("v"))).toContain("copy-numbers created");
  expect((await previewedSpec("v + 1")).sql.statement).toContain("v + 1");
  expect(await storedSpec()).toEqual(previewed);
  expect(await sqlReader.entries("numbers")).toContainEqual(["0", "a;b"]);
  await fails(submitScript("misspelled"), /misspelled.*PreparationFailed\); revision 1 is running/s);
  expect(await submitScript("misspelled").result).toMatchObject({
    code: 1,
    printed: expect.stringContaining("restarted"),
  });
  expect(await succeeds(submitScript("v"))).toContain("is running");
});
