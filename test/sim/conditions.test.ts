import { describe, expect, test } from "vitest";
import { findCondition } from "../../src/api/common/condition-and-blocker-entries.ts";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { findRisks } from "../../src/views/blockers-and-risks.ts";
import { backupActions } from "./backup-user-actions.ts";
import { type ConditionCheck, conditionChecks } from "./conditions/condition-checks.ts";
import { randomNodes, randomSituations, randomSpec } from "./conditions/situations.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { createRandom } from "./model/random.ts";
import { acceptResume } from "./move-user-actions.ts";
import { checkedWorld } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import { edit, isSteady, submit } from "./user-actions.ts";
import type { World, WorldOptions } from "./world.ts";

/**
 * How long a condition may keep reporting a healthy value after it has become wrong, in virtual seconds. In steady
 * state the operator polls the members' full view once a minute, and the other members must first notice that one is
 * lost.
 */
const maxStaleSeconds = 90;
const watchedSeconds = 360;

/** Each seed produces a different cluster with different faults. */
test("no condition keeps reporting a healthy value that is wrong, in a hundred random situations", {
  timeout: testTimeoutMillis,
}, async () => {
  const wrongConditions: string[] = [];
  for (let seed = 1; seed <= (isFullRun ? 1_000 : 100); seed += 1)
    wrongConditions.push(...(await runRandomSituations(seed)));
  expect(wrongConditions).toEqual([]);
});

/**
 * Five members are in two groups, and a third group is empty. Each partition therefore has one backup, whatever the
 * spec requests.
 */
describe("members in two partition groups", () => {
  const isFirst = (address: string) => /^10\.1\.0\.1[0-3]$/.test(address);
  const config = {
    hazelcast: {
      "partition-group": {
        enabled: true,
        "group-type": "CUSTOM",
        "member-group": [["10.1.0.10-13"], ["10.1.0.*"], ["10.2.*.*"]],
      },
    },
  };
  const spec: JetClusterSpecInput = { replicas: 5, backupCount: 2, losslessRestart: { mode: "Archive" }, config };

  test.each([
    ["one of each", 1, "Unknown"],
    ["one group as a whole", Number.POSITIVE_INFINITY, "False"],
  ])(
    "StateLost reports whether data can be lost when members crash at once: %s",
    { timeout: testTimeoutMillis },
    async (_, most, statusWithoutLoss) => {
      for (let seed = firstSeed; seed < firstSeed + 5; seed += 1) {
        const world = await createRunningCluster({ seed, spec, groupOf: isFirst, faults: noFaults, invariants });
        const first = world.engine.joined.filter(({ address }) => isFirst(address)).slice(0, most);
        const second = world.engine.joined.filter(({ address }) => !isFirst(address)).slice(0, 1);
        const victims = most === 1 ? [...first, ...second] : first;
        expect(victims.length).toBeGreaterThan(1);
        for (const member of victims) world.engine.crash(member);
        expect(await findWrongConditions(world)).toEqual([]);
        const status = world.engine.losses.length > 0 ? "True" : statusWithoutLoss;
        expect(world.cluster?.status?.conditions?.find(({ type }) => type === "StateLost")).toMatchObject({ status });
      }
    },
  );
});

describe("scheduled backups", { timeout: testTimeoutMillis }, () => {
  const spec: JetClusterSpecInput = {
    replicas: 3,
    losslessRestart: { mode: "Archive" },
    backup: { schedule: "* * * * *" },
  };
  const options = { seed: firstSeed, spec, faults: noFaults, invariants };
  const backedUp = ({ cluster }: World) => findCondition(cluster ?? {}, "BackedUp")?.status;
  const warnings = ({ events }: World) => events.filter(({ reason }) => reason === "BackupOverdue");
  const perform = async (world: World, ...actions: ((world: World) => void)[]) => {
    for (const action of actions) {
      action(world);
      await world.timeline.advance(400_000);
    }
  };

  test("an idle cluster reports that a quota refuses them, until one succeeds", async () => {
    const world = await createRunningCluster(options);
    await world.timeline.advance(120_000);
    world.cronJobController.isRefused = true;
    expect(await findWrongConditions(world)).toEqual([]);
    await world.timeline.advance(30_000);
    expect([backedUp(world), warnings(world).length]).toEqual(["False", 1]);
    world.cronJobController.isRefused = false;
    await world.timeline.advance(120_000);
    expect(backedUp(world)).toBe("True");
  });

  const statuses = (world: World) => [backedUp(world), findCondition(world.cluster ?? {}, "LosslessReady")?.status];

  async function loseNodeOfVolume(spec: JetClusterSpecInput) {
    const world = checkedWorld({ ...options, spec });
    world.statefulSetController.namesNodes = true;
    world.startOperator();
    await until(world, isSteady);
    backupActions.startBackup().act(world);
    await until(world, backupActions.backedUp);
    const pod = world.pods[2]!;
    const selected = { "volume.kubernetes.io/selected-node": (pod.spec as { nodeName: string }).nodeName };
    world.api.change("person", resources.persistentVolumeClaims, `${clusterName}-archive`, (claim) => ({
      ...claim,
      metadata: { ...claim.metadata, annotations: { ...claim.metadata.annotations, ...selected } },
    }));
    world.cronJobController.isRefused = true;
    world.kubelet.loseNodeOf(pod);
    await world.timeline.advance(maxStaleSeconds * 1_000);
    return { world, pod };
  }

  test("the doubt about the volume's node outlasts its member, until a backup succeeds", async () => {
    const { world, pod } = await loseNodeOfVolume({ ...spec, backup: { schedule: "0 * * * *" } });
    await perform(world, () => world.api.remove("person", resources.pods, pod.metadata.name));
    expect([isSteady(world), ...statuses(world)]).toEqual([true, "Unknown", "Unknown"]);
    expect(findRisks(world.cluster!)).toContainEqual(expect.objectContaining({ reason: "ArchiveVolumeUnavailable" }));
    world.cronJobController.isRefused = false;
    await perform(world, backupActions.startBackup().act);
    expect(statuses(world)).toEqual(["True", "True"]);
  });

  test("the loss of the volume's node is a doubt at first, and a failure from the next backup until it returns", async () => {
    const { world } = await loseNodeOfVolume(spec);
    world.archivePods.isZoneDown = true;
    expect(statuses(world)).toEqual(["Unknown", "Unknown"]);
    const advice = () => findCondition(world.cluster ?? {}, "LosslessReady")?.message;
    expect(advice()).toContain("kubectl jet backup create");
    world.cronJobController.isRefused = false;
    expect(await findWrongConditions(world)).toEqual([]);
    expect(statuses(world)).toEqual(["False", "False"]);
    expect(advice()).toMatch(new RegExp(`Bring its node or zone back.* pvc .*${clusterName}-archive`));
    world.archivePods.isZoneDown = false;
    await perform(world, () => world.kubelet.nodesBack());
    expect(statuses(world)).toEqual(["True", "True"]);
  });

  test("an unreachable volume is reported although all members are healthy", async () => {
    const world = await createRunningCluster(options);
    world.archivePods.isZoneDown = true;
    expect(await findWrongConditions(world)).toEqual([]);
    expect(findCondition(world.cluster ?? {}, "LosslessReady")?.reason).toBe("ArchiveVolumeUnavailable");
  });

  test("a stop, a start and a rolling update cause no warning", async () => {
    const world = await createRunningCluster(options);
    await perform(
      world,
      edit({ suspend: true }).act,
      edit({ suspend: false }).act,
      edit({ jvm: { heapPercent: 50 } }).act,
    );
    expect([backedUp(world), warnings(world)]).toEqual(["True", []]);
  });

  test.each([
    ["backup", []],
    ["archive", [edit({ suspend: true }).act, edit({ suspend: false }).act]],
  ])("resumed jobs run again after a restore of the %s from the time of suspendJobs", async (kind, duringHold) => {
    const restoreFrom = { s3: { bucket: "backups" }, name: "latest", suspendJobs: true };
    const backup = { ...spec.backup, autoRestore: { maxAgeSeconds: 3_600 } };
    const world = checkedWorld({ ...options, spec: { ...spec, version: "5.5.0", restoreFrom, backup } });
    world.archiveTruth.beginsWith(world.bucket.fill("5.5.0", ["mine"], world.timeline.now - 60_000));
    const running = () =>
      world.engine.largest?.jobs
        .all()
        .flatMap(({ id, status }) => (status === "RUNNING" ? [id] : []))
        .sort();
    const heldSince = world.timeline.now;
    await perform(world, () => world.startOperator());
    world.cronJobController.isRefused = true;
    await perform(world, ...duringHold);
    const { at = "", live } = world.ledger?.archive ?? {};
    expect([live ? "backup" : "archive", Date.parse(at) > heldSince]).toEqual([kind, true]);
    expect(running()).toEqual([]);
    await perform(world, acceptResume);
    const resumed = running();
    expect(resumed).not.toEqual([]);
    await perform(world, backupActions.crashAll().act);
    expect(findCondition(world.cluster ?? {}, "Ready")?.status).toBe("True");
    expect(running()).toEqual(resumed);
  });
});

/** Creates a cluster that has formed and runs one job. */
async function createRunningCluster(options: WorldOptions, nodeOf?: World["kubelet"]["nodeOf"]): Promise<World> {
  const world = checkedWorld(options);
  if (nodeOf) world.kubelet.nodeOf = nodeOf;
  world.startOperator();
  for (let waited = 0; !isSteady(world) && waited < 600; waited += 1) await world.timeline.advance(1_000);
  submit("first", { protected: true }).act(world);
  await world.timeline.advance(60_000);
  return world;
}

async function runRandomSituations(seed: number): Promise<string[]> {
  const random = createRandom(seed);
  const spec = randomSpec(random);
  const world = await createRunningCluster({ seed, spec, faults: noFaults, invariants }, randomNodes(random));
  const chosen = randomSituations(random);
  for (const situation of chosen) {
    situation.strike(world);
    await world.timeline.advance(random.between(0, 20_000) + (situation.lasts ?? 0));
  }
  const wrongConditions = await findWrongConditions(world);
  return wrongConditions.map(
    (description) =>
      `seed ${seed}, ${JSON.stringify(spec)}, ${chosen.map(({ name }) => name).join(", ")}: ${description}`,
  );
}

/**
 * Watches the conditions for a fixed time.
 * @returns a description of each condition that stayed wrong for longer than the operator may lag behind
 */
async function findWrongConditions(world: World): Promise<string[]> {
  const since = new Map<ConditionCheck, number>();
  const wrongConditions = new Map<ConditionCheck, string>();
  for (let second = 0; second < watchedSeconds; second += 1) {
    await world.timeline.advance(1_000);
    for (const check of conditionChecks) {
      const reported = world.cluster?.status?.conditions?.find(({ type }) => type === check.type);
      const wrong = reported?.status === check.good ? check.contradiction(world) : undefined;
      if (wrong === undefined) since.delete(check);
      else since.set(check, since.get(check) ?? second);
      const began = since.get(check);
      if (wrong !== undefined && began !== undefined && second - began > maxStaleSeconds) {
        wrongConditions.set(check, `${check.type}=${reported?.status} (${reported?.reason}) although ${wrong}`);
      }
    }
  }
  return [...wrongConditions.values()];
}
