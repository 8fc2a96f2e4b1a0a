/** Kubernetes keeps a deleted PVC for the save's pod, so the save succeeds although its archive is about to vanish. */

import { expect, test } from "vitest";
import { resources } from "../../src/kube/resource-types.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { checkedWorld } from "./report.ts";
import { firstSeed } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { allJobsRun, deletePods, edit, isSteady, isStopped, submit } from "./user-actions.ts";
import type { World } from "./world.ts";

const stop = edit({ suspend: true });

test.each([
  ["a stop", stop.act],
  ["the deletion of all pods", (world: World) => deletePods(world, world.pods)],
])("the state survives if the PVC is deleted during the save for %s", async (_, beginSave) => {
  const spec = { replicas: 3, losslessRestart: { mode: "Archive" as const } };
  const world = checkedWorld({ seed: firstSeed, spec, faults: noFaults, invariants });
  world.startOperator();
  await until(world, isSteady);
  submit("counts", { protected: true }).act(world);
  await until(world, allJobsRun);
  await world.timeline.advance(20_000);
  beginSave(world);
  await until(world, ({ ledger }) => ledger?.operation?.step === "Saving");
  world.api.delete("person", resources.persistentVolumeClaims, `${clusterName}-archive`);
  await until(world, ({ ledger }) => ledger?.lastOperation?.result === "Abandoned");
  await until(world, ({ pods }) => pods.every(({ metadata }) => metadata.deletionTimestamp === undefined));
  stop.act(world);
  await until(world, isStopped);
  edit({ suspend: false }).act(world);
  await until(world, (now) => isSteady(now) && allJobsRun(now));
  expect(world.engine.largest?.jobs.get("counts")?.snapshot).toBeDefined();
});
