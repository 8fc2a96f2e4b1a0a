import { expect, test } from "vitest";
import { known, unknown } from "../../../src/engine/answer.ts";
import type { EngineRest, Timeouts } from "../../../src/engine/rest/client.ts";
import { createMemberSource } from "../../../src/jetcluster/controller/observe/members.ts";
import { naming } from "../../naming.ts";
import { addressOf, observe } from "../core/observation-fixture.ts";

const { signal } = new AbortController();
const { pods } = observe({ size: 1 });
const asking = { port: 5701, readyEndpoint: false };
const health = {
  nodeState: "ACTIVE",
  clusterState: "ACTIVE",
  clusterSafe: true,
  migrationQueueSize: 0,
  clusterSize: 1,
} as const;

/** One member at a time at this address; each answers the same health. */
function world() {
  let uuid = "before";
  let now = 0;
  const address = `[${addressOf(0)}]:5701`;
  const rest = {
    health: async () => known(health),
    view: async () => known({ members: [{ uuid, address, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  return {
    replace: () => {
      uuid = "after";
    },
    async look(thorough: boolean, running = pods) {
      now += 10_000;
      const [member] = await source.observe("shop/orders", running, { ...asking, thorough }, signal);
      return member?.known ? member.uuid : member?.reason;
    },
  };
}

test("a member replaced between two looks is noticed at once where it counts how long a view has stood", async () => {
  const { look, replace } = world();
  expect(await look(true)).toBe("before");
  replace();
  expect(await look(true)).toBe("after");
});

test("one whose container has restarted is asked everything at once: it is another member, and may be as healthy", async () => {
  const { look, replace } = world();
  expect(await look(false)).toBe("before");
  replace();
  expect(
    await look(
      false,
      pods.map((pod) => ({ ...pod, startedAt: (pod.startedAt ?? 0) + 5_000 })),
    ),
  ).toBe("after");
});

test("a member that names another address than its pod's is not believed: it would be asked and told things there", async () => {
  const elsewhere = "[10.9.9.9]:5701";
  const rest = {
    health: async () => known(health),
    view: async () => known({ members: [{ uuid: "a", address: elsewhere, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => 0);
  const [member] = await source.observe("shop/orders", pods, { ...asking, thorough: true }, signal);
  const reason = naming(/^Refused: /, "10.9.9.9", addressOf(0));
  expect(member).toMatchObject({ known: false, reason });
});

test("between two looks a member at rest is asked whether it says the same; one that is silent is not waited for twice", async () => {
  let now = 0;
  let asked = 0;
  let answer: Awaited<ReturnType<EngineRest["health"]>> = known(health);
  const rest = {
    async health() {
      asked += 1;
      return answer;
    },
    view: async () => known({ members: [{ uuid: "a", address: `[${addressOf(0)}]:5701`, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const look = () => source.observe("shop/orders", pods, { ...asking, thorough: false }, signal);
  await look();
  now += 10_000;
  expect(await source.saySame("shop/orders", signal)).toBe(true);
  answer = known({ ...health, clusterSize: 2 });
  expect(await source.saySame("shop/orders", signal)).toBe(false);
  answer = unknown("NoAnswer", "no answer");
  expect(await source.saySame("shop/orders", signal)).toBe(false);
  const before = asked;
  now += 3_000;
  expect(await look()).toMatchObject([{ known: false, reason: expect.stringContaining("no answer") }]);
  expect(asked).toBe(before);
  now += 1_500;
  await look();
  expect(asked).toBe(before + 1);
});

test("at rest it is noticed within a minute: a small question each time is enough there", async () => {
  const { look, replace } = world();
  expect(await look(false)).toBe("before");
  replace();
  const seen = [];
  for (let i = 0; i < 6; i += 1) seen.push(await look(false));
  expect(seen).toEqual(["before", "before", "before", "before", "before", "after"]);
});

test("who did not answer is waited for no longer than needed the next time: many others wait behind", async () => {
  let answers = false;
  let now = 0;
  const given: (Timeouts | undefined)[] = [];
  const rest = {
    async health(_: unknown, __: unknown, patience?: Timeouts) {
      given.push(patience);
      return answers ? known(health) : unknown("NoAnswer", "no connection");
    },
    view: async () => known({ members: [{ uuid: "a", address: `[${addressOf(0)}]:5701`, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  for (const answersNow of [false, false, true, true]) {
    answers = answersNow;
    now += 10_000;
    await source.observe("shop/orders", pods, { ...asking, thorough: false }, signal);
  }
  expect(given.map((patience) => patience?.connectMillis)).toEqual([undefined, 1_200, 1_200, undefined]);
  // Nor is one that takes the connection and says nothing, as a frozen one does, called joined and safe for longer than its probe waits.
  expect(given.every((patience) => (patience?.totalMillis ?? Number.NaN) <= 5_000)).toBe(true);
});

test("no connection is kept to members whose connections a save counts", async () => {
  const log: string[] = [];
  const by = (name: string) => {
    const ask = async () => {
      log.push(name);
      return unknown("NoAnswer", "closed");
    };
    return { health: ask, view: ask, ready: ask, hangUp: () => void log.push("hung up") };
  };
  const source = createMemberSource(by("brief"), () => 10_000 * log.length, by("kept"));
  for (const brief of [false, true]) await source.observe("a/b", pods, { ...asking, thorough: false, brief }, signal);
  expect(log).toEqual(["kept", "hung up", "brief"]);
});

test("a silent member is waited for once, also where only one of the others has dropped it", async () => {
  let [now, waits] = [0, 0];
  const sizeAt = (host: string) => (now > 0 && host === addressOf(0) ? 2 : 3);
  const rest = {
    async health({ host }: { host: string }) {
      if (now === 0 || host !== addressOf(2)) return known({ ...health, clusterSize: sizeAt(host) });
      waits += 1;
      now += 5_000;
      return unknown("NoAnswer", "frozen");
    },
    async view({ host }: { host: string }) {
      const hosts = [0, 1, 2].slice(0, sizeAt(host)).map(addressOf);
      return known({ members: hosts.map((at) => ({ uuid: at, address: `[${at}]:5701`, local: at === host })) });
    },
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const look = () => source.observe("a/b", observe({ size: 3 }).pods, { ...asking, thorough: false }, signal);
  await look();
  now = 10_000;
  expect([(await look()).map((member) => member.known), waits]).toEqual([[true, true, false], 1]);
});
