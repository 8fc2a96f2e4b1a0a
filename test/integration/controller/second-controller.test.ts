/** A second kind must run beside JetClusters without being able to stop them. The manager runs in this process. */
import { PassThrough } from "node:stream";
import { Registry } from "prom-client";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import { loadConfig } from "../../../src/config.ts";
import { jetClusterController } from "../../../src/jetcluster/controller/register-with-manager.ts";
import type { StoreChange } from "../../../src/kube/cache/store.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { type KubeObject, keyOf } from "../../../src/kube/resource-types.ts";
import { createLogger } from "../../../src/observability/logger.ts";
import { type ControllerDefinition, createManager } from "../../../src/runtime/manager.ts";
import { until } from "../../cluster/run.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";

const widgets = { group: "example.com", version: "v1", plural: "widgets", kind: "Widget", namespaced: true };
const widgetDefinition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: {
    group: widgets.group,
    scope: "Namespaced",
    names: { plural: widgets.plural, kind: widgets.kind },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};

/** Annotates each Widget with whether the JetCluster of the same name exists. */
const widgetController: ControllerDefinition = {
  name: "widget",
  startup: "Optional",
  create({ client, informers, createQueue }) {
    const onChange = ({ object }: StoreChange<KubeObject>) => object && queue.enqueue(keyOf(object));
    const own = informers.watch({ resource: widgets, onChange });
    const clusters = informers.watch({ resource: jetClusterResource, onChange });
    const queue = createQueue(async (key, signal) => {
      const [namespace = "", name = ""] = key.split("/");
      if (!own.get(namespace, name)) return {};
      const annotations = { cluster: clusters.get(namespace, name) ? "found" : "missing" };
      const body = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name, namespace, annotations } };
      await client.apply(
        { resource: widgets, namespace, name },
        body,
        { fieldManager: "widget", force: true },
        { signal },
      );
      return {};
    });
    return { informers: [own, clusters], run: (signal) => queue.run(signal) };
  },
};

let api: JetClusterServer;
beforeAll(async () => {
  api = await startJetClusterServer();
});
afterAll(() => api?.stop());

const kubectl = (...args: string[]) => api.server.kubectl(args);
const apply = (object: object) => api.server.kubectl(["apply", "-f", "-"], JSON.stringify(object));
const eventually = (what: string, probe: () => Promise<boolean>) =>
  until(what, async () => (await probe()) || undefined, { timeoutMillis: 120_000 });

async function allow(user: string, apiGroups: readonly string[]): Promise<void> {
  const rules = [{ apiGroups, resources: ["*"], verbs: ["*"] }];
  await apply({ apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: user }, rules });
}

function startManager(kubeconfig: string) {
  const registry = new Registry();
  const stream = new PassThrough({ encoding: "utf8" });
  const stop = new AbortController();
  let log = "";
  stream.on("data", (text: string) => {
    log += text;
  });
  const config = loadConfig([`--kubeconfig=${kubeconfig}`, "--pod-name=test", "--pod-namespace=default"], {});
  const logger = createLogger({ level: "info", format: "text", stream });
  const options = { config, kubeConfig: loadKubeConfig(kubeconfig), identity: "test", logger, registry };
  const manager = createManager(options, [jetClusterController, widgetController]);
  const running = manager.run(stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await running;
  });
  return { manager, registry, log: () => log };
}

async function createClusterAndAwaitStatefulSet(name: string): Promise<void> {
  await apply({ apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster", metadata: { name }, spec: { replicas: 1 } });
  await eventually(
    "the StatefulSet",
    async () => (await kubectl("get", "statefulset", name, "--ignore-not-found")) !== "",
  );
}

const createWidget = (name: string) => apply({ apiVersion: "example.com/v1", kind: "Widget", metadata: { name } });
const awaitAnnotation = (name: string, value: string) =>
  eventually(
    `the annotation ${value}`,
    async () => (await kubectl("get", "widget", name, "-o", "jsonpath={.metadata.annotations.cluster}")) === value,
  );

test("JetClusters reconcile while the other CRD is missing, and both controllers run once it is installed", async () => {
  const { manager, registry, log } = startManager(api.server.kubeconfig);
  await createClusterAndAwaitStatefulSet("first");
  expect(manager.synced()).toBe(true);
  expect(log()).toContain("install the CustomResourceDefinition of widgets");

  await apply(widgetDefinition);
  await kubectl("wait", "--for=condition=Established", "crd/widgets.example.com");
  await createWidget("second");
  await awaitAnnotation("second", "missing");
  // Both controllers get this event from one shared informer.
  await createClusterAndAwaitStatefulSet("second");
  await awaitAnnotation("second", "found");
  const metrics = await registry.metrics();
  for (const name of ["jetcluster", "widget"]) {
    expect(metrics).toMatch(new RegExp(`^workqueue_adds_total\\{name="${name}"\\} [1-9]`, "m"));
    expect(metrics).toMatch(
      new RegExp(`^controller_runtime_reconcile_time_seconds_count\\{controller="${name}"\\} [1-9]`, "m"),
    );
  }
});

test("JetClusters reconcile without permissions for the other kind, whose controller starts once they are granted", async () => {
  const groups = ["", "apps", "batch", "policy", "networking.k8s.io", "coordination.k8s.io", "jet-operator.io"];
  await apply(widgetDefinition);
  await kubectl("wait", "--for=condition=Established", "crd/widgets.example.com");
  await createWidget("third");
  await allow("limited", groups);
  await kubectl("create", "clusterrolebinding", "limited", "--clusterrole=limited", "--user=limited");
  const { log } = startManager(await api.server.kubeconfigFor("limited"));
  await createClusterAndAwaitStatefulSet("third");
  expect(log()).toMatch(/widgets.*forbidden/i);

  await allow("limited", [...groups, widgets.group]);
  await awaitAnnotation("third", "found");
});
