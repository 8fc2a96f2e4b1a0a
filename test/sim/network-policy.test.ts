/** A new cluster without TLS on networks that enforce its NetworkPolicy in different ways, or not at all. */

import { describe, expect, test } from "vitest";
import { findCondition } from "../../src/api/common/condition-and-blocker-entries.ts";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { action } from "./bucket-user-actions.ts";
import { noFaults, randomHalfOfFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { detectMutant, Tally } from "./lanes.ts";
import type { PluginBehavior } from "./model/network-plugin.ts";
import { createRandom } from "./model/random.ts";
import { type Mutant, mutateObservation } from "./mutants.ts";
import { checkedWorld, expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed } from "./settings.ts";
import { until } from "./until.ts";
import {
  allGone,
  allJobsRun,
  createAgain,
  deleteCluster,
  deleteStatefulSet,
  edit,
  isSteady,
  isStopped,
  submit,
} from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const spec: JetClusterSpecInput = { replicas: 3, losslessRestart: { mode: "Archive" }, tls: { mode: "Disabled" } };
const restored = { ...spec, restoreFrom: { s3: { bucket: "backups", prefix: "shop/old" }, suspendJobs: false } };

const ready = ({ cluster }: World) => cluster && findCondition(cluster, "Ready");
const isHeld = (world: World) => ready(world)?.reason === "PolicyNotEnforced" && world.pods.length === 0;
const hasTestJob = ({ api }: World) => api.list(resources.jobs).some(({ metadata }) => /-network$/.test(metadata.name));
const becomes = (behavior: PluginBehavior) =>
  action(`has a plugin that ${behavior}`, isHeld, ({ plugin }) => {
    if (plugin) plugin.behavior = behavior;
  });
const hasBackup = {
  ...action(
    "has a backup in a bucket",
    () => true,
    ({ archiveTruth, bucket, timeline }) => archiveTruth.beginsWith(bucket.fill("5.7.0", [], timeline.now - 3_600_000)),
  ),
  pause: [0, 0] as const,
};
const runsJob = submit("counts", { protected: true }, { when: isSteady });
const declinesPolicy = edit({ network: { policy: "None" } }, { when: isHeld });

const empty: Workload = { name: "enforcement follows", plugin: "ignores", spec, acts: [becomes("drops"), runsJob] };
const recovery: Workload = { ...empty, name: "a recovery", spec: restored, acts: [hasBackup, becomes("rejects")] };
const late: Workload = { name: "a late plugin", plugin: "late", spec, acts: [runsJob] };
const workloads: readonly Workload[] = [
  empty,
  recovery,
  late,
  { ...empty, name: "the user declines the policy", acts: [declinesPolicy, runsJob] },
  { ...recovery, name: "the user declines the policy in a recovery", acts: [hasBackup, declinesPolicy] },
  { ...empty, name: "a held cluster is resized", acts: [edit({ replicas: 5 }, { when: isHeld }), ...empty.acts] },
  { ...empty, name: "a held cluster is deleted", acts: [deleteCluster({ when: isHeld })] },
  { ...late, name: "a rule that the operator cannot read", plugin: "overruled" },
];

function startedWorld(plugin: PluginBehavior | undefined, initialSpec = spec): World {
  const world = checkedWorld({ seed: firstSeed, spec: initialSpec, faults: noFaults, invariants, plugin });
  world.startOperator();
  return world;
}

test("every cluster ends as its user wants, also with random faults", async () => {
  const tally = new Tally();
  await expectLaneToPass(tally.counters, "network plugins", async () => {
    for (let seed = firstSeed; seed < firstSeed + 4; seed += 1) {
      const faults = seed === firstSeed ? noFaults : randomHalfOfFaults(createRandom(seed));
      for (const workload of workloads)
        tally.add(
          await runSchedule(workload, { seed, faults, invariants, restMillis: 60_000 }),
          workload,
          seed,
          faults,
        );
    }
    return tally;
  });
});

test.each(["drops", "rejects", "proxied"] as const)(
  "a plugin that %s delays a start by at most 5 s",
  async (plugin) => {
    const [untested, tested] = [startedWorld(undefined), startedWorld(plugin)];
    for (const world of [untested, tested]) await until(world, (now) => ready(now)?.reason === "Ready");
    expect(tested.timeline.now - untested.timeline.now).toBeLessThanOrEqual(5_000);
    expect(hasTestJob(tested)).toBe(false);
  },
);

describe("a held cluster", () => {
  test("keeps no members through operator restarts, and starts soon after the enforcement", async () => {
    const world = startedWorld("ignores");
    await until(world, isHeld);
    for (let minute = 0; minute < 20; minute += 1) {
      if (minute % 7 === 3)
        for (const operator of world.operators.filter(({ alive }) => alive)) world.crashed(operator);
      await world.timeline.advance(60_000);
      expect(isHeld(world)).toBe(true);
    }
    expect(world.events.filter(({ reason }) => reason === "Starting")).toEqual([]);
    expect(world.cluster?.status?.blockedBy?.[0]?.command).toContain('{"network":{"policy":"None"}}');
    becomes("drops").act(world);
    await world.timeline.advance(120_000);
    expect([ready(world)?.reason, hasTestJob(world), world.plugin?.testPods]).toEqual(["Ready", false, []]);
  });

  test("is tested with its members again if the test pod cannot run", async () => {
    const world = startedWorld("ignores");
    Object.assign(world.plugin ?? {}, { lacksRoom: true });
    await until(world, isHeld);
    await until(world, ({ pods }) => pods.length > 0);
    await until(world, isHeld);
    becomes("drops").act(world);
    await until(world, isSteady);
  });

  test("admits no clients after its StatefulSet was deleted", async () => {
    const world = startedWorld("ignores");
    await until(world, isHeld);
    deleteStatefulSet("Background").act(world);
    await world.timeline.advance(300_000);
    expect(world.cluster?.status?.blockedBy?.[0]?.check).toBe("PolicyNotEnforced");
    becomes("drops").act(world);
    await until(world, isSteady);
  });
});

test("a cluster that has run only reports an open network, also after a stop, but its successor is held", async () => {
  const world = startedWorld("drops");
  await until(world, isSteady);
  runsJob.act(world);
  await until(world, allJobsRun);
  becomes("ignores").act(world);
  const isReported = (now: World) => ready(now)?.reason === "PolicyNotEnforced" && ready(now)?.status === "True";
  await until(world, isReported);
  for (const operator of world.operators) world.crashed(operator);
  await world.timeline.advance(120_000);
  expect(world.events.filter(({ reason }) => reason === "PolicyNotEnforced")).toHaveLength(1);
  edit({ suspend: true }).act(world);
  await until(world, isStopped);
  edit({ suspend: false }).act(world);
  await until(world, (now) => allJobsRun(now) && isReported(now));
  deleteCluster().act(world);
  await until(world, allGone);
  // The invariant excuses any hold only in a world that began with an open network.
  Object.assign(world.options, { plugin: "ignores" });
  createAgain().act(world);
  await until(world, isHeld);
  becomes("drops").act(world);
  await until(world, (now) => allJobsRun(now) && ready(now)?.reason === "Ready");
});

const whileTesting = (network: "Open" | "Closed") =>
  mutateObservation((seen) => (seen.network === "Testing" ? { ...seen, network } : seen));

test.each<Mutant>([
  { name: "forms during the test", caughtBy: "noDataOnOpenNetwork", plan: whileTesting("Closed"), workloads: [empty] },
  {
    name: "restores during the test",
    caughtBy: "noDataOnOpenNetwork",
    plan: whileTesting("Closed"),
    workloads: [recovery],
  },
  { name: "holds without a result", caughtBy: "heldOnlyOnEvidence", plan: whileTesting("Open"), workloads: [late] },
])("an operator that $name violates $caughtBy", async (mutant) => {
  expect(await detectMutant(mutant, 3)).toContain(mutant.caughtBy);
});
