/**
 * Runs examples/postgres on three members against a real PostgreSQL, under steady input. Each test depends on the one
 * before.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { engineWithCdcRepository } from "../../images/postgres.ts";
import { userShell } from "../../integration/cli/user-shell.ts";
import { codeBlocks, read } from "../../unit/docs/pages.ts";
import { type JobSpec, jobCondition, rolloutMillis, testedJob } from "../support/jobs/jet-jobs.ts";
import { balancesImage, importPostgresExample, type Postgres, startPostgres } from "../support/jobs/postgres.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { condition, startMillis, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const exampleCluster: JetClusterSpecInput = parse(read("examples/postgres/cluster.yaml")).spec;
const exampleJob: JetJobSpecInput = parse(read("examples/postgres/job.yaml")).spec;
const cluster = testedCluster("jet-e2e-postgres", exampleJob.cluster);
const job = testedJob(cluster, "balances", () => operator);
const testOptions = { timeout: 3 * startMillis };
const polling = { timeout: 180_000, interval: 2_000 };

let operator: Release | undefined;
let postgres: Postgres;

const spec = (label: string): JobSpec => ({
  ...exampleJob,
  jar: { ...exampleJob.jar, image: balancesImage, arguments: [label] },
});
const documentedSql = (page: string) => codeBlocks(page).find(({ language }) => language === "sql")?.code ?? "";
const jobId = async () => (await job.read()).status?.jobId;

async function plugin(command: string): Promise<void> {
  const shell = userShell(clusterHost.kubeconfigPath);
  await shell.run(`kubectl jet ${command} -n ${cluster.namespace}`).finally(() => shell.end());
}

const waitForFailure = (cause: RegExp) =>
  job.waitFor(
    `the error ${cause}`,
    (now) => jobCondition(now, "Ready")?.status === "False" && cause.test(now.status?.lastError?.message ?? ""),
  );

/**
 * Waits for the result of every payment made so far, and compares all results with the database's own sums. A repeated
 * result violates the primary key, after which the job writes no more. A job that has lost its state repeats all results.
 */
async function expectExactBalances(labels: readonly string[]): Promise<void> {
  await postgres.sql("DROP TABLE IF EXISTS due; CREATE TABLE due AS SELECT account, number FROM payments;");
  const missing = "SELECT count(*) FROM (TABLE due EXCEPT SELECT account, number FROM balances) missing";
  await expect.poll(() => postgres.sql(missing), polling).toBe("0");
  const wrong = `SELECT account, number, balance FROM balances
    EXCEPT SELECT account, number, sum(amount) OVER (PARTITION BY account ORDER BY number) FROM payments LIMIT 10`;
  expect(await postgres.sql(wrong)).toBe("");
  const labelsOfEachAccount = `SELECT DISTINCT string_agg(label, ',' ORDER BY number)
    FROM (SELECT *, lag(label) OVER (PARTITION BY account ORDER BY number) AS previous FROM balances) results
    WHERE label IS DISTINCT FROM previous GROUP BY account`;
  expect(await postgres.sql(labelsOfEachAccount)).toBe(labels.join());
  const running = await jobId();
  expect((await jobsWithPreparedTransactions()).filter((id) => id !== running)).toEqual([]);
}

/** Also checks that the input has not stopped, because a job would pass without doing anything. */
async function expectProgress(labels: readonly string[]): Promise<void> {
  await job.ready();
  const payments = async () => Number(await postgres.sql("SELECT count(*) FROM payments"));
  const before = await payments();
  await expect.poll(payments, polling).toBeGreaterThan(before);
  await expectExactBalances(labels);
}

async function jobsWithPreparedTransactions(): Promise<string[]> {
  return (await postgres.sql(documentedSql("docs/guide/sources-and-sinks.md"))).match(/^[^|\n]+/gm) ?? [];
}

const transactionWarnings = () =>
  cluster.kubectl("get", "events", "--field-selector=reason=TransactionsMayRemain", "-o=jsonpath={..message}");

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "postgres", watches: [cluster.namespace] });
  await importPostgresExample();
  await cluster.apply({
    ...jetJobClusterSpec("5.5.0", 3),
    image: { repository: engineWithCdcRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
    jobs: { ...exampleCluster.jobs },
  });
  postgres = await startPostgres(cluster.namespace);
  await postgres.startPayments();
});
afterAll(async () => {
  await operator?.end();
});

describe("the PostgreSQL example delivers every row exactly once", testOptions, () => {
  test("after its deployment, including the rows that already exist", async () => {
    await job.apply(spec("v1"));
    await cluster.ready(3);
    await expectProgress(["v1"]);
  });

  test("through a password rotation", async () => {
    await postgres.changePassword("rotated-for-tests");
    await waitForFailure(/password authentication failed/);
    await postgres.storePassword("rotated-for-tests");
    await plugin("restart jetjob/balances");
    await job.waitFor("the second revision", ({ status }) => status?.revision === 2);
    await expectProgress(["v1"]);
  });

  test("through a database crash and an outage of two minutes, without a command", async () => {
    const before = await jobId();
    await postgres.crash();
    await Promise.all([sleep(120_000), waitForFailure(/refused|connection attempt failed/i)]);
    await postgres.recover();
    await expectProgress(["v1"]);
    expect(await jobId()).toBe(before);
  });

  test("through an upgrade, which leaves no transaction to warn about", async () => {
    const replaced = await jobId();
    await job.apply(spec("v2"));
    await expectProgress(["v1", "v2"]);
    expect(await transactionWarnings()).not.toContain(replaced);
  });

  test("through the rollback of a revision that leaves a prepared transaction, which is reported", async () => {
    // A deferred trigger runs when a transaction is prepared. The first member gets the lock, and the others fail.
    await postgres.sql(`CREATE FUNCTION admit_one() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF pg_try_advisory_xact_lock(1, 1) THEN RETURN NULL; END IF;
        PERFORM pg_sleep(3);
        RAISE 'the test refuses this transaction';
      END $$;
      CREATE CONSTRAINT TRIGGER admit_one AFTER INSERT ON balances INITIALLY DEFERRED
        FOR EACH ROW WHEN (NEW.label = 'broken') EXECUTE FUNCTION admit_one();`);
    const stable = await jobId();
    // The source needs some seconds to connect, and a snapshot without any rows would succeed.
    await job.apply({ ...spec("broken"), config: { ...exampleJob.config, snapshotIntervalSeconds: 30 } });
    const findBroken = async () => (await jobsWithPreparedTransactions()).find((id) => id !== stable);
    const broken = await until("a prepared transaction", findBroken, {
      timeoutMillis: rolloutMillis,
      everyMillis: 2_000,
    });
    await job.waitForPhase("RolledBack");
    await job.apply(spec("v2"));
    await expectProgress(["v1", "v2"]);
    expect(await transactionWarnings()).toContain(broken);
  });

  test("through a prune and a new apply", async () => {
    await cluster.kubectl("delete", "jetjob", job.name, "--wait=false");
    await expect.poll(() => cluster.kubectl("get", "jetjobs", "-o=name"), polling).toBe("");
    await job.apply(spec("v2"));
    await expectProgress(["v1", "v2"]);
  });

  test("through a stop and start of the job", async () => {
    await plugin("stop jetjob/balances");
    await job.waitForPhase("Suspended");
    await expect.poll(jobsWithPreparedTransactions, polling).toEqual([]);
    await plugin("start jetjob/balances");
    await expectProgress(["v1", "v2"]);
  });

  test("through a stop and start of the cluster", async () => {
    await plugin(`stop ${cluster.name}`);
    await cluster.waitFor("Suspended", (now) => condition(now, "Suspended")?.status === "True");
    const prepared = await jobsWithPreparedTransactions();
    await plugin(`start ${cluster.name}`);
    await cluster.ready(3);
    await expectProgress(["v1", "v2"]);
    expect(prepared).toEqual([]);
  });
});

describe("a start of the PostgreSQL example from an older state", testOptions, () => {
  test("fails, because the database does not send the acknowledged changes again", async () => {
    await job.apply(spec("v3"));
    await expectProgress(["v1", "v2", "v3"]);
    const { status } = await job.read();
    // The source acknowledges its position after each snapshot.
    const now = await postgres.sql("SELECT pg_current_wal_lsn()");
    await expect
      .poll(() => postgres.sql(`SELECT confirmed_flush_lsn > '${now}' FROM pg_replication_slots`), polling)
      .toBe("t");
    await job.apply({ ...spec("v3"), startFrom: { snapshot: `balances.r${status?.revision}`, token: "1" } });
    await waitForFailure(/payments are missing/);
  });

  test("is repaired by the README's rebuild, up to the last payment", async () => {
    await cluster.kubectl("patch", "jetjob", job.name, "--type=merge", "-p", '{"spec":{"deletionPolicy":"Cancel"}}');
    await job.remove();
    await expect.poll(() => postgres.sql("SELECT active FROM pg_replication_slots"), polling).toBe("f");
    const prepared = await postgres.sql(documentedSql("docs/guide/sources-and-sinks.md"));
    for (const command of prepared.match(/ROLLBACK.*/g) ?? []) await postgres.sql(command);
    await postgres.sql(documentedSql("examples/postgres/README.md"));
    await job.apply(spec("v3"));
    await expectProgress(["v3"]);
    await postgres.stopPayments();
    await expectExactBalances(["v3"]);
    expect(await postgres.sql("SELECT count(*) FROM pg_prepared_xacts")).toBe("0");
  });
});
