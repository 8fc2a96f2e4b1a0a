import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, finalizer, label, managedBy } from "../../../src/api/jetcluster/names.ts";
import { desiredHashes } from "../../../src/jetcluster/core/desired/desired-hashes.ts";
import { statefulSet } from "../../../src/jetcluster/core/desired/stateful-set.ts";
import { type Ledger, writeLedger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import { engineCapabilities } from "../../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { recorded } from "../core/first-release.ts";
import { formed } from "../core/observation-fixture.ts";
import { type ApiServer, apiServer, refuse } from "./api-server.ts";
import { cluster } from "./clusters.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
});
afterEach(() => api.stop());

const images = { platform: "hazelcast", platformEnterprise: "hazelcast", jet: "hazelcast", jetEnterprise: "hazelcast" };
const operator = {
  ...{ operator: { namespace: "", podLabels: {} }, metricsClients: [], images },
  ...{ archiveImage: undefined, archiveImagePullPolicy: "IfNotPresent" as const },
};

/** The cluster `orders` at rest, as its operator has made it. */
function running(spec: object = {}, noted: Partial<Ledger> = {}): JetCluster {
  const orders = cluster("orders", {}, spec);
  orders.metadata.finalizers = [finalizer];
  for (const member of orders.status?.members ?? []) member.uuid = `uuid-${member.pod.slice(-1)}`;
  const engine = engineCapabilities("5.7.0", "OpenSource");
  const context = {
    ...operator,
    cluster: orders,
    engine,
    clientAccess: "open",
    worksOnArchive: false,
    disruptionsAllowed: 0,
  } as const;
  const ledger = formed(3, { uid: orders.metadata.uid, ...noted });
  const made = statefulSet(context, { replicas: 3, ledger: writeLedger(ledger) });
  const ref = { name: "orders", namespace: "shop", resourceVersion: "1", labels: { [label.cluster]: "orders" } };
  const uid = "uid-of-statefulset";
  const { templateHash } = desiredHashes(operator, orders, engine, undefined);
  const pods = [0, 1, 2].map((ordinal) => ({
    metadata: {
      ...ref,
      ...{ name: `orders-${ordinal}`, uid: `pod-${ordinal}`, creationTimestamp: "2026-01-01T11:00:00Z" },
      annotations: { "jet-operator.io/template-hash": templateHash },
      ownerReferences: [{ uid, controller: true }],
    },
    status: {
      ...{ phase: "Running", podIP: `10.0.0.${ordinal}`, conditions: [{ type: "Ready", status: "True" }] },
      containerStatuses: [{ name: "engine", ready: true, state: { running: { startedAt: "2026-01-01T11:00:00Z" } } }],
    },
  }));
  Object.assign(api.objects, {
    ...{ jetclusters: [orders], pods },
    statefulsets: [{ ...made, metadata: { ...made.metadata, ...ref, uid } }],
    persistentvolumeclaims: [
      { metadata: { ...ref, name: "orders-archive", labels: { [label.managedBy]: managedBy } } },
    ],
  });
  return orders;
}

const manifest = (spec: object = {}, more: object = {}) =>
  JSON.stringify({
    apiVersion: "jet-operator.io/v1beta1",
    kind: "JetCluster",
    metadata: { name: "orders" },
    spec,
    ...more,
  });

function plan(input: string, ...more: readonly string[]) {
  api.input = input;
  return api.plugin("plan", "-f", "-", ...more);
}

async function stepsOf(spec: object): Promise<unknown> {
  const { code, printed } = await plan(manifest(spec), "-o", "json");
  const { ends, steps } = JSON.parse(printed) as { ends: string; steps: { reason: string; members: string[] }[] };
  return { code, ends, steps: steps.map(({ reason, members }) => [reason, ...members].join(" ")) };
}

const writes = () => api.requests.filter((line) => !line.startsWith("GET ") && !line.includes("dryRun=All"));

describe("an edit", () => {
  test("is told in the operator's steps, and nothing is written", async () => {
    running();
    expect(await stepsOf({ replicas: 5 })).toEqual({
      ...{ code: 0, ends: "Done", steps: ["ScalingUp orders-3 orders-4", "ScaledUp"] },
    });
    expect(await stepsOf({ replicas: 3, env: [{ name: "A", value: "b" }] })).toMatchObject({
      steps: [
        "WriteTemplate",
        "MemberReplaced orders-2",
        "MemberReplaced orders-1",
        "MemberReplaced orders-0",
        "RolledOut",
      ],
    });
    expect(writes()).toEqual([]);
  });

  test.each([{ suspendedBy: "Request" }, {}])(
    "resumes jobs that the operator has suspended, also where an earlier release says so in words only: %j",
    async (by) => {
      const sizes = { from: 3, to: 3, replicas: 3 };
      const jobs = [{ id: "0000-0001", refresh: false }];
      const at = { step: "ResumingJobs", startedAt: "2026-01-01T11:00:00Z" } as const;
      const { changing } = recorded(formed(3), { kind: "Roll", ...sizes, ...at, jobs });
      const { status } = running({}, { changing });
      const suspended = { id: "0000-0001", name: "count", status: "SUSPENDED", reason: "suspended on request", ...by };
      Object.assign(status ?? {}, { jobs: [suspended] });
      expect(await stepsOf({ replicas: 3 })).toMatchObject({ steps: ["ResumeJob", "RolledOut"] });
    },
  );

  test("of nothing needs nothing", async () => {
    running();
    expect(await stepsOf({ replicas: 3 })).toEqual({ code: 0, ends: "Done", steps: [] });
  });

  test("takes away what the manifest had before, and leaves what others have set", async () => {
    const orders = running({ suspend: true });
    const before = { "kubectl.kubernetes.io/last-applied-configuration": manifest({ replicas: 3, suspend: true }) };
    orders.metadata.annotations = before;
    expect(await stepsOf({ replicas: 3 })).toMatchObject({ steps: [] });
    orders.metadata.annotations = {};
    expect(await stepsOf({ replicas: 3 })).toMatchObject({ steps: expect.arrayContaining(["BackupStarted"]) });
  });

  test("of a cluster whose last manifest cannot be read is refused with the annotation that has it", async () => {
    running().metadata.annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{" };
    const { code, complained } = await plan(manifest({ replicas: 3 }));
    expect({ code, complained }).toEqual({
      code: 1,
      complained: expect.stringContaining("last-applied-configuration"),
    });
  });

  test("that is refused ends with 3 and the command that helps", async () => {
    running({ losslessRestart: { mode: "Disabled" } });
    const { code, printed } = await plan(
      manifest({ replicas: 3, suspend: true, losslessRestart: { mode: "Disabled" } }),
    );
    expect(code).toBe(3);
    expect(printed).toMatch(/shop\/orders: NotLossless\n/);
    // Given before the edit is applied, it would accept what another edit loses.
    expect(printed).not.toContain(annotation.accept);
    expect(printed).toContain("kubectl jet accept orders lose-data -n shop");
  });

  test("of a cluster that does not exist would create it", async () => {
    const { code, printed } = await plan(manifest({ replicas: 3 }), "-o", "json");
    expect({ code, ...JSON.parse(printed) }).toMatchObject({ code: 0, exists: false, ends: "Done", name: "orders" });
  });

  test("that creates one beside what a predecessor has left names no uid, which is not known yet", async () => {
    const stamp = { uid: "before", clusterName: "orders", mode: "HotRestart", version: "5.5.0", epoch: 9 };
    const claim = (ordinal: number) => ({
      metadata: {
        ...{ name: `data-orders-${ordinal}`, namespace: "shop", uid: `${ordinal}`, resourceVersion: "1" },
        labels: { [label.managedBy]: managedBy },
        annotations: { [annotation.stamp]: JSON.stringify({ v: 1, ...stamp, quorumBase: 3, formedSize: 3 }) },
      },
      status: { phase: "Bound" },
    });
    api.objects["persistentvolumeclaims"] = [claim(0), claim(1), claim(2)];
    const losslessRestart = { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } };
    const { code, printed } = await plan(
      manifest({ replicas: 3, licenseKeySecretRef: { name: "a", key: "b" }, losslessRestart }),
    );
    expect(code).toBe(3);
    expect(printed).toContain("kubectl jet accept orders lose-data -n shop");
    expect(printed).not.toContain(annotation.accept);
  });

  test("that creates one where somebody else has a Service of its name is refused", async () => {
    api.objects["services"] = [{ metadata: { name: "orders", namespace: "shop", resourceVersion: "1" } }];
    const { code, printed } = await plan(manifest({ replicas: 3 }));
    expect({ code, printed }).toEqual({ code: 3, printed: expect.stringMatching(/NameTaken\n.*Service\/orders/) });
  });

  test("of a cluster whose jobs are not known waits for them", async () => {
    const { status } = running();
    if (status) delete (status as { jobsSummary?: string }).jobsSummary;
    expect(await stepsOf({ replicas: 1 })).toMatchObject({ code: 3, ends: "Waits", steps: [] });
  });

  test("of a cluster that is being deleted ends with 1", async () => {
    running().metadata.deletionTimestamp = "2026-01-01T12:00:00Z";
    expect(await plan(manifest())).toMatchObject({
      code: 1,
      complained: expect.stringContaining("shop/orders"),
    });
  });

  test("is applied as the manager of its fields does it", async () => {
    const { metadata } = running();
    const byFlux = { manager: "kustomize-controller", operation: "Apply", fieldsV1: { "f:spec": {} } };
    Object.assign(metadata, {
      managedFields: [{ manager: "jet-operator", operation: "Apply", subresource: "status" }, byFlux],
    });
    expect(await stepsOf({ replicas: 3 })).toMatchObject({ code: 0 });
    const [write] = api.requests.filter((line) => line.includes("dryRun=All"));
    expect(write).toMatch(/^PATCH .*fieldManager=kustomize-controller&force=true/);
  });

  test("that the API server refuses ends with 1 and its words", async () => {
    running();
    api.instead = ({ method }, response) => {
      if (method === "PUT") refuse(response, 422, "Invalid", "spec.replicas: 99 is too many");
      return method === "PUT";
    };
    const { code, complained } = await plan(manifest({ replicas: 99 }));
    expect({ code, complained }).toEqual({ code: 1, complained: expect.stringContaining("99 is too many") });
  });

  test("on an API server without a kind that the operator needs ends with 1 and the kind that is missing", async () => {
    running();
    api.instead = ({ url = "" }, response) => {
      const isMissing = url.startsWith("/apis/policy/");
      if (isMissing) response.writeHead(404, { "content-type": "text/plain" }).end("404 page not found\n");
      return isMissing;
    };
    expect(await plan(manifest())).toMatchObject({
      code: 1,
      complained: expect.stringMatching(/\bpoddisruptionbudgets\b.*policy\/v1/),
    });
  });

  test("is told with names of jobs as they are, whatever they have in them", async () => {
    const name = "report kubectl usage";
    running().status!.jobs = [{ id: "a", name, status: "RUNNING", protected: true, quorum: 3 }];
    const { code, printed } = await plan(manifest({ replicas: 1 }), "--context=test");
    expect(code).toBe(3);
    expect(printed).toContain(`${name} (a)`);
  });

  test("comes from a file, too", async () => {
    running();
    const file = join(api.directory, "orders.yaml");
    writeFileSync(file, manifest({ replicas: 3 }));
    expect((await api.plugin("plan", `--filename=${file}`)).code).toBe(0);
  });
});

describe("bad input ends with 2, and names what is accepted", () => {
  test("what is no manifest of a JetCluster", async () => {
    expect(await plan("kind: Deployment")).toMatchObject({
      code: 2,
      complained: expect.stringContaining("JetCluster"),
    });
    expect(api.requests).toEqual([]);
  });

  test("another namespace than asked for", async () => {
    const input = manifest({}, { metadata: { name: "orders", namespace: "shop" } });
    expect(await plan(input, "-n", "store")).toMatchObject({ code: 2, complained: expect.stringContaining('"store"') });
  });

  test("no file, and one that is not there", async () => {
    expect(await api.plugin("plan")).toMatchObject({ code: 2, complained: expect.stringContaining("-f FILE") });
    expect(await api.plugin("plan", "-f", join(api.directory, "none"))).toMatchObject({ code: 2 });
  });
});
