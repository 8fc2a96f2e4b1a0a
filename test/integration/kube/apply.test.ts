import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { type FullyOwnedPaths, ownedFieldsDiffer } from "../../../src/kube/client/compare-owned-fields.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { createApplier } from "../../../src/kube/client/server-side-apply.ts";
import { ConflictError, InvalidError } from "../../../src/kube/errors.ts";
import { apiVersionOf, type KubeObject, type Resource, resources } from "../../../src/kube/resource-types.ts";
import { addFinalizerPatch } from "../../../src/runtime/finalizers.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient;
const namespace = "default";

beforeAll(async () => {
  server = await startTestApiServer();
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
});
afterAll(() => server?.stop());

type Child = KubeObject & { spec?: { selector?: Record<string, string> }; data?: Record<string, string> };

const child = (resource: Resource, name: string, rest: object): Child => ({
  apiVersion: apiVersionOf(resource),
  kind: resource.kind,
  metadata: { name, namespace, labels: { app: name } },
  ...rest,
});
const objectRefFor = (resource: Resource, { metadata }: KubeObject) => ({ resource, namespace, name: metadata.name });
const memberPods = { matchLabels: { cluster: "orders" } };

/**
 * Examples of the kinds that the operator writes, chosen for the fields that the API server defaults, normalizes or
 * drops.
 */
const children: readonly [string, Resource, object, FullyOwnedPaths][] = [
  [
    "a Service",
    resources.services,
    {
      spec: {
        type: "ClusterIP",
        selector: { cluster: "orders" },
        ports: [{ name: "member", port: 5701, targetPort: "member", protocol: "TCP" }],
      },
    },
    [["spec", "selector"]],
  ],
  [
    "a headless Service",
    resources.services,
    {
      spec: {
        clusterIP: "None",
        publishNotReadyAddresses: true,
        selector: { cluster: "orders" },
        ports: [
          { name: "member", port: 5701 },
          { name: "metrics", port: 8080, targetPort: 8080 },
        ],
      },
    },
    [["spec", "selector"]],
  ],
  ["a ConfigMap", resources.configMaps, { data: { "hazelcast.yaml": "hazelcast: {}\n", empty: "" } }, [["data"]]],
  ["a ServiceAccount", resources.serviceAccounts, { automountServiceAccountToken: false }, []],
  [
    "a PodDisruptionBudget",
    resources.podDisruptionBudgets,
    { spec: { maxUnavailable: 0, selector: memberPods, unhealthyPodEvictionPolicy: "AlwaysAllow" } },
    [],
  ],
  [
    "a NetworkPolicy",
    resources.networkPolicies,
    {
      spec: {
        podSelector: memberPods,
        policyTypes: ["Ingress"],
        ingress: [
          { from: [{ podSelector: memberPods }, { namespaceSelector: {} }], ports: [{ port: 5701, protocol: "TCP" }] },
          { ports: [{ port: "metrics", protocol: "TCP" }], from: [{ ipBlock: { cidr: "10.0.0.0/8" } }] },
        ],
      },
    },
    [["spec", "ingress"]],
  ],
  [
    "a NetworkPolicy that lets nobody in",
    resources.networkPolicies,
    { spec: { podSelector: {}, ingress: [] } },
    [["spec", "ingress"]],
  ],
  [
    "a claim",
    resources.persistentVolumeClaims,
    { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1024Mi" } } } },
    [],
  ],
];

describe("an applied object after API server defaulting", () => {
  test.each(children)("%s does not differ from the desired object", async (name, resource, rest, whole) => {
    const desired = child(resource, name.replaceAll(" ", "-").toLowerCase(), rest);
    const ref = objectRefFor(resource, desired);
    const written = await client.apply<Child>(ref, desired, { fieldManager: "ours", force: true });
    expect(ownedFieldsDiffer(desired, written, whole)).toBe(false);
    expect(ownedFieldsDiffer(desired, await client.get<Child>(ref), whole)).toBe(false);
  });
});

describe("the applier on a real API server", () => {
  const service = (name: string, selector: Record<string, string>) =>
    child(resources.services, name, { spec: { selector, ports: [{ port: 5701 }] } });
  const whole = [["spec", "selector"]];

  test("removes a key from a selector, and reverts a key that another client adds", async () => {
    const applier = createApplier(client, "ours");
    const closed = service("gate", { cluster: "orders", gate: "closed" });
    const open = service("gate", { cluster: "orders" });
    const ref = objectRefFor(resources.services, open);
    const live = () => client.get<Child>(ref);
    await applier.ensure({ ref, desired: closed, live: undefined, whole });
    expect(await applier.ensure({ ref, desired: closed, live: await live(), whole })).toBeUndefined();
    await applier.ensure({ ref, desired: open, live: await live(), whole });
    expect((await live()).spec?.selector).toEqual({ cluster: "orders" });
    await server.kubectl(["patch", "service", "gate", "--type=merge", "-p", '{"spec":{"selector":{"other":"x"}}}']);
    await applier.ensure({ ref, desired: open, live: await live(), whole });
    expect((await live()).spec?.selector).toEqual({ cluster: "orders" });
    expect(await applier.ensure({ ref, desired: open, live: await live(), whole })).toBeUndefined();
  });

  test.each([
    ["Service", resources.services, { spec: { ports: [{ port: 1 }] } }],
    ["PodDisruptionBudget", resources.podDisruptionBudgets, { spec: { maxUnavailable: 1, selector: memberPods } }],
    ["ConfigMap", resources.configMaps, { data: { whose: "ours" } }],
  ])("creates a %s, and does not overwrite an existing one that it has not observed", async (_, resource, rest) => {
    const applier = createApplier(client, "ours");
    const request = (name: string) => {
      const desired = child(resource, name, rest);
      return { ref: objectRefFor(resource, desired), desired, live: undefined };
    };
    expect(await applier.ensure(request("made"))).toMatchObject({ metadata: { name: "made" } });
    const theirs = { ...child(resource, "theirs", rest), metadata: { name: "theirs", namespace } };
    const ref = objectRefFor(resource, theirs);
    const before = await client.create<Child>(ref, theirs, { fieldManager: "theirs" });
    await expect(applier.ensure(request("theirs"))).rejects.toBeInstanceOf(ConflictError);
    expect(await client.get<Child>(ref)).toEqual(before);
  });

  test("stops writing even though apply cannot remove a key that another client added to a ConfigMap", async () => {
    const applier = createApplier(client, "ours");
    const desired = child(resources.configMaps, "shared", { data: { mine: "1" } });
    const ref = objectRefFor(resources.configMaps, desired);
    await applier.ensure({ ref, desired, live: undefined });
    await server.kubectl(["patch", "configmap", "shared", "--type=merge", "-p", '{"data":{"foreign":"x","mine":"2"}}']);
    const ensure = async () => {
      const live = await client.get<Child>(ref);
      return applier.ensure({ ref, desired, live, whole: [["data"]] });
    };
    expect(await ensure()).toMatchObject({ data: { mine: "1", foreign: "x" } });
    expect(await ensure()).toBeUndefined();
    expect(await ensure()).toBeUndefined();
  });

  test("an apply that changes nothing keeps the object's resourceVersion", async () => {
    const desired = service("same", { cluster: "orders" });
    const apply = () =>
      client.apply<Child>(objectRefFor(resources.services, desired), desired, { fieldManager: "ours", force: true });
    expect((await apply()).metadata.resourceVersion).toBe((await apply()).metadata.resourceVersion);
  });
});

describe("the first finalizer of an object", () => {
  const options = { fieldManager: "test" };

  async function readBeforeChange(name: string, path: string, value: unknown) {
    const ref = { resource: resources.configMaps, namespace, name };
    const stale = await client.create<KubeObject>(ref, child(ref.resource, name, {}), options);
    const current = await client.jsonPatch<KubeObject>(ref, [{ op: "add", path, value }], options);
    const addTo = async (read: KubeObject) =>
      (await client.jsonPatch<KubeObject>(ref, addFinalizerPatch(read, "example.com/own"), options)).metadata
        .finalizers;
    return { stale, current, addTo };
  }

  test("does not erase one that another controller has added since the read", async () => {
    const { stale, current, addTo } = await readBeforeChange("raced", "/metadata/finalizers", ["example.com/other"]);
    await expect(addTo(stale)).rejects.toThrow(InvalidError);
    expect(await addTo(current)).toEqual(["example.com/other", "example.com/own"]);
  });

  test("is added although another field has changed since the read", async () => {
    const { stale, addTo } = await readBeforeChange("edited", "/data", { key: "value" });
    expect(await addTo(stale)).toEqual(["example.com/own"]);
  });
});
