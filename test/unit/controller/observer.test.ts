import { expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../../../src/api/jetcluster/names.ts";
import type { Caches } from "../../../src/jetcluster/controller/caches.ts";
import {
  createObserver,
  expectedMemberCount,
  isUpToDate,
  type ObserverDependencies,
} from "../../../src/jetcluster/controller/observe/observer.ts";
import { writeLedger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import { firstBlocker, steadyStateGates } from "../../../src/jetcluster/core/plan/checks/gates.ts";
import { resources } from "../../../src/kube/objects.ts";
import { clusterUid, formed, now, observe } from "../core/observation-fixture.ts";

/** A cluster of generation 1 whose last pass left these conditions. */
function after(reconciling: "True" | "False", stalled: "True" | "False", observedGeneration = 1): JetCluster {
  const condition = (type: string, status: "True" | "False") => ({
    ...{ type, status, reason: "Any", message: "" },
    lastTransitionTime: "2026-01-01T11:00:00.000Z",
  });
  const conditions = [condition("Reconciling", reconciling), condition("Stalled", stalled)];
  return observe({ size: 3, status: { observedGeneration, conditions } }).cluster;
}

test.each<[string, JetCluster, boolean]>([
  ["the last pass found nothing to do", after("False", "False"), true],
  ["the spec was edited since", after("False", "False", 0), false],
  ["something is under way", after("True", "False"), false],
  ["a step is refused: an acceptance may let it begin without an edit of the spec", after("False", "True"), false],
  ["nobody has looked yet", observe({ size: 3 }).cluster, false],
])("an old list of jobs will do only where nothing may begin: %s", (_, cluster, expected) => {
  expect(isUpToDate(cluster)).toBe(expected);
});

test("who is left is asked for jobs where no other pod can run, and only there", () => {
  const gone = { ready: false, address: undefined };
  expect(expectedMemberCount(observe({ size: 3, islands: [[0]], pod: { 1: gone, 2: gone } }))).toBe(1);
  expect(expectedMemberCount(observe({ size: 3, islands: [[0]], pod: { 1: { ready: false } } }))).toBe(3);
});

test("where some kind may not be read nothing is taken for absent", async () => {
  const cacheOf = (name: string) => ({ reachedVersion: () => (name === "statefulSets" ? undefined : "1") });
  const caches = Object.fromEntries(Object.keys(resources).map((name) => [name, cacheOf(name)])) as unknown as Caches;
  const observer = createObserver({ caches } as ObserverDependencies);
  const look = observer.observe(observe({ size: 3 }).cluster, new AbortController().signal);
  await expect(look).rejects.toThrow("statefulsets");
});

test("the time of a deletion goes on evenly, whatever becomes of the clock", () => {
  const clocks = { now, elapsed: 5_000 };
  const none = { get: () => undefined, ownedBy: () => [] };
  const caches = Object.fromEntries(Object.keys(resources).map((name) => [name, none]));
  const nothing = { of: () => [] };
  const parts = { caches, nameConflicts: nothing, refusals: nothing, hashes: () => ({}) };
  const observer = createObserver({
    ...parts,
    now: () => clocks.now,
    elapsed: () => clocks.elapsed,
  } as unknown as ObserverDependencies);
  const deleted = observe({ metadata: { deletionTimestamp: new Date(now).toISOString() } });
  const sinceMillis = () => {
    const seen = observer.again(deleted);
    return seen.now - (seen.deletionSeenAt ?? 0);
  };
  expect(sinceMillis()).toBe(0);
  Object.assign(clocks, { now: now + 3_600_000, elapsed: 6_000 });
  expect(sinceMillis()).toBe(1_000);
  Object.assign(clocks, { now: now - 3_600_000, elapsed: 65_000 });
  expect(sinceMillis()).toBe(60_000);
});

test("a deleted StatefulSet changes no version: where the spec names none the one that it had stays", () => {
  const none = { get: () => undefined, ownedBy: () => [] };
  const caches = Object.fromEntries(Object.keys(resources).map((name) => [name, none]));
  const nothing = { of: () => [] };
  const clocks = { now: () => now, elapsed: () => 0 };
  const parts = { caches, nameConflicts: nothing, refusals: nothing, hashes: () => ({}), ...clocks };
  const observer = createObserver(parts as unknown as ObserverDependencies);
  expect(observer.again(observe({ status: { version: "5.5.0" } })).engine.version).toBe("5.5.0");
  expect(observer.again(observe({})).engine.version).toBe("5.7.0");
});

/** What an operator sees whose caches have these pods, and a StatefulSet of three that was just made. */
function seenWith(
  pods: readonly { readonly metadata: { readonly name: string; readonly ownerReferences: unknown[] } }[],
) {
  const ownerOf = (pod: (typeof pods)[number]) => (pod.metadata.ownerReferences[0] as { uid: string } | undefined)?.uid;
  const statefulSet = {
    metadata: { name: "orders", uid: "new", ownerReferences: [{ controller: true, uid: clusterUid }] },
    spec: { replicas: 3 },
  };
  const none = { get: () => undefined };
  const caches = {
    ...{ jetClusters: none, podDisruptionBudgets: none, configMaps: none, persistentVolumeClaims: none, jobs: none },
    statefulSets: { get: () => statefulSet },
    services: { ...none, ownedBy: () => [] },
    pods: {
      get: (_: string, name: string) => pods.find(({ metadata }) => metadata.name === name),
      ownedBy: (uid: string) => pods.filter((pod) => ownerOf(pod) === uid),
    },
  };
  const nothing = { of: () => [] };
  const clocks = { now: () => now, elapsed: () => 0 };
  const parts = { caches, nameConflicts: nothing, refusals: nothing, hashes: () => ({}), ...clocks };
  return createObserver(parts as unknown as ObserverDependencies).again(observe({ size: 3, pods: [0, 1] }));
}

const podOf = (ordinal: number, owner: string | undefined, more: object = {}) => ({
  metadata: {
    ...{ name: `orders-${ordinal}`, uid: `pod-${ordinal}`, labels: { [label.cluster]: "orders" } },
    ...{ ownerReferences: owner === undefined ? [] : [{ controller: true, uid: owner }], ...more },
  },
  status: { phase: "Running", podIP: `10.0.0.${ordinal + 1}`, conditions: [{ type: "Ready", status: "True" }] },
});
const long = { deletionTimestamp: new Date(now - 3_600_000).toISOString() };

test("a pod of the StatefulSet before this one, on a node that is gone, is named with what helps", () => {
  const seen = seenWith([podOf(0, "new"), podOf(1, "new"), podOf(2, "old", long)]);
  expect(seen.pods.map(({ name }) => name)).toEqual(["orders-0", "orders-1"]);
  expect(firstBlocker(seen, steadyStateGates)).toMatchObject({
    check: "NodeUnreachable",
    observed: expect.stringContaining("orders-2"),
  });
});

test("pods that a StatefulSet was deleted without count at once for the next one, which is about to adopt them", () => {
  const seen = seenWith([podOf(0, "new"), podOf(1, undefined), podOf(2, undefined, long)]);
  expect(seen.pods.map(({ name }) => name)).toEqual(["orders-0", "orders-1"]);
  expect(seen.earlierPods.map(({ name }) => name)).toEqual(["orders-2"]);
});

test("events are asked why a member ended while others were being asked: it may be back before the next look", async () => {
  const statefulSet = {
    metadata: { name: "orders", uid: "new", ownerReferences: [{ controller: true, uid: clusterUid }] },
    spec: { replicas: 1 },
  };
  const killed = { exitCode: 137, reason: "Error", finishedAt: new Date(now).toISOString() };
  const engine = { name: "engine", ready: false, restartCount: 1, state: {}, lastState: { terminated: killed } };
  let containerStatuses: object[] = [];
  const pod = podOf(0, "new");
  const none = { get: () => undefined, ownedBy: () => [], reachedVersion: () => "1" };
  const caches = {
    ...Object.fromEntries(Object.keys(resources).map((name) => [name, none])),
    statefulSets: { ...none, get: () => statefulSet },
    pods: {
      ...none,
      ownedBy: (uid: string) =>
        uid === "new" ? [{ ...pod, status: { phase: "Running", podIP: "10.0.0.1", containerStatuses } }] : [],
    },
  };
  const asked: unknown[] = [];
  const observer = createObserver({
    ...{ caches, now: () => now, elapsed: () => 0, hashes: () => ({}) },
    ...{ nameConflicts: { of: () => [] }, refusals: { of: () => [] } },
    members: {
      observe: async () => {
        containerStatuses = [engine];
        return [];
      },
    },
    troubles: {
      observe: async (_: string, { ended }: { ended: unknown }) => {
        asked.push(ended);
        return { troubles: [], bindLater: [] };
      },
    },
    ...{ stateSize: { observe: () => ({}) }, progress: { observe: async () => undefined } },
  } as unknown as ObserverDependencies);
  const { pods } = await observer.observe(observe({ size: 1 }).cluster, new AbortController().signal);
  expect(pods[0]?.ended).toMatchObject({ exitCode: 137 });
  expect(asked).toEqual([[{ name: "orders-0", uid: "pod-0" }]]);
});

test("who the members are is asked again where the jobs are another cluster's: all may have been replaced since", async () => {
  const ledger = formed(1, { clusterId: "before" });
  const statefulSet = {
    metadata: {
      ...{ name: "orders", uid: "new", ownerReferences: [{ controller: true, uid: clusterUid }] },
      annotations: { [annotation.ledger]: writeLedger(ledger) },
    },
    spec: { replicas: 1 },
  };
  const none = { get: () => undefined, ownedBy: () => [], reachedVersion: () => "1" };
  const caches = {
    ...Object.fromEntries(Object.keys(resources).map((name) => [name, none])),
    statefulSets: { ...none, get: () => statefulSet },
    pods: { ...none, ownedBy: (uid: string) => (uid === "new" ? [podOf(0, "new")] : []) },
  };
  const { members } = observe({ size: 1 });
  let asked = 0;
  const observer = createObserver({
    ...{ caches, now: () => now, elapsed: () => 0, hashes: () => ({}) },
    ...{ nameConflicts: { of: () => [] }, refusals: { of: () => [] } },
    members: {
      observe: async () => members.map((member) => ({ ...member, uuid: `look ${asked}` })),
      forget() {
        asked += 1;
      },
    },
    jobs: { observe: async () => ({ known: true, clusterId: "after", jobs: [] }) },
    troubles: { observe: async () => ({ troubles: [], bindLater: [] }) },
    ...{ stateSize: { observe: () => ({}) }, progress: { observe: async () => undefined } },
  } as unknown as ObserverDependencies);
  const seen = await observer.observe(observe({ size: 1 }).cluster, new AbortController().signal);
  expect(seen.members).toMatchObject([{ uuid: "look 1" }]);
});

test("each look asks the pod that saves or restores how far it is", async () => {
  const { cluster } = observe({});
  const none = { get: () => undefined, ownedBy: () => [], reachedVersion: () => "1" };
  const job = { metadata: { uid: "job", ownerReferences: [{ controller: true, uid: clusterUid }] } };
  const pod = { metadata: { name: "orders-archive-x", uid: "p" }, status: { phase: "Running", podIP: "10.0.0.9" } };
  const caches = {
    ...Object.fromEntries(Object.keys(resources).map((name) => [name, none])),
    jobs: { ...none, get: (_: string, name: string) => (name === "orders-archive" ? job : undefined) },
    pods: { ...none, ownedBy: (uid: string) => (uid === "job" ? [pod] : []) },
  };
  const far = { known: true, progress: { step: "copying", entries: 1, entriesTotal: 2, bytes: 3, bytesPerSecond: 4 } };
  const observer = createObserver({
    ...{ caches, now: () => now, elapsed: () => 0, hashes: () => ({}) },
    ...{ nameConflicts: { of: () => [] }, refusals: { of: () => [] } },
    ...{
      members: { observe: async () => [] },
      troubles: { observe: async () => ({ troubles: [], bindLater: [] }) },
      stateSize: { observe: () => ({}) },
    },
    progress: { observe: async (_: string, work?: { address?: string }) => work?.address === "10.0.0.9" && far },
  } as unknown as ObserverDependencies);
  expect((await observer.observe(cluster, new AbortController().signal)).archiveProgress).toBe(far);
});
