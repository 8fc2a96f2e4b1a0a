import { expect, test } from "vitest";
import type { JetCluster } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Caches } from "../../../../../src/jetcluster/controller/informer-caches.ts";
import {
  expectedMemberCount,
  isUpToDate,
} from "../../../../../src/jetcluster/controller/observe/decide-when-to-list-jobs.ts";
import {
  createObserver,
  type ObserverDependencies,
} from "../../../../../src/jetcluster/controller/observe/observer.ts";

import { writeLedger } from "../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { clusterContext } from "../../../../../src/jetcluster/core/model/cluster-context.ts";
import { steadyStateGates } from "../../../../../src/jetcluster/core/plan/checks/cluster-health.ts";
import { firstBlocker } from "../../../../../src/jetcluster/core/plan/checks/gates.ts";
import type { IndexFunction } from "../../../../../src/kube/cache/store.ts";
import { resources } from "../../../../../src/kube/resource-types.ts";
import { clusterUid, formedLedger, now, observe } from "../../core/observation-fixture.ts";
import { newState } from "../state-fixture.ts";

const cacheNames = ["jetClusters", ...Object.keys(resources)];

/** Returns a cluster of generation 1 whose last reconcile set these conditions. */
function clusterWithConditions(
  reconciling: "True" | "False",
  stalled: "True" | "False",
  observedGeneration = 1,
): JetCluster {
  const condition = (type: string, status: "True" | "False") => ({
    type,
    status,
    reason: "Any",
    message: "",
    lastTransitionTime: "2026-01-01T11:00:00.000Z",
  });
  const conditions = [condition("Reconciling", reconciling), condition("Stalled", stalled)];
  return observe({ size: 3, status: { observedGeneration, conditions } }).cluster;
}

test.each<[string, JetCluster, boolean]>([
  ["the last reconcile found nothing to do", clusterWithConditions("False", "False"), true],
  ["the spec was edited since", clusterWithConditions("False", "False", 0), false],
  ["an operation is in progress", clusterWithConditions("True", "False"), false],
  [
    "a step is refused: an acceptance may let it begin without an edit of the spec",
    clusterWithConditions("False", "True"),
    false,
  ],
  ["the cluster has no status yet", observe({ size: 3 }).cluster, false],
])("accepts a cached job list only if no operation can start: %s", (_, cluster, expected) => {
  expect(isUpToDate(cluster)).toBe(expected);
});

test("lists jobs from the remaining members only if no other pod can be running", () => {
  const gone = { ready: false, address: undefined };
  expect(expectedMemberCount(observe({ size: 3, subclusters: [[0]], pod: { 1: gone, 2: gone } }))).toBe(1);
  expect(expectedMemberCount(observe({ size: 3, subclusters: [[0]], pod: { 1: { ready: false } } }))).toBe(3);
});

test("fails when a kind cannot be read, instead of treating its objects as absent", async () => {
  const cacheFor = (name: string) => ({ reachedVersion: () => (name === "statefulSets" ? undefined : "1") });
  const caches = Object.fromEntries(cacheNames.map((name) => [name, cacheFor(name)])) as unknown as Caches;
  const observer = createObserver({ caches } as ObserverDependencies);
  const observing = observer.observe(newState(), observe({ size: 3 }).cluster, new AbortController().signal);
  await expect(observing).rejects.toThrow("statefulsets");
});

test("measures the time since deletion monotonically, even if the wall clock jumps", () => {
  const clocks = { now, elapsed: 5_000 };
  const none = { get: () => undefined, ownedBy: () => [], byIndex: () => [] };
  const caches = Object.fromEntries(cacheNames.map((name) => [name, none]));
  const dependencies = { caches, hashes: () => ({}) };
  const observer = createObserver({
    ...dependencies,
    now: () => clocks.now,
    elapsed: () => clocks.elapsed,
  } as unknown as ObserverDependencies);
  const deleted = observe({ deletionTimeout: 600, metadata: { deletionTimestamp: new Date(now).toISOString() } });
  const state = newState();
  const sinceMillis = () => {
    const observation = observer.rereadCaches(state, deleted);
    return observation.now - (observation.deletionSeenAt ?? 0);
  };
  expect(sinceMillis()).toBe(0);
  Object.assign(clocks, { now: now + 3_600_000, elapsed: 6_000 });
  expect(sinceMillis()).toBe(1_000);
  Object.assign(clocks, { now: now - 3_600_000, elapsed: 65_000 });
  expect(sinceMillis()).toBe(60_000);
});

test("keeps the previous engine version when the StatefulSet is deleted and the spec sets none", () => {
  const none = { get: () => undefined, ownedBy: () => [], byIndex: () => [] };
  const caches = Object.fromEntries(cacheNames.map((name) => [name, none]));
  const clocks = { now: () => now, elapsed: () => 0 };
  const dependencies = { caches, hashes: () => ({}), ...clocks };
  const observer = createObserver(dependencies as unknown as ObserverDependencies);
  expect(observer.rereadCaches(newState(), observe({ status: { version: "5.5.0" } })).engine.version).toBe("5.5.0");
  expect(observer.rereadCaches(newState(), observe({})).engine.version).toBe("5.7.0");
});

/** Returns the observation for caches that contain these pods and a newly created StatefulSet with three replicas. */
function observeWithPods(
  pods: readonly { readonly metadata: { readonly name: string; readonly ownerReferences: unknown[] } }[],
) {
  const ownerUid = (pod: (typeof pods)[number]) =>
    (pod.metadata.ownerReferences[0] as { uid: string } | undefined)?.uid;
  const statefulSet = {
    metadata: { name: "orders", uid: "new", ownerReferences: [{ controller: true, uid: clusterUid }] },
    spec: { replicas: 3 },
  };
  const none = { get: () => undefined, byIndex: () => [] };
  const caches = {
    jetClusters: none,
    podDisruptionBudgets: none,
    configMaps: none,
    persistentVolumeClaims: none,
    jobs: none,
    statefulSets: { get: () => statefulSet },
    services: { ...none, ownedBy: () => [] },
    pods: {
      byIndex: (index: IndexFunction, value: string) =>
        pods.filter(({ metadata }) => index({ metadata: { namespace: "shop", name: metadata.name } }) === value),
      ownedBy: (uid: string) => pods.filter((pod) => ownerUid(pod) === uid),
    },
  };
  const clocks = { now: () => now, elapsed: () => 0 };
  const dependencies = { caches, hashes: () => ({}), ...clocks };
  return createObserver(dependencies as unknown as ObserverDependencies).rereadCaches(
    newState(),
    observe({ size: 3, pods: [0, 1] }),
  );
}

const runningPod = (ordinal: number, owner: string | undefined, more: object = {}) => ({
  metadata: {
    name: `orders-${ordinal}`,
    uid: `pod-${ordinal}`,
    labels: { [label.cluster]: "orders" },
    ownerReferences: owner === undefined ? [] : [{ controller: true, uid: owner }],
    ...more,
  },
  status: { phase: "Running", podIP: `10.0.0.${ordinal + 1}`, conditions: [{ type: "Ready", status: "True" }] },
});
const deletedAnHourAgo = { deletionTimestamp: new Date(now - 3_600_000).toISOString() };

test("reports a pod of the previous StatefulSet on an unreachable node, with a remedy", () => {
  const observation = observeWithPods([
    runningPod(0, "new"),
    runningPod(1, "new"),
    runningPod(2, "old", deletedAnHourAgo),
  ]);
  expect(observation.pods.map(({ name }) => name)).toEqual(["orders-0", "orders-1"]);
  expect(firstBlocker(clusterContext(observation), steadyStateGates)).toMatchObject({
    check: "NodeUnreachable",
    observed: expect.stringContaining("orders-2"),
  });
});

test("counts orphaned pods immediately for the new StatefulSet, which is about to adopt them", () => {
  const observation = observeWithPods([
    runningPod(0, "new"),
    runningPod(1, undefined),
    runningPod(2, undefined, deletedAnHourAgo),
  ]);
  expect(observation.pods.map(({ name }) => name)).toEqual(["orders-0", "orders-1"]);
  expect(observation.earlierPods.map(({ name }) => name)).toEqual(["orders-2"]);
});

test("reads the events of a member that terminated during the poll, because it may be back before the next one", async () => {
  const statefulSet = {
    metadata: { name: "orders", uid: "new", ownerReferences: [{ controller: true, uid: clusterUid }] },
    spec: { replicas: 1 },
  };
  const killed = { exitCode: 137, reason: "Error", finishedAt: new Date(now).toISOString() };
  const engine = { name: "engine", ready: false, restartCount: 1, state: {}, lastState: { terminated: killed } };
  let containerStatuses: object[] = [];
  const pod = runningPod(0, "new");
  const none = { get: () => undefined, ownedBy: () => [], byIndex: () => [], reachedVersion: () => "1" };
  const caches = {
    ...Object.fromEntries(cacheNames.map((name) => [name, none])),
    statefulSets: { ...none, get: () => statefulSet },
    pods: {
      ...none,
      ownedBy: (uid: string) =>
        uid === "new" ? [{ ...pod, status: { phase: "Running", podIP: "10.0.0.1", containerStatuses } }] : [],
    },
  };
  const queries: unknown[] = [];
  const observer = createObserver({
    caches,
    now: () => now,
    elapsed: () => 0,
    hashes: () => ({}),
    members: {
      observe: async () => {
        containerStatuses = [engine];
        return [];
      },
    },
    warningEvents: {
      observe: async (_: string, { ended }: { ended: unknown }) => {
        queries.push(ended);
        return { warningEvents: [], claimsAwaitingPod: [] };
      },
    },
    stateSize: { observe: () => ({}) },
    memory: { observe: () => undefined },
    load: { observe: () => undefined },
    markers: { observe: async () => undefined, isRetryDue: () => false },
    memberSettings: { observe: async () => undefined },
    splitReports: { observe: async (_: unknown, { members }: { members: unknown }) => members },
    termination: { observe: async () => undefined, releaseAll: () => {} },
    progress: { observe: async () => undefined },
  } as unknown as ObserverDependencies);
  const { pods } = await observer.observe(newState(), observe({ size: 1 }).cluster, new AbortController().signal);
  expect(pods[0]?.ended).toMatchObject({ exitCode: 137 });
  expect(queries).toEqual([[{ name: "orders-0", uid: "pod-0" }]]);
});

test("queries the members again when the job list has a different cluster ID, because all may have been replaced", async () => {
  const ledger = formedLedger(1, { clusterId: "before" });
  const statefulSet = {
    metadata: {
      name: "orders",
      uid: "new",
      ownerReferences: [{ controller: true, uid: clusterUid }],
      annotations: { [annotation.ledger]: writeLedger(ledger) },
    },
    spec: { replicas: 1 },
  };
  const none = { get: () => undefined, ownedBy: () => [], byIndex: () => [], reachedVersion: () => "1" };
  const caches = {
    ...Object.fromEntries(cacheNames.map((name) => [name, none])),
    statefulSets: { ...none, get: () => statefulSet },
    pods: { ...none, ownedBy: (uid: string) => (uid === "new" ? [runningPod(0, "new")] : []) },
  };
  const { members } = observe({ size: 1 });
  let queries = 0;
  const observer = createObserver({
    caches,
    now: () => now,
    elapsed: () => 0,
    hashes: () => ({}),
    members: {
      observe: async () => members.map((member) => ({ ...member, uuid: `look ${queries}` })),
      invalidate() {
        queries += 1;
      },
    },
    jobs: { observe: async () => ({ known: true, clusterId: "after", jobs: [] }) },
    warningEvents: { observe: async () => ({ warningEvents: [], claimsAwaitingPod: [] }) },
    stateSize: { observe: () => ({}) },
    memory: { observe: () => undefined },
    load: { observe: () => undefined },
    markers: { observe: async () => undefined, isRetryDue: () => false },
    memberSettings: { observe: async () => undefined },
    splitReports: { observe: async (_: unknown, { members }: { members: unknown }) => members },
    termination: { observe: async () => undefined, releaseAll: () => {} },
    progress: { observe: async () => undefined },
  } as unknown as ObserverDependencies);
  const observation = await observer.observe(newState(), observe({ size: 1 }).cluster, new AbortController().signal);
  expect(observation.members).toMatchObject([{ uuid: "look 1" }]);
});

test("polls the archive pod for its progress in every observation", async () => {
  const { cluster } = observe({});
  const none = { get: () => undefined, ownedBy: () => [], byIndex: () => [], reachedVersion: () => "1" };
  const job = { metadata: { uid: "job", ownerReferences: [{ controller: true, uid: clusterUid }] } };
  const pod = { metadata: { name: "orders-archive-x", uid: "p" }, status: { phase: "Running", podIP: "10.0.0.9" } };
  const caches = {
    ...Object.fromEntries(cacheNames.map((name) => [name, none])),
    jobs: { ...none, get: (_: string, name: string) => (name === "orders-archive" ? job : undefined) },
    pods: { ...none, ownedBy: (uid: string) => (uid === "job" ? [pod] : []) },
  };
  const reportedProgress = {
    known: true,
    progress: { step: "copying", entries: 1, entriesTotal: 2, bytes: 3, bytesPerSecond: 4 },
  };
  const observer = createObserver({
    caches,
    now: () => now,
    elapsed: () => 0,
    hashes: () => ({}),

    members: { observe: async () => [] },
    warningEvents: { observe: async () => ({ warningEvents: [], claimsAwaitingPod: [] }) },
    limitedResources: async () => [],
    stateSize: { observe: () => ({}) },
    memory: { observe: () => undefined },
    load: { observe: () => undefined },
    markers: { observe: async () => undefined, isRetryDue: () => false },
    memberSettings: { observe: async () => undefined },
    splitReports: { observe: async (_: unknown, { members }: { members: unknown }) => members },
    termination: { observe: async () => undefined, releaseAll: () => {} },
    progress: {
      observe: async (_: string, work?: { address?: string }) => work?.address === "10.0.0.9" && reportedProgress,
    },
  } as unknown as ObserverDependencies);
  expect((await observer.observe(newState(), cluster, new AbortController().signal)).archiveProgress).toBe(
    reportedProgress,
  );
});
