import { describe, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { at } from "../../src/hazelcast/config-tree.ts";
import {
  buildInitialObservation,
  type ClusterObjects,
} from "../../src/jetcluster/core/forecast/build-initial-observation.ts";
import { forecast } from "../../src/jetcluster/core/forecast/predict-operator-steps.ts";
import { readSettingsRecord } from "../../src/jetcluster/core/model/settings/settings-record.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { applyMergePatch } from "../../src/lib/merge-patch.ts";
import { naming } from "../naming.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { crashLane, stormLane } from "./lanes.ts";
import type { StoredObject } from "./model/api-server.ts";
import { specialEntries } from "./model/settings-agents.ts";
import { simulatedOperatorSettings } from "./operator.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { isRefused, settingsWorkloads, withMaps } from "./settings-workloads.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { deletePod, edit, isSteady, isStopped, makeUnschedulable, restart } from "./user-actions.ts";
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
  return { world, change, uids };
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

/** The edit also removes the entry `orders`. */
async function refusedEdit(more: JetClusterSpecInput = {}) {
  const original = withMaps(60, "orders");
  const { world, change, uids } = await runningCluster({ ...original, ...more });
  expect(await change(withMaps(30, specialEntries.invalid), 10_000)).toEqual([0, "Blocked"]);
  async function expectOriginalSettings(): Promise<void> {
    await until(world, (now) => isSteady(now) && isRefused(now));
    const maps = world.engine.joined.map((member) => world.settingsAgents.settingsOf(member)?.map);
    expect(maps).toEqual(Array(more.replicas ?? 3).fill(original.config.hazelcast.map));
  }
  return {
    world,
    change: (edited: JetClusterSpecInput) => change(edited, 150_000),
    uids,
    original,
    expectOriginalSettings,
  };
}

async function stop(world: World): Promise<void> {
  edit({ suspend: true }).act(world);
  await until(world, (now) => isStopped(now) && now.pods.length === 0);
}

function patch({ api }: World, resource: typeof resources.pods, name: string, fields: object): void {
  api.change("person", resource, name, (object) => applyMergePatch(object, { ...fields }) as object as StoredObject);
}

/** The next operator process finds a template that differs from its own. */
function upgradeOperator(world: World, annotations: object = {}): void {
  for (const process of world.operators.filter(({ alive }) => alive)) world.crashed(process);
  const metadata = { annotations: { [annotation.templateHash]: "earlier" } };
  for (const pod of world.pods) patch(world, resources.pods, pod.metadata.name, { metadata });
  patch(world, resources.statefulSets, clusterName, {
    metadata: { annotations: { ...metadata.annotations, ...annotations } },
    spec: { template: { metadata } },
  });
}

const recordOf = ({ statefulSet }: World) =>
  readSettingsRecord(statefulSet?.metadata.annotations?.[annotation.settings]);

describe("after a refused edit", () => {
  test("a stop saves with the members' own entries, and the start restores into the same settings", async () => {
    const { world, expectOriginalSettings } = await refusedEdit();
    const saves: string[] = [];
    world.api.listen(({ resource, type, object }) => {
      if (resource === resources.jobs && type === "ADDED") saves.push(JSON.stringify(object.spec));
    });
    await stop(world);
    const [, declared] = /declared(.*?)\]/.exec(saves.at(-1) ?? "") ?? [];
    expect([declared?.includes("orders"), declared?.includes(specialEntries.invalid)]).toEqual([true, false]);
    edit({ suspend: false }).act(world);
    await expectOriginalSettings();
    expect(world.events.map(({ reason }) => reason)).toContain("RestoreCompleted");
  });

  test("the only member comes back from a drain without the edit", async () => {
    const { world, expectOriginalSettings } = await refusedEdit({ replicas: 1 });
    deletePod(0).act(world);
    await until(world, isStopped);
    await expectOriginalSettings();
  });

  test("a pod that cannot run does not get the edit", async () => {
    const { world, expectOriginalSettings } = await refusedEdit();
    makeUnschedulable(2).act(world);
    deletePod(2).act(world);
    await world.timeline.advance(600_000);
    makeUnschedulable(undefined).act(world);
    await expectOriginalSettings();
  });

  test.each(["has", "has not"])("an upgrade from an operator that %s recorded it restarts nothing", async (has) => {
    const { world, uids, expectOriginalSettings } = await refusedEdit();
    const before = uids();
    const unrecorded = { [annotation.settings]: JSON.stringify({ ...recordOf(world), refused: undefined }) };
    upgradeOperator(world, has === "has" ? {} : unrecorded);
    await world.timeline.advance(90_000);
    await expectOriginalSettings();
    expect(uids()).toEqual(before);
    await stop(world);
    edit({ suspend: false }).act(world);
    await expectOriginalSettings();
  });

  test.each([1, 3])("with %i members, a requested restart waits for the revert", async (replicas) => {
    const { world, change, original } = await refusedEdit({ replicas });
    restart().act(world);
    expect(await change({})).toEqual([0, "Blocked"]);
    expect(await change(original)).toEqual([replicas, "Settled"]);
  });

  test("a start with another change waits for the revert, and says so", async () => {
    const { world, change, original } = await refusedEdit();
    await stop(world);
    expect(await change({ suspend: false, jvm: { heapPercent: 50 } })).toEqual([0, "Blocked"]);
    expect(world.cluster?.status?.blockedBy).toMatchObject([{ check: "InvalidSettings", remedy: naming("revert") }]);
    expect(await change(original)).toEqual([3, "Settled"]);
  });

  test("a correction while the cluster is stopped applies at the start", async () => {
    const { world, change } = await refusedEdit();
    await stop(world);
    expect(await change({ ...withMaps(30), suspend: false })).toEqual([3, "Settled"]);
  });

  test("the edit applies in place once the entries are corrected", async () => {
    const { world, change } = await refusedEdit();
    world.settingsAgents.areEntriesCorrected = true;
    expect(await change({})).toEqual([0, "Settled"]);
    expect(recordOf(world)?.refused).toBeUndefined();
  });

  test("the members restart once the entries are corrected, if the rest of the edit needs that", async () => {
    const { world, change } = await runningCluster(withMaps(60, specialEntries.inUse));
    expect(await change(withMaps(60, specialEntries.invalid), 10_000)).toEqual([0, "Blocked"]);
    world.settingsAgents.areEntriesCorrected = true;
    expect(await change({}, 240_000)).toEqual([3, "Settled"]);
  });
});

function forecastOf({ api, cluster, statefulSet, pods, timeline }: World, spec: JetClusterSpecInput) {
  const configMap = api.list(resources.configMaps).find((each) => at(each, ["data", "hazelcast.yaml"]));
  const claims = api.list(resources.persistentVolumeClaims);
  const objects = { statefulSet, pods, configMap, claims, nameConflicts: [] } as object as ClusterObjects;
  const edited = { ...cluster, spec: { ...cluster?.spec, ...spec } } as object as JetCluster;
  return forecast(buildInitialObservation(edited, objects, simulatedOperatorSettings, timeline.now));
}

describe("an unknown key", () => {
  const misspelled = { config: { hazelcast: { map: { sessions: { "time-to-live-second": 15 } } } } };
  const blockedBy = [{ check: "InvalidSettings", observed: naming("time-to-live-second;") }];

  test("stops no member, stays out through a stop and a drain, and its correction applies in place", async () => {
    const { world, change } = await runningCluster({ replicas: 1 });
    await until(world, ({ cluster }) => cluster?.status?.jobsSummary !== undefined);
    expect(forecastOf(world, misspelled)).toMatchObject({ ends: "Blocked", steps: [], obstacles: blockedBy });
    expect(await change(misspelled, 60_000)).toEqual([0, "Blocked"]);
    expect(world.cluster?.status?.blockedBy).toMatchObject(blockedBy);
    await stop(world);
    edit({ suspend: false }).act(world);
    await until(world, (now) => isSteady(now) && isRefused(now));
    deletePod(0).act(world);
    await world.timeline.advance(120_000);
    expect(world.events.filter(({ reason }) => reason === "RestoreCompleted")).toHaveLength(2);
    await until(world, (now) => isSteady(now) && isRefused(now));
    const maps = world.engine.joined.map((member) => world.settingsAgents.settingsOf(member)?.map);
    expect(maps).toEqual([withMaps(60).config.hazelcast.map]);
    expect(await change(withMaps(15), 60_000)).toEqual([0, "Settled"]);
  });

  test("holds back another change and the start that needs it, but no stop", async () => {
    const { world, change } = await runningCluster();
    expect(await change({ ...misspelled, jvm: { heapPercent: 50 } }, 60_000)).toEqual([0, "Blocked"]);
    await stop(world);
    expect(await change({ suspend: false }, 60_000)).toEqual([0, "Blocked"]);
    expect(world.cluster?.status?.blockedBy).toMatchObject(blockedBy);
    expect(await change(withMaps(15), 150_000)).toEqual([3, "Settled"]);
  });

  test("does not keep a pod that could not run from coming back", async () => {
    const { world, change } = await runningCluster();
    expect(await change(misspelled, 10_000)).toEqual([0, "Blocked"]);
    makeUnschedulable(2).act(world);
    deletePod(2).act(world);
    await world.timeline.advance(400_000);
    makeUnschedulable(undefined).act(world);
    await until(world, (now) => isSteady(now) && isRefused(now));
    expect(await change(withMaps(60), 60_000)).toEqual([0, "Settled"]);
  });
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
