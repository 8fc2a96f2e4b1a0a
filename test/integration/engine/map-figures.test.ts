import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { structures } from "../../../src/api/structures.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { createMapFigures, type MapFigures } from "../../../src/engine/map-figures.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "./members.ts";

const source = createMapFigures({ addresses: podOrLoopbackAddresses() });

/** Nothing that a client has put there; messages of reliable topics are in ringbuffers, and the engine's long registers have no API. */
const holdNothing = [
  "hz:impl:atomicLongService",
  "hz:impl:executorService",
  "hz:impl:flakeIdGeneratorService",
  "hz:impl:reliableTopicService",
  "hz:impl:topicService",
  "hz:impl:xaService",
];

describe.each(enginesToTest())("what two real members of %s say of their maps", (version) => {
  let cluster: TestCluster;
  const told = async () => {
    const asked = cluster.members.map(({ address }) => ({ address, clusterName }));
    const answer = await source.read(asked, new AbortController().signal);
    if (!answer.known) throw new Error(answer.reason);
    return answer.value;
  };
  const figures = async (): Promise<ReadonlyMap<string, MapFigures>> =>
    new Map((await told()).maps.map((map) => [map.name, map]));

  beforeAll(async () => {
    cluster = await startCluster({ version, size: 2, partitions: 31 });
  }, 300_000);

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
  });

  test("is how many entries each has, and what memory the owners' copies of them take", async () => {
    await cluster.members[0]!.command("fill few 500 10000");
    await cluster.members[0]!.command("fill many 20000 20");
    const found = await eventually(
      figures,
      (all) => all.get("few")?.entries === 500 && all.get("many")?.entries === 20_000,
    );
    // Key of 12 bytes, and 12 before the value's own: what is beyond is what the engine needs to keep an entry.
    const beside = (name: string, valueBytes: number) => {
      const { entries, ownedBytes } = found.get(name)!;
      return ownedBytes / entries - (24 + valueBytes);
    };
    for (const bytes of [beside("few", 10_000), beside("many", 20)]) {
      expect(bytes).toBeGreaterThanOrEqual(60);
      expect(bytes).toBeLessThanOrEqual(200);
    }
  });

  test("names what is no map, with how much is in it, light jobs of every member, and what a client configured", async () => {
    const cp = version.startsWith("4.");
    const amounts: Record<string, number | undefined> = {
      PNCounter: 1_234,
      cardinalityEstimator: undefined,
      durableExecutor: 0,
      scheduledExecutor: 1,
      // Later engines have these by licence only.
      ...(cp && { atomicLong: 7, atomicReference: undefined, countDownLatch: 2, lock: 1, semaphore: 2 }),
    };
    for (const kind of Object.keys(amounts)) await cluster.members[0]!.command(`other ${kind} my-${kind}`);
    await cluster.members[0]!.command("forgetful sessions");
    const light = cp ? [] : [await cluster.members[1]!.command("light")];
    const measured = async () => {
      const { others } = await told();
      if (!others.known) throw new Error(others.reason);
      return others.value;
    };
    const mine = ({ objects }: Awaited<ReturnType<typeof measured>>) =>
      Object.fromEntries(
        objects.flatMap(({ service, name, amount }) =>
          structures[service] && name.startsWith("my-") ? [[name.slice(3), amount]] : [],
        ),
      );
    const all = await eventually(measured, (now) => {
      const found = mine(now);
      const isAllThere = Object.entries(amounts).every(([kind, amount]) => kind in found && found[kind] === amount);
      return isAllThere && now.lightJobs.length === light.length;
    });
    expect(mine(all)).toEqual(amounts);
    expect(all.lightJobs.map(({ name }) => name)).toEqual(light);
    const configured = all.configs.map(({ name }) => name);
    expect(configured).toContain("sessions");
    expect(configured).not.toContain("few");
  });

  test("leaves out no service of the engine on which nobody has decided", async () => {
    const services = (await cluster.members[0]!.command("services")).split(" ");
    expect(services).toContain("hz:impl:queueService");
    const left = services.filter((service) => !structures[service] && !holdNothing.includes(service));
    expect(left, "add it to src/api/structures.ts, or here where it holds nothing").toEqual([]);
  });

  test("tells of the state of jobs, too", async () => {
    const id = await cluster.members[0]!.command("submit counter EXACTLY_ONCE false true 500 1000 1000");
    const ofState = (all: ReadonlyMap<string, MapFigures>) =>
      [...all.values()]
        .filter(({ name }) => name.startsWith(`__jet.snapshot.${id}.`))
        .reduce((sum, { ownedBytes }) => sum + ownedBytes, 0);
    const all = await eventually(figures, (maps) => ofState(maps) > 1_000_000);
    expect(ofState(all)).toBeLessThan(4_000_000);
  });
});
