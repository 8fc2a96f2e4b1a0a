/** Compares the two kinds of evidence in docs/design/failures.md#markers with the entries that are lost. */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createMarkerClient, markersName } from "../../../src/engine/maps/partition-markers.ts";
import { type ProtocolSession, withSession } from "../../../src/engine/protocol/authenticated-session.ts";
import { distributedObjects } from "../../../src/engine/protocol/messages/maps.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestMember } from "./members.ts";

const markers = createMarkerClient(podOrLoopbackAddresses());
const signal = new AbortController().signal;
const entries = 6_000;
const limits = { connectMillis: 5_000, totalMillis: 300_000, receivedBytes: 1 << 24 };

const isSafe = async ({ address }: TestMember) =>
  (await fetch(`http://${address.host}:${address.port}/hazelcast/health/cluster-safe`)).status === 200;

/** Collects the partitions whose owner and first backup are gone according to the engine's events. */
async function listenForLostPartitions(session: ProtocolSession): Promise<Set<number>> {
  const lost = new Set<number>();
  await session.request({ type: 0x000600, fixed: [Buffer.from([0])], read: () => undefined });
  const collect = async () => {
    for (;;) {
      const { fixed } = await session.event(0x000602);
      if (fixed.readInt32LE(20) >= 1) lost.add(fixed.readInt32LE(16));
    }
  };
  collect().catch(() => undefined);
  return lost;
}

test.each(enginesToTest())(
  "on %s, markers are missing exactly when entries are",
  { timeout: 600_000 },
  async (version) => {
    const maps = { default: { "time-to-live-seconds": 1, "backup-count": 0 }, m: { "backup-count": 1 } };
    await using cluster = await startCluster({ version, size: 1, heap: "400m", maps });
    const [first] = cluster.members as [TestMember];
    const { address } = first;
    const settle = () => eventually(() => isSafe(first), Boolean);
    const waitForSize = (size: number) =>
      eventually(
        async () => (await fetch(`http://${address.host}:5701/hazelcast/health/cluster-size`)).text(),
        (text) => Number(text) === size,
      );
    const losses: number[] = [];
    for (const pause of [0, 500, 1_200, "until safe"] as const) {
      const [second, third] = await Promise.all([cluster.add(), cluster.add()]);
      await settle();
      await first.command(`fill m ${entries} 20000`);
      await withSession({ address, clusterName, limits, signal }, async (session) => {
        const target = { address, clusterName, clusterId: session.peer.clusterId, withMultiMap: true };
        expect(await markers.write(target, signal)).toMatchObject({ known: true });
        await settle();
        expect((await session.request(distributedObjects)).map(({ name }) => name)).not.toContain(markersName);
        const events = await listenForLostPartitions(session);
        await second.kill();
        await waitForSize(2);
        await (pause === "until safe" ? settle() : delay(pause));
        await third.kill();
        await waitForSize(1);
        await settle();
        const lost = entries - Number(await first.command("size m"));
        const count = await markers.count(target, signal);
        console.log(JSON.stringify({ version, pause, lost, count, events: events.size }));
        const missing = lost > 0 ? expect.toSatisfy((found: number) => found > 0) : 0;
        expect.soft(count).toMatchObject({ value: { missingInMap: missing, missingInMultiMap: missing } });
        losses.push(lost);
      });
    }
    expect(Math.max(...losses)).toBeGreaterThan(0);
    expect(losses.at(-1)).toBe(0);
  },
);
