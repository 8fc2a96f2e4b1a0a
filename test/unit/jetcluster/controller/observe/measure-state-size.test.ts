import { expect, test } from "vitest";
import type { MemberTarget } from "../../../../../src/engine/jobs/client.ts";
import { type Answer, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { ClusterStats } from "../../../../../src/engine/metrics/read-map-and-object-stats.ts";
import { createStateSizeSource } from "../../../../../src/jetcluster/controller/observe/measure-state-size.ts";
import type { KnownMember } from "../../../../../src/jetcluster/core/model/membership/member-facts.ts";
import { archiveMode } from "../../core/archive-fixture.ts";
import { observe } from "../../core/observation-fixture.ts";
import { emptyStates } from "../state-fixture.ts";

const key = "shop/orders";
const healthy = observe({ size: 3, spec: archiveMode });
const members = healthy.members as readonly KnownMember[];

type StatsResponse = Answer<ClusterStats>;
const statsWith = (megabytes: number, cached = 0): StatsResponse => ({
  known: true,
  value: {
    maps: [{ name: "orders", entries: 1, ownedBytes: megabytes * 1_000_000 }],
    others: {
      known: true,
      value: {
        objects: [{ service: "hz:impl:cacheService", name: "sessions", amount: cached }],
        lightJobs: [],
        configs: [],
        stores: {},
      },
    },
  },
});
const noResponse: StatsResponse = unknown("NoAnswer", "x");

/**
 * Creates a state size source with a fake clock. Its `at` function observes, waits for the response and observes again.
 */
function harness(initialResponse: StatsResponse) {
  let now = 5;
  let nextResponse: StatsResponse | undefined = initialResponse;
  const requests: (readonly MemberTarget[])[] = [];
  const aborted: unknown[] = [];
  const changed: string[] = [];
  const read = (of: readonly MemberTarget[], ended: AbortSignal) => {
    requests.push(of);
    ended.addEventListener("abort", () => aborted.push(of));
    return nextResponse ? Promise.resolve(nextResponse) : new Promise<StatsResponse>(() => {});
  };
  const source = createStateSizeSource(
    { read },
    () => now,
    (of) => void changed.push(of),
  );
  const states = emptyStates();
  const at = async (seconds: number, about = healthy.cluster, by = members) => {
    now = 5 + seconds * 1_000;
    source.observe(states.get(key), { cluster: about, clusterName: "blue", members: by });
    await new Promise((resolve) => setImmediate(resolve));
    return source.observe(states.get(key), { cluster: about, clusterName: "blue", members: by });
  };
  const respondWith = (next: StatsResponse | undefined) => {
    nextResponse = next;
  };
  return { requests, aborted, changed, at, respondWith, source, states };
}

const reportedBytes = async (found: ReturnType<ReturnType<typeof harness>["at"]>) => {
  const facts = await found;
  return facts?.known ? facts.bytes : undefined;
};

test("queries every member at its address, with the cluster's current name", async () => {
  const { at, requests } = harness(statsWith(10));
  expect(await reportedBytes(at(0))).toBe(10_000_000);
  expect(requests).toEqual([
    ["10.0.0.1", "10.0.0.2", "10.0.0.3"].map((host) => ({ address: { host, port: 5701 }, clusterName: "blue" })),
  ]);
});

test("queries again after a minute, then backs off to every ten minutes", async () => {
  const { at, requests } = harness(statsWith(10));
  const times: number[] = [];
  for (let seconds = 0; seconds <= 3_000; seconds += 10) {
    const before = requests.length;
    await at(seconds);
    if (requests.length > before) times.push(seconds);
  }
  expect(times).toEqual([0, 60, 180, 420, 900, 1_500, 2_100, 2_700]);
});

test("queries members in every mode, because their partition backups matter without an archive too", async () => {
  const { at, requests } = harness(statsWith(10));
  expect(await at(0, observe({ size: 3 }).cluster)).toMatchObject({ known: true });
  expect(requests).toHaveLength(1);
});

test("keeps the last result and sends no query while the cluster is incomplete or not in a steady state", async () => {
  const { at, requests } = harness(statsWith(10));
  expect(await at(0, healthy.cluster, [])).toBeUndefined();
  await at(1);
  expect(await reportedBytes(at(5_000, healthy.cluster, []))).toBe(10_000_000);
  expect(requests).toHaveLength(1);
});

test("ignores small growth and reports large growth", async () => {
  const { at, respondWith } = harness(statsWith(10));
  await at(0);
  respondWith(statsWith(12));
  expect(await reportedBytes(at(600))).toBe(10_000_000);
  respondWith(statsWith(13));
  expect(await reportedBytes(at(1_200))).toBe(13_000_000);
});

test("updates what a stop would lose after a significant change, and exactly after an edit that may stop the cluster", async () => {
  const { at, respondWith, changed } = harness(statsWith(10, 100));
  const lost = async (found: ReturnType<typeof at>) => {
    const facts = await found;
    return facts?.known ? facts.notKept?.map(({ amount }) => amount) : undefined;
  };
  expect(await lost(at(0))).toEqual([100]);
  for (const [index, cached] of [101, 99, 120, 80].entries()) {
    respondWith(statsWith(10, cached));
    expect(await lost(at(600 * (index + 1)))).toEqual([100]);
  }
  expect(changed).toHaveLength(1);
  respondWith(statsWith(10, 200));
  expect(await lost(at(3_000))).toEqual([200]);
  respondWith(statsWith(10, 210));
  const suspended = observe({ size: 3, metadata: { generation: 2 }, spec: { ...archiveMode, suspend: true } });
  expect(await lost(at(3_001, suspended.cluster))).toEqual([210]);
});

test("queries new members immediately after a stop, because they hold different data", async () => {
  const { at, respondWith, requests } = harness(statsWith(10, 100));
  await at(0);
  respondWith(statsWith(10, 0));
  const others = members.map((member) => ({ ...member, uuid: `new-${member.uuid}` }));
  const facts = await at(1, healthy.cluster, others);
  expect(facts?.known && facts.notKept).toEqual([]);
  expect(requests).toHaveLength(2);
});

test("retries a failed query after a minute, and keeps the previous result", async () => {
  const { at, requests, respondWith } = harness(noResponse);
  expect(await at(0)).toEqual(noResponse);
  await at(59);
  expect(requests).toHaveLength(1);
  respondWith(statsWith(10));
  expect(await reportedBytes(at(60))).toBe(10_000_000);
  respondWith(noResponse);
  expect(await reportedBytes(at(180))).toBe(10_000_000);
  await at(240);
  expect(requests).toHaveLength(4);
});

test("marks earlier findings until a query succeeds again", async () => {
  const { at, respondWith } = harness(statsWith(10));
  const marks = [(await at(0))?.carriedOver];
  respondWith(noResponse);
  marks.push((await at(60))?.carriedOver);
  respondWith(statsWith(10));
  marks.push((await at(120))?.carriedOver);
  expect(marks).toEqual([undefined, true, undefined]);
});

test("queries immediately after autoscaling has chosen another size", async () => {
  const { at, source, states } = harness(statsWith(10));
  await at(0);
  const request = { cluster: healthy.cluster, clusterName: "blue", members, autoscaledReplicas: 5 };
  expect(source.observe(states.get(key), request)?.outdated).toBe(true);
});

test("queries immediately after the spec is edited", async () => {
  const { at, requests } = harness(statsWith(10));
  await at(0);
  const losslessRestart = { ...archiveMode.losslessRestart.archive, maps: { exclude: ["orders"] } };
  const edited = observe({
    size: 3,
    metadata: { generation: 2 },
    spec: { losslessRestart: { mode: "Archive", archive: losslessRestart } },
  });
  expect(await reportedBytes(at(1, edited.cluster))).toBe(0);
  expect(requests).toHaveLength(2);
});

test("does not block a reconcile, runs one query at a time, and notifies only when the result changes", async () => {
  const { at, requests, changed, respondWith, source, states } = harness(statsWith(10));
  expect(source.observe(states.get(key), { cluster: healthy.cluster, clusterName: "blue", members })).toBeUndefined();
  await at(0);
  expect(changed).toEqual([key]);
  await at(600);
  expect(changed).toEqual([key]);
  respondWith(undefined);
  for (const seconds of [1_200, 1_300, 2_000]) expect(await reportedBytes(at(seconds))).toBe(10_000_000);
  expect(requests).toHaveLength(3);
});

test.each(["deletion", "shutdown"] as const)("aborts a running query on %s", async (end) => {
  const { at, aborted, respondWith, states } = harness(statsWith(10));
  respondWith(undefined);
  await at(0);
  if (end === "deletion") states.delete(key);
  else states.clear();
  expect(aborted).toHaveLength(1);
});
