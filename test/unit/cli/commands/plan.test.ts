import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import {
  annotation,
  finalizer,
  label,
  managedBy,
} from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { configMap } from "../../../../src/jetcluster/core/desired/config-map.ts";
import { desiredHashes } from "../../../../src/jetcluster/core/desired/hashes-and-config-changes.ts";
import { statefulSet } from "../../../../src/jetcluster/core/desired/stateful-set.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { writeLedger } from "../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { engineCapabilities } from "../../../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { formedLedger } from "../../jetcluster/core/observation-fixture.ts";
import { cluster, condition } from "../cluster-fixture.ts";
import { type ApiServer, apiServer, sendError } from "../fake-api-server.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
});
afterEach(() => api.stop());

const images = { platform: "hazelcast", platformEnterprise: "hazelcast", jet: "hazelcast", jetEnterprise: "hazelcast" };
const operator = {
  operator: { namespace: "", podLabels: {} },
  metricsClients: [],
  images,
  archiveImage: undefined,
  archiveImagePullPolicy: "IfNotPresent" as const,
};

/** Stores the cluster `orders` in steady state, with the objects that the operator creates for it. */
function storeRunningCluster(spec: object = {}, ledgerFields: Partial<Ledger> = {}): JetCluster {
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
  const ledger = formedLedger(3, { uid: orders.metadata.uid, ...ledgerFields });
  const made = statefulSet(context, { replicas: 3, ledger: writeLedger(ledger) });
  const ref = { name: "orders", namespace: "shop", resourceVersion: "1", labels: { [label.cluster]: "orders" } };
  const files = configMap(context);
  const uid = "uid-of-statefulset";
  const { templateHash } = desiredHashes(operator, orders, engine, undefined);
  const pods = [0, 1, 2].map((ordinal) => ({
    metadata: {
      ...ref,
      name: `orders-${ordinal}`,
      uid: `pod-${ordinal}`,
      creationTimestamp: "2026-01-01T11:00:00Z",
      annotations: { "jet-operator.io/template-hash": templateHash },
      ownerReferences: [{ uid, controller: true }],
    },
    status: {
      phase: "Running",
      podIP: `10.0.0.${ordinal}`,
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: [{ name: "engine", ready: true, state: { running: { startedAt: "2026-01-01T11:00:00Z" } } }],
    },
  }));
  Object.assign(api.objects, {
    jetclusters: [orders],
    configmaps: [{ ...files, metadata: { ...files.metadata, ...ref, name: "orders-config" } }],
    pods,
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

async function planSteps(spec: object): Promise<unknown> {
  const { code, printed } = await plan(manifest(spec), "-o", "json");
  const { ends, steps } = JSON.parse(printed) as { ends: string; steps: { reason: string; members: string[] }[] };
  return { code, ends, steps: steps.map(({ reason, members }) => [reason, ...members].join(" ")) };
}

const writes = () => api.requests.filter((line) => !line.startsWith("GET ") && !line.includes("dryRun=All"));

describe("plan", () => {
  test("says that new settings restart nothing, and that they expire entries", async () => {
    storeRunningCluster();
    const config = { hazelcast: { map: { sessions: { "time-to-live-seconds": 60 } } } };
    expect(await planSteps({ replicas: 3, config })).toEqual({ code: 0, ends: "Done", steps: ["SettingsChanged"] });
    expect((await plan(manifest({ replicas: 3, config }))).printed).toMatch(
      /no\s+member.*map sessions: .*expire\s+60/s,
    );
    const jvm = { heapPercent: 50 };
    expect(await planSteps({ replicas: 3, config, jvm })).toMatchObject({
      steps: expect.arrayContaining(["RolledOut"]),
    });
  });

  test("lists the operator's steps and writes nothing", async () => {
    storeRunningCluster();
    expect(await planSteps({ replicas: 5 })).toEqual({
      code: 0,
      ends: "Done",
      steps: ["ScalingUp orders-3 orders-4", "ScaledUp"],
    });
    expect(await planSteps({ replicas: 3, env: [{ name: "A", value: "b" }] })).toMatchObject({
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

  test("resumes jobs that the operator suspended", async () => {
    const jobs = [{ id: "0000-0001", refresh: false }];
    const at = "2026-01-01T11:00:00Z";
    const changing = { since: at, at, to: 3, replicas: 3, suspended: jobs };
    const { status } = storeRunningCluster({}, { changing });
    const suspended = { id: "0000-0001", name: "count", status: "SUSPENDED", suspendedBy: "Request" };
    Object.assign(status ?? {}, { jobs: [suspended] });
    expect(await planSteps({ replicas: 3 })).toMatchObject({ steps: ["ResumeJob", "RolledOut"] });
  });

  test("refuses to scale while a job without a guarantee has state", async () => {
    const { status } = storeRunningCluster();
    Object.assign(status ?? {}, { jobs: [{ id: "0000-0001", status: "RUNNING", losesStateOnRestart: true }] });
    expect(await planSteps({ replicas: 5 })).toMatchObject({ code: 3, steps: [] });
  });

  test("has no steps if nothing changes", async () => {
    storeRunningCluster();
    expect(await planSteps({ replicas: 3 })).toEqual({ code: 0, ends: "Done", steps: [] });
  });

  test.each([
    [3, 3],
    [1, 0],
  ])("beside a blocker, an edit from %i to 3 members exits with %i", async (replicas, code) => {
    const blocker = {
      check: "NotEnoughMemory",
      observed: "a",
      needed: "b",
      remedy: "c",
      since: "2026-01-01T11:00:00Z",
    };
    storeRunningCluster({ replicas }).status!.blockedBy = [blocker];
    expect(await planSteps({ replicas: 3 })).toEqual({ code, ends: "Done", steps: [] });
  });

  test.each([
    ["BackedUp", "False", 0],
    ["JobsHealthy", "False", 0],
    ["ExternalAccessReady", "False", 0],
    ["StateLost", "Unknown", 0],
    ["StateLost", "True", 3],
  ] as const)("with %s=%s, an edit has the exit code %i", async (type, status, code) => {
    storeRunningCluster().status!.conditions = [condition(type, status, "Problem", "")];
    expect(await planSteps({ replicas: 3 })).toMatchObject({ code: 3 });
    expect(await planSteps({ replicas: 4 })).toMatchObject({ code });
  });

  test("prints the steps to another StorageClass, for the same Kubernetes context", async () => {
    storeRunningCluster().status!.conditions = [condition("StateLost", "False", "StateKept", "")];
    const losslessRestart = { archive: { storage: { storageClassName: "fast" } } };
    const { printed } = await plan(manifest({ replicas: 3, losslessRestart }), "--context=test");
    expect(printed).toContain("kubectl --context=test delete pvc orders-archive -n shop");
  });

  test("removes fields that the previous manifest set, and keeps fields that others set", async () => {
    const orders = storeRunningCluster({ suspend: true });
    const before = { "kubectl.kubernetes.io/last-applied-configuration": manifest({ replicas: 3, suspend: true }) };
    orders.metadata.annotations = before;
    expect(await planSteps({ replicas: 3 })).toMatchObject({ steps: [] });
    orders.metadata.annotations = {};
    expect(await planSteps({ replicas: 3 })).toMatchObject({ steps: expect.arrayContaining(["BackupStarted"]) });
  });

  test("keeps the annotations that others set, although kubectl has recorded an empty set of them", async () => {
    storeRunningCluster().metadata.annotations = {
      "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ metadata: { annotations: {} } }),
      "jet-operator.io/paused": "true",
    };
    expect(await planSteps({ replicas: 5 })).toMatchObject({ code: 3, steps: [] });
  });

  test("fails and names the annotation if the last applied manifest is unreadable", async () => {
    storeRunningCluster().metadata.annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{" };
    const { code, errors } = await plan(manifest({ replicas: 3 }));
    expect({ code, errors }).toEqual({
      code: 1,
      errors: expect.stringContaining("last-applied-configuration"),
    });
  });

  test("exits with 3 and prints the remedy if the operator would refuse the edit", async () => {
    storeRunningCluster({ losslessRestart: { mode: "Disabled" } });
    const { code, printed } = await plan(
      manifest({ replicas: 3, suspend: true, losslessRestart: { mode: "Disabled" } }),
    );
    expect(code).toBe(3);
    expect(printed).toMatch(/shop\/orders: NotLossless\n/);
    // If the user set the annotation before applying the edit, it would accept the loss from a different edit.
    expect(printed).not.toContain(annotation.accept);
    expect(printed).toContain("kubectl jet accept orders lose-data -n shop");
  });

  test("shows the creation of a cluster that does not exist", async () => {
    const { code, printed } = await plan(manifest({ replicas: 3 }), "-o", "json");
    expect({ code, ...JSON.parse(printed) }).toMatchObject({ code: 0, exists: false, ends: "Done", name: "orders" });
  });

  test("omits the UID, which is not known yet, when a new cluster finds the PVCs of a predecessor", async () => {
    const stamp = { uid: "before", clusterName: "orders", mode: "HotRestart", version: "5.5.0", epoch: 9 };
    const pvc = (ordinal: number) => ({
      metadata: {
        name: `data-orders-${ordinal}`,
        namespace: "shop",
        uid: `${ordinal}`,
        resourceVersion: "1",
        labels: { [label.managedBy]: managedBy },
        annotations: { [annotation.stamp]: JSON.stringify({ v: 1, ...stamp, quorumBase: 3, formedSize: 3 }) },
      },
      status: { phase: "Bound" },
    });
    api.objects["persistentvolumeclaims"] = [pvc(0), pvc(1), pvc(2)];
    const losslessRestart = { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } };
    const { code, printed } = await plan(
      manifest({ replicas: 3, licenseKeySecretRef: { name: "a", key: "b" }, losslessRestart }),
    );
    expect(code).toBe(3);
    expect(printed).toContain("kubectl jet accept orders lose-data -n shop");
    expect(printed).not.toContain(annotation.accept);
  });

  test("refuses a new cluster whose name is taken by a foreign Service", async () => {
    api.objects["services"] = [{ metadata: { name: "orders", namespace: "shop", resourceVersion: "1" } }];
    const { code, printed } = await plan(manifest({ replicas: 3 }));
    expect({ code, printed }).toEqual({ code: 3, printed: expect.stringMatching(/NameTaken\n.*Service\/orders/) });
  });

  test("waits if the cluster's jobs are unknown", async () => {
    const { status } = storeRunningCluster();
    if (status) delete (status as { jobsSummary?: string }).jobsSummary;
    expect(await planSteps({ replicas: 1 })).toMatchObject({ code: 3, ends: "Waits", steps: [] });
  });

  test("exits with 1 for a cluster that is being deleted", async () => {
    storeRunningCluster().metadata.deletionTimestamp = "2026-01-01T12:00:00Z";
    expect(await plan(manifest())).toMatchObject({
      code: 1,
      errors: expect.stringContaining("shop/orders"),
    });
  });

  test("runs the dry run as the field manager that owns the spec", async () => {
    const { metadata } = storeRunningCluster();
    const byFlux = { manager: "kustomize-controller", operation: "Apply", fieldsV1: { "f:spec": {} } };
    Object.assign(metadata, {
      managedFields: [{ manager: "jet-operator", operation: "Apply", subresource: "status" }, byFlux],
    });
    expect(await planSteps({ replicas: 3 })).toMatchObject({ code: 0 });
    const [write] = api.requests.filter((line) => line.includes("dryRun=All"));
    expect(write).toMatch(/^PATCH .*fieldManager=kustomize-controller&force=true/);
  });

  test("exits with 1 and shows the message if the API server rejects the edit", async () => {
    storeRunningCluster();
    api.instead = ({ method }, response) => {
      if (method === "PUT") sendError(response, 422, "Invalid", "spec.replicas: 99 is too many");
      return method === "PUT";
    };
    const { code, errors } = await plan(manifest({ replicas: 99 }));
    expect({ code, errors }).toEqual({ code: 1, errors: expect.stringContaining("99 is too many") });
  });

  test("exits with 1 and names a required kind that the API server lacks", async () => {
    storeRunningCluster();
    api.instead = ({ url = "" }, response) => {
      const isMissing = url.startsWith("/apis/policy/");
      if (isMissing) response.writeHead(404, { "content-type": "text/plain" }).end("404 page not found\n");
      return isMissing;
    };
    expect(await plan(manifest())).toMatchObject({
      code: 1,
      errors: expect.stringMatching(/\bpoddisruptionbudgets\b.*policy\/v1/),
    });
  });

  test("prints job names unchanged, even if they look like commands", async () => {
    const name = "report kubectl usage";
    storeRunningCluster().status!.jobs = [{ id: "a", name, status: "RUNNING", protected: true, quorum: 3 }];
    const { code, printed } = await plan(
      manifest({ replicas: 1, jobs: { quorumRefresh: "Refuse" } }),
      "--context=test",
    );
    expect(code).toBe(3);
    expect(printed).toContain(`${name} (a)`);
  });

  test("reads the manifest from a file", async () => {
    storeRunningCluster();
    const file = join(api.directory, "orders.yaml");
    writeFileSync(file, manifest({ replicas: 3 }));
    expect((await api.plugin("plan", `--filename=${file}`)).code).toBe(0);
  });
});

describe("exits with 2 and describes valid input", () => {
  test("for a manifest that is not a JetCluster", async () => {
    expect(await plan("kind: Deployment")).toMatchObject({
      code: 2,
      errors: expect.stringContaining("JetCluster"),
    });
    expect(api.requests).toEqual([]);
  });

  test("for a namespace that differs from -n", async () => {
    const input = manifest({}, { metadata: { name: "orders", namespace: "shop" } });
    expect(await plan(input, "-n", "store")).toMatchObject({ code: 2, errors: expect.stringContaining('"store"') });
  });

  test("for an omitted or missing file", async () => {
    expect(await api.plugin("plan")).toMatchObject({ code: 2, errors: expect.stringContaining("-f FILE") });
    expect(await api.plugin("plan", "-f", join(api.directory, "none"))).toMatchObject({ code: 2 });
  });
});
