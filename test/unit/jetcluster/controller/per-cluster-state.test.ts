import { expect, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { createHealthPoller } from "../../../../src/jetcluster/controller/health-poller.ts";
import { beginBackgroundWork } from "../../../../src/jetcluster/controller/observe/background-work-abort-signal.ts";
import { type PerClusterState, splitSideState } from "../../../../src/jetcluster/controller/per-cluster-state.ts";
import { classifyEvent } from "../../../../src/jetcluster/controller/predicates.ts";
import type { ReconcilerDependencies } from "../../../../src/jetcluster/controller/reconcile-context.ts";
import { createReconciler } from "../../../../src/jetcluster/controller/reconciler.ts";
import { manualClock } from "../../kube/manual-clock.ts";
import { observe } from "../core/observation-fixture.ts";
import { newState, statesWith } from "./state-fixture.ts";

const key = "shop/orders";
const { signal } = new AbortController();

/** Reconciles a healthy cluster once, after which it is idle and polled. */
async function setUpIdleCluster() {
  const observation = observe({ size: 3 });
  const world = { cluster: observation.cluster as JetCluster | undefined, polls: 0, closed: 0, hasMetrics: false };
  const states = statesWith();
  const observer = {
    cluster: () => world.cluster,
    observe: async () => observation,
    isUnchanged: async () => ++world.polls > 0,
    invalidate: (_: PerClusterState) => void world.closed++,
    releaseMembers: () => {},
  };
  const reconcile = createReconciler({
    client: { apply: async (_: unknown, body: object) => body },
    children: { ensure: async () => ({ written: [], deleted: [], taken: [], reverted: [] }) },
    events: { record: () => {} },
    settings: {},
    states,
    observer,
    onObserved: (_: string, seen: unknown) => Object.assign(world, { hasMetrics: seen !== undefined }),
  } as unknown as ReconcilerDependencies);
  const handlers = { onChange: () => {}, onError: () => {} };
  const poller = createHealthPoller({ reconcile, states, observer, clock: manualClock(), ...handlers });
  await poller.reconcile(key, signal);
  await poller.pollAll(signal);
  expect(world).toMatchObject({ polls: 1, closed: 0, hasMetrics: true });
  return { world, states, poller, cluster: observation.cluster };
}

test("retains nothing after a deletion: no state, background work, connection, poll or metric", async () => {
  const { world, states, poller, cluster } = await setUpIdleCluster();
  const work = [states.get(key), splitSideState(states.get(key), 0)].map(beginBackgroundWork);
  world.cluster = undefined;
  expect(await poller.reconcile(key, signal)).toEqual({});
  expect(work.map((each) => each.signal.aborted)).toEqual([true, true]);
  expect(world).toMatchObject({ closed: 1, hasMetrics: false });

  // Late watch events, reconciles and polls do not bring the state back.
  classifyEvent({ type: "updated", previous: cluster, object: cluster, initial: false }, states);
  await poller.reconcile(key, signal);
  await poller.pollAll(signal);
  expect([states.all(), world.polls]).toEqual([[], 1]);
});

test("keeps the state when a JetCluster is recreated between two reconciles", async () => {
  const { world, states, poller, cluster } = await setUpIdleCluster();
  const before = states.get(key);
  world.cluster = { ...cluster, metadata: { ...cluster.metadata, uid: "another" } };
  await poller.reconcile(key, signal);
  expect(states.get(key)).toBe(before);
});

test("background work for one side of a split queues the cluster under its own key", () => {
  expect(splitSideState(newState(key), 1).key).toBe(key);
});
