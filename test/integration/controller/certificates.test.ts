/** Issues certificates on a real API server, with the permissions that the chart gives the operator. No member runs. */

import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import type { V1ConfigMap, V1Secret } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { createRootKeySource } from "../../../src/jetcluster/controller/tls/root-key.ts";
import { createTlsSource, type TlsState } from "../../../src/jetcluster/controller/tls/tls-source.ts";
import { createDefaultTlsTrial } from "../../../src/jetcluster/controller/tls/try-default-tls.ts";
import { createExpectations } from "../../../src/kube/cache/expectations.ts";
import { createKubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { apiError } from "../../../src/kube/errors.ts";
import { chart, helm } from "../../cluster/helm.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

const dayMillis = 86_400_000;
const web: JetClusterSpecInput = { tls: { mode: "Required", clients: [{ name: "web" }] } };

let server: TestApiServer;
let client: ReturnType<typeof createKubeClient>;

beforeAll(async () => {
  server = await startTestApiServer();
  for (const namespace of ["jet-operator", "shop"]) await server.kubectl(["create", "namespace", namespace]);
  const values = `--values=${join(chart, "ci/cluster-wide-values.yaml")}`;
  await helm(["install", "jet-operator", chart, "--namespace=jet-operator", "--skip-crds", values], server.kubeconfig);
  const kubeconfig = await server.kubeconfigFor("system:serviceaccount:jet-operator:jet-operator");
  client = createKubeClient({ config: loadKubeConfig(kubeconfig), userAgent: "test" });
});
afterAll(async () => {
  await client?.close();
  await server?.stop();
});

const kubectl = (...args: string[]) => server.kubectl(["-n", "shop", ...args]);

async function find<T>(kind: string, name: string): Promise<T | undefined> {
  const text = await kubectl("get", kind, name, "-o=json", "--ignore-not-found");
  return text ? JSON.parse(text) : undefined;
}

async function certificateIn(secret: string, key = "tls.crt"): Promise<X509Certificate> {
  return new X509Certificate(atob((await find<V1Secret>("secret", secret))?.data?.[key] ?? ""));
}

/** Returns the reconcile of one cluster in a new operator process. A minute passes between two calls. */
function startOperator(name: string, lease = "jet-operator", overrides: Partial<typeof client> = {}) {
  let cached: V1ConfigMap | undefined;
  let elapsed = 0;
  const source = createTlsSource({
    client: { ...client, ...overrides },
    log: { info() {} },
    configMaps: { get: () => cached as never },
    rootKey: createRootKeySource(client, { namespace: "jet-operator", name: lease }),
    credentials: { set() {}, expectMembers() {} },
    readReport: () => Promise.reject(new Error("no member runs")),
    testsNetwork: false,
    elapsed: () => elapsed,
  });
  const { signal } = new AbortController();
  const state: TlsState = {
    key: `shop/${name}`,
    lifetime: signal,
    expectations: { ...createExpectations(() => undefined as never), expect() {} },
  };
  return async (spec = web, days = 0) => {
    elapsed += 60_000;
    cached = await find("configmap", `${name}-tls`);
    const observation = { ...observe({ spec, metadata: { name } }), now: Date.now() + days * dayMillis };
    await source.prepare(state, observation);
    return source.observe(state, observation, signal);
  };
}

const versions = () => kubectl("get", "secrets,configmaps", "-o=jsonpath={.items[*].metadata.resourceVersion}");

test("a cluster without TLS causes no root key", async () => {
  expect(await startOperator("plain")({})).toBeUndefined();
  expect(await server.kubectl(["get", "secrets", "-A", "-o=name"])).not.toContain("-tls");
});

test("a new operator process changes nothing, and replaces a deleted Secret", async () => {
  expect((await startOperator("orders")())?.problem).toBeUndefined();
  const before = await versions();
  const reconcile = startOperator("orders");
  await reconcile();
  expect(await versions()).toBe(before);
  await kubectl("delete", "secret", "orders-member-tls");
  await reconcile();
  const [member, authority] = [
    await certificateIn("orders-member-tls"),
    await certificateIn("orders-client-web-tls", "ca.crt"),
  ];
  expect(member.verify(authority.publicKey)).toBe(true);
  expect(member.subjectAltName).toBe("URI:jet://shop/orders/member, DNS:orders.shop.svc");
});

test("certificates are valid again after two years without an operator, and after the loss of the ConfigMap", async () => {
  await startOperator("old")(web, -730);
  const authority = await certificateIn("old-helper-tls", "ca.crt");
  const reconcile = startOperator("old");
  await reconcile();
  expect((await certificateIn("old-helper-tls")).validToDate.getTime()).toBeGreaterThan(Date.now() + 364 * dayMillis);
  await kubectl("delete", "configmap", "old-tls");
  expect((await startOperator("old")())?.record?.stage).toBe("Required");
  expect((await certificateIn("old-helper-tls")).verify(authority.publicKey)).toBe(true);
});

test("without members, a lost root key is replaced together with the CA", async () => {
  const [first] = (await startOperator("rekeyed")())?.record?.authorities ?? [];
  await server.kubectl(["delete", "secret", "-n", "jet-operator", "jet-operator-root-tls"]);
  const reconcile = startOperator("rekeyed");
  await reconcile();
  const authorities = (await reconcile())?.record?.authorities ?? [];
  expect(authorities).toHaveLength(1);
  expect(authorities).not.toContain(first);
  expect((await certificateIn("rekeyed-member-tls")).verify(new X509Certificate(authorities[0]!).publicKey)).toBe(true);
});

test("a user's Secret with a client's name is reported and kept, and holds up no other", async () => {
  await kubectl("create", "secret", "generic", "taken-client-web-tls", "--from-literal=password=p");
  const reconcile = startOperator("taken");
  const facts = await reconcile();
  expect(facts?.problem).toContain("taken-client-web-tls");
  expect(Object.keys(facts?.record?.secrets ?? {})).toEqual(["taken-member-tls", "taken-helper-tls"]);
  expect(await reconcile({ tls: { mode: "Disabled" } })).toBeUndefined();
  expect((await kubectl("get", "secrets", "-o=name")).match(/taken-.*/g)).toEqual(["taken-client-web-tls"]);
  expect((await find<V1Secret>("secret", "taken-client-web-tls"))?.data).toEqual({ password: btoa("p") });
});

test("a user's ConfigMap with the record's name is reported, and the Secrets are issued only once", async () => {
  await kubectl("create", "configmap", "foreign-tls", "--from-literal=own=data");
  const reconcile = startOperator("foreign");
  expect((await reconcile())?.problem).toContain("belongs to something else");
  const before = await versions();
  await reconcile();
  expect(await versions()).toBe(before);
  const { serialNumber } = await certificateIn("foreign-member-tls");
  await kubectl("delete", "configmap", "foreign-tls");
  expect(Object.keys((await reconcile())?.record?.secrets ?? {})).toHaveLength(3);
  expect((await certificateIn("foreign-member-tls")).serialNumber).toBe(serialNumber);
});

test("an outage of Secrets is reported, and the record and its certificates stay in use", async () => {
  const { record } = (await startOperator("outage")()) ?? {};
  const replace = () => Promise.reject(apiError("PUT secrets", 500, { message: "the key service is down" }));
  const facts = await startOperator("outage", "jet-operator", { replace })();
  expect(facts).toMatchObject({ record, hasAuthority: true, problem: expect.stringContaining("key service") });
});

test("a root key that the operator may not read is reported", async () => {
  const facts = await startOperator("forbidden", "other")();
  expect(facts).toMatchObject({
    hasAuthority: false,
    record: undefined,
    problem: expect.stringContaining("other-root-tls"),
  });
});

async function tryDefault(name: string, lease = "jet-operator", overrides: Partial<typeof client> = {}) {
  const manifest = {
    apiVersion: "jet-operator.io/v1beta1",
    kind: "JetCluster",
    metadata: { name },
    spec: { replicas: 1 },
  };
  await server.kubectl(["apply", "-n", "shop", "-f", "-"], JSON.stringify(manifest));
  const rootKey = createRootKeySource(client, { namespace: "jet-operator", name: lease });
  const cluster = JSON.parse(await kubectl("get", "jetcluster", name, "-o=json"));
  return createDefaultTlsTrial({ ...client, ...overrides }, rootKey)(cluster, new AbortController().signal);
}

test("the trial of the default writes nothing, and gives TLS up only if Kubernetes refuses it for certain", async () => {
  await server.kubectl(["apply", "--server-side", "--force-conflicts", "-f", join(chart, "crds")]);
  await server.kubectl(["wait", "--for=condition=Established", "crd/jetclusters.jet-operator.io"]);
  const before = await versions();
  expect(await tryDefault("fresh")).toBeUndefined();
  expect(await versions()).toBe(before);
  const replace = () => Promise.reject(apiError("PUT secrets", 503, {}));
  expect(await tryDefault("fresh", "jet-operator", { replace })).toBeUndefined();
  expect(await tryDefault("fresh", "other")).toContain("other-root-tls");
  await kubectl("create", "secret", "generic", "secret-member-tls");
  expect(await tryDefault("secret")).toContain("secret-member-tls");
  await kubectl("create", "configmap", "config-tls");
  expect(await tryDefault("config")).toContain("config-tls");
  const path = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/tls";
  await server.kubectl([
    "patch",
    "crd/jetclusters.jet-operator.io",
    "--type=json",
    `-p=[{"op":"remove","path":"${path}"}]`,
  ]);
  await expect.poll(() => tryDefault("fresh"), { timeout: 30_000 }).toContain("CustomResourceDefinition");
});
