import { expect, test } from "vitest";
import { type Answer, unknown } from "../../../src/engine/answer.ts";
import type { MemberTarget } from "../../../src/engine/jobs/client.ts";
import type { ClusterStats } from "../../../src/engine/metrics/map-stats.ts";
import { createStateSizeSource } from "../../../src/jetcluster/controller/observe/state-size.ts";
import type { KnownMember } from "../../../src/jetcluster/core/model/observation.ts";
import { archiveMode } from "../core/archive-cases.ts";
import { observe } from "../core/observation-fixture.ts";

const key = "shop/orders";
const whole = observe({ size: 3, spec: archiveMode });
const members = whole.members as readonly KnownMember[];

type Figures = Answer<ClusterStats>;
const holding = (megabytes: number, cached = 0): Figures => ({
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
const silent: Figures = unknown("NoAnswer", "x");

/** `at` observes once, lets the answer come, and observes again. */
function harness(answer: Figures) {
  let now = 5;
  let says: Figures | undefined = answer;
  const asked: (readonly MemberTarget[])[] = [];
  const aborted: unknown[] = [];
  const changed: string[] = [];
  const read = (of: readonly MemberTarget[], ended: AbortSignal) => {
    asked.push(of);
    ended.addEventListener("abort", () => aborted.push(of));
    return says ? Promise.resolve(says) : new Promise<Figures>(() => {});
  };
  const source = createStateSizeSource(
    { read },
    () => now,
    (of) => void changed.push(of),
  );
  const at = async (seconds: number, about = whole.cluster, by = members) => {
    now = 5 + seconds * 1_000;
    source.observe(key, { cluster: about, clusterName: "blue", members: by });
    await new Promise((resolve) => setImmediate(resolve));
    return source.observe(key, { cluster: about, clusterName: "blue", members: by });
  };
  const say = (next: Figures | undefined) => {
    says = next;
  };
  return { ...{ asked, aborted, changed, at, say, source } };
}

const bytesOf = async (found: ReturnType<ReturnType<typeof harness>["at"]>) => {
  const facts = await found;
  return facts?.known ? facts.bytes : undefined;
};

test("every member is asked where it is, by the cluster's own name", async () => {
  const { at, asked } = harness(holding(10));
  expect(await bytesOf(at(0))).toBe(10_000_000);
  expect(asked).toEqual([
    ["10.0.0.1", "10.0.0.2", "10.0.0.3"].map((host) => ({ address: { host, port: 5701 }, clusterName: "blue" })),
  ]);
});

test("they are asked again after a minute, and then less and less often, in the end every ten", async () => {
  const { at, asked } = harness(holding(10));
  const times: number[] = [];
  for (let seconds = 0; seconds <= 3_000; seconds += 10) {
    const before = asked.length;
    await at(seconds);
    if (asked.length > before) times.push(seconds);
  }
  expect(times).toEqual([0, 60, 180, 420, 900, 1_500, 2_100, 2_700]);
});

test("members are asked in every mode, because their partition backups matter without an archive too", async () => {
  const { at, asked } = harness(holding(10));
  expect(await at(0, observe({ size: 3 }).cluster)).toMatchObject({ known: true });
  expect(asked).toHaveLength(1);
});

test("a cluster that is not whole and at rest is not asked: what was answered last stays", async () => {
  const { at, asked } = harness(holding(10));
  expect(await at(0, whole.cluster, [])).toBeUndefined();
  await at(1);
  expect(await bytesOf(at(5_000, whole.cluster, []))).toBe(10_000_000);
  expect(asked).toHaveLength(1);
});

test("what grows by little stays what was said, and what grows by much is said", async () => {
  const { at, say } = harness(holding(10));
  await at(0);
  say(holding(12));
  expect(await bytesOf(at(600))).toBe(10_000_000);
  say(holding(13));
  expect(await bytesOf(at(1_200))).toBe(13_000_000);
});

test("what a stop would lose is told when it changes markedly, and to the last when an edit may be about to stop the cluster", async () => {
  const { at, say, changed } = harness(holding(10, 100));
  const lost = async (found: ReturnType<typeof at>) => {
    const facts = await found;
    return facts?.known ? facts.notKept?.map(({ amount }) => amount) : undefined;
  };
  expect(await lost(at(0))).toEqual([100]);
  for (const [index, cached] of [101, 99, 120, 80].entries()) {
    say(holding(10, cached));
    expect(await lost(at(600 * (index + 1)))).toEqual([100]);
  }
  expect(changed).toHaveLength(1);
  say(holding(10, 200));
  expect(await lost(at(3_000))).toEqual([200]);
  say(holding(10, 210));
  const suspended = observe({ size: 3, metadata: { generation: 2 }, spec: { ...archiveMode, suspend: true } });
  expect(await lost(at(3_001, suspended.cluster))).toEqual([210]);
});

test("members that came after a stop are asked at once: they hold something else", async () => {
  const { at, say, asked } = harness(holding(10, 100));
  await at(0);
  say(holding(10, 0));
  const others = members.map((member) => ({ ...member, uuid: `new-${member.uuid}` }));
  const facts = await at(1, whole.cluster, others);
  expect(facts?.known && facts.notKept).toEqual([]);
  expect(asked).toHaveLength(2);
});

test("an answer that is not had is asked for again a minute later, and takes back nothing", async () => {
  const { at, asked, say } = harness(silent);
  expect(await at(0)).toEqual(silent);
  await at(59);
  expect(asked).toHaveLength(1);
  say(holding(10));
  expect(await bytesOf(at(60))).toBe(10_000_000);
  say(silent);
  expect(await bytesOf(at(180))).toBe(10_000_000);
  await at(240);
  expect(asked).toHaveLength(4);
});

test("an edit of the spec is answered at once", async () => {
  const { at, asked } = harness(holding(10));
  await at(0);
  const losslessRestart = { ...archiveMode.losslessRestart.archive, maps: { exclude: ["orders"] } };
  const edited = observe({
    ...{ size: 3, metadata: { generation: 2 } },
    spec: { losslessRestart: { mode: "Archive", archive: losslessRestart } },
  });
  expect(await bytesOf(at(1, edited.cluster))).toBe(0);
  expect(asked).toHaveLength(2);
});

test("no pass waits for an answer, one question is asked at a time, and who asked is told of what is new alone", async () => {
  const { at, asked, changed, say, source } = harness(holding(10));
  expect(source.observe(key, { cluster: whole.cluster, clusterName: "blue", members })).toBeUndefined();
  await at(0);
  expect(changed).toEqual([key]);
  await at(600);
  expect(changed).toEqual([key]);
  say(undefined);
  for (const seconds of [1_200, 1_300, 2_000]) expect(await bytesOf(at(seconds))).toBe(10_000_000);
  expect(asked).toHaveLength(3);
});

test.each(["forget", "stop"] as const)("a question that is under way ends with %s", async (end) => {
  const { at, aborted, say, source } = harness(holding(10));
  say(undefined);
  await at(0);
  if (end === "forget") source.forget(key);
  else source.stop();
  expect(aborted).toHaveLength(1);
});
