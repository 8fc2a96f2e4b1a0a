import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { PermanentFailure, run } from "../../../test/cluster/run.ts";
import { startTestApiServer } from "../../../test/integration/api-server.ts";
import { createScaleClusters } from "./scale-clusters.ts";
import { podRange } from "./scale-node.ts";
import {
  auditPolicy,
  type Cost,
  costMeter,
  isIdle,
  operatorProcess,
  operatorUser,
  waitForInitialReconciles,
} from "./scale-operator.ts";
import { type Phase, type ScaleTask, tableLine } from "./scale-results.ts";

/**
 * The part of `npm run bench -- scale` that runs in its own network namespace. Its only argument is the task as JSON,
 * and it writes the results to a file.
 */
const task = JSON.parse(process.argv[2] ?? "") as ScaleTask;
const { clusters: count, program, node, nodeOptions, crd, memoryMiB, profile } = task;

const minute = 60_000;
/** A phase is over once the operator has sent only Lease requests for this long. */
const idleThresholdMillis = task.isShort ? 0 : 15_000;
const idleSampleMillis = 5_000;
const steadyStateMillis = Number(task.restSeconds) * 1_000;

/**
 * A default StorageClass with delayed binding, as in most clouds. Nothing provisions volumes here, and only a stop
 * would use one.
 */
const delayedBindingStorageClass = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/none
volumeBindingMode: WaitForFirstConsumer
`;

// Use pod-like addresses, because the code under test rejects loopback addresses.
await run(["ip", "route", "add", "local", podRange, "dev", "lo"]);
const directory = mkdtempSync(join(tmpdir(), "bench-scale-"));
const auditLog = join(directory, "audit.log");
writeFileSync(join(directory, "audit-policy.yaml"), auditPolicy);
writeFileSync(auditLog, "");

const server = await startTestApiServer({
  controllers: ["statefulset", "serviceaccount", "persistentvolume-binder", "cronjob", "job", "garbage-collector"].map(
    (name) => `${name}-controller`,
  ),
  // With the default of 20 requests a second, the StatefulSet controller would set the pace.
  controllerArguments: ["--kube-api-qps=500", "--kube-api-burst=500"],
  extraArguments: [
    ...[`--audit-policy-file=${join(directory, "audit-policy.yaml")}`, `--audit-log-path=${auditLog}`],
    ...["--audit-log-maxsize=0", "--audit-log-mode=batch", "--audit-log-batch-max-wait=1s"],
  ],
});
const kubeconfig = await server.kubeconfigFor(operatorUser, ["system:masters"]);
const operator = operatorProcess({ program, node, nodeOptions, kubeconfig, directory, memoryMiB, profile });
const stopping = new AbortController();

function checkOperator(): void {
  if (operator.pid === undefined) throw new PermanentFailure("the operator has ended");
}

try {
  const storageClass = join(directory, "storage-class.yaml");
  writeFileSync(storageClass, delayedBindingStorageClass);
  await server.kubectl(["create", "-f", crd, "-f", storageClass]);
  const clusters = await createScaleClusters(server.kubeconfig, task, checkOperator, stopping.signal);
  const phases: Phase[] = [];
  const costNow = costMeter(operator, auditLog);

  /** Waits until the operator is idle and returns the cost until then. The audit log lags by one second. */
  const waitUntilIdle = async (): Promise<Cost> => {
    const all = [costNow()];
    let idleMillis = 0;
    while (idleMillis < idleThresholdMillis) {
      await new Promise((resolve) => setTimeout(resolve, idleSampleMillis));
      clusters.check();
      const cost = costNow();
      all.push(cost);
      idleMillis = isIdle(cost) ? idleMillis + idleSampleMillis : 0;
    }
    return sumCosts(all);
  };
  const record = (done: Phase) => {
    phases.push(done);
    console.error(tableLine(done, count), JSON.stringify(done.requests));
  };
  const wait = async (name: string, millis: number) => {
    await new Promise((resolve) => setTimeout(resolve, millis));
    clusters.check();
    record({ name, seconds: millis / 1_000, ...costNow() });
  };
  const phase = async (name: string, work: () => Promise<Phase["latency"] | undefined>) => {
    const began = Date.now();
    const latency = await work();
    const seconds = (Date.now() - began) / 1_000;
    const cost = await waitUntilIdle();
    record({ name, seconds, ...cost, ...(latency && { latency }) });
  };

  const restart = async () => {
    await operator.stop();
    operator.start();
    await waitForInitialReconciles(count, checkOperator);
    return undefined;
  };

  operator.start();
  await phase("start", async () => undefined);
  const began = Date.now();
  await clusters.create(count);
  await clusters.allReady(count, 120 * minute);
  const seconds = (Date.now() - began) / 1_000;
  const untilReady = costNow();
  record({ name: "coming up", seconds, ...untilReady });
  // During this time, the operator still polls new PVCs and opens its pooled connections.
  if (!task.isShort) await phase("settling", () => pause(minute, undefined));
  await phase("a backup of each", () => clusters.backUp(count).then(() => undefined));
  await wait("at rest", steadyStateMillis);
  if (task.isShort) {
    await phase("restart", restart);
    await wait("after the restart", minute / 2);
  } else {
    await phase("edits", () => clusters.edit(Math.min(count, 50), "one by one"));
    await phase("100 edits at once", () => clusters.edit(Math.min(count, 100), "at once"));
    await phase("restart", restart);
    await phase("a node lost", async () => {
      await clusters.loseNode(Math.min(count, 100));
      return undefined;
    });
  }
  writeFileSync(task.resultsPath, JSON.stringify(phases));
} catch (error) {
  console.error(`the end of the operator's log:\n${operator.logTail()}`);
  throw error;
} finally {
  stopping.abort();
  await operator.stop();
  await server.stop();
  rmSync(directory, { recursive: true, force: true });
}
// The watches and members of the fake node may keep the process alive.
process.exit();

function sumCosts(costs: readonly Cost[]): Cost {
  const requests: Record<string, number> = {};
  for (const cost of costs) {
    for (const [kind, times] of Object.entries(cost.requests)) requests[kind] = (requests[kind] ?? 0) + times;
  }
  return {
    cpuSeconds: costs.reduce((all, { cpuSeconds }) => all + cpuSeconds, 0),
    writes: costs.reduce((all, { writes }) => all + writes, 0),
    requests,
    residentMB: costs.at(-1)?.residentMB ?? 0,
    peakMB: costs.at(-1)?.peakMB ?? 0,
  };
}
