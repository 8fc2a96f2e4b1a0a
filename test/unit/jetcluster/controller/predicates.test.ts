import { expect, test } from "vitest";
import { classifyEvent, type Urgency } from "../../../../src/jetcluster/controller/predicates.ts";
import type { StoreChange } from "../../../../src/kube/cache/store.ts";
import type { KubeObject } from "../../../../src/kube/resource-types.ts";
import { emptyStates } from "./state-fixture.ts";

const metadata = { name: "orders", namespace: "shop", uid: "u", generation: 1 };
const object = (kind: string, status?: object, more: object = {}) =>
  ({ kind, metadata: { ...metadata, resourceVersion: JSON.stringify([status, more]), ...more }, status }) as KubeObject;
const change = (previous: KubeObject | undefined, next: KubeObject | undefined) =>
  ({ previous, object: next, initial: false }) as StoreChange<KubeObject>;

const pending = { phase: "Pending" };
const containers = (state: object) => ({ ...pending, containerStatuses: [{ state }] });
const statefulSet = object("StatefulSet", { replicas: 1 });
const budget = (observedGeneration: number, currentHealthy: number) =>
  object("PodDisruptionBudget", { observedGeneration, currentHealthy });

test.each<[string, KubeObject | undefined, KubeObject | undefined, Urgency]>([
  ["a new JetCluster", undefined, object("JetCluster"), "Next"],
  ["a status that another client wrote", object("JetCluster"), object("JetCluster", { replicas: 1 }), "Now"],
  ["a StatefulSet's status", statefulSet, object("StatefulSet", { replicas: 2 }), "Never"],
  ["its spec", statefulSet, object("StatefulSet", { replicas: 1 }, { generation: 2 }), "Now"],
  ["its ledger", statefulSet, object("StatefulSet", { replicas: 1 }, { annotations: { ledger: "{}" } }), "Now"],
  ["its deletion", statefulSet, object("StatefulSet", { replicas: 1 }, { deletionTimestamp: "now" }), "Now"],
  ["another object with the same name", statefulSet, object("StatefulSet", { replicas: 1 }, { uid: "other" }), "Now"],
  ["a budget's count of pods", budget(1, 2), budget(1, 3), "Never"],
  ["an exhausted disruption budget", budget(0, 3), budget(1, 3), "Now"],
  ["a Job's status", object("Job", {}), object("Job", { failed: 1 }), "Now"],
  ["a new pod", undefined, object("Pod", pending), "Soon"],
  ["a pod that is set up", object("Pod", pending), object("Pod", containers({ waiting: {} })), "Soon"],
  [
    "a member that runs beside a sidecar that does not",
    object("Pod", pending),
    object("Pod", containers({ running: {} })),
    "Now",
  ],
  [
    "a member that terminates",
    object("Pod", containers({ running: {} })),
    object("Pod", containers({ waiting: {} })),
    "Now",
  ],
  ["a pod that runs", object("Pod", pending), object("Pod", { phase: "Running" }), "Now"],
  ["a deleted pod", object("Pod", pending), undefined, "Now"],
])("%s", (_, previous, next, urgency) => {
  expect(classifyEvent(change(previous, next), emptyStates())).toBe(urgency);
});

test("ignores the watch event for the operator's own status write once, and only if nothing else changed", () => {
  const status = { replicas: 3 };
  const classifyTwice = (next: KubeObject, states = emptyStates()) => {
    states.get("shop/orders").statusCache.expect(status);
    return [1, 2].map(() => classifyEvent(change(object("JetCluster"), next), states));
  };
  expect(classifyTwice(object("JetCluster", status))).toEqual(["Never", "Now"]);
  expect(classifyTwice(object("JetCluster", { replicas: 5 }))).toEqual(["Now", "Now"]);
  expect(classifyTwice(object("JetCluster", status, { generation: 2 }))).toEqual(["Now", "Now"]);
});
