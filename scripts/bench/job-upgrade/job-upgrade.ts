import { writeFileSync } from "node:fs";
import { totalmem } from "node:os";
import { up } from "../../../test/cluster/cluster.ts";
import { nextReader } from "../../../test/e2e/support/archive/archived-clusters.ts";
import { testedJob } from "../../../test/e2e/support/jobs/jet-jobs.ts";
import { connectionTarget } from "../../../test/e2e/support/jobs/job-cluster.ts";
import { jetJobClusterSpec, uploadVersionedJar } from "../../../test/e2e/support/jobs/versioned-job.ts";
import { newestEngine } from "../../../test/e2e/support/members/engines.ts";
import { testedCluster } from "../../../test/e2e/support/members/jet-clusters.ts";
import { operatorFor } from "../../../test/e2e/support/operator/operator-for.ts";
import { type Release, removeWithClusters } from "../../../test/e2e/support/operator/operator-release.ts";
import { connectToEngine } from "./engine-control.ts";
import { measureRounds } from "./measure.ts";
import { formatTables, type Round, type SizeResult, summarizeRounds } from "./report.ts";
import { heapPercent, parseSettings, type Settings, workloadFor } from "./settings.ts";

const namespace = "jet-bench-job-upgrade";

/**
 * Measures how long an upgrade of a JetJob pauses its output, on the disposable test Kubernetes cluster. After a
 * failure, it still reports the rounds that were completed.
 * @throws RangeError for an invalid argument
 */
export async function benchJobUpgrade(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const settings = parseSettings(argv, totalmem());
  await up({}, console.error);
  // A run that was killed may have left its cluster.
  await removeWithClusters(namespace);
  const operator = await operatorFor(namespace, { name: "bench-job-upgrade", version: newestEngine });
  const results: SizeResult[] = [];
  try {
    await measureSizes(operator, settings, results, signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    try {
      if (results.length > 0) report(settings, results);
    } finally {
      console.error("removing the cluster and the operator");
      await operator.end();
    }
  }
}

/** Updates `results` after each round. */
async function measureSizes(operator: Release, settings: Settings, results: SizeResult[], signal: AbortSignal) {
  const { members } = settings;
  const cluster = await startCluster(settings, signal);
  const reader = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  using engine = await connectToEngine(cluster);
  for (const [index, megabytes] of settings.megabytes.entries()) {
    const workload = workloadFor(megabytes, members);
    const job = testedJob(cluster, `job${index + 1}-${megabytes}mb`, () => operator);
    console.error(`${job.name}: deploying with ${workload.keys} keys of ${workload.stateBytes} B`);
    const rounds: Round[] = [];
    for await (const round of measureRounds({ job, workload, engine, reader, operator, signal }, settings.rounds)) {
      rounds.push(round);
      results[index] = summarizeRounds(megabytes, rounds);
    }
    await job.remove();
  }
}

async function startCluster({ members, memberMebibytes }: Settings, signal: AbortSignal) {
  signal.throwIfAborted();
  console.error(`starting ${members} members with ${memberMebibytes} MiB each`);
  const cluster = testedCluster(namespace, "orders");
  await cluster.apply({
    ...jetJobClusterSpec(newestEngine, members),
    jvm: { heapPercent },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: `${memberMebibytes}Mi` } },
    // The benchmark sends the baseline's commands from this machine.
    network: { policy: "None" },
  });
  await uploadVersionedJar(cluster, newestEngine);
  await cluster.ready(members);
  signal.throwIfAborted();
  return cluster;
}

function report({ members, json }: Settings, results: readonly SizeResult[]): void {
  console.log(`\nHazelcast ${newestEngine}, members: ${members}\n\n${formatTables(results)}\n`);
  const text = JSON.stringify({ engine: newestEngine, members, results });
  if (json === undefined) console.log(text);
  else writeFileSync(json, `${text}\n`);
}
