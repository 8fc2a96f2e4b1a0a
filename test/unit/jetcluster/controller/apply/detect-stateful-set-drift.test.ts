import type { V1StatefulSet } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { annotation } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import {
  desiredStatefulSet,
  detectStatefulSetDrift,
} from "../../../../../src/jetcluster/controller/apply/detect-stateful-set-drift.ts";
import {
  newDriftCache,
  revertManualChanges,
} from "../../../../../src/jetcluster/controller/apply/revert-stateful-set-drift.ts";
import type { Caches } from "../../../../../src/jetcluster/controller/informer-caches.ts";
import { statefulSet } from "../../../../../src/jetcluster/core/desired/stateful-set.ts";
import type { JsonPatchOperation, KubeClient } from "../../../../../src/kube/client/client.ts";
import { applyJsonPatch } from "../../../../sim/model/json-patch.ts";
import { desiredContext } from "../../core/desired/desired-fixture.ts";

const context = desiredContext();

/** Returns the StatefulSet as the operator created it, with a manual change applied. */
function edited(change: (live: V1StatefulSet) => unknown, of = context): V1StatefulSet {
  const live = structuredClone(statefulSet(of, { replicas: 5, ledger: '{"v":1}' }));
  live.metadata = { ...live.metadata, uid: "uid-1" };
  change(live);
  return live;
}

const container = (live: V1StatefulSet) => live.spec!.template.spec!.containers[0]!;
const reverted = (live: V1StatefulSet) =>
  applyJsonPatch(live, detectStatefulSetDrift(live, desiredStatefulSet(context))?.operations as JsonPatchOperation[]);

const podSpec = (live: V1StatefulSet) => live.spec!.template.spec!;

describe("reverts manual changes to the StatefulSet", () => {
  test.each<[string, (live: V1StatefulSet) => unknown]>([
    ["spec.template", (live) => Object.assign(container(live), { image: "other/hazelcast" })],
    ["spec.template", (live) => Object.assign(container(live), { args: ["--help"] })],
    ["spec.template", (live) => Object.assign(container(live), { resources: { limits: { memory: "1Gi" } } })],
    ["spec.template", (live) => container(live).env?.push({ name: "JAVA_TOOL_OPTIONS", value: "-Xmx9g" })],
    ["spec.template", (live) => container(live).env?.pop()],
    ["spec.template", (live) => podSpec(live).containers.push({ name: "sidecar" })],
    ["spec.template", (live) => Object.assign(podSpec(live), { initContainers: [{ name: "before" }] })],
    ["spec.template", (live) => Object.assign(podSpec(live), { nodeSelector: { disk: "ssd" } })],
    ["spec.template", (live) => Object.assign(podSpec(live), { terminationGracePeriodSeconds: 1 })],
    ["spec.template", (live) => delete live.spec!.template.metadata!.annotations![annotation.templateHash]],
    ["spec.updateStrategy", (live) => Object.assign(live.spec!, { updateStrategy: { type: "RollingUpdate" } })],
    [
      "spec.persistentVolumeClaimRetentionPolicy",
      (live) => Object.assign(live.spec!, { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } }),
    ],
    ["spec.ordinals", (live) => Object.assign(live.spec!, { ordinals: { start: 1 } })],
    ["annotations", (live) => delete live.metadata!.annotations![annotation.specHash]],
    ["metadata.ownerReferences", (live) => delete live.metadata!.ownerReferences],
  ])("%s (%#)", (of, change) => {
    const live = edited(change);
    expect(detectStatefulSetDrift(live, desiredStatefulSet(context))?.fields).toEqual([of]);
    expect(reverted(live)).toEqual(edited(() => {}));
  });

  test("all annotations at once, except the ledger, which the planner recovers", () => {
    const live = edited(({ metadata }) => delete metadata!.annotations);
    // The spec cannot tell which settings the members have, so their record returns only with the next template.
    const { [annotation.ledger]: _, [annotation.settings]: __, ...hashes } = edited(() => {}).metadata!.annotations!;
    expect(reverted(live).metadata?.annotations).toEqual(hashes);
  });
});

describe("does not revert", () => {
  test.each<[string, (live: V1StatefulSet) => unknown]>([
    ["a StatefulSet as it was written", () => {}],
    ["replicas, which have a step of their own", (live) => Object.assign(live.spec!, { replicas: 9 })],
    ["a defaulted field", (live) => Object.assign(podSpec(live), { schedulerName: "default-scheduler" })],
    [
      "the default file mode of a downward API volume",
      (live) => Object.assign(podSpec(live).volumes!.find((it) => it.downwardAPI)!.downwardAPI!, { defaultMode: 420 }),
    ],
    [
      "an annotation that does no harm",
      (live) => Object.assign(live.spec!.template.metadata!.annotations!, { "a/restarted": "x" }),
    ],
  ])("%s", (_, change) => {
    expect(detectStatefulSetDrift(edited(change), desiredStatefulSet(context))).toBeUndefined();
  });

  test("a template from another operator version or spec, edited or not, because its original is unknown", () => {
    const other = desiredContext({ spec: { jvm: { heapPercent: 50 } } });
    const live = edited((it) => Object.assign(container(it), { image: "other/hazelcast" }), other);
    expect(detectStatefulSetDrift(live, desiredStatefulSet(context))).toBeUndefined();
    expect(detectStatefulSetDrift(live, desiredStatefulSet(other))?.fields).toEqual(["spec.template"]);
  });
});

test("restores the removed hashes of an older template without triggering a rolling update, and shows it as pending", () => {
  const other = desiredContext({ spec: { jvm: { heapPercent: 50 } } });
  const before = edited(() => {}, other).metadata!.annotations!;
  const live = edited(({ metadata }) => delete metadata!.annotations, other);
  const ours = edited(() => {}).metadata!.annotations!;
  expect(reverted(live).metadata?.annotations).toEqual({
    [annotation.specHash]: ours[annotation.specHash],
    [annotation.restartHash]: ours[annotation.restartHash],
    [annotation.clusterName]: ours[annotation.clusterName],
    [annotation.mapStores]: ours[annotation.mapStores],
    [annotation.templateHash]: before[annotation.templateHash],
  });
});

test("writes a template that a webhook mutates only once, and again only after a further manual change", async () => {
  const rewritten = (it: V1StatefulSet) => {
    const { name, namespace, uid } = context.cluster.metadata;
    const owner = { apiVersion: "", kind: "JetCluster", name, uid, controller: true };
    it.metadata = { ...it.metadata, name, namespace, ownerReferences: [owner] };
    Object.assign(container(it), { image: "registry.example/hazelcast" });
  };
  let live = edited(rewritten);
  let writes = 0;
  const client = {
    async jsonPatch() {
      writes += 1;
      live = edited(rewritten);
      return live;
    },
  } as unknown as KubeClient;
  const caches = { statefulSets: { get: () => live } } as unknown as Caches;
  const driftCache = newDriftCache();
  const reconcileOnce = async () => {
    live = structuredClone(live);
    live.status = { replicas: writes };
    live.spec!.replicas = writes;
    return (await revertManualChanges(client, caches, context, driftCache, new AbortController().signal)).fields;
  };
  expect([await reconcileOnce(), await reconcileOnce(), await reconcileOnce(), writes]).toEqual([[], [], [], 1]);
  container(live).env?.pop();
  expect([await reconcileOnce(), await reconcileOnce(), writes]).toEqual([[], [], 2]);
});
