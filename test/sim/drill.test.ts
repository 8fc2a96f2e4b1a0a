/** A drill is made from production's manifest. Unless a test says otherwise, it has kept its `spec.backup.to`. */

import { expect, test } from "vitest";
import { findCondition } from "../../src/api/common/condition-and-blocker-entries.ts";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { checkClusterItem, clusterItems } from "../../src/cli/check/checklist.ts";
import { findObstacles } from "../../src/views/blockers-and-risks.ts";
import { naming } from "../naming.ts";
import { backupActions } from "./backup-user-actions.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { acceptResume } from "./move-user-actions.ts";
import { checkedWorld } from "./report.ts";
import { firstSeed } from "./settings.ts";
import { until } from "./until.ts";
import {
  allJobsRun,
  deleteStatefulSet,
  deleteWithoutTimeout,
  edit,
  isDeleted,
  isSteady,
  isStopped,
} from "./user-actions.ts";
import type { World } from "./world.ts";

const bucket = { s3: { bucket: "backups" } };

async function drill(more: JetClusterSpecInput = {}): Promise<World> {
  const spec = { backup: { to: bucket }, restoreFrom: { ...bucket, suspendJobs: true }, ...more };
  const world = checkedWorld({ seed: firstSeed, spec, faults: noFaults, invariants });
  world.archiveTruth.beginsWith(world.bucket.fill("5.7.0", [], world.timeline.now - 3_600_000));
  world.cronJobController.followsDefaultSchedule = true;
  world.startOperator();
  await until(world, (now) => isSteady(now) && backupActions.backedUp(now) && now.ledger?.archive?.generation === 2);
  return world;
}

const writers = ({ bucket }: World) => bucket.copies.map(({ manifest }) => manifest?.writer);

test("uploads neither a backup nor an archive until its jobs are resumed, even if its ledger is lost", async () => {
  const world = await drill();
  edit({ suspend: true }).act(world);
  await until(world, isStopped);
  await world.timeline.advance(60_000);
  deleteStatefulSet("Orphan").act(world);
  edit({ suspend: false }).act(world);
  await until(world, isSteady);
  await world.timeline.advance(150_000);
  expect(writers(world)).toEqual(["another"]);
  expect(findCondition(world.cluster!, "BackedUp")).toMatchObject({ status: "False", reason: "PrefixShared" });
  acceptResume(world);
  await until(world, ({ cluster }) => findCondition(cluster!, "BackedUp")?.status === "True");
  expect(world.bucket.latest?.manifest?.writer).toBe(world.cluster?.metadata.uid);
});

test("is deleted without an upload, and keeps the PVC that has its only copy", async () => {
  const world = await drill({ persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } });
  deleteWithoutTimeout().act(world);
  await until(world, isDeleted);
  await world.timeline.advance(60_000);
  expect(writers(world)).toEqual(["another"]);
  expect(world.archiveTruth.volume?.good).toHaveLength(1);
});

test("uploads if it was restored from another prefix", async () => {
  const world = await drill({ backup: { to: { s3: { bucket: "backups", prefix: "drill" } } } });
  expect(writers(world)).toContain(world.cluster?.metadata.uid);
});

async function restored(spec: JetClusterSpecInput): Promise<World> {
  const world = checkedWorld({ seed: firstSeed, spec, faults: noFaults, invariants });
  world.archiveTruth.beginsWith(world.bucket.fill("5.7.0", [], world.timeline.now - 3_600_000));
  world.startOperator();
  await until(world, isSteady);
  await world.timeline.advance(60_000);
  return world;
}

const ownPrefix = { to: { s3: { bucket: "backups", prefix: "drill" } } };

test.each<[string, JetClusterSpecInput]>([
  ["no backups", {}],
  ["its own prefix", { backup: ownPrefix }],
])("with %s and without suspendJobs, asks before its jobs run", async (_, more) => {
  const world = await restored({ restoreFrom: bucket, ...more });
  expect(world.engine.largest?.jobs.all().map(({ status }) => status)).toEqual(["SUSPENDED", "SUSPENDED"]);
  const message = naming("kubectl annotate", "resume-jobs");
  expect(findCondition(world.cluster!, "Ready")).toMatchObject({ status: "True", reason: "JobsWaiting", message });
  expect(checkClusterItem(world.cluster!, clusterItems.jobs)).toEqual({ result: "Failed", message });
  expect(world.events).toContainEqual(expect.objectContaining({ type: "Warning", reason: "JobsWaiting" }));
  expect(findObstacles(world.cluster!)).toMatchObject([{ remedies: [{ command: message }] }]);
  acceptResume(world);
  await until(world, (now) => allJobsRun(now) && findCondition(now.cluster!, "Ready")?.reason === "Ready");
});

// A drill with one of the first two manifests looks like a recovery, so it must set suspendJobs.
test.each<[string, JetClusterSpecInput]>([
  ["the same prefix", { restoreFrom: bucket, backup: { to: bucket } }],
  ["StartEmpty and backups", { restoreFrom: { ...bucket, ifNoBackup: "StartEmpty" }, backup: ownPrefix }],
  ["suspendJobs: false", { restoreFrom: { ...bucket, suspendJobs: false } }],
])("a recovery with %s resumes its jobs unattended", async (_, spec) => {
  expect(allJobsRun(await restored(spec))).toBe(true);
});
