/**
 * Measures the time from the start of a command until the engine lists its job as RUNNING. Both commands run on this machine.
 * `hz-cli` connects directly to a member, which is its best case, and the plugin goes through the API server.
 */

import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createJobDeployer } from "../../src/engine/deploy/client.ts";
import { createPooledJobsClient, type MemberTarget } from "../../src/engine/jobs/client.ts";
import { run } from "../../test/cluster/run.ts";
import { sampleJobArguments } from "../../test/e2e/support/jobs/sample-job.ts";
import { jetJobClusterSpec } from "../../test/e2e/support/jobs/versioned-job.ts";
import { newestEngine } from "../../test/e2e/support/members/engines.ts";
import { testedCluster } from "../../test/e2e/support/members/jet-clusters.ts";
import { type InstalledPlugin, installPlugin } from "../../test/e2e/support/operator/installed-plugin.ts";
import { operatorFor } from "../../test/e2e/support/operator/operator-for.ts";
import { mavenArtifact } from "../../test/images/maven.ts";
import { jarWithPadding } from "../../test/images/padded-jar.ts";
import { versionedJobJar } from "../../test/images/sample-job.ts";
import { parsePositiveInteger } from "./arguments.ts";
import { poll, unwrap } from "./job-upgrade/engine-control.ts";
import { seconds, spread, table } from "./job-upgrade/report.ts";

const namespace = "jet-bench-submit";
const clusterName = "orders";

/** @throws RangeError for an invalid argument */
export async function benchSubmit(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const options = { rounds: { type: "string", default: "3" }, megabytes: { type: "string", default: "60" } } as const;
  const { values } = parseArgs({ args: [...argv], options });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  const megabytes = parsePositiveInteger("megabytes", values.megabytes);
  const jar = await jarWithPadding(await versionedJobJar("platform", console.error), megabytes);
  const operator = await operatorFor(namespace, { name: "bench-submit", version: newestEngine });
  try {
    using plugin = await installPlugin();
    const times = await measureRounds(plugin, jar, rounds, signal);
    const rows = Object.entries(times).map(([side, all]) => [
      side,
      seconds(spread(all).median),
      all.map(seconds).join(", "),
    ]);
    const ratio = spread(times["kubectl jet submit"]).median / spread(times["hz-cli submit"]).median;
    console.log(`\nHazelcast ${newestEngine}, one member, a JAR of ${megabytes} MB, Node ${plugin.nodeVersion}\n`);
    console.log(`${table(["Command", "Median until RUNNING (s)", "Rounds (s)"], rows)}\n\nRatio: ${ratio.toFixed(2)}`);
  } finally {
    await operator.end();
  }
}

async function measureRounds(plugin: InstalledPlugin, jar: string, rounds: number, signal: AbortSignal) {
  const cluster = testedCluster(namespace, clusterName);
  const resources = { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "2Gi" } };
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 1), resources, network: { policy: "None" } });
  const hzCli = await installHzCli(plugin.directory);
  await cluster.ready(1);
  const host = (await cluster.pods())[0]?.status.podIP ?? "";
  const target = { address: { host, port: port.member }, clusterName };
  const args = (name: string) => sampleJobArguments({ name, map: name, rate: 10, snapshotMillis: 1_000 });
  const times = { "hz-cli submit": [] as number[], "kubectl jet submit": [] as number[] };
  // Round 0 warms the member up. Each JetJob has its own name, so every round uploads the whole JAR.
  for (let round = 0; round <= rounds; round++) {
    const direct = await measure(target, `direct-${round}`, signal, (name) =>
      run(["bash", hzCli, "submit", `--targets=${clusterName}@${host}:${port.member}`, jar, ...args(name)], {
        cwd: plugin.directory,
      }),
    );
    unwrap(await createJobDeployer().cancel(target, direct.id, signal));
    const managed = await measure(target, `managed-${round}`, signal, async (name) => {
      const { code, errors } = await plugin.start(
        "submit",
        "-n",
        namespace,
        clusterName,
        jar,
        "--name",
        name,
        "--deletion-policy=Cancel",
        "--",
        ...args(name),
      ).result;
      if (code !== 0) throw new Error(errors);
    });
    await cluster.kubectl("delete", "jetjob", `managed-${round}`);
    console.error(`round ${round}: hz-cli ${seconds(direct.millis)} s, kubectl jet ${seconds(managed.millis)} s`);
    if (round === 0) continue;
    times["hz-cli submit"].push(direct.millis);
    times["kubectl jet submit"].push(managed.millis);
  }
  return times;
}

async function measure(
  target: MemberTarget,
  name: string,
  stop: AbortSignal,
  command: (name: string) => Promise<unknown>,
) {
  const jobs = createPooledJobsClient();
  const ended = new AbortController();
  const startedAt = performance.now();
  const signal = AbortSignal.any([stop, ended.signal]);
  const running = poll(`${name} to run`, { everyMillis: 100, signal }, async () => {
    const job = unwrap(await jobs.list(target, signal)).jobs.find(
      (each) => each.name === name && each.status === "RUNNING",
    );
    return job && { id: job.id, millis: performance.now() - startedAt };
  });
  try {
    return (await Promise.all([running, command(name)]))[0];
  } finally {
    ended.abort();
    jobs.closeConnection(target.address);
  }
}

/** Maven Central has the scripts of only one distribution, so they get the members' engine. */
async function installHzCli(directory: string): Promise<string> {
  await run(["jar", "xf", await mavenArtifact("com.hazelcast:hazelcast-distribution:5.5.0:zip:slim", console.error)], {
    cwd: directory,
  });
  const home = join(directory, "hazelcast-5.5.0-slim");
  for (const artifact of ["hazelcast", "hazelcast-sql"]) {
    rmSync(join(home, `lib/${artifact}-5.5.0.jar`));
    copyFileSync(
      await mavenArtifact(`com.hazelcast:${artifact}:${newestEngine}`, console.error),
      join(home, `lib/${artifact}-${newestEngine}.jar`),
    );
  }
  const network = '<network><auto-detection enabled="false"/><cluster-routing mode="SINGLE_MEMBER"/></network>';
  const config = `<hazelcast-client xmlns="http://www.hazelcast.com/schema/client-config">${network}</hazelcast-client>`;
  writeFileSync(join(home, "config/hazelcast-client.xml"), config);
  return join(home, "bin/hz-cli");
}
