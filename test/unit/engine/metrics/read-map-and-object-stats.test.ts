import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createMapStatsSource } from "../../../../src/engine/metrics/read-map-and-object-stats.ts";
import { longField, uuidField } from "../../../../src/engine/protocol/message-field-codec.ts";
import { type FakeMember, fakeMember, memberUuid, type Reply, summary } from "../fake-member.ts";
import { type MetricSample, metricsBlob } from "./metrics-blob-fixture.ts";

const readMetrics = 0x200100;
const source = createMapStatsSource({ addresses: podOrLoopbackAddresses() });
const { signal } = new AbortController();

const mapMetrics = (subject: string, entries: number, bytes: number): MetricSample[] => [
  { prefix: "map", metric: "ownedEntryCount", subject, value: entries },
  { prefix: "map", metric: "backupEntryMemoryCost", subject, value: 9_999 },
  { prefix: "map", metric: "ownedEntryMemoryCost", subject, value: bytes },
];
const nearCacheMetric: MetricSample = { prefix: "nearcache", metric: "ownedEntryCount", subject: "orders", value: 77 };

const metricsReply = (...blobs: readonly Buffer[]): Reply => ({
  fixed: [longField(7n)],
  fields: [[...blobs], Buffer.concat(blobs.map(() => longField(1n)))],
});
const readStats = (...members: readonly FakeMember[]) =>
  source.read(
    members.map(({ address }) => ({ address, clusterName: "orders" })),
    signal,
  );

describe("map statistics", () => {
  test("sum what each member owns in its latest metrics collection", async () => {
    await using first = await fakeMember({
      [readMetrics]: metricsReply(
        metricsBlob(mapMetrics("orders", 1, 1)),
        metricsBlob([...mapMetrics("orders", 10, 1_000), nearCacheMetric]),
      ),
    });
    await using second = await fakeMember({
      [readMetrics]: metricsReply(
        metricsBlob([...mapMetrics("orders", 5, 500), ...mapMetrics("__jet.records", 2, 80)]),
      ),
    });
    expect(await readStats(first, second)).toMatchObject({
      known: true,
      value: {
        maps: [
          { name: "orders", entries: 15, ownedBytes: 1_500 },
          { name: "__jet.records", entries: 2, ownedBytes: 80 },
        ],
        // Neither member supports listing its distributed objects.
        others: { known: false },
      },
    });
    await Promise.all([first.allClosed(), second.allClosed()]);
  });

  test("leave out the staging map, which holds no state", async () => {
    const blob = metricsBlob([...mapMetrics("orders", 5, 500), ...mapMetrics("__jet.operator.staging", 2, 80)]);
    await using member = await fakeMember({ [readMetrics]: metricsReply(blob) });
    expect(await readStats(member)).toMatchObject({ value: { maps: [{ name: "orders" }] } });
    await member.allClosed();
  });

  test("are requested from each member with its own UUID", async () => {
    let requestedUuid: Buffer | undefined;
    await using member = await fakeMember({
      [readMetrics]: ({ fixed }) => {
        requestedUuid = fixed.subarray(16, 33);
        return metricsReply(metricsBlob(mapMetrics("orders", 1, 1)));
      },
    });
    await readStats(member);
    expect(requestedUuid).toEqual(uuidField(memberUuid));
  });

  test.each<[string, Reply, RegExp]>([
    ["that has collected nothing", metricsReply(), /^NotEnabled: /],
    [
      "that rejects the request",
      { error: { className: "java.lang.IllegalStateException", message: "metrics are off" } },
      /^Refused: IllegalStateException: metrics are off$/,
    ],
    [
      "whose metrics cannot be decompressed",
      metricsReply(Buffer.from([0, 1, 0, 0, 0, 1, 65, 0, 0, 0, 1])),
      /^Malformed: /,
    ],
    [
      "that reports too many measurements",
      metricsReply(metricsBlob(Array.from({ length: 50_001 }, () => mapMetrics("orders", 1, 1)[0]!))),
      /^Malformed: /,
    ],
    ["whose metrics have an unsupported version", metricsReply(Buffer.from([0, 2, 0, 0, 0, 0])), /^Malformed: .*\b2\b/],
  ])("are unknown if there is a member %s", async (_, reply, reason) => {
    await using good = await fakeMember({ [readMetrics]: metricsReply(metricsBlob(mapMetrics("orders", 1, 1))) });
    await using bad = await fakeMember({ [readMetrics]: reply });
    const answer = await readStats(good, bad);
    expect(answer.known ? "" : answer.reason).toMatch(reason);
    await Promise.all([good.allClosed(), bad.allClosed()]);
  });
});

describe("distributed objects other than maps", () => {
  const measured = (prefix: string, metric: string, subject: string, value: number) => [
    { prefix, metric, subject, value },
  ];
  const stored = '<queue name="q"><queue-store enabled="true"></queue-store></queue>';
  const config = `<hazelcast><map name="a&amp;b*"></map>${stored}<map name="sessions"></map></hazelcast>`;
  const inventoryReplies: Record<number, Reply> = {
    2048: {
      fields: [
        [
          ["hz:impl:queueService", "mails"],
          ["hz:impl:listService", "steps"],
          ["hz:impl:scheduledExecutorService", "mails"],
          ["hz:impl:PNCounterService", "visits"],
          ["hz:impl:cacheService", "/hz/sessions"],
        ].map((object) => object.map((word) => Buffer.from(word))),
      ],
    },
    1704960: { fields: [[[Buffer.alloc(4)], [Buffer.alloc(4)]]] },
    2098432: { fields: [Buffer.from(config)] },
    2100736: {
      fixed: [Buffer.from([0]), longField(1_700_000_100_000n), Buffer.alloc(17)],
      fields: [Buffer.from("5.7.0"), null],
    },
    16649984: {
      fields: [
        [
          summary({ id: 1n, name: "query", status: 2, light: true }),
          summary({ id: 2n, name: "ended", status: 7, light: true }),
          summary({ id: 3n, name: "orders", status: 2 }),
        ],
      ],
    },
  };

  test("are listed by one member, with sizes that are summed if partitioned and counted once if replicated", async () => {
    await using first = await fakeMember({
      [readMetrics]: metricsReply(
        metricsBlob([
          ...measured("queue", "ownedItemCount", "mails", 3),
          ...measured("pnCounter", "value", "visits", 70),
          ...measured("cp.atomiclong", "value", "tickets", 7),
          ...measured("cp.atomicref", "dummy", "leader", 0),
          ...measured("cache", "ownedEntryCount", "sessions", 5),
        ]),
      ),
      ...inventoryReplies,
    });
    await using second = await fakeMember({
      [readMetrics]: metricsReply(
        metricsBlob([
          ...measured("queue", "ownedItemCount", "mails", 4),
          ...measured("pnCounter", "value", "visits", 70),
          ...measured("cp.atomiclong", "value", "tickets", 7),
        ]),
      ),
    });
    const answer = await readStats(first, second);
    const others = answer.known ? answer.value.others : answer;
    if (!others.known) throw new Error(others.reason);
    const { objects, lightJobs, configs } = others.value;
    const configuredMaps = configs.filter(({ section }) => section === "map").map(({ name }) => name);
    expect(Object.fromEntries(objects.map(({ service, name, amount }) => [`${service} ${name}`, amount]))).toEqual({
      "hz:impl:queueService mails": 7,
      "hz:impl:listService steps": undefined,
      "hz:impl:scheduledExecutorService mails": 2,
      "hz:impl:PNCounterService visits": 70,
      "hz:impl:cacheService sessions": 5,
      "hz:raft:atomicLongService tickets": 7,
      "hz:raft:atomicRefService leader": undefined,
    });
    expect(lightJobs.map(({ name }) => name)).toEqual(["query"]);
    expect(configuredMaps).toEqual(["a&b*", "sessions"]);
    expect(others.value.stores).toEqual({ queue: { q: true }, ringbuffer: {} });
    expect(second.requests).not.toContain(0x000800);
    const authenticate = 0x000100;
    expect(first.requests.filter((type) => type === authenticate)).toHaveLength(1);
  });
});
