/** A JetCluster and its PVC are deleted without a save, and the manifest is applied again while the earlier pods still exist. */

import { expect, test } from "vitest";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { backupActions } from "./backup-user-actions.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { firstSeed, isFullRun } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { deleteWithoutTimeout, isSteady } from "./user-actions.ts";
import { World } from "./world.ts";

const bucket = { s3: { bucket: "backups" } };
const spec = { backup: { to: bucket }, deletion: { graceful: false } };
const seeds = Array.from({ length: isFullRun ? 20 : 2 }, (_, index) => firstSeed + index);
const cases = seeds.flatMap((seed) => [0, 1_000, 2_000, 4_000].map((pauseMillis) => ({ seed, pauseMillis })));

async function deletedCluster({ seed, pauseMillis }: (typeof cases)[number]): Promise<World> {
  const world = new World({ seed, spec, faults: noFaults, invariants });
  world.startOperator();
  await until(world, isSteady);
  backupActions.startBackup().act(world);
  await until(world, ({ cluster }) => cluster?.status?.backupInBucket !== undefined);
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
