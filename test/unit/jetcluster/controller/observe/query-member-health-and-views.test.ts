import { expect, test } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { EngineRest, PooledRestClient, Timeouts } from "../../../../../src/engine/rest/client.ts";
import { createMemberSource } from "../../../../../src/jetcluster/controller/observe/query-member-health-and-views.ts";
import { naming } from "../../../../naming.ts";
import { addressAt, observe } from "../../core/observation-fixture.ts";

const { signal } = new AbortController();
const { pods } = observe({ size: 1 });
const queryOptions = { port: 5701, readyEndpoint: false };
const health = {
  nodeState: "ACTIVE",
  clusterState: "ACTIVE",
  clusterSafe: true,
  migrationQueueSize: 0,
  clusterSize: 1,
} as const;

/** Simulates one member that can be replaced by another at the same address. Both report the same health. */
function createHarness() {
  let uuid = "before";
  let now = 0;
  const address = `[${addressAt(0)}]:5701`;
  const rest = {
    health: async () => known(health),
    view: async () => known({ members: [{ uuid, address, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  return {
    replace: () => {
      uuid = "after";
    },
    async poll(forceFullQuery: boolean, running = pods) {
      now += 10_000;
      const [member] = await source.observe(cluster, running, { ...queryOptions, forceFullQuery }, signal);
      return member?.known ? member.uuid : member?.reason;
    },
  };
}

test("detects a member replaced between two polls immediately when the age of the view matters", async () => {
  const { poll, replace } = createHarness();
  expect(await poll(true)).toBe("before");
  replace();
  expect(await poll(true)).toBe("after");
});

test("queries a member in full after its container restarts, because the new member may report the same health", async () => {
  const { poll, replace } = createHarness();
  expect(await poll(false)).toBe("before");
  replace();
  expect(
    await poll(
      false,
      pods.map((pod) => ({ ...pod, startedAt: (pod.startedAt ?? 0) + 5_000 })),
    ),
  ).toBe("after");
});

test("does not query a terminating member while the whole cluster stops", async () => {
  const rest = { health: () => expect.unreachable() } as unknown as EngineRest;
  const terminating = pods.map((pod) => ({ ...pod, terminating: true }));
  const options = { ...queryOptions, forceFullQuery: false, isHalting: true };
  const members = await createMemberSource(rest, () => 0).observe({}, terminating, options, signal);
  expect(members).toMatchObject([{ known: false, reason: "the member is shutting down" }]);
});

test("rejects a member that reports an address other than its pod's, because requests and commands would go there", async () => {
  const elsewhere = "[10.9.9.9]:5701";
  const rest = {
    health: async () => known(health),
    view: async () => known({ members: [{ uuid: "a", address: elsewhere, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => 0);
  const cluster = {};
  const [member] = await source.observe(cluster, pods, { ...queryOptions, forceFullQuery: true }, signal);
  const reason = naming(/^Refused: /, "10.9.9.9", addressAt(0));
  expect(member).toMatchObject({ known: false, reason });
});

test("polls an idle member for changes between reconciles, and does not wait twice for an unresponsive one", async () => {
  let now = 0;
  let requestCount = 0;
  let response: Awaited<ReturnType<EngineRest["health"]>> = known(health);
  const rest = {
    async health() {
      requestCount += 1;
      return response;
    },
    view: async () => known({ members: [{ uuid: "a", address: `[${addressAt(0)}]:5701`, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  const observeMembers = () => source.observe(cluster, pods, { ...queryOptions, forceFullQuery: false }, signal);
  await observeMembers();
  now += 10_000;
  expect(await source.isUnchanged(cluster, signal)).toBe(true);
  response = known({ ...health, clusterSize: 2 });
  expect(await source.isUnchanged(cluster, signal)).toBe(false);
  response = unknown("NoAnswer", "no answer");
  expect(await source.isUnchanged(cluster, signal)).toBe(false);
  const before = requestCount;
  now += 3_000;
  expect(await observeMembers()).toMatchObject([{ known: false, reason: expect.stringContaining("no answer") }]);
  expect(requestCount).toBe(before);
  now += 1_500;
  await observeMembers();
  expect(requestCount).toBe(before + 1);
});

test("detects a replaced member within a minute in the steady state, where most polls only check health", async () => {
  const { poll, replace } = createHarness();
  expect(await poll(false)).toBe("before");
  replace();
  const seen = [];
  for (let i = 0; i < 6; i += 1) seen.push(await poll(false));
  expect(seen).toEqual(["before", "before", "before", "before", "before", "after"]);
});

test("uses a shorter timeout for a member that did not respond last time, so that other requests are not delayed", async () => {
  let responds = false;
  let now = 0;
  const timeoutsUsed: (Timeouts | undefined)[] = [];
  const rest = {
    async health(_: unknown, __: unknown, timeouts?: Timeouts) {
      timeoutsUsed.push(timeouts);
      return responds ? known(health) : unknown("NoAnswer", "no connection");
    },
    view: async () => known({ members: [{ uuid: "a", address: `[${addressAt(0)}]:5701`, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  for (const respondsNow of [false, false, true, true]) {
    responds = respondsNow;
    now += 10_000;
    await source.observe(cluster, pods, { ...queryOptions, forceFullQuery: false }, signal);
  }
  expect(timeoutsUsed.map((timeouts) => timeouts?.connectMillis)).toEqual([undefined, 1_200, 1_200, undefined]);
  // A frozen member accepts the connection but never responds. It must not count as joined and safe for longer than its
  // probe timeout.
  expect(timeoutsUsed.every((timeouts) => (timeouts?.totalMillis ?? Number.NaN) <= 5_000)).toBe(true);
});

test("keeps no pooled connection to members whose connections a save counts", async () => {
  const log: string[] = [];
  const fakeRest = (name: string) => {
    const request = async () => {
      log.push(name);
      return unknown("NoAnswer", "closed");
    };
    return { health: request, view: request, ready: request, closeConnection: () => void log.push("closed") };
  };
  const source = createMemberSource(fakeRest("brief"), () => 10_000 * log.length, fakeRest("kept"), {
    drain: () => void log.push("drained"),
  });
  const cluster = {};
  for (const brief of [false, true])
    await source.observe(cluster, pods, { ...queryOptions, forceFullQuery: false, closeConnections: brief }, signal);
  expect(log).toEqual(["kept", "closed", "drained", "brief"]);
});

test("waits only once for an unresponsive member, even if only one of the others has removed it from its view", async () => {
  let now = 0;
  let waits = 0;
  const sizeAt = (host: string) => (now > 0 && host === addressAt(0) ? 2 : 3);
  const rest = {
    async health({ host }: { host: string }) {
      if (now === 0 || host !== addressAt(2)) return known({ ...health, clusterSize: sizeAt(host) });
      waits += 1;
      now += 5_000;
      return unknown("NoAnswer", "frozen");
    },
    async view({ host }: { host: string }) {
      const hosts = [0, 1, 2].slice(0, sizeAt(host)).map(addressAt);
      return known({ members: hosts.map((at) => ({ uuid: at, address: `[${at}]:5701`, local: at === host })) });
    },
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  const observeMembers = () =>
    source.observe(cluster, observe({ size: 3 }).pods, { ...queryOptions, forceFullQuery: false }, signal);
  await observeMembers();
  now = 10_000;
  expect([(await observeMembers()).map((member) => member.known), waits]).toEqual([[true, true, false], 1]);
});

test.each([
  ["reuses a recent response in steady state", false, "before"],
  ["does not reuse the previous poll's response during an operation", true, "after"],
])("%s", async (_, isOperationInProgress, expected) => {
  let uuid = "before";
  let now = 0;
  const rest = {
    health: async () => known(health),
    view: async () => known({ members: [{ uuid, address: `[${addressAt(0)}]:5701`, local: true }] }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  const options = { ...queryOptions, forceFullQuery: true, isOperationInProgress };
  await source.observe(cluster, pods, options, signal);
  uuid = "after";
  now = 50;
  expect(await source.observe(cluster, pods, options, signal)).toMatchObject([{ uuid: expected }]);
});

test("reads the health only once a second until the awaited member has joined", async () => {
  let now = 0;
  const healthRequests: number[] = [];
  const members = [0, 1].map((index) => ({
    uuid: `m${index}`,
    address: `[${addressAt(index)}]:5701`,
    local: index === 0,
  }));
  const size = () => (now < 1_400 ? 1 : 2);
  const rest = {
    async health() {
      healthRequests.push(now);
      return known({ ...health, clusterSize: size() });
    },
    view: async () => known({ members: members.slice(0, size()) }),
  } as unknown as EngineRest;
  const source = createMemberSource(rest, () => now);
  const cluster = {};
  const options = { ...queryOptions, forceFullQuery: false, isOperationInProgress: true, awaitedSize: 2 };
  for (; now <= 1_600; now += 200) await source.observe(cluster, pods, options, signal);
  expect(healthRequests).toEqual([0, 1_000, 1_400, 1_600]);
});

test("reads the view again if the member has joined in between, because it would look like a split", async () => {
  const self = { uuid: "a", address: `[${addressAt(0)}]:5701`, local: true };
  const views = [[self], [{ uuid: "b", address: `[${addressAt(1)}]:5701`, local: false }, self]];
  const rest = {
    health: async () => known({ ...health, clusterSize: 2 }),
    view: async () => known({ members: views.shift() }),
    ready: async () => known(true),
  } as unknown as EngineRest;
  const options = { port: 5701, readyEndpoint: true, forceFullQuery: false };
  expect(await createMemberSource(rest, () => 0).observe({}, pods, options, signal)).toMatchObject([
    { view: [{ uuid: "b" }, { uuid: "a" }] },
  ]);
});

test.each<[number, number[], string[]]>([
  [3, [], ["012", "012", "012", "012"]],
  [3, [0, 1, 2], ["0", "1", "2", "0"]],
  [3, [1, 2], ["0", "01", "02", "0"]],
  [1, [0], ["0", "0", "0", "0"]],
  [2, [0, 1], ["0", "1", "0", "1"]],
  [5, [0, 1, 2, 3, 4], ["03", "14", "2", "03"]],
])("of %i idle members, those beyond the TLS limit (%j) are polled in turn", async (size, beyond, expected) => {
  const hosts = Array.from({ length: size }, (_, ordinal) => addressAt(ordinal));
  const asked: number[] = [];
  let clusterSize = size;
  const rest: PooledRestClient = {
    async health({ host }) {
      asked.push(hosts.indexOf(host));
      return known({ ...health, clusterSize });
    },
    view: async ({ host }) =>
      known({ members: hosts.map((each) => ({ uuid: each, address: `[${each}]:5701`, local: each === host })) }),
    ready: async () => known(true),
    closeConnection: () => undefined,
    isBeyondTlsLimit: ({ host }) => beyond.includes(hosts.indexOf(host)),
  };
  const source = createMemberSource(rest, () => 0, rest);
  const cluster = {};
  await source.observe(cluster, observe({ size }).pods, { ...queryOptions, forceFullQuery: false }, signal);
  expect(asked.splice(0)).toHaveLength(size);
  for (const members of expected) {
    expect(await source.isUnchanged(cluster, signal)).toBe(true);
    expect(asked.splice(0).join("")).toBe(members);
  }
  clusterSize++;
  expect(await source.isUnchanged(cluster, signal)).toBe(false);
});
