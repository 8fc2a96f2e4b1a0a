/** A stop removes the last pod if that pod cannot run. The two remaining members must not be replaced afterwards. */

import { expect, test } from "vitest";
import { resources } from "../../src/kube/resource-types.ts";
import { runScenario } from "./lasting/lane.ts";
import { firstSeed, testTimeoutMillis } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { edit } from "./user-actions.ts";
import type { World } from "./world.ts";

const members = ({ engine }: World) => engine.joined.map(({ uuid }) => uuid);
const options = { timeout: testTimeoutMillis };

/** Returns at the moment at which the stop has removed the absent pod. */
async function stopDuringWaitingUpdate(): Promise<World> {
  const world = await runScenario(
    { features: [], fault: "no room for more pods", moment: "nothing", size: 3, story: "upgrade", ending: "stop" },
    firstSeed,
  );
  await world.timeline.advance(120_000);
  world.statefulSetController.quota = 2;
  world.api.delete("eviction", resources.pods, `${clusterName}-2`);
  await world.timeline.advance(300_000);
  edit({ jvm: { heapPercent: 80 } }).act(world);
  await world.timeline.advance(20_000);
  edit({ suspend: true }).act(world);
  for (let waited = 0; waited < 60_000 && world.statefulSet?.spec?.replicas === 3; waited += 5)
    await world.timeline.advance(5);
  expect([world.statefulSet?.spec?.replicas, world.ledger?.changing?.rollout]).toEqual([2, true]);
  return world;
}

test("a stop saves two of three members without updating them first", options, async () => {
  const world = await stopDuringWaitingUpdate();
  await world.timeline.advance(300_000);
  expect([world.violation, world.ledger?.stopped?.lossless]).toEqual([undefined, true]);
});

test.each([0, 1_000])(
  "if the stop is canceled after %i ms, the update waits for the third member",
  options,
  async (millis) => {
    const world = await stopDuringWaitingUpdate();
    const before = members(world);
    await world.timeline.advance(millis);
    edit({ suspend: false }).act(world);
    await world.timeline.advance(1_200_000);
    expect([world.violation, members(world)]).toEqual([undefined, before]);

    world.statefulSetController.quota = Infinity;
    await world.timeline.advance(1_800_000);
    expect([world.violation, members(world).filter((uuid) => !before.includes(uuid)).length]).toEqual([undefined, 3]);
  },
);
