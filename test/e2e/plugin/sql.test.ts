/** Deploys private JARs on three members, and reads their results with the packaged plugin on the machine's own Node. */

import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { queryResults } from "../../../scripts/demo/query-results.ts";
import { packNpmPackage } from "../../../scripts/release/npm-package.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { binary } from "../../cluster/control-plane.ts";
import { run } from "../../cluster/run.ts";
import { versionedJobJar } from "../../images/sample-job.ts";
import { createSecrets, startBucket } from "../support/archive/bucket.ts";
import { jobCondition, testedJob } from "../support/jobs/jet-jobs.ts";
import { startPrivateRepository } from "../support/jobs/private-repository.ts";
import { jetJobClusterSpec, versionedSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { createDocumentationShell, documentedCommands } from "../support/operator/documented-commands.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-sql", "orders");
const cwd = mkdtempSync(join(tmpdir(), "sql-"));
const env = {
  PATH: [join(cwd, "node_modules/.bin"), dirname(binary("kubectl")), process.env["PATH"]].join(delimiter),
  KUBECONFIG: clusterHost.kubeconfigPath,
};
let operator: Release | undefined;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "sql", version });
  await cluster.apply(jetJobClusterSpec(version, 3));
  await run(["npm", "install", "--no-audit", "--no-fund", "--offline", "--prefix=.", await packNpmPackage(cwd)], {
    cwd,
    env,
  });
  await cluster.ready(3);
});
afterAll(async () => {
  rmSync(cwd, { recursive: true });
  await operator?.end();
});

const commandLine = (command: string, ...args: string[]) => [
  "kubectl",
  "jet",
  command,
  cluster.name,
  "-n",
  cluster.namespace,
  ...args,
];
const plugin = (command: string, ...args: string[]) => run(commandLine(command, ...args), { cwd, env });

function start([program = "", ...args]: string[]) {
  const child = spawn(program, args, { cwd, env });
  onTestFinished(() => void child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  return {
    child,
    exitCode: once(child, "close").then(([code]) => code),
    shows: (pattern: RegExp | string) => expect.poll(() => output, { timeout: 45_000 }).toMatch(pattern),
  };
}

test("runs a file up to its first error, and shows the map that it wrote", async () => {
  const input = `-- squares; and more
    CREATE MAPPING squares TYPE IMap OPTIONS ('keyFormat'='int', 'valueFormat'='bigint');
    SINK INTO squares SELECT v, v * v FROM TABLE(generate_series(1, 2000));
    SELEKT 1;
    DELETE FROM squares;`;
  await expect(run(commandLine("sql"), { cwd, env, input })).rejects.toThrow("standard input, statement at line 4");
  expect(await plugin("sql", "SELECT COUNT(*) AS n, '=1' AS t FROM squares", "-o", "csv")).toBe("n,t\n2000,'=1\n");
  expect(await plugin("maps")).toBe("name\tentries\nsquares\t2000\n");
  expect(await plugin("maps", "squares", "--limit=3", "-o", "json")).toMatch(/^(\{"key":\d+,"value":\d+\}\n){3}$/);
  await expect(plugin("maps", "sqares")).rejects.toThrow("available maps: squares");
});

test("prints a result that is larger than its heap", async () => {
  const query = `SELECT v, '${"x".repeat(1_000)}' AS padding FROM TABLE(generate_series(1, 100000))`;
  const limited = { cwd, env: { ...env, NODE_OPTIONS: "--max-old-space-size=64" } };
  expect(await run(["bash", "-c", '"$@" | wc -l', "-", ...commandLine("sql", query, "-o", "json")], limited)).toBe(
    "100000\n",
  );
});

test("prints a stream as it arrives, until Ctrl-C", async () => {
  const { child, shows, exitCode } = start(commandLine("sql", "SELECT v FROM TABLE(generate_stream(5))"));
  await shows(/^3$/m);
  child.kill("SIGINT");
  expect(await exitCode).toBe(130);
});

test("the shell continues after Ctrl-C", async () => {
  const { child, shows, exitCode } = start(["script", "-qec", commandLine("sql").join(" "), "/dev/null"]);
  await shows("sql> ");
  child.stdin.write("SELECT 7000 + v\rFROM TABLE(generate_stream(5));\r");
  await shows("7003");
  child.stdin.write("\x03");
  await shows("Cancelled");
  child.stdin.write("\\maps\r");
  await shows("squares  2000");
  child.stdin.write("\x04");
  expect(await exitCode).toBe(0);
});

test("the queries of the quick start and of the demo read maps like those of their jobs", async () => {
  const fill = (map: string, key: string, value: string, entry: string) =>
    `CREATE MAPPING m EXTERNAL NAME ${map} TYPE IMap OPTIONS ('keyFormat'='${key}', 'valueFormat'='${value}'); SINK INTO m VALUES (${entry}); DROP MAPPING m;`;
  await plugin(
    "sql",
    fill("counts", "varchar", "bigint", "'events', 420") + fill("demo", "bigint", "varchar", "1, 'ok'"),
  );
  const shell = await createDocumentationShell(cluster.namespace);
  onTestFinished(shell.close);
  const [block] = documentedCommands("docs/guide/quick-start.md", "Query the results");
  expect(await shell.run({ ...block!, code: `PATH='${env.PATH}'\n${block?.code}` })).toContain(
    "name\ttotal\nevents\t420\n",
  );
  const lines: string[] = [];
  await queryResults(cluster, "demo", (line) => lines.push(line));
  expect(lines.at(-1)).toBe("1\tok");
});

test("a job starts from a private URL, and is upgraded from a bucket", async () => {
  const file = await versionedJobJar("platform", console.log);
  using repository = await startPrivateRepository(cwd, file, "sesame");
  await using bucket = await startBucket();
  const job = testedJob(cluster, "count", () => operator);
  const apply = (label: string, source: object) => {
    const { jar, config } = versionedSpec(job.name, { version: label });
    return job.apply({
      config,
      jar: { ...source, arguments: jar.arguments, sha256: hash("sha256", readFileSync(file)) },
    });
  };
  const fromUrl = (name: string) => ({
    url: repository.url,
    credentialsSecretRef: { name },
    authoritySecretRef: { name: "ca" },
  });
  const secrets = {
    ca: `--from-file=${repository.caFile}`,
    valid: "--from-literal=token=sesame",
    expired: "--from-literal=token=barley",
  };
  for (const [name, content] of Object.entries(secrets))
    await cluster.kubectl("create", "secret", "generic", name, content);

  await apply("v1", fromUrl("expired"));
  const refused = await job.waitForReason("PreparationFailed", 90_000);
  expect(jobCondition(refused, "Ready")?.message).toMatch(/HTTP status 401.*spec\.jar\.credentialsSecretRef/);
  const logs = await cluster.kubectl(
    "logs",
    "--selector=jet-operator.io/job=count",
    "--all-containers",
    "--ignore-errors",
  );
  expect([JSON.stringify(refused), logs, await cluster.kubectl("events"), await operator?.log()].join()).not.toContain(
    "barley",
  );
  await apply("v1", fromUrl("valid"));
  await job.ready(180_000);

  const { credentialsSecretRef, ...store } = bucket.s3();
  const key = "jobs/count 1+2.jar";
  await createSecrets(cluster);
  await bucket.put(key, readFileSync(file));
  await apply("v2", { s3: { ...store, key }, credentialsSecretRef });
  await job.ready(180_000);
  const results = await plugin("maps", job.name, "--limit=100000");
  const origins = ["v1", "v2"].map((label) => new RegExp(`:ok:(\\d+):${label}:`).exec(results)?.[1]);
  expect(origins).toEqual([expect.any(String), origins[0]]);
});

test("a stop ends a running query with an error, and later statements are refused", async () => {
  const { shows, exitCode } = start(commandLine("sql", "SELECT v FROM TABLE(generate_stream(5))"));
  await shows(/^1$/m);
  await cluster.apply({ ...jetJobClusterSpec(version, 3), suspend: true });
  await shows(/was lost|job failed/);
  expect(await exitCode).toBe(1);
  await expect(plugin("sql", "DELETE FROM squares")).rejects.toThrow("accepts no clients");
});
