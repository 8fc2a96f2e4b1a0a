import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { createChildren } from "../../../../src/jetcluster/controller/apply/apply-child-objects.ts";
import type { Caches } from "../../../../src/jetcluster/controller/informer-caches.ts";
import type { ReconcilerDependencies } from "../../../../src/jetcluster/controller/reconcile-context.ts";
import { createReconciler } from "../../../../src/jetcluster/controller/reconciler.ts";
import type { Observation } from "../../../../src/jetcluster/core/model/observation.ts";
import type { KubeClient, ObjectRef } from "../../../../src/kube/client/client.ts";
import { apiError } from "../../../../src/kube/errors.ts";
import { desiredContext } from "../core/desired/desired-fixture.ts";
import { observe } from "../core/observation-fixture.ts";
import { statesWith } from "./state-fixture.ts";

/**
 * Simulates an API server with an unrelated StatefulSet of the same name. It lacks the operator's label, so no cache
 * contains it.
 */
function createHarness() {
  const at = { strangers: true, ours: false, labels: { team: "a" } as Record<string, string> };
  const log: string[] = [];
  const cached = new Map<string, unknown>();
  const states = statesWith();
  let status: JetClusterStatus | undefined;
  const currentObservation = () =>
    observe({
      spec: { replicas: 3 },
      nameConflicts: states.get("shop/orders").nameConflicts,
      ...(status && { status }),
    });
  const client = {
    async get({ resource, name }: ObjectRef) {
      const controller = { kind: "JetCluster", uid: currentObservation().cluster.metadata.uid, controller: true };
      const metadata = {
        name,
        uid: "s",
        labels: at.labels,
        ...(at.ours && { ownerReferences: [controller] }),
      };
      if (at.strangers && resource.kind === "StatefulSet") return { kind: "StatefulSet", metadata };
      throw apiError("GET", 404, { reason: "NotFound" });
    },
    async apply({ resource, name }: ObjectRef, body: { status: JetClusterStatus }) {
      cached.set(`${resource.plural} ${name}`, body);
      if (resource.kind === "JetCluster") {
        status = body.status;
        log.push(`status ${status.blockedBy?.[0]?.check ?? "fine"}`);
      }
      return body;
    },
    async jsonPatch({ name }: ObjectRef, operations: readonly { path: string; value: unknown }[]) {
      log.push(`patch ${name} ${JSON.stringify(operations.at(-1))}`);
      return {};
    },
    async create() {
      log.push("create");
      if (at.strangers) throw apiError("POST", 409, { reason: "AlreadyExists" });
      return { kind: "StatefulSet", metadata: { name: "orders" } };
    },
  } as unknown as KubeClient;
  const cacheFor = (plural: string) => ({ get: (_: string, name: string) => cached.get(`${plural} ${name}`) });
  const caches = new Proxy({}, { get: (_, resource) => cacheFor(String(resource).toLowerCase()) }) as Caches;
  const { cluster: _, engine: __, ...settings } = desiredContext();
  const dependencies = {
    client,
    settings,
    states,
    children: createChildren(client, caches),
    observer: {
      cluster: () => currentObservation().cluster,
      observe: async () => currentObservation(),
      rereadCaches: (_: unknown, seen: Observation) => seen,
      invalidate: () => {},
    },
    events: { record: () => undefined },
    onObserved: () => undefined,
  } as unknown as ReconcilerDependencies;
  const reconcile = createReconciler(dependencies);
  const passes = async (count: number) => {
    log.length = 0;
    for (let i = 0; i < count; i += 1) await reconcile("shop/orders", new AbortController().signal);
    return [...log];
  };
  return { at, passes };
}

test("reports a name conflict once, keeps that status, and bootstraps the cluster when the name is free", async () => {
  const { at, passes } = createHarness();
  expect(await passes(5)).toEqual(["status fine", "create", "status NameTaken"]);
  expect(await passes(5)).toEqual([]);
  at.strangers = false;
  expect(await passes(3)).toContain("create");
});

test("restores the managed-by label on an owned StatefulSet, so that the cache sees it again", async () => {
  const { at, passes } = createHarness();
  at.ours = true;
  const patches = (await passes(5)).filter((line) => line.startsWith("patch"));
  expect(patches[0]).toBe(
    'patch orders {"op":"add","path":"/metadata/labels","value":{"team":"a","app.kubernetes.io/managed-by":"jet-operator"}}',
  );
  at.labels = { "app.kubernetes.io/managed-by": "jet-operator" };
  expect((await passes(5)).filter((line) => line.startsWith("patch"))).toEqual([]);
});
