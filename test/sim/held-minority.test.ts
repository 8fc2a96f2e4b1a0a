/** The last members have all the data, their pods are deleted, and the replacements of the others have no room. */

import { expect, test } from "vitest";
import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import { mutateObservation } from "./mutants.ts";
import { planAs050 } from "./released-planners.ts";
import {
  deleteInTwoWaves,
  killOperator,
  type Options,
  outcome,
  runningCluster,
  until,
  withholdRoom,
} from "./termination-scripts.ts";
import { allJobsRun, deletePods, isSteady, split, submit } from "./user-actions.ts";
import type { World } from "./world.ts";

async function clusterWithoutRoom(replicas: number, options: Options = {}): Promise<World> {
  const world = await runningCluster({ replicas }, options);
  withholdRoom(world, 800_000);
  return world;
}

const stateLost = ({ cluster }: World) => cluster?.status?.conditions?.find(({ type }) => type === "StateLost");
const isAt = (step: string) => (world: World) => world.ledger?.operation?.step === step;

test("the planner of 0.5.0 violates the invariant", async () => {
  const world = await clusterWithoutRoom(3, { plan: () => planAs050 });
  await deleteInTwoWaves(world);
  expect(await outcome(world)).toBe("heldMembersAreSaved");
});

test.each([
  [[0], 3],
  [[1], 3],
  [[2], 3],
  [[2], 5],
  [[0, 1], 5],
  [[1, 3], 5],
])("the pods %j of %i are saved, and no loss is reported", async (last, replicas) => {
  const world = await clusterWithoutRoom(replicas);
  await deleteInTwoWaves(world, last);
  expect(await outcome(world)).toBe("kept");
  await until(world, isSteady);
  expect(stateLost(world)?.status).toBe("False");
});

test("a job without its quorum does not use up the time for the journals", async () => {
  const world = await clusterWithoutRoom(3);
  world.journalMillis = 60_000;
  submit("guarded", { protected: true }).act(world);
  await world.timeline.advance(60_000);
  await deleteInTwoWaves(world);
  expect([await outcome(world), world.ledger?.archive?.dropped]).toEqual(["kept", undefined]);
  await until(world, allJobsRun);
  expect(world.engine.largest?.jobs.get("guarded")).toMatchObject({ status: "RUNNING", quorum: 2 });
});

test("a failed save is repeated", async () => {
  const world = await clusterWithoutRoom(3);
  await deleteInTwoWaves(world);
  await until(world, ({ engine }) => engine.largest?.jobs.get("counts")?.status === "SUSPENDED");
  const { disk } = world.archiveTruth.volume!;
  disk.full = true;
  await until(world, ({ ledger }) => ledger?.lastOperation?.result === "Abandoned");
  expect(world.ledger?.lastOperation?.result).toBe("Abandoned");
  disk.full = false;
  expect(await outcome(world)).toBe("kept");
});

test.each([
  ["Preparing", 1],
  ["Preparing", 2],
  ["Saving", 1],
  ["Saving", 2],
])("a save that hangs in %s does not prevent the handover to %i late replacements", async (step, count) => {
  const world = await clusterWithoutRoom(3);
  world.journalMillis = 60_000;
  await deleteInTwoWaves(world);
  await until(world, isAt(step));
  expect(world.ledger?.operation?.step).toBe(step);
  world.archiveTruth.volume!.disk.stalled = true;
  world.kubelet.unschedulable = (ordinal) => ordinal >= count;
  expect([await outcome(world), world.engine.losses]).toEqual(["kept", []]);
});

test("a minority with a member that stays is not stopped", async () => {
  const world = await clusterWithoutRoom(5);
  const { pods } = world;
  killOperator(world);
  deletePods(world, pods.slice(0, 3));
  await world.timeline.advance(60_000);
  world.startOperator();
  await world.timeline.advance(10_000);
  deletePods(world, pods.slice(4));
  expect([await outcome(world), world.ledger?.archive]).toEqual(["kept", undefined]);
});

const withNotKept =
  (kind: string) =>
  (seen: Observation): Observation => {
    const { cluster } = seen;
    return cluster.status
      ? { ...seen, cluster: { ...cluster, status: { ...cluster.status, notKept: [{ kind, name: "x" }] } } }
      : seen;
  };

test.each([
  ["cache", false],
  ["job", true],
])("with a %s that no archive keeps, a save precedes a late handover: %s", async (kind, isSaved) => {
  const world = await runningCluster({}, { plan: mutateObservation(withNotKept(kind)) });
  withholdRoom(world, 400_000);
  await deleteInTwoWaves(world);
  expect([await outcome(world), world.ledger?.archive !== undefined]).toEqual(["kept", isSaved]);
});

test("a minority that lacks partitions makes no archive that could displace a good one", async () => {
  const world = await clusterWithoutRoom(3);
  deletePods(world, world.pods);
  for (const member of world.engine.joined.filter(({ ordinal }) => ordinal < 2)) world.engine.crash(member);
  await world.timeline.advance(500_000);
  expect([world.violation, stateLost(world)?.reason, world.ledger?.archive]).toEqual([
    undefined,
    "StatePartlyLost",
    undefined,
  ]);
});

test("a side of a split is not saved, although it has an old copy of every partition", async () => {
  const world = await runningCluster({ backupCount: 2 });
  split([[2]]).act(world);
  await until(world, ({ ledger }) => ledger?.splits?.notice !== undefined);
  withholdRoom(world, 800_000);
  deletePods(world, world.pods);
  for (const member of world.engine.joined.filter(({ ordinal }) => ordinal < 2)) world.engine.crash(member);
  await world.timeline.advance(500_000);
  expect([world.violation, world.engine.joined.length, world.ledger?.archive]).toEqual([undefined, 1, undefined]);
});
