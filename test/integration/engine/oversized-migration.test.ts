/** Lets real members migrate a queue that only just passes the memory check, and one that it refuses. */

import { describe, expect, test } from "vitest";
import { readOutOfMemoryErrors } from "../../../src/jetcluster/controller/memory/read-out-of-memory-errors.ts";
import { baselineBytes } from "../../../src/jetcluster/core/model/memory/estimate-memory-usage.ts";
import {
  afterMemberLoss,
  canScaleUp,
  neededHeapBytes,
  relaxedHeapShare,
} from "../../../src/jetcluster/core/model/memory/predict-heap-use.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { heapClient, heapTargets, measureBeforeUpdate, signal } from "./measure-members.ts";
import { enginesToTest, startCluster, type TestCluster, type TestMember } from "./members.ts";

const polling = { timeout: 90_000, interval: 1_000 };
const errorsOf = ({ members }: TestCluster) => readOutOfMemoryErrors(heapClient, heapTargets(members), [], signal);

async function fillQueue({ members }: TestCluster, megabytes: number) {
  await members[0]!.command(`large queue work ${megabytes}`);
  // The queue's size can be known before any metrics include it.
  const countedBytes = async () => {
    const {
      largestUnit,
      members: [member],
    } = await measureBeforeUpdate(members);
    return Math.min(largestUnit?.bytes ?? 0, member!.usedBytes - baselineBytes / 2);
  };
  await expect.poll(countedBytes, polling).toBeGreaterThan(megabytes * 1e6);
  return measureBeforeUpdate(members);
}

describe.each(enginesToTest())("when a second %s member joins", (version) => {
  // The buffer doubles at about 41 MB, so this size needs the most heap per byte.
  test.each(["Serial", "G1"])(
    "the largest permitted queue migrates under the %s collector",
    async (collector) => {
      const javaOptions = [`-XX:+Use${collector}GC`, "-XX:TieredStopAtLevel=1"];
      await using cluster = await startCluster({ version, size: 1, heap: "216m", javaOptions });
      const usage = await fillQueue(cluster, 42);
      const target = { ...afterMemberLoss(usage), migrates: true };
      expect(canScaleUp(observe({ size: 1 }), usage, 2)).toBe(true);
      expect(neededHeapBytes(observe({ size: 1 }), usage, target) / target.heapBytes).toBeGreaterThan(
        relaxedHeapShare - 0.1,
      );
      const second = await cluster.add();
      await expect.poll(async () => (await measureBeforeUpdate([second])).largestUnit?.name, polling).toBe("work");
      await expect.poll(() => second.command("safe"), polling).toBe("true");
      expect(await errorsOf(cluster)).toEqual([]);
    },
    300_000,
  );

  test("it receives the largest permitted replicated map", async () => {
    await using cluster = await startCluster({ version, size: 1, heap: "216m" });
    const first = cluster.members[0]!;
    const copyOn = async (member: TestMember) => (await measureBeforeUpdate([member])).fixedBytes - baselineBytes;
    await first.command("large replicatedMap lookup 80");
    await expect.poll(() => copyOn(first), polling).toBeGreaterThan(80e6);
    const usage = await measureBeforeUpdate([first]);
    expect([2, 3].map((size) => canScaleUp(observe({ size: 1 }), usage, size))).toEqual([true, false]);
    const second = await cluster.add();
    await expect.poll(() => copyOn(second), polling).toBeGreaterThan(80e6);
    await expect.poll(() => second.command("safe"), polling).toBe("true");
    expect(await errorsOf(cluster)).toEqual([]);
  }, 300_000);

  test("a refused queue causes errors that are reported with its name, until it is drained", async () => {
    await using cluster = await startCluster({ version, size: 1, heap: "216m" });
    const first = cluster.members[0]!;
    expect(canScaleUp(observe({ size: 1 }), await fillQueue(cluster, 90), 2)).toBe(false);
    await cluster.add();
    await expect
      .poll(() => errorsOf(cluster), polling)
      .toEqual([{ pod: "orders-0", unit: { kind: "queue", name: "work" } }]);
    expect(await first.command("safe")).toBe("false");
    expect(await first.command("drain work 3500")).toBe("1000");
    await expect.poll(() => first.command("safe"), polling).toBe("true");
  }, 300_000);
});
