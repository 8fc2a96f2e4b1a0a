import { setTimeout as pause } from "node:timers/promises";
import type { V1NetworkPolicy } from "@kubernetes/client-node";
import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createInformer } from "../../../src/kube/cache/informer.ts";
import { createKubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../../test/cluster/run.ts";
import { startBackups } from "./scale-backups.ts";
import { FakeNode } from "./scale-node.ts";
import type { Latency, ScaleTask } from "./scale-results.ts";

const namespace = "default";
const clusterNameAt = (index: number) => `bench-${index}`;
const minute = 60_000;
/** Pause after an edit, so that its side effects do not count toward the next one. */
const afterEditMillis = 250;

/** The JetClusters of a benchmark run, and the changes that a user makes to them. */
interface ScaleClusters {
  create(count: number): Promise<void>;
  allReady(count: number, timeoutMillis: number): Promise<void>;
  backUp(count: number): Promise<void>;
  /**
   * Sets a new client for each cluster's NetworkPolicy to admit. This updates a child object without restarting any
   * member.
   */
  edit(count: number, how: "one by one" | "at once"): Promise<Latency>;
  /** Simulates the loss of a node that hosted the last member of `count` clusters. */
  loseNode(count: number): Promise<void>;
  /** @throws PermanentFailure if the fake node has failed or the operator has ended */
  check(): void;
}

export async function createScaleClusters(
  kubeconfig: string,
  { jobs, tls }: Pick<ScaleTask, "jobs" | "tls">,
  checkOperator: () => void,
  signal: AbortSignal,
): Promise<ScaleClusters> {
  const client = createKubeClient({
    config: loadKubeConfig(kubeconfig),
    userAgent: "bench",
    timeoutMillis: 30 * minute,
  });
  const node = new FakeNode(client, jobs);
  const policies = createInformer<V1NetworkPolicy & KubeObject>({
    client,
    resource: resources.networkPolicies,
    onChange: ({ object }) => {
      const specJson = JSON.stringify(object?.spec ?? {});
      const found = waiting.get(object?.metadata.name ?? "");
      if (found && specJson.includes(found.sign)) found.seen();
    },
  });
  const waiting = new Map<string, { readonly sign: string; seen(): void }>();
  const jetClusters = createInformer<JetCluster & KubeObject>({ client, resource: jetClusterResource });
  const served = () => client.list(jetClusterResource).then(() => true);
  await until("JetClusters to be served", served, { timeoutMillis: minute });
  for (const running of [node, policies, jetClusters]) void running.run(signal).catch(() => undefined);
  await Promise.all([policies.synced(signal), jetClusters.synced(signal)]);

  const countWith = (condition: string) =>
    jetClusters
      .list()
      .filter(({ status }) => status?.conditions?.some(({ type, status: is }) => type === condition && is === "True"))
      .length;
  const ready = () => countWith("Ready");
  const check = () => {
    node.check();
    checkOperator();
  };
  const untilAllAre = (condition: string, count: number, timeoutMillis: number) => {
    let printedAt = Date.now();
    const all = async () => {
      check();
      if (countWith(condition) === count) return true;
      const progress = `${countWith(condition)} of ${count} are ${condition}`;
      if (Date.now() - printedAt >= minute / 2) {
        console.error(progress);
        printedAt = Date.now();
      }
      throw new Error(progress);
    };
    return until(`all JetClusters to be ${condition}`, all, { timeoutMillis, everyMillis: 500 });
  };
  let edits = 0;

  const measureEdit = async (index: number): Promise<number> => {
    const name = clusterNameAt(index);
    edits += 1;
    const sign = `edit-${edits}`;
    const policyUpdated = new Promise<void>((seen) => waiting.set(name, { sign, seen }));
    const clients = [{ podSelector: { matchLabels: { sign } } }];
    const body = {
      apiVersion: jetClusterKind.apiVersion,
      kind: jetClusterKind.kind,
      metadata: { name, namespace },
      spec: { network: { clients } },
    };
    const write = { fieldManager: "editor", force: true };
    await client.apply({ resource: jetClusterResource, namespace, name }, body, write);
    const accepted = performance.now();
    await policyUpdated;
    return performance.now() - accepted;
  };

  return {
    check,
    async create(count) {
      const make = (index: number) => {
        const body = {
          apiVersion: jetClusterKind.apiVersion,
          kind: jetClusterKind.kind,
          metadata: { name: clusterNameAt(index), namespace },
          spec: { tls: { mode: tls } },
        };
        const ref = { resource: jetClusterResource, namespace, name: "" };
        return client.create(ref, body, { fieldManager: "person" });
      };
      await Promise.all(Array.from({ length: count }, (_, index) => make(index)));
    },
    async allReady(count, timeoutMillis) {
      await untilAllAre("Ready", count, timeoutMillis);
    },
    async backUp(count) {
      // Earlier releases make no backups by default.
      if ((await startBackups(client)) === 0) return;
      await untilAllAre("BackedUp", count, 30 * minute);
    },
    async edit(count, how) {
      const indexes = Array.from({ length: count }, (_, index) => index);
      const latencies: number[] = [];
      if (how === "at once") latencies.push(...(await Promise.all(indexes.map(measureEdit))));
      else {
        for (const index of indexes) {
          latencies.push(await measureEdit(index));
          await pause(afterEditMillis);
        }
      }
      latencies.sort((a, b) => a - b);
      const at = (part: number) =>
        latencies[Math.min(latencies.length - 1, Math.floor(part * latencies.length))] ?? Number.NaN;
      return { p50: at(0.5), p99: at(0.99) };
    },
    async loseNode(count) {
      const before = ready();
      const lost = new Set(Array.from({ length: count }, (_, index) => `${clusterNameAt(index)}-2`));
      await node.lose((pod) => lost.has(pod));
      const noticed = async () => (before - ready() >= count ? true : undefined);
      await until("the lost members to show in status", noticed, { timeoutMillis: 10 * minute, everyMillis: 200 });
    },
  };
}
