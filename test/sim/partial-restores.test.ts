/** Runs the plugin's Job that restores one map against the operator's own work. */

import type { V1CronJob } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { childNames } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { explainCluster } from "../../src/views/incident.ts";
import { naming } from "../naming.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import { partialRestoreWorkloads } from "./backup-workloads.ts";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { stormLane } from "./lanes.ts";
import { finishedConditionType } from "./model/job-controller.ts";
import { mutateObservation } from "./mutants.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { allGone, allJobsRun, deleteCluster, deletePods, edit, isSteady, isStopped, submit } from "./user-actions.ts";
import { World, type WorldOptions } from "./world.ts";

const names = childNames(clusterName);

function outcome({ api }: World): string | undefined {
  const job = api.get(resources.jobs, names.partialRestoreJob);
  return job && !job.metadata.deletionTimestamp ? finishedConditionType(job) : "Deleted";
}

const hasEnded = (world: World) => outcome(world) !== undefined;
const hasFinished = (kind: string) => (world: World) => world.ledger?.lastOperation?.kind === kind;

const ignoresRestore = mutateObservation((observation) => {
  if (!observation.archive) return observation;
  const { partialRestore: _, ...archive } = observation.archive;
  return { ...observation, archive };
});

async function duringRestore(
  options: Partial<WorldOptions> = {},
  source: "volume" | "bucket" = "volume",
): Promise<World> {
  const spec = { backup: { schedule: "* * * * *", keep: 2, to: { s3: { bucket: "backups" } } } };
  const world = new World({ seed: firstSeed, spec, faults: noFaults, invariants, ...options });
  world.startOperator();
  await until(world, isSteady);
  submit("counts", { protected: false }).act(world);
  archiveActions.writers().act(world);
  await until(world, (now) => allJobsRun(now) && backupActions.backedUp(now));
  world.bucket.lacksSecret = source === "bucket";
  backupActions.restoreOneMap({}, source).act(world);
  await world.timeline.advance(10_000);
  return world;
}

describe.each([
  { name: "a stop", change: { suspend: true }, isDone: isStopped },
  { name: "a scale-up", change: { replicas: 5 }, isDone: hasFinished("Grow") },
  { name: "a rolling update", change: { jvm: { heapPercent: 50 } }, isDone: hasFinished("Roll") },
])("$name", ({ change, isDone }) => {
  async function run(world: World) {
    edit(change).act(world);
    await until(world, (now) => hasEnded(now) && isDone(now));
    return outcome(world);
  }

  test("follows the restore, also after an operator restart", async () => {
    const world = await duringRestore();
    world.operators.at(-1)?.kill();
    world.startOperator();
    expect(await run(world)).toBe("Complete");
  });

  test("collides with it if the planner ignores the restore", async () => {
    expect(await run(await duringRestore({ plan: ignoresRestore })).catch(String)).toMatch(
      /^Failed|oneProgramPerVolume/,
    );
  });
});

test("scheduled backups pause until the restore has ended", async () => {
  const world = await duringRestore();
  await until(world, backupActions.copying);
  expect(world.archivePods.programs.map(({ task }) => task.kind)).toEqual(["backup"]);
});

test.each(["runs", "is down"])(
  "a backup during the restore is not recorded while the operator %s",
  async (operator) => {
    const world = await duringRestore();
    const { nonce } = world.ledger!.archive!;
    if (operator === "is down") world.operators.at(-1)?.kill();
    backupActions.startBackup().act(world);
    await world.timeline.advance(60_000);
    if (operator === "is down") world.startOperator();
    await until(world, hasEnded);
    expect(world.ledger?.archive?.nonce).toBe(nonce);
  },
);

test("an interrupted restore is reported and keeps its backup, while backups continue", async () => {
  const world = await duringRestore();
  const { nonce, generation } = world.ledger!.archive!;
  const isRetained = () => world.bucket.backups.some((each) => each.nonce === nonce);
  const backedUp = () => world.cluster?.status?.conditions?.find(({ type }) => type === "BackedUp");
  deletePods(world, world.pods.slice(-1));
  await until(world, ({ ledger }) => ledger!.archive!.generation > generation + 3);
  expect([outcome(world), isRetained(), backedUp()?.reason]).toEqual(["Failed", true, "RestoreFailed"]);
  expect(explainCluster(world.cluster!, [])?.summary).toMatchObject({
    state: naming("may be incomplete"),
    next: naming(`backup restore ${clusterName}`, `backup-${generation}-${nonce} --map=stock --replace`),
  });
  world.api.delete("person", resources.jobs, names.partialRestoreJob);
  await until(world, () => !isRetained() && backedUp()?.status === "True");
});

test("a total loss after an interrupted restore names the incomplete map, which can still be restored", async () => {
  const world = await duringRestore();
  const { nonce, generation } = world.ledger!.archive!;
  deletePods(world, world.pods.slice(-1));
  await until(world, ({ ledger }) => ledger!.archive!.generation > generation + 3);
  backupActions.crashAll().act(world);
  await until(world, ({ cluster }) => explainCluster(cluster!, [])?.cause.check === "StateLost");
  expect(explainCluster(world.cluster!, [])?.summary.state).toEqual(naming('"stock" may be incomplete', "lost from"));
  archiveActions.goBackFromNothing().act(world);
  await until(world, ({ ledger }) => ledger!.archive!.generation > generation + 7);
  expect(world.bucket.backups.map((each) => each.nonce)).toContain(nonce);
});

test("a restore whose pod cannot start pauses backups only for a while", async () => {
  const world = await duringRestore({}, "bucket");
  await until(
    world,
    ({ api }) => (api.get(resources.cronJobs, names.backupCronJob) as unknown as V1CronJob).spec?.suspend === false,
  );
  expect(outcome(world)).toBeUndefined();
});

test("a restore whose pod cannot start does not hold up a stop", async () => {
  const world = await duringRestore({}, "bucket");
  edit({ suspend: true }).act(world);
  await until(world, isStopped);
  expect(outcome(world)).toBe("Deleted");
});

test.each(["runs", "is lost"])("deleted pods are saved in time while the restore's node %s", async (node) => {
  const world = await duringRestore();
  if (node === "is lost") world.archivePods.loseNode();
  deletePods(world, world.pods);
  await until(world, (now) => hasFinished("Start")(now) && allJobsRun(now));
  expect([outcome(world), world.ledger?.archive?.live, world.ledger?.stateLost]).toEqual([
    expect.stringMatching(/Deleted|Failed/),
    undefined,
    undefined,
  ]);
});

test("a deletion does not wait for the restore", async () => {
  const world = await duringRestore();
  deleteCluster().act(world);
  await until(world, hasEnded);
  expect(outcome(world)).toBe("Deleted");
  await until(world, allGone);
});

test("keeps all invariants under random faults and converges afterward", { timeout: testTimeoutMillis }, async () => {
  await expectLaneToPass(new Counters(), "storms around restores of one map", () =>
    stormLane(firstSeed, isFullRun ? 200 : 4, partialRestoreWorkloads),
  );
});
