import { expect, onTestFinished, test } from "vitest";
import {
  type ClusterReconcileResult,
  createHealthPoller,
  idlePollMillis,
} from "../../../src/jetcluster/controller/health-poller.ts";
import { manualClock, settle } from "../kube/manual-clock.ts";

const key = "shop/orders";
const rests: ClusterReconcileResult = { requeueAfterMillis: idlePollMillis, quietMillis: 3 * idlePollMillis };

function running() {
  const world = {
    result: rests,
    answer: async (_: string) => true,
    passes: 0,
    asked: [] as string[],
    news: [] as string[],
    errors: [] as unknown[],
  };
  const clock = manualClock();
  const quiet = createHealthPoller({
    async pass() {
      world.passes += 1;
      return world.result;
    },
    observer: {
      saySame(of) {
        world.asked.push(of);
        return world.answer(of);
      },
    },
    clock,
    onNews: (of) => world.news.push(of),
    onError: (_, error) => world.errors.push(error),
  });
  const life = new AbortController();
  const ended = quiet.run(life.signal);
  onTestFinished(() => {
    life.abort();
    return ended;
  });
  return { world, clock, pass: (of = key) => quiet.reconcile(of, life.signal) };
}

test("at rest members are asked every ten seconds, and the next pass comes when it is due", async () => {
  const { world, clock, pass } = running();
  expect(await pass()).toEqual({ requeueAfterMillis: 3 * idlePollMillis });
  await clock.pass(3 * idlePollMillis);
  expect(world).toMatchObject({ asked: [key, key, key], news: [], passes: 1 });
});

test("a cluster that says something else is told of once, and asked again only after its pass", async () => {
  const { world, clock, pass } = running();
  await pass();
  world.answer = async () => false;
  await clock.pass(3 * idlePollMillis);
  expect(world).toMatchObject({ asked: [key], news: [key] });
  await pass();
  await clock.pass(idlePollMillis);
  expect(world.asked).toHaveLength(2);
});

test("a look that fails is news, and ends no other", async () => {
  const { world, clock, pass } = running();
  await Promise.all([pass("a/fails"), pass()]);
  world.answer = async (of) => of === key || Promise.reject("a defect");
  await clock.pass(2 * idlePollMillis);
  expect(world).toMatchObject({ asked: ["a/fails", key, key], news: ["a/fails"], errors: ["a defect"] });
});

test("a pass for a change does not put off the one that was due, which asks for the jobs", async () => {
  const { clock, pass } = running();
  await pass();
  await clock.pass(2.5 * idlePollMillis);
  expect(await pass()).toEqual({ requeueAfterMillis: 0.5 * idlePollMillis });
});

test("a pass waits for the look at its cluster, and a silent cluster holds up no other", async () => {
  const { world, clock, pass } = running();
  const others = Array.from({ length: 200 }, (_, index) => `shop/${index}`);
  await Promise.all([key, ...others].map((of) => pass(of)));
  let answer = (_: boolean) => {};
  const silent = new Promise<boolean>((resolve) => {
    answer = resolve;
  });
  world.answer = async (of) => of !== key || silent;
  await clock.pass(idlePollMillis);
  world.passes = 0;
  const passed = pass();
  await settle();
  expect(world).toMatchObject({ asked: [key, ...others], passes: 0 });
  answer(false);
  await passed;
  expect(world).toMatchObject({ passes: 1, news: [] });
});

test("while something is to be done there are passes alone", async () => {
  const { world, clock, pass } = running();
  await pass();
  world.result = { requeueAfterMillis: 1_500 };
  expect(await pass()).toEqual({ requeueAfterMillis: 1_500 });
  await clock.pass(idlePollMillis);
  expect(world.asked).toEqual([]);
});
