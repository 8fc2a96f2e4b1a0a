/**
 * Runs examples/kafka against a real broker that requires a login, under steady input, and then an SQL job. Each test
 * depends on the one before.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { ensureImage } from "../../images/images.ts";
import { jarImageRecipe, kafkaExampleJar } from "../../images/job-images.ts";
import { read } from "../../unit/docs/pages.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { expectRefusedUpgrade } from "../support/archive/refused-upgrade.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type JobSpec, rolloutMillis, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  accounts,
  findWrongTotals,
  kafkaLogin,
  startKafka,
  startTraffic,
  type Total,
  type Traffic,
} from "../support/jobs/kafka.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { condition, startMillis, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const exampleCluster: JetClusterSpecInput = parse(read("examples/kafka/cluster.yaml")).spec;
const exampleJob: JetJobSpecInput = parse(read("examples/kafka/job.yaml")).spec;
const cluster = testedCluster("jet-e2e-kafka", exampleJob.cluster);
const jarImage = "jet.local/totals:1";
const testOptions = { timeout: 3 * startMillis };

let operator: Release | undefined;

const applyCluster = (more: JetClusterSpecInput = {}) =>
  cluster.apply({
    ...jetJobClusterSpec("5.5.0", 3),
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
    jobs: { ...exampleCluster.jobs },
    ...more,
  });
const fromSecret = (name: string, key: string) => ({ name, valueFrom: { secretKeyRef: { name: "kafka-login", key } } });

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "kafka", watches: [cluster.namespace] });
  const example = await jarImageRecipe(jarImage, await kafkaExampleJar(console.log), exampleJob.jar?.path ?? "");
  await clusterHost.importImage((await cachedImage(example, console.log)).tar);
  for (const name of ["hazelcast-with-kafka-5.5.0", "hazelcast-with-kafka-5.7.0"] as const) {
    await clusterHost.importImage((await ensureImage(name, console.log)).tar);
  }
  const { password, jaasConfig } = kafkaLogin;
  const literals = [`--from-literal=password=${password}`, `--from-literal=sasl.jaas.config=${jaasConfig(password)}`];
  await cluster.kubectl("create", "secret", "generic", "kafka-login", ...literals);
  await startKafka(cluster.namespace);
  await applyCluster();
});
afterAll(() => operator?.end());

describe("the Kafka example delivers every result exactly once", testOptions, () => {
  const job = testedJob(cluster, "totals", () => operator);
  const forever = Number.MAX_SAFE_INTEGER;
  let traffic: Traffic;

  const spec = (label: string, { input = "payments", brokers = kafkaLogin.brokers } = {}): JobSpec => ({
    ...exampleJob,
    jar: { ...exampleJob.jar, image: jarImage, arguments: [input, "totals", label] },
    pod: {
      env: [
        { name: "KAFKA_BOOTSTRAP_SERVERS", value: brokers },
        { name: "KAFKA_SECURITY_PROTOCOL", value: "SASL_PLAINTEXT" },
        { name: "KAFKA_SASL_MECHANISM", value: "PLAIN" },
        fromSecret("KAFKA_SASL_JAAS_CONFIG", "sasl.jaas.config"),
      ],
    },
  });

  /** The wait is shorter than the example's transaction timeout, so a transaction that is left open fails the test. */
  function totalsThrough(round: number): Promise<Total[]> {
    const probe = async () => {
      const totals = await traffic.totals();
      const arrived = (account: string) => totals.some((each) => each.account === account && each.count >= round);
      return accounts.every(arrived) || findWrongTotals(totals).length > 0 ? totals : undefined;
    };
    return until(`the totals of round ${round}`, probe, { timeoutMillis: 200_000, everyMillis: 1_000 });
  }

  /** Waits for the results of input that is sent from now on, and checks the whole output topic. */
  async function expectExactTotals(labels: readonly string[]): Promise<void> {
    const totals = await totalsThrough((await traffic.sendUntil(forever)) + 10);
    expect(findWrongTotals(totals)).toEqual([]);
    for (const account of accounts) {
      const written = totals.filter((each) => each.account === account).map(({ label }) => label);
      expect(written.filter((label, index) => label !== written[index - 1])).toEqual(labels);
    }
  }

  test("after its deployment on 5.5.0", async () => {
    traffic = await startTraffic(cluster.namespace, { input: "payments", output: "totals", partitions: 3 });
    await traffic.sendUntil(forever);
    await job.apply(spec("v1"));
    await cluster.ready(3);
    await job.ready();
    await expectExactTotals(["v1"]);
  });

  test("through an upgrade", async () => {
    await job.apply(spec("v2"));
    await job.ready();
    await expectExactTotals(["v1", "v2"]);
  });

  test("through a refused upgrade to another input topic", async () => {
    const refusal = { reason: "StateWouldBeDropped", mentions: "read-payments" };
    await expectRefusedUpgrade(job, spec("refused", { input: "refunds" }), refusal);
    await expectExactTotals(["v1", "v2"]);
  });

  test("through the rollback of a version whose broker address has no port", async () => {
    await job.apply(spec("broken", { brokers: "kafka" }));
    await job.waitForPhase("RolledBack", 2 * rolloutMillis);
    await expectExactTotals(["v1", "v2"]);
    await job.apply(spec("v2"));
    await job.ready();
  });

  test.each([5, 3])("through scaling to %i members", async (replicas) => {
    await applyCluster({ replicas });
    await cluster.ready(replicas);
    await job.ready();
    await expectExactTotals(["v1", "v2"]);
  });

  test("through a stop and start", async () => {
    await applyCluster({ suspend: true });
    await cluster.waitFor("Suspended", (now) => condition(now, "Suspended")?.status === "True");
    await applyCluster();
    await cluster.ready(3);
    await job.ready();
    await expectExactTotals(["v1", "v2"]);
  });

  test("through an engine upgrade to 5.7.0 without a manual step", async () => {
    const { jobId } = (await job.read()).status ?? {};
    await applyCluster({ version: "5.7.0" });
    await job.waitFor("the resubmission", ({ status }) => ![jobId, undefined].includes(status?.jobId), 2 * startMillis);
    await job.ready();
    expect((await cluster.ready(3)).status?.version).toBe("5.7.0");
    await expectExactTotals(["v1", "v2"]);
  });

  test("up to the last payment", async () => {
    const rounds = await traffic.sendUntil(0);
    const totals = await totalsThrough(rounds);
    expect(findWrongTotals(totals)).toEqual([]);
    expect(totals).toHaveLength(rounds * accounts.length);
    await job.remove();
  });
});

describe("an SQL job from Kafka to a map", testOptions, () => {
  const job = testedJob(cluster, "windows", () => operator);
  let traffic: Traffic;
  let reader: EngineClient;

  const mappings = [
    `CREATE OR REPLACE MAPPING sales (__key VARCHAR, amount BIGINT) TYPE Kafka OPTIONS (
      'keyFormat' = 'varchar', 'valueFormat' = 'json-flat', 'auto.offset.reset' = 'earliest',
      'bootstrap.servers' = '${kafkaLogin.brokers}', 'security.protocol' = 'SASL_PLAINTEXT', 'sasl.mechanism' = 'PLAIN',
      'sasl.jaas.config' = '${kafkaLogin.jaasConfig(`\${KAFKA_PASSWORD}`)}')`,
    "CREATE OR REPLACE VIEW ordered_sales AS SELECT * FROM TABLE(IMPOSE_ORDER(TABLE sales, DESCRIPTOR(amount), 2))",
    "CREATE OR REPLACE MAPPING windows TYPE IMap OPTIONS ('keyFormat' = 'varchar', 'valueFormat' = 'varchar')",
  ];
  /** The amount is the number of the round and serves as the event time, so the test decides when a window closes. */
  const countWindows = (label: string) => `SINK INTO windows
    SELECT __key || ':' || CAST(window_end AS VARCHAR), '${label}:' || CAST(COUNT(*) AS VARCHAR)
    FROM TABLE(TUMBLE(TABLE ordered_sales, DESCRIPTOR(amount), 20))
    GROUP BY __key, window_end`;
  const spec = (statement: string): JobSpec => ({
    sql: { mappings, statement },
    pod: { env: [fromSecret("KAFKA_PASSWORD", "password")] },
    config: { snapshotIntervalSeconds: 2 },
  });

  /** Checks that every account has exactly these results, by the end of their window. */
  async function expectWindows(results: Readonly<Record<number, string>>): Promise<void> {
    const expected = accounts.flatMap((account) =>
      Object.entries(results).map(([end, value]) => [`${account}:${end}`, value]),
    );
    const written = async () => Object.fromEntries(await reader.entries("windows"));
    await expect.poll(written, { timeout: 120_000, interval: 500 }).toEqual(Object.fromEntries(expected));
  }

  test("logs in with a password from a Secret, which stays out of the JetJob and its ConfigMaps", async () => {
    await applyCluster({ version: "5.7.0" });
    await cluster.ready(3);
    traffic = await startTraffic(cluster.namespace, { input: "sales", output: "unused", partitions: 1 });
    reader = await nextReader(undefined, connectionTarget(cluster, "5.7.0"));
    await job.apply(spec(countWindows("v1")));
    await job.ready();
    await traffic.sendUntil(30);
    await expectWindows({ 20: "v1:19" });
    const visible = await cluster.kubectl("get", "jetjobs,jetclusters,configmaps,events", "-o=json");
    expect(visible + (await operator?.log())).not.toContain(kafkaLogin.password);
  });

  test("keeps running when the new statement is invalid", async () => {
    const invalid = spec(countWindows("v2").replace("COUNT(*)", "SUM(missing_column)"));
    await expectRefusedUpgrade(job, invalid, { reason: "PreparationFailed", mentions: "missing_column" });
  });

  test("keeps an open window through an upgrade that the user has accepted", async () => {
    const refusal = { reason: "SqlStateUnverified", mentions: /window/i };
    const { status } = await expectRefusedUpgrade(job, spec(countWindows("v2")), refusal);
    await cluster.kubectl("annotate", "jetjob", job.name, `${annotation.accept}=${status?.acceptance}`);
    expect((await job.ready()).status?.jobId).not.toBe(status?.jobId);
    await traffic.sendUntil(70);
    // Without the offsets, v2 would rewrite the first window. Without the window's state, the second would be short.
    await expectWindows({ 20: "v1:19", 40: "v2:20", 60: "v2:20" });
  });
});
