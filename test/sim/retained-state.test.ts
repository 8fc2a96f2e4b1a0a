import { describe, expect, test } from "vitest";
import { jetJobResource } from "../../src/api/jetjob/labels-annotations-and-names.ts";
import { Counters } from "./counters.ts";
import { faultKinds, noFaults } from "./faults.ts";
import type { JobPlanner } from "./jetjob/controller.ts";
import { beforeIncident, within } from "./jetjob/incident.ts";
import type { JobWorld } from "./jetjob/job-world.ts";
import { calmJobLane, runJobSchedule } from "./jetjob/lanes.ts";
import {
  pruneWorkload,
  removalWorkload,
  restartWorkload,
  retentionWorkloads,
  retryWorkload,
  scaleDownWorkload,
  stoppedPruneWorkload,
} from "./jetjob/retention-workloads.ts";
import { deleteJetJob, perform } from "./jetjob/user-actions.ts";
import { Tally } from "./lanes.ts";
import type { StoredObject } from "./model/api-server.ts";
import { healNetwork, splitNetwork } from "./model/network-split.ts";
import { createRandom } from "./model/random.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

const calm = { seed: firstSeed, faults: noFaults };

describe("retained state and restarts in the simulation", { timeout: testTimeoutMillis }, () => {
  test("every workload ends as expected, and none needs a decision about lost state", async () => {
    const reached = new Counters();
    await expectLaneToPass(reached, "calm retention", () =>
      calmJobLane(firstSeed, [...retentionWorkloads, removalWorkload]),
    );
    expect(reached.of("JetJob event: Retained")).toBeGreaterThan(0);
    expect(reached.of("JetJob event: StateReplaced") + reached.of("JetJob waits: SnapshotNotFound")).toBe(0);
  });

  test("the workloads keep all invariants under random faults", async () => {
    await expectLaneToPass(new Counters(), "retention storms", async () => {
      const tally = new Tally();
      const runs = Array.from({ length: isFullRun ? 10 : 1 }, () => retentionWorkloads).flat();
      for (const [index, workload] of runs.entries()) {
        const seed = firstSeed + index;
        const random = createRandom(seed);
        const faults = new Set(faultKinds.filter(() => random.chance(0.2)));
        tally.add((await runJobSchedule(workload, { seed, faults })).base, workload, seed, faults);
      }
      return tally;
    });
  });

  test.each([
    { workload: restartWorkload, programs: "healthy_1 healthy_1" },
    { workload: retryWorkload, programs: "healthy_1 incompatible_2 healthy_1 incompatible_2 healthy_1" },
  ])("a $workload.name deploys the spec once more", async ({ workload, programs }) => {
    const { base, histories } = await runJobSchedule(workload, calm);
    expect(base.violation).toBeUndefined();
    expect(
      histories
        .get("a")
        ?.jobs.map(({ program }) => program)
        .join(" "),
    ).toBe(programs);
  });

  test("exactlyOnce detects a planner that takes Retain for Cancel", async () => {
    const planJob =
      (plan: JobPlanner): JobPlanner =>
      ({ jetJob, ...facts }) =>
        plan({
          ...facts,
          unownedConfigMap: undefined,
          jetJob: { ...jetJob, spec: { ...jetJob.spec, deletionPolicy: "Cancel" } },
        });
    expect((await runJobSchedule(pruneWorkload, { ...calm, planJob })).base.violation?.invariant).toBe("exactlyOnce");
  });

  test("a JetJob leaves a stopped cluster without its start", async () => {
    const { base } = await runJobSchedule(stoppedPruneWorkload, calm);
    expect(base.violation).toBeUndefined();
    expect(base.counters.of("JetJob event: Suspending")).toBe(0);
    expect(base.engine.largest?.jobs.named("a")?.status).toBe("SUSPENDED");
  });

  test("a retained job gets a lower quorum in a scale-down, and stays suspended", async () => {
    const { base } = await runJobSchedule({ ...scaleDownWorkload, acts: scaleDownWorkload.acts.slice(0, -1) }, calm);
    expect([base.violation, base.ledger?.formedSize]).toEqual([undefined, 1]);
    expect(base.engine.largest?.jobs.named("a")).toMatchObject({ status: "SUSPENDED", protected: true, quorum: 1 });
  });

  test("converges detects a cluster planner that resumes a retained job", async () => {
    const world = await runJobSchedule(stoppedPruneWorkload, {
      ...calm,
      plan:
        (plan) =>
        ({ jetJobs, ...facts }) =>
          plan({ ...facts, jetJobs: jetJobs?.known ? { ...jetJobs, retainedJobIds: [] } : jetJobs }),
    });
    expect(world.base.violation?.invariant).toBe("converges");
  });

  test("runningJobUntouched detects a planner that repeats a restart", async () => {
    const planJob =
      (plan: JobPlanner): JobPlanner =>
      (facts) => {
        const ledger = facts.ledger.kind === "ledger" ? facts.ledger.ledger : undefined;
        if (ledger?.restart.kind !== "Requested" || ledger.stable?.number !== 2) return plan(facts);
        return plan({
          ...facts,
          ledger: { kind: "ledger", ledger: { ...ledger, restart: { ...ledger.restart, afterRevision: 2 } } },
        });
      };
    expect((await runJobSchedule(restartWorkload, { ...calm, planJob })).base.violation?.invariant).toBe(
      "runningJobUntouched",
    );
  });
});

describe("a retained JetJob that is applied again", { timeout: testTimeoutMillis }, () => {
  async function secondsUntilResumed(meanwhile: (world: JobWorld) => unknown): Promise<number> {
    const world = await beforeIncident();
    const { api, engine, timeline } = world.base;
    const spec = world.jetJob("a")?.spec;
    perform(world, deleteJetJob("a"));
    await within(world, 120, () => !world.jetJob("a"));
    await timeline.advance(120_000);
    await meanwhile(world);
    const appliedAt = timeline.now;
    api.create("person", jetJobResource, { metadata: { name: "a" }, spec } as StoredObject);
    await within(world, 300, () => engine.largest?.jobs.named("a")?.status === "RUNNING");
    return (timeline.now - appliedAt) / 1_000;
  }

  async function splitAndMerge(world: JobWorld): Promise<void> {
    const { engine } = world.base;
    const addresses = engine.joined.map(({ address }) => address);
    splitNetwork(engine, [addresses.slice(0, 2), addresses.slice(2)]);
    await within(world, 120, () => engine.subclusters.length === 2);
    healNetwork(engine);
    await within(world, 600, () => engine.subclusters.length === 1 && engine.joined.length === 3);
  }

  test("is resumed at once by the members that it left", async () => {
    expect(await secondsUntilResumed(() => {})).toBeLessThan(20);
  });

  test.each([
    ["a split that no JetJob saw", splitAndMerge],
    ["a change of the leading operator", ({ base }: JobWorld) => base.replaceOperator(0)],
  ])("waits for the members to settle after %s", async (_, meanwhile) => {
    expect(await secondsUntilResumed(meanwhile)).toBeGreaterThanOrEqual(60);
  });
});
