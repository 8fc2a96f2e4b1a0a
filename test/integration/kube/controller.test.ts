import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { createExpectations, type Expectations } from "../../../src/kube/cache/expectations.ts";
import { createInformer } from "../../../src/kube/cache/informer.ts";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { createApplier } from "../../../src/kube/client/server-side-apply.ts";
import { createEventRecorder } from "../../../src/kube/events/recorder.ts";
import { createController } from "../../../src/kube/queue/reconcile-workers.ts";
import { backgroundPriority, livePriority } from "../../../src/kube/queue/workqueue.ts";
import { type KubeObject, keyOf, resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
/** The client with which the test acts as a user. */
let user: KubeClient;
let operator: ReturnType<typeof startOperator>;

interface ConfigMap extends KubeObject {
  data?: { k?: string };
}

const namespace = "default";
const annotation = "says";
const sourceRef = (name: string) => ({ resource: resources.configMaps, namespace, name });
const mirrorRef = (name: string) => ({ resource: resources.serviceAccounts, namespace, name });

/**
 * Starts a minimal operator that uses all the controller building blocks. For each labeled ConfigMap it maintains a
 * ServiceAccount of the same name, with the ConfigMap's value in an annotation.
 */
function startOperator() {
  const requests: string[] = [];
  const errors: string[] = [];
  const client = createKubeClient({
    config: loadKubeConfig(server.kubeconfig),
    userAgent: "operator",
    observer: { requestFinished: ({ method, resource, code }) => requests.push(`${method} ${resource} ${code}`) },
  });
  const stop = new AbortController();
  const sources = createInformer<ConfigMap>({
    client,
    resource: resources.configMaps,
    labelSelector: "mirror=yes",
    onChange: ({ object, previous, initial }) => {
      const changed = object ?? previous;
      if (changed) controller.enqueue(keyOf(changed), { priority: initial ? backgroundPriority : livePriority });
    },
  });
  const mirrors = createInformer({
    client,
    resource: resources.serviceAccounts,
    labelSelector: "mirror=yes",
    onChange: ({ object, previous }) => controller.enqueue(keyOf((object ?? previous) as KubeObject)),
  });
  const cacheFor = (written: KubeObject) => (written.kind === "ServiceAccount" ? mirrors : sources);
  const expectationsByKey = new Map<string, Expectations>();
  const applier = createApplier(client, "operator");
  const events = createEventRecorder({ client, component: "operator", instance: "test" });
  const reconcile = async (key: string, signal: AbortSignal) => {
    const expectations = expectationsByKey.get(key) ?? createExpectations(cacheFor);
    expectationsByKey.set(key, expectations);
    if (!expectations.satisfied()) return { requeueAfterMillis: 100 };
    const [, name = ""] = key.split("/");
    const sourceObject = sources.get(namespace, name);
    const live = mirrors.get(namespace, name);
    if (!sourceObject) {
      if (!live) return {};
      await client.delete(mirrorRef(name), { uid: live.metadata.uid }, { signal });
      expectations.expectGone(live);
      return {};
    }
    const metadata = {
      name,
      namespace,
      labels: { mirror: "yes" },
      annotations: { [annotation]: sourceObject.data?.k ?? "" },
    };
    const desired = { apiVersion: "v1", kind: "ServiceAccount", metadata };
    const written = await applier.ensure({ ref: mirrorRef(name), desired, live }, { signal });
    if (!written) return {};
    expectations.expect(written);
    events.record({
      involved: sourceObject,
      type: "Normal",
      reason: "Mirrored",
      message: `now says ${sourceObject.data?.k}`,
    });
    return {};
  };
  const controller = createController({
    reconcile,
    workers: 2,
    deadlineMillis: 30_000,
    onError: (key, error) => errors.push(`${key}: ${error}`),
  });
  const running = Promise.all([sources.run(stop.signal), mirrors.run(stop.signal), controller.run(stop.signal)]);
  return {
    requests,
    errors,
    async stop() {
      stop.abort(new Error("the test ended"));
      await running;
    },
  };
}

beforeAll(async () => {
  server = await startTestApiServer();
  user = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "user" });
});
afterAll(() => server?.stop());
afterEach(() => operator?.stop());

const applySource = (name: string, k: string) => {
  const metadata = { name, namespace, labels: { mirror: "yes" } };
  const body = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { k } };
  return user.apply(sourceRef(name), body, { fieldManager: "user", force: true });
};
const waitForMirror = (name: string, k: string | undefined) =>
  until(
    `${name} to be mirrored as ${k}`,
    async () => {
      const { items } = await user.list<KubeObject>(resources.serviceAccounts, {
        namespace,
        labelSelector: "mirror=yes",
      });
      return items.find((item) => item.metadata.name === name)?.metadata.annotations?.[annotation] === k || undefined;
    },
    { timeoutMillis: 90_000, everyMillis: 100 },
  );

describe("a minimal operator on a real API server", () => {
  test("reconciles each change and records one event for it", async () => {
    operator = startOperator();
    await applySource("a", "1");
    await waitForMirror("a", "1");
    await applySource("a", "2");
    await waitForMirror("a", "2");
    const described = () => server.kubectl(["describe", "configmap", "a"]);
    await until("both events", async () => /now says 2/.test(await described()) || undefined, {
      timeoutMillis: 60_000,
    });
    expect(await described()).toMatch(
      /Normal\s+Mirrored\s+\S+\s+operator\s+now says 1\n.*Normal\s+Mirrored\s+\S+\s+operator\s+now says 2/,
    );
  });

  test("reverts external changes and deletions, and removes objects that are no longer desired", async () => {
    operator = startOperator();
    await applySource("b", "1");
    await waitForMirror("b", "1");
    await server.kubectl(["annotate", "serviceaccount", "b", "says=nonsense", "--overwrite"]);
    await waitForMirror("b", "1");
    await user.delete(mirrorRef("b"));
    await waitForMirror("b", "1");
    await user.delete(sourceRef("b"));
    await waitForMirror("b", undefined);
  });

  test("keeps reconciling changes after a restart of the API server, of etcd, and of both", async () => {
    operator = startOperator();
    await applySource("c", "1");
    await waitForMirror("c", "1");
    await server.restartApiServer();
    await applySource("c", "2");
    await waitForMirror("c", "2");
    await server.restartEtcd();
    await applySource("c", "3");
    await waitForMirror("c", "3");
    await server.stopApiServer("SIGKILL");
    await server.restartEtcd();
    await server.startApiServer();
    await applySource("c", "4");
    await waitForMirror("c", "4");
  });

  test("reconciles the changes that were made while it was stopped", async () => {
    operator = startOperator();
    await applySource("d", "1");
    await applySource("e", "1");
    await waitForMirror("d", "1");
    await waitForMirror("e", "1");
    await operator.stop();
    await user.delete(sourceRef("d"));
    await applySource("e", "2");
    operator = startOperator();
    await waitForMirror("d", undefined);
    await waitForMirror("e", "2");
  });

  test("makes no requests in the steady state", async () => {
    operator = startOperator();
    await applySource("f", "1");
    await waitForMirror("f", "1");
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    const before = operator.requests.length;
    await new Promise((resolve) => setTimeout(resolve, 15_000));
    expect(operator.requests.slice(before)).toEqual([]);
    expect(operator.errors).toEqual([]);
  });
});
