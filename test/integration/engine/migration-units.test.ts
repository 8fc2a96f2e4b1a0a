/** Checks on real members that the memory check knows what migrates in one piece, and what every member holds. */

import { describe, expect, test } from "vitest";
import type { MemoryUsage } from "../../../src/api/jetcluster/memory-status.ts";
import { sufficientSize } from "../../../src/jetcluster/core/messages/explain-memory-shortage.ts";
import { afterMemberLoss } from "../../../src/jetcluster/core/model/memory/predict-heap-use.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { cacheApi } from "../archive/holdings.ts";
import { measureBeforeUpdate } from "./measure-members.ts";
import { enginesToTest, startCluster } from "./members.ts";

const polling = { timeout: 40_000, interval: 1_000 };
const planUpdate = (usage: MemoryUsage) => plan({ ...observe({ size: 3, specHash: "edited" }), memory: { usage } });

const visibleToClients = ["queue a", "list b", "set c", "ringbuffer d", "map e"];
const maps = { objects: { "in-memory-format": "OBJECT" } };
const sections = { cache: { g: { eviction: { size: 10_000_000, "max-size-policy": "ENTRY_COUNT" } } } };

describe.each(enginesToTest())("%s members", (version) => {
  test.each([
    { agent: true, size: 1, structures: [...visibleToClients, "map objects", "multimap f", "cache g"] },
    { agent: false, size: 3, structures: visibleToClients },
  ])(
    "refuse an update for each large unit, and need no more members for a replicated map (agent: $agent)",
    async ({ agent, size, structures }) => {
      const classPath = [await cacheApi()];
      await using cluster = await startCluster({ version, size, heap: "160m", agent, maps, sections, classPath });
      const first = cluster.members[0]!;
      const measure = () => measureBeforeUpdate(cluster.members);
      for (const structure of structures) {
        await first.command(`large ${structure} 40`);
        const observed = expect.stringMatching(`the ${structure} \\(${agent ? "40" : "(3[0-9]|4[0-3])"}\\b`);
        await expect
          .poll(async () => planUpdate(await measure()), polling)
          .toMatchObject({ by: [{ check: "NotEnoughMemory", observed }] });
        await first.command(`destroy ${structure.split(" ")[1]}`);
      }

      await first.command("large replicatedMap lookup 112");
      const onEveryMember = ({ fixedBytes, possiblyFixedBytes = 0 }: MemoryUsage) =>
        fixedBytes + (agent ? 0 : possiblyFixedBytes);
      await expect.poll(async () => onEveryMember(await measure()), polling).toBeGreaterThan(118e6);
      const usage = await measure();
      expect(usage.largestUnit).toBeUndefined();
      expect(sufficientSize(observe({ size: 3 }), usage, afterMemberLoss(usage))).toBeUndefined();
    },
    400_000,
  );
});
