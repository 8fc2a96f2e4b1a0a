import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { crashLane, stormLane } from "./lanes.ts";
import { specialEntries } from "./model/settings-agents.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { settingsWorkloads, withMaps } from "./settings-workloads.ts";
import { until } from "./until.ts";
import { edit, isSteady } from "./user-actions.ts";
import { World } from "./world.ts";

async function runningCluster(more: JetClusterSpecInput = {}) {
  const spec = { replicas: 3, losslessRestart: { mode: "Archive" }, ...withMaps(60), ...more } as const;
  const world = new World({ seed: firstSeed, spec, faults: noFaults, invariants });
  world.startOperator();
  await until(world, isSteady);
  const uids = () => world.pods.map(({ metadata }) => metadata.uid);
  /** Resolves to the number of replaced pods, and to the reason of the condition Reconciling. */
  const change = async (edited: JetClusterSpecInput, millis = 600_000) => {
    const before = uids();
    await edit(edited).act(world);
    await world.timeline.advance(millis);
    expect(world.violation).toBeUndefined();
    const reason = world.cluster?.status?.conditions?.find(({ type }) => type === "Reconciling")?.reason;
    return [uids().filter((uid) => !before.includes(uid)).length, reason];
  };
  return { world, change };
}

const closedWindow = { maintenanceWindows: [{ name: "june", schedule: "0 0 1 6 *", durationSeconds: 3_600 }] };

test.each<[string, JetClusterSpecInput]>([
  ["three members", {}],
  ["one member", { replicas: 1 }],
  ["a closed maintenance window", closedWindow],
])("with %s, edits take effect within ten seconds and replace no pod", async (_, spec) => {
  const { change } = await runningCluster(spec);
  for (const edited of [withMaps(30), withMaps(30, "orders"), { logLevel: "DEBUG" } as const, withMaps(60)])
    expect(await change(edited, 10_000)).toEqual([0, "Settled"]);
});

test("a mistake is refused, and no member gets it", async () => {
  const { world, change } = await runningCluster();
  expect(await change(withMaps(30, specialEntries.invalid))).toEqual([0, "Blocked"]);
  expect(world.cluster?.status?.blockedBy?.map(({ check }) => check)).toEqual(["InvalidSettings"]);
  const maps = world.engine.members.map((member) => world.settingsAgents.settingsOf(member)?.map);
  expect(maps).toEqual(Array(3).fill(withMaps(60).config.hazelcast.map));
  expect(await change(withMaps(60))).toEqual([0, "Settled"]);
});

test("the members restart for an edit that they refuse, that fails on them, or that comes with another change", async () => {
  const { world, change } = await runningCluster();
  expect(await change(withMaps(60, specialEntries.inUse))).toEqual([0, "Settled"]);
  expect(await change(withMaps(60))).toEqual([3, "Settled"]);
  expect(await change(withMaps(60, specialEntries.usedMeanwhile))).toEqual([3, "Settled"]);
  expect(world.events.filter(({ reason }) => reason === "SettingsNeedRestart")).toHaveLength(1);
  expect(await change({ ...withMaps(5), jvm: { heapPercent: 50 } })).toEqual([3, "Settled"]);
  expect(await change(withMaps(6))).toEqual([0, "Settled"]);
});

test("tolerates an operator crash at any write, and random faults", { timeout: testTimeoutMillis }, async () => {
  expect((await crashLane(firstSeed, settingsWorkloads, 1, isFullRun ? 1 : 31)).failures).toEqual([]);
  expect((await stormLane(firstSeed, isFullRun ? 300 : 4, settingsWorkloads)).failures).toEqual([]);
});
