import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { structures } from "../../../src/api/jetcluster/archivable-data-structures.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createMapStatsSource, type MapStats } from "../../../src/engine/metrics/read-map-and-object-stats.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "./members.ts";

const source = createMapStatsSource({ addresses: podOrLoopbackAddresses() });

/**
 * Services that hold no client data. The messages of reliable topics are stored in ringbuffers, and the engine's long
 * registers have no API.
 */
const servicesWithoutData = [
  "hz:impl:atomicLongService",
  "hz:impl:executorService",
  "hz:impl:flakeIdGeneratorService",
  "hz:impl:reliableTopicService",
  "hz:impl:topicService",
  "hz:impl:xaService",
];

describe.each(enginesToTest())("the statistics of two real %s members", (version) => {
  let cluster: TestCluster;
  const readStats = async () => {
    const targets = cluster.members.map(({ address }) => ({ address, clusterName }));
    const answer = await source.read(targets, new AbortController().signal);
    if (!answer.known) throw new Error(answer.reason);
    return answer.value;
  };
  const readMapStatsByName = async (): Promise<ReadonlyMap<string, MapStats>> =>
    new Map((await readStats()).maps.map((map) => [map.name, map]));

  beforeAll(async () => {
    cluster = await startCluster({ version, size: 2, partitions: 31 });
  }, 300_000);

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
  });

  test("report each map's entry count and the memory of its owned entries", async () => {
    await cluster.members[0]!.command("fill few 500 10000");
    await cluster.members[0]!.command("fill many 20000 20");
    const found = await eventually(
      readMapStatsByName,
      (all) => all.get("few")?.entries === 500 && all.get("many")?.entries === 20_000,
    );
    // The key takes 12 bytes and the value has a 12-byte header. The rest is the engine's overhead per entry.
    const entryOverhead = (name: string, valueBytes: number) => {
      const { entries, ownedBytes } = found.get(name)!;
      return ownedBytes / entries - (24 + valueBytes);
    };
    for (const bytes of [entryOverhead("few", 10_000), entryOverhead("many", 20)]) {
      expect(bytes).toBeGreaterThanOrEqual(60);
      expect(bytes).toBeLessThanOrEqual(200);
    }
  });

  test("report other data structures with their sizes, the light jobs of every member, and configurations added by clients", async () => {
    const hasCpSubsystem = version.startsWith("4.");
    const amounts: Record<string, number | undefined> = {
      PNCounter: 1_234,
      cardinalityEstimator: undefined,
      durableExecutor: 0,
      scheduledExecutor: 1,
      // In later engine versions these structures require a license.
      ...(hasCpSubsystem && { atomicLong: 7, atomicReference: undefined, countDownLatch: 2, lock: 1, semaphore: 2 }),
    };
    for (const kind of Object.keys(amounts)) await cluster.members[0]!.command(`other ${kind} my-${kind}`);
    await cluster.members[0]!.command("forgetful sessions");
    const light = hasCpSubsystem ? [] : [await cluster.members[1]!.command("light")];
    const readOtherStructures = async () => {
      const { others } = await readStats();
      if (!others.known) throw new Error(others.reason);
      return others.value;
    };
    const testStructureSizes = ({ objects }: Awaited<ReturnType<typeof readOtherStructures>>) =>
      Object.fromEntries(
        objects.flatMap(({ service, name, amount }) =>
          structures[service] && name.startsWith("my-") ? [[name.slice(3), amount]] : [],
        ),
      );
    const all = await eventually(readOtherStructures, (now) => {
      const found = testStructureSizes(now);
      const isAllThere = Object.entries(amounts).every(([kind, amount]) => kind in found && found[kind] === amount);
      return isAllThere && now.lightJobs.length === light.length;
    });
    expect(testStructureSizes(all)).toEqual(amounts);
    expect(all.lightJobs.map(({ name }) => name)).toEqual(light);
    const configured = all.configs.map(({ name }) => name);
    expect(configured).toContain("sessions");
    expect(configured).not.toContain("few");
  });

  test("classify every service of the engine", async () => {
    const services = (await cluster.members[0]!.command("services")).split(" ");
    expect(services).toContain("hz:impl:queueService");
    const unclassified = services.filter((service) => !structures[service] && !servicesWithoutData.includes(service));
    expect(
      unclassified,
      "add it to src/api/jetcluster/archivable-data-structures.ts, or here where it holds nothing",
    ).toEqual([]);
  });

  test("include the size of job state", async () => {
    const id = await cluster.members[0]!.command("submit counter EXACTLY_ONCE false true 500 1000 1000");
    const jobStateBytes = (all: ReadonlyMap<string, MapStats>) =>
      [...all.values()]
        .filter(({ name }) => name.startsWith(`__jet.snapshot.${id}.`))
        .reduce((sum, { ownedBytes }) => sum + ownedBytes, 0);
    const all = await eventually(readMapStatsByName, (maps) => jobStateBytes(maps) > 1_000_000);
    expect(jobStateBytes(all)).toBeLessThan(4_000_000);
  });
});
