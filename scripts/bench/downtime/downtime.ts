import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { down, up } from "../../../test/cluster/cluster.ts";
import { keepPodLogs } from "../../../test/cluster/logs.ts";
import { type EngineVersion, importEngineImage, newestEngine } from "../../../test/e2e/support/members/engines.ts";
import type { TestedCluster } from "../../../test/e2e/support/members/jet-clusters.ts";
import { operatorFor, printState } from "../../../test/e2e/support/operator/operator-for.ts";
import type { Release } from "../../../test/e2e/support/operator/operator-release.ts";
import { switchToCurrent, switchToRelease } from "../../../test/e2e/support/operator/released-chart.ts";
import { createBaselineSide } from "./baseline/baseline-side.ts";
import { EngineWatcher } from "./engine-watcher.ts";
import { addSpareNode } from "./lost-node.ts";
import { measureOperation } from "./measure.ts";
import { createCluster, plainEngine } from "./measured-cluster.ts";
import { readOperatorSettings, releaseName, startOperator, stopOperator } from "./operator-deployment.ts";
import { createOperatorSide } from "./operator-side.ts";
import { withClient } from "./output-gap.ts";
import { saveLogLines } from "./pod-logs.ts";
import {
  formatMeasurement,
  formatTables,
  type Measurement,
  summarizeAgainstRelease,
  summarizeMeasurements,
} from "./report.ts";
import { type PlannedCluster, parseSettings, planClusters, type Settings } from "./settings.ts";
import type { Side, SideContext } from "./side.ts";
import { fillMap } from "./workloads.ts";

const namespace = "jet-bench-downtime";
const olderEngine: EngineVersion = "5.5.0";

interface Run {
  readonly settings: Settings;
  readonly operator: Release;
  readonly signal: AbortSignal;
}

/**
 * Measures how long each operation takes and pauses a job's output, with the operator and without it, on the disposable
 * test Kubernetes cluster. After a failure, it still reports the measurements that were completed.
 * @throws RangeError for an invalid argument
 */
export async function benchDowntime(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const settings = parseSettings(argv);
  // An operator that the demo has left would manage the measured clusters too.
  await down({ purge: true }, console.error);
  await up({}, console.error);
  await using _node = settings.operations.includes("node-lost") ? await addSpareNode() : undefined;
  if (firstEngine(settings) !== newestEngine) await importEngineImage(firstEngine(settings));
  const operator = await operatorFor(namespace, { name: releaseName, version: newestEngine });
  const measurements: Measurement[] = [];
  using _logs = keepPodLogs();
  try {
    for (const [index, plan] of planClusters(settings).entries()) {
      for await (const each of measureCluster({ settings, operator, signal }, `${plan.side}-${index + 1}`, plan))
        measurements.push(each);
    }
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    try {
      if (measurements.length > 0) report(settings, measurements);
    } finally {
      console.error("removing the cluster and the operator");
      await operator.end();
    }
  }
}

const firstEngine = ({ operations }: Settings) => (operations.includes("engine-upgrade") ? olderEngine : newestEngine);

/**
 * Each side gets a new cluster from the operator, so both begin in the same state. They cannot share one, because the
 * operator would take the baseline's stops and upgrades for a loss of state.
 */
async function* measureCluster(run: Run, name: string, plan: PlannedCluster): AsyncGenerator<Measurement> {
  const { settings, operator, signal } = run;
  signal.throwIfAborted();
  console.error(`${plan.workload}, ${plan.side}: starting the cluster and its job`);
  await startOperator(operator);
  if (settings.against !== undefined) {
    const installation = { name: releaseName, namespace: operator.namespace, watches: namespace };
    await (plan.side === "release" ? switchToRelease(installation, settings.against) : switchToCurrent(installation));
    await operator.leads();
  }
  const usesScript = plan.side === "baseline";
  const spec = usesScript ? plainEngine : {};
  using cluster = await createCluster(namespace, name, firstEngine(settings), { ...plan, spec });
  using engine = new EngineWatcher(cluster, signal);
  const context = { cluster, engine, signal };
  using operatorSide = createOperatorSide(context, operator);
  let unsavedSince = Date.now();
  try {
    const job = await cluster.applyJob(1);
    await operatorSide.waitUntilIdle();
    await withClient(context, (client) => fillMap(client, cluster.workload, signal));
    const side = usesScript ? await replaceOperator(context, operator) : operatorSide;
    for (const { round, operation } of plan.runs) {
      const measured = {
        round,
        side: plan.side,
        workload: plan.workload,
        ...(await measureOperation({ ...context, side, job }, operation)),
      };
      console.error(formatMeasurement(measured));
      saveLogLines(
        join(settings.logs, `${plan.workload}-${operation}-${plan.side}-${round}.log`),
        measured.requestedAt,
      );
      unsavedSince = Date.now();
      yield measured;
    }
  } catch (error) {
    saveLogLines(join(settings.logs, "unfinished.log"), unsavedSince);
    if (!signal.aborted) await printDiagnostics(cluster.handle, operator);
    throw error;
  }
  await cluster.remove();
}

async function replaceOperator(context: SideContext, operator: Release): Promise<Side> {
  await stopOperator(operator);
  return createBaselineSide(context, await readOperatorSettings(operator));
}

async function printDiagnostics(cluster: TestedCluster, operator: Release): Promise<void> {
  await printState(cluster, operator);
  const commands = [
    ["get", "pods,jetjobs"],
    ["get", "jetjobs", "-o=jsonpath={.items[*].status.blockedBy}"],
    ["logs", "--selector=app.kubernetes.io/name=hazelcast-jet", "--prefix", "--ignore-errors", "--tail=30"],
  ];
  for (const command of commands) console.error(await cluster.kubectl(...command).catch(String));
}

function report({ json, against }: Settings, measurements: readonly Measurement[]): void {
  const workloads = summarizeMeasurements(measurements);
  console.log(`\nHazelcast ${newestEngine}\n\n${formatTables(workloads)}\n`);
  if (against !== undefined)
    console.log(`With ${against} as the baseline\n\n${formatTables(summarizeAgainstRelease(measurements))}\n`);
  const text = JSON.stringify({ engine: newestEngine, workloads, measurements });
  if (json === undefined) console.log(text);
  else writeFileSync(json, `${text}\n`);
}
