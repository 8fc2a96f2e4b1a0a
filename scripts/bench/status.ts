import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { up } from "../../test/cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../test/cluster/network-split.ts";
import { until } from "../../test/cluster/run.ts";
import { importEngineImage, newestEngine } from "../../test/e2e/support/members/engines.ts";
import {
  condition,
  disposableSpec,
  type TestedCluster,
  testedCluster,
} from "../../test/e2e/support/members/jet-clusters.ts";
import { signalMembers } from "../../test/e2e/support/members/member-processes.ts";
import { startOperatorProcess } from "../../test/e2e/support/operator/operator-process.ts";
import {
  applyDefinitions,
  removeWithClusters,
  restrictedNamespace,
} from "../../test/e2e/support/operator/operator-release.ts";
import { cachedCheckout, nodeOf } from "../../test/images/commit-checkout.ts";
import { parsePositiveInteger } from "./arguments.ts";

const namespace = "jet-bench-status";
const size = 3;
/** The engine removes an unresponsive member after this time. The default is one minute. */
const heartbeatSeconds = 10;
/** The operator's polling interval for an idle cluster. A fault may occur just after a poll. */
const pollIntervalMillis = 10_000;
const waitOptions = { timeoutMillis: 240_000, everyMillis: 100 };

interface Fault {
  readonly name: string;
  strike(cluster: TestedCluster): Promise<void>;
  isReported(now: JetCluster): boolean;
  repair(cluster: TestedCluster): Promise<void>;
}

const isNotReady = (now: JetCluster) => condition(now, "Ready")?.status !== "True";

const faults: readonly Fault[] = [
  {
    name: "a member is killed",
    strike: (cluster) => signalLastMember(cluster, "SIGKILL"),
    isReported: isNotReady,
    repair: async () => undefined,
  },
  {
    name: "a member stands still",
    strike: (cluster) => signalLastMember(cluster, "SIGSTOP"),
    isReported: isNotReady,
    repair: (cluster) => signalLastMember(cluster, "SIGCONT"),
  },
  {
    name: "one member is cut off from the others",
    async strike(cluster) {
      const addresses = (await cluster.pods()).map(({ status }) => status.podIP ?? "");
      await splitNetwork([addresses.slice(0, -1), addresses.slice(-1)], port.member);
    },
    isReported: (now) => condition(now, "SingleView")?.status !== "True",
    repair: healNetwork,
  },
];

/**
 * Measures how long the status takes to report a fault in an idle cluster of real members, on the disposable test
 * Kubernetes cluster. With `--against=COMMIT`, it first measures the operator of that commit.
 * @throws RangeError for an invalid argument
 */
export async function benchStatus(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({
    args: [...argv],
    options: { against: { type: "string" }, rounds: { type: "string", default: "5" } },
  });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  try {
    await up({}, console.error);
    await healNetwork();
    await importEngineImage(newestEngine);
    await applyDefinitions();
    const versions = [...(values.against === undefined ? [] : [values.against]), "this checkout"];
    for (const version of versions) {
      const checkout = version === "this checkout" ? undefined : await cachedCheckout(version);
      const seconds = await measure(checkout, rounds, signal);
      console.log(`\n${version}\n\n| | s until the status reports it: median | longest |\n|---|---|---|`);
      for (const [name, all] of seconds)
        console.log(`| ${name} | ${median(all).toFixed(1)} | ${all.at(-1)?.toFixed(1)} |`);
    }
  } finally {
    await healNetwork();
    await removeWithClusters(namespace);
  }
}

async function measure(checkout: string | undefined, rounds: number, signal: AbortSignal) {
  await restrictedNamespace(namespace);
  const operator = await startOperatorProcess(
    "bench-status",
    namespace,
    { "archive-image": "none/none:1" },
    checkout === undefined ? undefined : { argv: [nodeOf(checkout), join(checkout, "src/main.ts")] },
  );
  const cluster = testedCluster(namespace, "orders");
  const seconds = new Map<string, number[]>(faults.map(({ name }) => [name, []]));
  try {
    await cluster.apply({
      ...disposableSpec,
      replicas: size,
      version: newestEngine,
      network: { policy: "None" },
      losslessRestart: { mode: "Disabled" },
      resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
      config: {
        properties: {
          "hazelcast.heartbeat.interval.seconds": "1",
          "hazelcast.max.no.heartbeat.seconds": String(heartbeatSeconds),
          "hazelcast.merge.first.run.delay.seconds": "5",
          "hazelcast.merge.next.run.delay.seconds": "5",
        },
      },
    });
    for (let round = 0; round < rounds; round++) {
      for (const { name, strike, isReported, repair } of faults) {
        signal.throwIfAborted();
        await cluster.ready(size);
        await pause(pollIntervalMillis + (pollIntervalMillis * round) / rounds);
        await strike(cluster);
        const began = performance.now();
        await until(name, async () => (isReported(await cluster.read()) ? true : undefined), waitOptions);
        const took = (performance.now() - began) / 1_000;
        seconds.get(name)?.push(took);
        console.error(`${name}: ${took.toFixed(1)} s`);
        await repair(cluster);
      }
    }
  } finally {
    await operator.kill();
  }
  for (const all of seconds.values()) all.sort((a, b) => a - b);
  return seconds;
}

async function signalLastMember(cluster: TestedCluster, name: NodeJS.Signals): Promise<void> {
  const sent = async () => (signalMembers((await cluster.pods()).slice(-1), name) ? true : undefined);
  await until(`${name} to a member`, sent, { timeoutMillis: 60_000, everyMillis: 500 });
}

const median = (sorted: readonly number[]) => sorted[Math.floor((sorted.length - 1) / 2)] ?? Number.NaN;
