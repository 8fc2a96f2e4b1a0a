import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { type ExecutionContext, execute } from "../../../src/jetcluster/controller/apply/execute.ts";
import { ensurePvcs } from "../../../src/jetcluster/controller/apply/reconcile-pvcs.ts";
import { clusterContext } from "../../../src/jetcluster/core/model/cluster-context.ts";
import type { Observation } from "../../../src/jetcluster/core/model/observation.ts";
import { claimFacts } from "../../../src/jetcluster/core/model/pods/kubernetes-objects-to-facts.ts";
import { deleteSurplusClaim } from "../../../src/jetcluster/core/plan/scaling/delete-surplus-pvcs.ts";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { ConflictError } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { createRejectedWrites } from "../../../src/runtime/rejected-write-backoff.ts";
import { until } from "../../cluster/run.ts";
import { desiredContext, hotRestart } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { formedLedger, now, observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { crdFile } from "../api/jet-cluster-server.ts";
import { waitForJetClusterApi } from "../api/served.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

/**
 * Tests how the operator implements `persistentVolumeClaimRetentionPolicy` together with the real Kubernetes
 * controllers.
 */
let server: TestApiServer;
let client: KubeClient & { close(): Promise<void> };
const { signal } = new AbortController();

beforeAll(async () => {
  const controllers = ["garbage-collector-controller", "persistentvolumeclaim-protection-controller"];
  server = await startTestApiServer({ controllers });
  client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
  await server.kubectl(["create", "-f", crdFile]);
  await waitForJetClusterApi(server.kubectl);
});
afterAll(async () => {
  await client?.close();
  await server?.stop();
});

const listPvcs = (namespace: string) =>
  client.list<V1PersistentVolumeClaim>(resources.persistentVolumeClaims, { namespace }).then(({ items }) => items);
const listPvcNames = async (namespace: string) =>
  (await listPvcs(namespace)).map(({ metadata }) => metadata?.name).sort();

async function waitForPvcNames(namespace: string, expectedNames: readonly string[]): Promise<void> {
  const same = async () =>
    JSON.stringify(await listPvcNames(namespace)) === JSON.stringify(expectedNames) ? true : undefined;
  await until(`the claims ${expectedNames.join(", ") || "to be gone"}`, same, { timeoutMillis: 90_000 });
}

async function createPvc(namespace: string, name: string): Promise<void> {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "10Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace }, spec };
  await server.kubectl(["create", "-f", "-"], JSON.stringify(claim));
}

type Policy = NonNullable<JetClusterSpecInput["persistentVolumeClaimRetentionPolicy"]>;
const allPvcNames = ["data-orders-0", "data-orders-1", "data-orders-2"];

/** Creates a cluster with three PVCs and reconciles them until the operator has nothing more to write. */
async function createCluster(namespace: string, policy: Policy): Promise<JetCluster> {
  await server.kubectl(["create", "namespace", namespace]);
  const spec = { ...hotRestart, replicas: 3, persistentVolumeClaimRetentionPolicy: policy };
  const body = {
    apiVersion: jetClusterKind.apiVersion,
    kind: jetClusterKind.kind,
    metadata: { name: "orders", namespace },
    spec,
  };
  const cluster = JSON.parse(await server.kubectl(["create", "-o", "json", "-f", "-"], JSON.stringify(body)));
  for (const name of allPvcNames) await createPvc(namespace, name);
  const context = { ...desiredContext({ spec: hotRestart }), cluster };
  const writes = createRejectedWrites(() => undefined).begin("children", { now, generation: 1 });
  const reconcilePvcs = async () => ensurePvcs(client, context, await observeSteadyState(cluster, 3), writes, signal);
  // The first reconcile stamps the PVCs, the second adds an owner reference if the policy requires one, and the third
  // writes nothing.
  const writeCounts = [await reconcilePvcs(), await reconcilePvcs(), await reconcilePvcs()].map(
    (written) => written.length,
  );
  expect(writeCounts).toEqual([3, policy.whenDeleted === "Delete" ? 3 : 0, 0]);
  return cluster;
}

/** Returns the operator's observation of a steady-state cluster with `size` members. */
async function observeSteadyState(cluster: JetCluster, size: number): Promise<Observation> {
  const claims = claimFacts(cluster, await listPvcs(cluster.metadata.namespace));
  return { ...observe({ size, ledger: formedLedger(size, { uid: cluster.metadata.uid }) }), cluster, claims };
}

describe("the members' PVCs", () => {
  test("are deleted with the JetCluster if whenDeleted is Delete, and are retained otherwise", async () => {
    await createCluster("kept", { whenDeleted: "Retain" });
    await createCluster("tied", { whenDeleted: "Delete" });
    for (const namespace of ["kept", "tied"]) await server.kubectl(["delete", "jetcluster/orders", "-n", namespace]);
    await waitForPvcNames("tied", []);
    expect(await listPvcNames("kept")).toEqual(allPvcNames);
    expect((await listPvcs("kept")).filter(({ metadata }) => metadata?.deletionTimestamp)).toEqual([]);
  });

  test("lose their owner when whenDeleted changes to Retain, even if another tool has applied it too", async () => {
    const cluster = await createCluster("shared", { whenDeleted: "Delete" });
    const exported = await server.kubectl(["get", "pvc/data-orders-0", "-n", "shared", "-o", "json"]);
    await server.kubectl(["apply", "--server-side", "--field-manager=other", "-f", "-"], exported);
    const policy = { whenDeleted: "Retain", whenScaled: "Retain" } as const;
    const retaining = { ...cluster, spec: { ...cluster.spec, persistentVolumeClaimRetentionPolicy: policy } };
    const context = { ...desiredContext({ spec: hotRestart }), cluster: retaining };
    const writes = createRejectedWrites(() => undefined).begin("children", { now, generation: 2 });
    await ensurePvcs(client, context, await observeSteadyState(retaining, 3), writes, signal);
    expect((await listPvcs("shared")).flatMap(({ metadata }) => metadata?.ownerReferences ?? [])).toEqual([]);
  });

  test("are deleted after a scale-down if whenScaled is Delete, highest ordinal first, except for a new PVC of the same name", async () => {
    const cluster = await createCluster("scaled", { whenScaled: "Delete" });
    const observation = await observeSteadyState(cluster, 1);
    await deleteNext(observation);
    await waitForPvcNames("scaled", allPvcNames.slice(0, 2));
    await createPvc("scaled", "data-orders-2");
    await expect(deleteNext(observation)).rejects.toThrow(ConflictError);
    expect(await listPvcNames("scaled")).toEqual(allPvcNames);
    // The new PVC has no stamp, so its owner is unknown.
    await deleteNext(await observeSteadyState(cluster, 1));
    await waitForPvcNames("scaled", ["data-orders-0", "data-orders-2"]);
    expect(deleteSurplusClaim(clusterContext(await observeSteadyState(cluster, 1)))).toBeUndefined();
  });
});

/** Plans and executes the next PVC deletion from the same observation, however stale it is. */
async function deleteNext(observation: Observation): Promise<void> {
  const step = deleteSurplusClaim(clusterContext(observation));
  if (step?.kind !== "effect") throw new Error("no claim is to be deleted");
  await execute(step.effect, step.preconditions, {
    client,
    observeAgain: () => observation,
    signal,
  } as unknown as ExecutionContext);
}
