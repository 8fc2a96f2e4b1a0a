import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { nonDisruptiveChildren } from "../../../src/jetcluster/core/desired/list-child-objects.ts";
import { statefulSet } from "../../../src/jetcluster/core/desired/stateful-set.ts";
import { until } from "../../cluster/run.ts";
import { desiredContext, hotRestart } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;

beforeAll(async () => {
  server = await startTestApiServer({ controllers: ["statefulset-controller", "garbage-collector-controller"] });
});
afterAll(() => server?.stop());

const pvcNames = ["data-orders-0", "data-orders-1", "data-orders-2"];

async function listNames(kind: string, namespace: string): Promise<string[]> {
  const list = await server.kubectl(["get", kind, "-n", namespace, "-o", "name"]);
  return list
    .split("\n")
    .filter(Boolean)
    .map((name) => name.replace(/^.*\//, ""))
    .sort();
}

async function waitForNames(kind: string, namespace: string, expectedNames: readonly string[]): Promise<void> {
  const check = async () =>
    JSON.stringify(await listNames(kind, namespace)) === JSON.stringify(expectedNames) ? true : undefined;
  await until(`${kind} to be ${expectedNames.join(", ") || "gone"}`, check, { timeoutMillis: 90_000 });
}

type Policy = { readonly whenDeleted: string; readonly whenScaled: string };

/**
 * Creates a StatefulSet with three pods. If `policy` is given, it overrides the PVC retention policy that the operator
 * renders.
 */
async function createMembers(namespace: string, policy?: Policy): Promise<void> {
  await server.kubectl(["create", "namespace", namespace]);
  const given = desiredContext({ spec: hotRestart });
  const metadata = { ...given.cluster.metadata, namespace };
  const context = { ...given, cluster: { ...given.cluster, metadata } };
  const body = statefulSet(context, { replicas: 3, ledger: '{"v":1}' });
  if (policy && body.spec) body.spec.persistentVolumeClaimRetentionPolicy = policy;
  const [account] = nonDisruptiveChildren(context, undefined);
  for (const object of [account?.object, body]) {
    // The owner does not exist here, so the garbage collector would delete the child immediately.
    const orphan = { ...object, metadata: { ...object?.metadata, ownerReferences: [] } };
    await server.kubectl(["create", "-f", "-"], JSON.stringify(orphan));
  }
  await waitForNames("pods", namespace, ["orders-0", "orders-1", "orders-2"]);
  await waitForNames("persistentvolumeclaims", namespace, pvcNames);
}

describe("the members' PVCs", () => {
  test("are retained when the user scales the StatefulSet to 0 or deletes it", async () => {
    await createMembers("kept");
    await server.kubectl(["scale", "statefulset/orders", "-n", "kept", "--replicas=0"]);
    await waitForNames("pods", "kept", []);
    expect(await listNames("persistentvolumeclaims", "kept")).toEqual(pvcNames);
    await server.kubectl(["scale", "statefulset/orders", "-n", "kept", "--replicas=3"]);
    await waitForNames("pods", "kept", ["orders-0", "orders-1", "orders-2"]);
    await server.kubectl(["delete", "statefulset/orders", "-n", "kept", "--wait=true"]);
    await waitForNames("pods", "kept", []);
    expect(await listNames("persistentvolumeclaims", "kept")).toEqual(pvcNames);
  });

  test("are deleted if the StatefulSet's own policy is Delete, which shows that the test above can fail", async () => {
    await createMembers("lost", { whenDeleted: "Delete", whenScaled: "Delete" });
    await server.kubectl(["scale", "statefulset/orders", "-n", "lost", "--replicas=0"]);
    await waitForNames("pods", "lost", []);
    const arePvcsDeleted = async () =>
      (await server.kubectl([
        "get",
        "persistentvolumeclaims",
        "-n",
        "lost",
        "-o",
        "jsonpath={.items[*].metadata.deletionTimestamp}",
      ])) !== "" || (await listNames("persistentvolumeclaims", "lost")).length === 0
        ? true
        : undefined;
    await until("claims to be deleted", arePvcsDeleted, { timeoutMillis: 90_000 });
  });
});
