import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { naming } from "../../naming.ts";
import { enginesToTest, fastStartOptions } from "../engine/members.ts";
import { archiveVolumes } from "./archives.ts";
import { createJobControl } from "./jobs.ts";
import type { TaskFields } from "./program.ts";
import { shopJar } from "./shop-classes.ts";
import { RestartedMember } from "./stop-and-start.ts";

const databases = archiveVolumes();
afterAll(() => databases[Symbol.dispose]());

/** The store is down while its directory is missing. */
const storeIn = (directory: string, seconds: number) => ({
  "map-store": {
    enabled: true,
    "class-name": "shop.DirectoryStore",
    "write-delay-seconds": seconds,
    properties: { directory },
  },
});

describe.each(enginesToTest())("a stop with writes that have missed the flush of a slow store on %s", (version) => {
  const member = new RestartedMember();
  const database = join(databases.next(), "slow");
  const saveWithoutFlush = async (fields: TaskFields<"save"> = {}) => {
    await createJobControl(member.cluster).changeState("PASSIVE");
    return await member.save(fields);
  };

  beforeAll(async () => {
    const map = { slow: { ...storeIn(database, 3_600), "statistics-enabled": false } };
    await member.start({ version, classPath: [await shopJar()], hazelcast: { map } });
    await member.cluster.add();
    await createJobControl(member.cluster).safe(2);
    await member.run("fill slow 3 10");
    return () => member[Symbol.asyncDispose]();
  });

  test("is refused while the store is down", async () => {
    expect(await saveWithoutFlush({ storeTimeoutMillis: 1_000 })).toEqual(naming(/^UnwrittenEntries/, "slow has 3"));
  });

  test.each([{ dropsUnwritten: true }, { journalsUntil: "2100-01-01T00:00:00Z" }])(
    "only reports them with %j",
    async (fields) => {
      const dropped = ["map/slow", "unconfirmed store writes/slow"];
      expect(await saveWithoutFlush({ storeTimeoutMillis: 3_600_000, ...fields })).toMatchObject({ dropped });
    },
  );

  test("writes them once the store works, and reports locks, interceptors and tasks", async () => {
    mkdirSync(database);
    await member.reactivate();
    await member.run("fill slow 20 10", "fill large 51000 1", "other entryLock carts", "other executor mail");
    await member.run("other interceptor large");
    const dropped = ["map/slow", "locks/carts", "executor tasks/mail", "interceptors/large"];
    expect(await saveWithoutFlush()).toMatchObject({ dropped });
    expect(readdirSync(database)).toHaveLength(20);
  });
});

test.each(enginesToTest())(
  "on %s, the agent tells a store from a loader, and finds expiring replicated entries",
  async (version) => {
    await using member = new RestartedMember();
    const database = databases.next();
    const loaded = { "map-store": { enabled: true, "class-name": "shop.ReadOnlyLoader" } };
    await member.start({
      version,
      classPath: [await shopJar()],
      hazelcast: { map: { loaded, stored: storeIn(database, 0) } },
    });
    await member.run("fill loaded 3 10", "fill stored 3 10", "other PNCounter visits");
    await member.run("hold replicatedMap lasting 0 3", "hold expiringReplicatedMap tokens 0 3");
    expect(await member.findings()).toMatchObject({
      notKept: ["PN counter/visits", "map/loaded", "map/stored", "replicated map/tokens"],
      writtenToStore: ["stored"],
    });
  },
);

test.each([
  { agent: false, switches: [] },
  {
    agent: true,
    switches: ["findExpiring", "fetchWithExpiry", "surveyMaps", "prepareStop"].map(
      (duty) => `-Djetoperator.${duty}=false`,
    ),
  },
])("a stop reports what it cannot know with %j", async ({ agent, switches }) => {
  await using member = new RestartedMember();
  const hazelcast = { map: { slow: storeIn(databases.next(), 3_600) } };
  const javaOptions = [...(await fastStartOptions("5.7.0")), ...switches];
  await member.start({ version: "5.7.0", classPath: [await shopJar()], hazelcast, agent, javaOptions });
  await member.run("fill slow 3 10", "fill large 51000 1", "fill small 10 1");
  const dropped = ["map/slow", "unconfirmed store writes/slow", "unchecked times to live/large"];
  expect(await member.save()).toMatchObject({ entries: 51_010, dropped });
});

test("a drill writes included maps to their stores only when it is allowed to", async () => {
  await using member = new RestartedMember();
  await member.start({ version: "5.7.0" });
  await member.run("fill prices 5 1", "put offers tea 3600 0");
  await member.save();
  const database = databases.next();
  const map = { prices: storeIn(database, 0), offers: storeIn(database, 0) };
  await member.start({ version: "5.7.0", classPath: [await shopJar()], hazelcast: { map } });
  const restore = (protection: { protectsStores?: true }) => member.restore({ include: ["*"], ...protection });
  expect(await restore({ protectsStores: true })).toEqual(naming(/^MapStoreAdded/, "prices", "offers"));
  expect(readdirSync(database)).toEqual([]);
  expect(await restore({})).toMatchObject({ entries: 6 });
  expect(readdirSync(database)).toHaveLength(6);
});

test("a restore notices a write during the start", async () => {
  await using member = new RestartedMember();
  await member.start({ version: "5.7.0" });
  await member.run("fill prices 5 1");
  await member.save();
  await member.start({ version: "5.7.0" });
  await member.run("put prices early 0 0");
  expect(await member.restore()).toEqual(naming(/^NotAllWritten/, "prices"));
});
