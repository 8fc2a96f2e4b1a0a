import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createInformer, type Informer } from "../../../src/kube/cache/informer.ts";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { type KubeObject, resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient;
let informer: Informer<ConfigMap>;
let running: Promise<void>;
let stop: AbortController;
let listCount: number;
let failures: string[];

interface ConfigMap extends KubeObject {
  data?: { k?: string };
}

const namespace = "default";
const write = { fieldManager: "test", force: true };

const put = (name: string, data: Record<string, string> = {}) => {
  const metadata = { name, namespace, labels: { informer: "yes" } };
  const body = { apiVersion: "v1", kind: "ConfigMap", metadata, data };
  return client.apply<ConfigMap>({ resource: resources.configMaps, namespace, name }, body, write);
};
const remove = (name: string) => client.delete({ resource: resources.configMaps, namespace, name });
const waitForCondition = (what: string, probe: () => boolean) =>
  until(what, async () => probe() || undefined, { timeoutMillis: 90_000, everyMillis: 50 });

beforeAll(async () => {
  server = await startTestApiServer();
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
});
afterAll(() => server?.stop());

beforeEach(async () => {
  listCount = 0;
  failures = [];
  stop = new AbortController();
  informer = createInformer<ConfigMap>({
    client,
    resource: resources.configMaps,
    labelSelector: "informer=yes",
    // This is far shorter than the server's one-minute bookmark interval, so that the test detects a dead connection in
    // time. An idle but healthy watch is also reopened, which must not lose events either.
    silenceMillis: 5_000,
    observer: {
      listed: () => {
        listCount += 1;
      },
      failed: (_, error) => failures.push(String(error)),
    },
  });
  running = informer.run(stop.signal);
  await informer.synced(AbortSignal.timeout(60_000));
});

afterEach(async () => {
  stop.abort();
  await running;
});

describe("an informer on a real API server", () => {
  test("tracks additions, changes and deletions, and drops managedFields", async () => {
    await put("a", { k: "1" });
    await waitForCondition("a", () => informer.get(namespace, "a")?.data?.k === "1");
    expect(informer.get(namespace, "a")).toMatchObject({ apiVersion: "v1", kind: "ConfigMap" });
    expect(informer.get(namespace, "a")?.metadata).not.toHaveProperty("managedFields");
    const changed = await put("a", { k: "2" });
    await waitForCondition("a's change", () => informer.get(namespace, "a")?.data?.k === "2");
    expect(Number(informer.reachedVersion(namespace))).toBeGreaterThanOrEqual(Number(changed.metadata.resourceVersion));
    await remove("a");
    await waitForCondition("a gone", () => informer.get(namespace, "a") === undefined);
    expect(listCount).toBe(1);
  });

  test("includes existing objects, with their kind, in the initial list", async () => {
    await put("before");
    const later = createInformer<ConfigMap>({ client, resource: resources.configMaps, namespaces: [namespace] });
    const abort = new AbortController();
    const run = later.run(abort.signal);
    await later.synced(AbortSignal.timeout(60_000));
    expect(later.get(namespace, "before")).toMatchObject({ apiVersion: "v1", kind: "ConfigMap" });
    abort.abort();
    await run;
    await remove("before");
  });

  test("misses no change across a restart of the API server", async () => {
    await put("b", { k: "1" });
    await server.restartApiServer();
    await put("b", { k: "2" });
    await put("b2");
    await waitForCondition("what changed after the restart", () => {
      return informer.get(namespace, "b")?.data?.k === "2" && informer.get(namespace, "b2") !== undefined;
    });
  });

  test("misses no change across a restart of etcd", async () => {
    await put("c", { k: "1" });
    await server.restartEtcd();
    await put("c", { k: "2" });
    await waitForCondition("what changed after the restart", () => informer.get(namespace, "c")?.data?.k === "2");
  });

  test("detects an unresponsive API server by timeout, and resumes the watch without listing again", async () => {
    await put("d", { k: "1" });
    await waitForCondition("d", () => informer.get(namespace, "d") !== undefined);
    server.pauseApiServer();
    const before = failures.length;
    await waitForCondition("the silence", () => failures.length > before);
    server.resumeApiServer();
    await put("d", { k: "2" });
    await waitForCondition("what changed after the silence", () => informer.get(namespace, "d")?.data?.k === "2");
    expect(listCount).toBe(1);
  });
});

describe("an informer whose resourceVersion has expired", () => {
  test("lists again and detects what was deleted in the meantime", async () => {
    await put("gone");
    await put("stays", { k: "1" });
    await waitForCondition(
      "both",
      () => informer.get(namespace, "gone") !== undefined && informer.get(namespace, "stays") !== undefined,
    );
    // While the informer's API server is down, another client changes objects through a second API server.
    await server.stopApiServer("SIGKILL");
    const second = await server.startSecondApiServer();
    const other = createKubeClient({ config: loadKubeConfig(second.kubeconfig), userAgent: "test" });
    await other.delete({ resource: resources.configMaps, namespace, name: "gone" });
    const ref = { resource: resources.configMaps, namespace, name: "stays" };
    await other.jsonPatch(ref, [{ op: "replace", path: "/data/k", value: "2" }], write);
    await second.stop();
    await server.startApiServer();
    await waitForCondition("the deletion", () => informer.get(namespace, "gone") === undefined);
    await waitForCondition("the change", () => informer.get(namespace, "stays")?.data?.k === "2");
    expect(listCount).toBe(2);
    expect(failures.some((failure) => /Expired|Gone|too old/.test(failure))).toBe(true);
  });
});
