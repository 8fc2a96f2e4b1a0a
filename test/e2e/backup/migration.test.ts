/** Follows docs/guide/migration.md from a plain StatefulSet to a JetCluster. Each test depends on the one before. */
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { addresses } from "../../cluster/paths.ts";
import { until } from "../../cluster/run.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { ensureImage } from "../../images/images.ts";
import { jarImageRecipe, kafkaExampleJar } from "../../images/job-images.ts";
import { plainKafkaConnector, plainVersion, startPlainStatefulSet } from "../../migration/plain-stateful-set.ts";
import { type Shop, startShop } from "../../migration/shop.ts";
import { codeBlocks, read } from "../../unit/docs/pages.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { accounts, findWrongTotals, startKafka, startTraffic, type Traffic } from "../support/jobs/kafka.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { documentedCommands } from "../support/operator/documented-commands.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const page = "docs/guide/migration.md";
const namespace = "jet-e2e-migration";
const entries = 1_000_000;
const jarImage = "jet.local/totals:1";
const exampleJob: JetJobSpecInput = parse(read("examples/kafka/job.yaml")).spec;
const documentedSpec = parse(codeBlocks(page).find(({ code }) => code.includes("restoreFrom:"))?.code ?? "").spec;
const [copy, start, confirmVersion, discard, resume] = ["Rehearse", "Switch over"].flatMap((heading) =>
  documentedCommands(page, heading),
);
const cluster = testedCluster(namespace, "orders");

/** Kubernetes accepts neither job's name. */
const jobs = [
  { jobName: "ingest_trades", jetJob: "ingest-trades", input: "trades", output: "totals" },
  { jobName: "Fraud Scores", jetJob: "fraud-scores", input: "payments", output: "scores" },
];

let operator: Release;
let traffics: Traffic[];
let shop: Shop;
let traces: string;

const applyManifest = () =>
  cluster.apply({
    ...documentedSpec,
    version: "5.7.0",
    clusterName: "shop",
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "900Mi" } },
    losslessRestart: { archive: { storage: { size: "1Gi" } } },
    network: { clients: [{ ipBlock: { cidr: `${addresses.host}/32` } }] },
    jobs: { allowJetJobs: true },
  });

/** @returns the output of the block's last command */
async function follow(block: typeof copy): Promise<string> {
  let output = "";
  for (const line of block!.code.trim().split("\n")) {
    const [, verb = "", ...args] = line.replaceAll("'", "").split(" ");
    if (verb === "apply") await applyManifest();
    else if (verb === "jet") output = await runPlugin(namespace, ...args);
    else output = await clusterHost.kubectl(["-n", namespace, verb, ...args], { timeoutMillis: 480_000 });
  }
  return output;
}

const connectTo = async (service: string) =>
  `connect ${await cluster.kubectl("get", "service", service, "-o=jsonpath={.spec.clusterIP}")}`;

const forEachJob = (command: string) => jobs.map(({ jobName }) => `${command} ${jobName}`);
const expectExactTotals = (label: string) => Promise.all(traffics.map((traffic) => expectTotalsOf(traffic, label)));

async function expectTotalsOf(traffic: Traffic, label: string): Promise<void> {
  const round = (await traffic.sendUntil(Number.MAX_SAFE_INTEGER)) + 10;
  const probe = async () => {
    const totals = await traffic.totals();
    return totals.length >= round * accounts.length && totals.some((each) => each.label === label) ? totals : undefined;
  };
  expect(findWrongTotals(await until(`round ${round}`, probe, { timeoutMillis: 200_000, everyMillis: 2_000 }))).toEqual(
    [],
  );
}

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "migration", watches: [namespace] });
  const jar = await kafkaExampleJar(console.log);
  await clusterHost.importImage(
    (await cachedImage(await jarImageRecipe(jarImage, jar, exampleJob.jar?.path ?? ""), console.log)).tar,
  );
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  shop = await startShop(plainVersion, { jet: true, classPath: [await plainKafkaConnector(), jar] });
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await shop?.[Symbol.asyncDispose]();
  await operator?.end();
});

test("a plain cluster has data and runs the Kafka example twice", async () => {
  await Promise.all([startKafka(namespace), startPlainStatefulSet(namespace)]);
  traffics = await Promise.all(jobs.map((job) => startTraffic(namespace, { ...job, partitions: 3 })));
  const jar = await kafkaExampleJar(console.log);
  const submit = jobs.map(({ input, output, jobName }) => `submit-kafka ${jar} ${input} ${output} ${jobName}`);
  traces = await shop.run(await connectTo("hazelcast"), `fill ${entries}`, "fill-compact", ...submit, "traces");
  await expectExactTotals("old");
});

test("a rehearsal reports the client and the running jobs, and disturbs none", async () => {
  expect(await follow(copy)).toContain("running jobs: 2; clients: 1");
  expect(await cluster.pods()).toEqual([]);
  await follow(start);
  await follow(confirmVersion);
  expect((await cluster.ready(3)).status?.jobs ?? []).toEqual([]);
  await follow(discard);
  await expectExactTotals("old");
});

test("the final copy has every entry", async () => {
  await shop.run(...forEachJob("suspend"), "disconnect");
  await follow(copy);
  const { migration } = (await cluster.read()).status ?? {};
  expect(migration).toMatchObject({
    version: plainVersion,
    runningJobs: 0,
    clients: 0,
    notCopied: ["unchecked times to live/orders"],
    warnings: [expect.stringContaining("CP data")],
  });
  await follow(start);
  await follow(confirmVersion);
  const { status } = await cluster.ready(3);
  expect(status?.migration).toEqual(migration);
  expect(status?.jobsToSubmit?.map(({ snapshot }) => snapshot).sort()).toEqual(["Fraud Scores", "ingest_trades"]);
  await shop.run(await connectTo("orders"), `check ${entries}`, "check-compact", "disconnect");
});

test("JetJobs continue both jobs with exact results, but only when the user allows it", async () => {
  const handle = (name: string) => testedJob(cluster, name, () => operator);
  for (const { jetJob, jobName, input, output } of jobs) {
    const jar = { ...exampleJob.jar, image: jarImage, arguments: [input, output, "v1"] };
    await handle(jetJob).apply({ ...exampleJob, cluster: cluster.name, jobName, adopt: true, jar });
    await handle(jetJob).waitFor("the hold", ({ status }) => status?.blockedBy?.[0]?.check === "HeldByCluster");
  }
  await follow(resume);
  for (const { jetJob } of jobs) await handle(jetJob).ready();
  await expectExactTotals("v1");
});

test("the source is unchanged, so its clients and its jobs can go back", async () => {
  await cluster.remove();
  expect(await shop.run(await connectTo("hazelcast"), "traces")).toBe(traces);
  expect(await shop.run(`check ${entries}`, "check-compact", "job ingest_trades")).toBe("SUSPENDED");
  const traffic = traffics[0]!;
  const { length } = await traffic.totals();
  await shop.run("resume ingest_trades");
  const probe = async () => (await traffic.totals()).slice(length).find(({ label }) => label === "old");
  const { count, total } = await until("a result of the old job", probe, {
    timeoutMillis: 200_000,
    everyMillis: 2_000,
  });
  expect(count).toBeGreaterThan(1);
  expect(total).toBe((count * (count + 1)) / 2);
});
