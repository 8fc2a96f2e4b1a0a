import type { V1StatefulSet } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { annotation } from "../../../src/api/jetcluster/names.ts";
import { newDriftCache, revertManualChanges } from "../../../src/jetcluster/controller/apply/children.ts";
import {
  desiredStatefulSet,
  detectStatefulSetDrift,
} from "../../../src/jetcluster/controller/apply/stateful-set-drift.ts";
import type { Caches } from "../../../src/jetcluster/controller/caches.ts";
import { statefulSet } from "../../../src/jetcluster/core/desired/stateful-set.ts";
import type { JsonPatchOperation, KubeClient } from "../../../src/kube/client/client.ts";
import { applyJsonPatch } from "../../sim/model/json-patch.ts";
import { desiredContext } from "../core/desired/desired-fixture.ts";

const context = desiredContext();

/** As it was created, with a change of somebody's. */
function edited(change: (live: V1StatefulSet) => unknown, of = context): V1StatefulSet {
  const live = structuredClone(statefulSet(of, { replicas: 5, ledger: '{"v":1}' }));
  live.metadata = { ...live.metadata, uid: "uid-1" };
  change(live);
  return live;
}

const container = (live: V1StatefulSet) => live.spec!.template.spec!.containers[0]!;
const mended = (live: V1StatefulSet) =>
  applyJsonPatch(live, detectStatefulSetDrift(live, desiredStatefulSet(context))?.operations as JsonPatchOperation[]);

const podSpec = (live: V1StatefulSet) => live.spec!.template.spec!;

describe("what somebody has changed of the StatefulSet is put back", () => {
  test.each<[string, (live: V1StatefulSet) => unknown]>([
    ["spec.template", (live) => Object.assign(container(live), { image: "somebody/hazelcast" })],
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
    expect(detectStatefulSetDrift(live, desiredStatefulSet(context))?.of).toEqual([of]);
    expect(mended(live)).toEqual(edited(() => {}));
  });

  test("all annotations at once, but for the ledger, which the planner recovers", () => {
    const live = edited(({ metadata }) => delete metadata!.annotations);
    const { [annotation.ledger]: _, ...hashes } = edited(() => {}).metadata!.annotations!;
    expect(mended(live).metadata?.annotations).toEqual(hashes);
  });
});

describe("left as it is", () => {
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

  test("a template of another operator or spec, edited or not: what was there before is not known here", () => {
    const other = desiredContext({ spec: { jvm: { heapPercent: 50 } } });
    const live = edited((it) => Object.assign(container(it), { image: "somebody/hazelcast" }), other);
    expect(detectStatefulSetDrift(live, desiredStatefulSet(context))).toBeUndefined();
    expect(detectStatefulSetDrift(live, desiredStatefulSet(other))?.of).toEqual(["spec.template"]);
  });
});

test("hashes that were taken away from such a template come back without asking for a roll, and show it as pending", () => {
  const other = desiredContext({ spec: { jvm: { heapPercent: 50 } } });
  const before = edited(() => {}, other).metadata!.annotations!;
  const live = edited(({ metadata }) => delete metadata!.annotations, other);
  const ours = edited(() => {}).metadata!.annotations!;
  expect(mended(live).metadata?.annotations).toEqual({
    [annotation.specHash]: ours[annotation.specHash],
    [annotation.restartHash]: ours[annotation.restartHash],
    [annotation.clusterName]: ours[annotation.clusterName],
    [annotation.mapStores]: ours[annotation.mapStores],
    [annotation.templateHash]: before[annotation.templateHash],
  });
});

test("what a webhook rewrites on its way in is written once, and again only when somebody changes more of it", async () => {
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
  const judged = newDriftCache();
  const pass = async () => {
    live = structuredClone(live);
    live.status = { replicas: writes };
    live.spec!.replicas = writes;
    return (await revertManualChanges(client, caches, context, judged, new AbortController().signal)).of;
  };
  expect([await pass(), await pass(), await pass(), writes]).toEqual([[], [], [], 1]);
  container(live).env?.pop();
  expect([await pass(), await pass(), writes]).toEqual([[], [], 2]);
});
