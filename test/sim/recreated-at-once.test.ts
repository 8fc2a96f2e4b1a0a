/** A JetCluster is deleted without a save, and its manifest is applied again. The new one must not run empty unasked. */

import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { backupActions } from "./backup-user-actions.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import type { PluginBehavior } from "./model/network-plugin.ts";
import { accept } from "./move-user-actions.ts";
import { firstSeed, isFullRun } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { deleteStatefulSet, deleteWithoutTimeout, isStateLost, isSteady } from "./user-actions.ts";
import { World } from "./world.ts";

const bucket = { s3: { bucket: "backups" } };
const spec = { backup: { to: bucket }, deletion: { graceful: false } };
const seeds = Array.from({ length: isFullRun ? 20 : 2 }, (_, index) => firstSeed + index);
const cases = seeds.flatMap((seed) => [0, 1_000, 2_000, 4_000].map((pauseMillis) => ({ seed, pauseMillis })));

async function backedUpCluster(seed: number): Promise<World> {
  const world = new World({ seed, spec, faults: noFaults, invariants });
  world.startOperator();
  await until(world, isSteady);
  backupActions.startBackup().act(world);
  await until(world, ({ cluster }) => cluster?.status?.backupInBucket !== undefined);
  return world;
}

async function deletedCluster({ seed, pauseMillis }: (typeof cases)[number]): Promise<World> {
  const world = await backedUpCluster(seed);
  deleteWithoutTimeout().act(world);
  await until(world, ({ cluster }) => !cluster);
  world.api.delete("person", resources.persistentVolumeClaims, childNames(clusterName).archiveClaim);
  await world.timeline.advance(pauseMillis);
  return world;
}

test.each(cases)("asks before it starts empty, after $pauseMillis ms with seed $seed", async (each) => {
  const world = await deletedCluster(each);
  world.createCluster();
  await world.timeline.advance(120_000);
  expect(world.cluster?.status?.blockedBy).toMatchObject([{ check: "PrefixHasCopies" }]);
});

test.each(cases)("follows restoreFrom, after $pauseMillis ms with seed $seed", async (each) => {
  const world = await deletedCluster(each);
  const { nonce } = world.bucket.latest!;
  world.createCluster({ ...spec, restoreFrom: bucket });
  await until(world, (now) => now.ledger?.restored?.nonce === nonce && isSteady(now));
});

// With the seed 15, both have the same creation time.
test.each([15, ...seeds])(
  "asks although one of the earlier pods is as new as the JetCluster, with seed %i",
  async (seed) => {
    const world = await backedUpCluster(seed);
    const firstPod = () => world.api.get(resources.pods, `${clusterName}-0`)?.metadata.uid;
    const replaced = firstPod();
    world.api.delete("person", resources.pods, `${clusterName}-0`);
    while ((firstPod() ?? replaced) === replaced) await world.timeline.advance(5);
    deleteWithoutTimeout().act(world);
    world.api.delete("person", resources.persistentVolumeClaims, childNames(clusterName).archiveClaim);
    world.createCluster();
    await until(world, ({ cluster }) => cluster?.status?.blockedBy?.[0]?.check === "PrefixHasCopies");
  },
);

test.each(seeds)("keeps the loss that its PVC shows, although the ledger is lost too, with seed %i", async (seed) => {
  const world = await backedUpCluster(seed);
  deleteWithoutTimeout().act(world);
  await world.timeline.advance(60_000);
  world.createCluster();
  await until(world, (now) => isStateLost(now) && now.cluster?.status?.clusterId !== undefined);
  deleteStatefulSet("Orphan").act(world);
  await world.timeline.advance(200_000);
  expect([isStateLost(world), world.violation]).toEqual([true, undefined]);
});

describe.each([
  { replicas: 3, pvc: "kept" },
  { replicas: 3, pvc: "deleted" },
  { replicas: 1, pvc: "kept" },
  { replicas: 1, pvc: "deleted" },
])("beside the $replicas pods of a predecessor whose PVC was $pvc, a new cluster", ({ replicas, pvc }) => {
  const withoutSave = { deletion: { graceful: false } };

  async function recreate(network: PluginBehavior, more: JetClusterSpecInput = {}): Promise<World> {
    const first = { ...withoutSave, replicas };
    const world = new World({ seed: firstSeed, spec: first, faults: noFaults, invariants, plugin: network });
    world.plugin!.behavior = "drops";
    world.startOperator();
    await until(world, isSteady);
    await world.timeline.advance(20_000);
    deleteWithoutTimeout().act(world);
    if (pvc === "deleted")
      world.api.delete("person", resources.persistentVolumeClaims, childNames(clusterName).archiveClaim);
    expect([world.cluster, world.pods.length]).toEqual([undefined, replicas]);
    world.plugin!.behavior = network;
    world.createCluster({ ...withoutSave, replicas: 3, ...more });
    await world.timeline.advance(300_000);
    return world;
  }

  test("has the default resources and the quorum of its own size", async () => {
    const { ledger, violation } = await recreate("drops");
    expect(violation).toBeUndefined();
    expect(ledger).toMatchObject({ quorumBase: 3, defaultResources: { memory: "2Gi", cpu: "100m" } });
  });

  test("runs with TLS on a network that ignores its policy", async () => {
    const { cluster, violation } = await recreate("ignores");
    expect([violation, cluster?.status?.readyMembers, cluster?.status?.tls?.stage]).toEqual([undefined, 3, "Required"]);
  });

  test("is held on such a network if it has no TLS", async () => {
    const { cluster } = await recreate("ignores", { tls: { mode: "Disabled" } });
    expect(cluster?.status?.blockedBy).toMatchObject([{ check: "PolicyNotEnforced" }]);
  });
});

test("restores a backup that was neither uploaded nor recorded, if the user accepts the offer", async () => {
  const world = new World({ seed: firstSeed, spec, faults: noFaults, invariants });
  const operator = world.startOperator();
  await until(world, isSteady);
  await world.timeline.advance(20_000);
  operator.kill();
  world.bucket.refuses = true;
  backupActions.startBackup().act(world);
  await until(world, ({ archiveTruth }) => archiveTruth.volume?.backups.good.length === 1);
  const backup = world.archiveTruth.volume!.backups.good[0]!;
  deleteWithoutTimeout().act(world);
  await world.timeline.advance(60_000);
  world.bucket.refuses = false;
  world.createCluster();
  world.startOperator();
  await until(world, ({ cluster }) => cluster?.status?.blockedBy?.[0]?.check === "PrefixHasCopies");
  world.archiveTruth.beginsWith(backup);
  accept(world, world.cluster!.status!.acceptances!.find(({ action }) => action === "restore-archive")!.value);
  await until(world, (now) => now.ledger?.restored?.nonce === backup.nonce && isSteady(now));
  await until(world, ({ bucket }) => bucket.latest?.nonce === backup.nonce);
  expect(world.violation).toBeUndefined();
});
