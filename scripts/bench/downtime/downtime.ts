import { writeFileSync } from "node:fs";
import { up } from "../../../test/cluster/cluster.ts";
import { type EngineVersion, importEngineImage, newestEngine } from "../../../test/e2e/support/members/engines.ts";
import type { TestedCluster } from "../../../test/e2e/support/members/jet-clusters.ts";
import { operatorFor, printState } from "../../../test/e2e/support/operator/operator-for.ts";
import { type Release, removeWithClusters } from "../../../test/e2e/support/operator/operator-release.ts";
import { seconds } from "../job-upgrade/report.ts";
import { createBaselineSide } from "./baseline/baseline-side.ts";
import { EngineWatcher } from "./engine-watcher.ts";
import { measureOperation } from "./measure.ts";
import { createCluster } from "./measured-cluster.ts";
import { readOperatorSettings, releaseName, startOperator, stopOperator } from "./operator-deployment.ts";
import { createOperatorSide } from "./operator-side.ts";
import { formatTables, type Measurement, summarizeMeasurements } from "./report.ts";
import { parseSettings, type Settings, type SideName, sidesOfRound } from "./settings.ts";
import type { Side, SideContext } from "./side.ts";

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
  await up({}, console.error);
  // A run that was killed may have left its cluster.
  await removeWithClusters(namespace);
  if (firstEngine(settings) !== newestEngine) await importEngineImage(firstEngine(settings));
  const operator = await operatorFor(namespace, { name: releaseName, version: newestEngine });
  const measurements: Measurement[] = [];
  try {
    for (let round = 1; round <= settings.rounds; round++) {
      for (const side of sidesOfRound(settings, round)) {
        for await (const each of measureSide({ settings, operator, signal }, round, side)) measurements.push(each);
      }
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
async function* measureSide(run: Run, round: number, name: SideName): AsyncGenerator<Measurement> {
  const { settings, operator, signal } = run;
  signal.throwIfAborted();
  console.error(`round ${round}, ${name}: starting the cluster and its job`);
  await startOperator(operator);
  using cluster = await createCluster(namespace, `${name}-${round}`, firstEngine(settings));
  using engine = new EngineWatcher(cluster, signal);
  const context = { cluster, engine, signal };
  using operatorSide = createOperatorSide(context, operator);
  try {
    const job = await cluster.applyJob(1);
    await operatorSide.waitUntilIdle();
    const side = name === "operator" ? operatorSide : await replaceOperator(context, operator);
    for (const operation of settings.operations) {
      const measured = await measureOperation({ ...context, side, job }, operation);
      const times = `took ${seconds(measured.durationMillis)} s, with a gap of ${seconds(measured.gapMillis)} s`;
      console.error(`round ${round}, ${name}: ${operation} ${times}`);
      yield { round, side: name, ...measured };
    }
  } catch (error) {
    if (!signal.aborted) await printDiagnostics(cluster.handle, operator);
    throw error;
  }
  await cluster.remove();
}

async function replaceOperator(context: SideContext, operator: Release): Promise<Side> {
  const side = await createBaselineSide(context, await readOperatorSettings(operator));
  await stopOperator(operator);
  return side;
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

function report({ json }: Settings, measurements: readonly Measurement[]): void {
  const summary = summarizeMeasurements(measurements);
  console.log(`\nHazelcast ${newestEngine}\n\n${formatTables(summary)}\n`);
  const text = JSON.stringify({ engine: newestEngine, ...summary, measurements });
  if (json === undefined) console.log(text);
  else writeFileSync(json, `${text}\n`);
}
