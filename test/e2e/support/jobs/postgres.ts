/** A PostgreSQL server in the disposable Kubernetes cluster, set up for examples/postgres. */

import { clusterHost } from "../../../cluster/cluster.ts";
import { until } from "../../../cluster/run.ts";
import { cachedImage } from "../../../images/image-cache.ts";
import { ensureImage } from "../../../images/images.ts";
import { jarImageRecipe, postgresExampleJar } from "../../../images/job-images.ts";
import { postgresOutageFile } from "../../../images/postgres.ts";
import { read } from "../../../unit/docs/pages.ts";
import { startServerPod } from "../kubernetes/server-pod.ts";

export interface Postgres {
  /** Runs a psql script as the superuser. Returns one line for each row, with `|` between the columns. */
  sql(script: string): Promise<string>;
  /** Starts two writers, whose transactions overlap. They make about 20 payments per second whenever the server is up. */
  startPayments(): Promise<void>;
  /** Resolves when no further payment can be committed. */
  stopPayments(): Promise<void>;
  /** Changes the password of the job's role and ends its connections. The Secret keeps the old one. */
  changePassword(password: string): Promise<void>;
  /** Writes the Secret that the example's JetJob refers to. */
  storePassword(password: string): Promise<void>;
  /** Stops the server without a checkpoint, until `recover` is called. */
  crash(): Promise<void>;
  recover(): Promise<void>;
}

/** The value of `spec.jar.image` for the example's JetJob. */
export const balancesImage = "jet.local/balances:1";

/** Loads `balancesImage` and the engine with the CDC connector into the cluster. */
export async function importPostgresExample(): Promise<void> {
  const jar = await jarImageRecipe(balancesImage, await postgresExampleJar(console.log), "/jobs/balances.jar");
  await clusterHost.importImage((await cachedImage(jar, console.log)).tar);
  await clusterHost.importImage((await ensureImage("hazelcast-with-cdc-5.5.0", console.log)).tar);
}

const firstPassword = "only-for-tests";

/** Each writer has ten accounts of its own, which is enough to give every member some results. */
const writerScript = (prefix: string) => String.raw`while true; do
  printf '%s\n' "SELECT pay('${prefix}' || n, random(1, 1000)), pg_sleep(0.1) FROM generate_series(0, 9) n \watch 0.1" | psql -U payer postgres
  sleep 1
done </dev/null >/dev/null 2>&1 &`;

const disconnect = (role: string) =>
  `SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = '${role}';`;

/**
 * Starts a server that pods in the same namespace reach as `postgres`, with the example's schema and the Secret of its
 * login. It ends with the namespace.
 */
export async function startPostgres(namespace: string): Promise<Postgres> {
  const { reference, tar } = await ensureImage("postgres", console.log);
  await clusterHost.importImage(tar);
  await startServerPod({ namespace, name: "postgres", image: reference, ports: [5432] });
  const postgres = postgresIn(namespace);
  await postgres.recover();
  await postgres.sql(`\\set password ${firstPassword}\n${read("examples/postgres/schema.sql")}`);
  await postgres.storePassword(firstPassword);
  return postgres;
}

function postgresIn(namespace: string): Postgres {
  const exec = ["-n", namespace, "exec", "postgres"];
  const shell = async (script: string) => {
    await clusterHost.kubectl([...exec, "--", "sh", "-c", script]);
  };
  const sql = async (input: string) =>
    (await clusterHost.kubectl([...exec, "-i", "--", "psql", "-qAt", "-v", "ON_ERROR_STOP=1"], { input })).trim();
  return {
    sql,
    async startPayments() {
      await sql("CREATE ROLE payer LOGIN; GRANT SELECT, INSERT ON payments TO payer;");
      await shell(["a", "b"].map(writerScript).join("\n"));
    },
    async stopPayments() {
      await sql(`REVOKE INSERT ON payments FROM payer; ${disconnect("payer")}`);
    },
    async changePassword(password) {
      await sql(`ALTER ROLE balances PASSWORD '${password.replaceAll("'", "''")}'; ${disconnect("balances")}`);
    },
    async storePassword(password) {
      const metadata = { name: "postgres-login", namespace };
      const input = JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata, stringData: { password } });
      await clusterHost.kubectl(["apply", "-f", "-"], { input });
    },
    crash: () => shell(`touch ${postgresOutageFile} && pg_ctl stop --mode=immediate`),
    async recover() {
      await shell(`rm -f ${postgresOutageFile}`);
      const answers = () => sql("SELECT 1").catch(() => undefined);
      await until("PostgreSQL to answer", answers, { timeoutMillis: 120_000, everyMillis: 1_000 });
    },
  };
}
