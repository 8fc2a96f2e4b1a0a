import { afterAll, describe, expect, test } from "vitest";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { eventually } from "../engine/eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "./archives.ts";
import { createJobControl } from "./jobs.ts";

/** The number of items to put into each kind of data structure, keyed by the names that TestMember uses. */
const itemCounts = { queue: 900, list: 800, set: 700, ringbuffer: 600, multimap: 50, replicatedMap: 500 } as const;
const kinds = Object.keys(itemCounts) as (keyof typeof itemCounts)[];
/** Small limits, so that a few hundred items need many batches and several requests. */
const limits = { batchBytes: 1_000, requestBytes: 4_000 };
const maps = { "brief*": { "time-to-live-seconds": 5_000 }, orders: { "per-entry-stats-enabled": true } };

describe.each(enginesToTest())("the data structures and expiring map entries of a %s cluster", (version) => {
  const volumes = archiveVolumes();
  const before = new Map<string, string>();
  let cluster: TestCluster;
  let archive: VerifiedGeneration;

  afterAll(async () => {
    volumes[Symbol.dispose]();
    await cluster?.[Symbol.asyncDispose]();
  });

  /**
   * Returns the content once both members agree on it. The entries of a replicated map reach one member slightly later
   * than the other.
   */
  const readAgreedContent = async (kind: string) => {
    const readFromMembers = () =>
      Promise.all(cluster.members.map((member) => member.command(`held ${kind} my-${kind}@here`)));
    const [content = ""] = await eventually(readFromMembers, ([one, other]) => one === other);
    return content;
  };
  /** Returns an entry's time to live, maximum idle time and remaining time, in seconds. */
  const readExpiry = async (map: string, key: string) => {
    const output = await cluster.members.at(-1)!.command(`view ${map} ${key}`);
    const [live, idle, left] = output.split(" ");
    return output === "none" ? output : [Number(live), Number(idle), left === "ever" ? left : Number(left) / 1_000];
  };

  test("are saved while the cluster is PASSIVE", async () => {
    cluster = await startCluster({ version, size: 2, partitions: 31, maps });
    const [first] = cluster.members;
    for (const kind of kinds) {
      await first!.command(`hold ${kind} my-${kind}@here 0 ${itemCounts[kind]}`);
      before.set(kind, await readAgreedContent(kind));
    }
    await first!.command("hold topic alerts 0 5");
    const times = { over: "1 0", live: "9000 0", idle: "0 8000", both: "9000 8000", ever: "0 0" };
    for (const [key, time] of Object.entries(times)) await first!.command(`put orders ${key} ${time}`);
    await first!.command("put brief ever 0 0");
    await new Promise((resolve) => setTimeout(resolve, 2_500));
    await createJobControl(cluster).changeState("PASSIVE");
    const from = { clusterName, members: memberAddresses(cluster), addresses: podOrLoopbackAddresses(), limits };
    archive = await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs: [], cluster: from });
    const { structures: archived = [] } = archive.manifest;
    expect(Object.fromEntries(archived.map(({ kind, name, entries }) => [`${kind} ${name}`, entries]))).toEqual({
      ...Object.fromEntries(
        kinds.map((kind) => [
          `${kind === "replicatedMap" ? "replicated map" : kind} my-${kind}@here`,
          itemCounts[kind],
        ]),
      ),
      "ringbuffer _hz_rb_alerts": 5,
      "expiring entries orders": 3,
      "expiring entries brief": 1,
    });
  }, 300_000);

  test("are restored in order and without duplicates, even over the remains of an interrupted restore", async () => {
    await cluster[Symbol.asyncDispose]();
    cluster = await startCluster({ version, size: 2, partitions: 11, maps });
    for (const kind of kinds) await cluster.members[0]!.command(`hold ${kind} my-${kind}@here 0 7`);
    await restoreAll(memberAddresses(cluster), archive, { limits });
    for (const kind of kinds) expect([kind, await readAgreedContent(kind)]).toEqual([kind, before.get(kind)]);
  }, 300_000);

  test("keep their remaining time to live, and expired entries are not restored", async () => {
    // Allow for the minutes that may pass on a busy machine.
    const slightlyBelow = (seconds: number) => expect.closeTo(seconds - 450, -3);
    expect(await readExpiry("orders", "over")).toBe("none");
    expect(await readExpiry("orders", "live")).toEqual([slightlyBelow(9_000), 0, slightlyBelow(9_000)]);
    expect(await readExpiry("orders", "idle")).toEqual([0, 8_000, slightlyBelow(8_000)]);
    expect(await readExpiry("orders", "both")).toEqual([slightlyBelow(9_000), 8_000, slightlyBelow(8_000)]);
    expect(await readExpiry("orders", "ever")).toEqual([0, 0, "ever"]);
    expect(await readExpiry("brief", "ever")).toEqual([0, 0, "ever"]);
    expect(await cluster.members[0]!.command("size orders")).toBe("4");
  });
});
