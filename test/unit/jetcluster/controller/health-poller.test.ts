import { expect, onTestFinished, test } from "vitest";
import {
  type ClusterReconcileResult,
  createHealthPoller,
} from "../../../../src/jetcluster/controller/health-poller.ts";
import { idlePollMillis } from "../../../../src/jetcluster/controller/timing.ts";
import { manualClock, settle } from "../../kube/manual-clock.ts";
import { emptyStates } from "./state-fixture.ts";

const key = "shop/orders";
const idleResult: ClusterReconcileResult = {
  requeueAfterMillis: idlePollMillis,
  resyncAfterMillis: 3 * idlePollMillis,
};

function startPoller() {
  const world = {
    result: idleResult,
    answer: async (_: string) => true,
    passes: 0,
    requests: [] as string[],
    changed: [] as string[],
    errors: [] as unknown[],
  };
  const clock = manualClock();
  const poller = createHealthPoller({
    states: emptyStates(),
    async reconcile() {
      world.passes += 1;
      return world.result;
    },
    observer: {
      isUnchanged({ key: clusterKey }) {
        world.requests.push(clusterKey);
        return world.answer(clusterKey);
      },
    },
    clock,
    onChange: (clusterKey) => world.changed.push(clusterKey),
    onError: (_, error) => world.errors.push(error),
  });
  const lifetime = new AbortController();
  const ended = poller.run(lifetime.signal);
  onTestFinished(() => {
    lifetime.abort();
    return ended;
  });
  return { world, clock, pass: (clusterKey = key) => poller.reconcile(clusterKey, lifetime.signal) };
}

test("polls the members of an idle cluster every ten seconds, and requeues the cluster for its resync", async () => {
  const { world, clock, pass } = startPoller();
  expect(await pass()).toEqual({ requeueAfterMillis: 3 * idlePollMillis });
  await clock.pass(3 * idlePollMillis);
  expect(world).toMatchObject({ requests: [key, key, key], changed: [], passes: 1 });
});

test("reports a changed cluster once, and polls it again only after it is reconciled", async () => {
  const { world, clock, pass } = startPoller();
  await pass();
  world.answer = async () => false;
  await clock.pass(3 * idlePollMillis);
  expect(world).toMatchObject({ requests: [key], changed: [key] });
  await pass();
  await clock.pass(idlePollMillis);
  expect(world.requests).toHaveLength(2);
});

test("reports a failed poll as a change, and continues to poll other clusters", async () => {
  const { world, clock, pass } = startPoller();
  await Promise.all([pass("a/fails"), pass()]);
  world.answer = async (clusterKey) => clusterKey === key || Promise.reject("a defect");
  await clock.pass(2 * idlePollMillis);
  expect(world).toMatchObject({ requests: ["a/fails", key, key], changed: ["a/fails"], errors: ["a defect"] });
});

test("an event-triggered reconcile does not postpone the scheduled resync, which lists the jobs", async () => {
  const { clock, pass } = startPoller();
  await pass();
  await clock.pass(2.5 * idlePollMillis);
  expect(await pass()).toEqual({ requeueAfterMillis: 0.5 * idlePollMillis });
});

test("a reconcile waits for a running poll of its cluster, and an unresponsive cluster does not block others", async () => {
  const { world, clock, pass } = startPoller();
  const others = Array.from({ length: 200 }, (_, index) => `shop/${index}`);
  await Promise.all([key, ...others].map((clusterKey) => pass(clusterKey)));
  let respond = (_: boolean) => {};
  const pendingResponse = new Promise<boolean>((resolve) => {
    respond = resolve;
  });
  world.answer = async (clusterKey) => clusterKey !== key || pendingResponse;
  await clock.pass(idlePollMillis);
  world.passes = 0;
  const reconciled = pass();
  await settle();
  expect(world).toMatchObject({ requests: [key, ...others], passes: 0 });
  respond(false);
  await reconciled;
  expect(world).toMatchObject({ passes: 1, changed: [] });
});

test("does not poll a cluster while work is in progress", async () => {
  const { world, clock, pass } = startPoller();
  await pass();
  world.result = { requeueAfterMillis: 1_500 };
  expect(await pass()).toEqual({ requeueAfterMillis: 1_500 });
  await clock.pass(idlePollMillis);
  expect(world.requests).toEqual([]);
});
