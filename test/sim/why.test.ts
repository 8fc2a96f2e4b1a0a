import { describe, expect, test } from "vitest";
import { archiveWorkloads } from "./archive-workloads.ts";
import { declinedWorkloads, unattendedWorkloads } from "./automatic-restore-workloads.ts";
import { backupWorkloads } from "./backup-workloads.ts";
import { randomHalfOfFaults } from "./faults.ts";
import { beforeIncident, incidentSpec, within } from "./jetjob/incident.ts";
import type { JobWorld } from "./jetjob/job-world.ts";
import { perform, upgrade } from "./jetjob/user-actions.ts";
import { followAdvice } from "./lasting/follow-advice.ts";
import { lossWorkloads } from "./loss-workloads.ts";
import { createRandom } from "./model/random.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { deletePods } from "./user-actions.ts";
import { findContradiction, printWhy, whyIsClear } from "./why-checks.ts";
import { workloads } from "./workloads.ts";

/** Checks every later status, and collects the output for the cluster. */
function watchWhy({ base }: JobWorld): string[] {
  const printed: string[] = [];
  base.api.listen((commit) => {
    const detail = whyIsClear.committed?.(base, commit);
    if (detail) base.violated(whyIsClear.name, detail);
    if (commit.resource.kind === "JetCluster") printed.push(printWhy(base)[0] ?? "");
  });
  return printed;
}

function crash({ base: { engine }, histories }: JobWorld, count: number): void {
  for (const member of engine.joined.slice(0, count)) engine.crash(member);
  for (const history of histories.values()) history.mayGoBack = true;
}

const hasStarted =
  ({ base }: JobWorld) =>
  () =>
    base.ledger?.lastOperation?.kind === "Start";

describe("kubectl jet why", { timeout: testTimeoutMillis }, () => {
  test("names the save of deleted pods and its deadline, and warns against --force", async () => {
    const world = await beforeIncident();
    const { base } = world;
    const printed = watchWhy(world);
    base.kubelet.noRoomFrom = 0;
    deletePods(base, base.pods, { intervalMillis: 10_000 });
    await within(world, 400, () => base.ledger?.operation?.step === "Saving");
    const deadline = base.pods
      .flatMap(({ metadata }) => metadata.deletionTimestamp ?? [])
      .sort()[0]
      ?.slice(0, 19);
    const held = printed.slice(printed.findIndex((text) => text.includes("--force")));
    for (const text of held) expect(text).toMatch(new RegExp(`Problem .*save.*\n.*${deadline}.*\n.*--force`));
    expect(held.join()).not.toContain("3 pods ready");
    expect(held.at(-1)).toContain("a save is running");
  });

  test("shows one cause and no command during an automatic restore", async () => {
    const world = await beforeIncident();
    const printed = watchWhy(world);
    crash(world, 3);
    await within(world, 400, hasStarted(world));
    const lost = printed.filter((text) => text.includes("State   lost"));
    expect(lost).not.toEqual([]);
    for (const text of lost) {
      expect(text.match(/^\S/gm), text).toHaveLength(1);
      expect(text).toMatch(/Next +wait for the automatic restore/);
      expect(text).not.toMatch(/accept|decide/);
    }
    const restoring = printed.filter((text) => text.includes("only what was saved comes back"));
    expect(restoring).not.toEqual([]);
    for (const text of restoring) expect(text).toMatch(/Problem .*automatic restore of backup \d+/);
  });

  test.each([2, 3])("asks for a decision after the loss of %i members only until it is made", async (count) => {
    const world = await beforeIncident({ spec: { ...incidentSpec, backup: { schedule: "* * * * *" } } });
    const printed = watchWhy(world);
    crash(world, count);
    await world.base.timeline.advance(90_000);
    await within(world, 1, () => /Next +decide/.test(printed.at(-1) ?? ""));
    printed.length = 0;
    followAdvice(world.base);
    await within(world, 400, hasStarted(world));
    expect(printed.join()).not.toMatch(/decide|decision/);
  });

  test("folds a JetJob under a dead node", async () => {
    const world = await beforeIncident();
    const { base } = world;
    watchWhy(world);
    base.kubelet.loseNodeOf(base.pods[1]!);
    perform(world, upgrade("a", "healthy"));
    await base.timeline.advance(60_000);
    await within(world, 1, () => /NodeUnreachable.*Also +JetJob a/s.test(printWhy(base)[0] ?? ""));
  });

  const others = [...workloads, ...archiveWorkloads, ...backupWorkloads, ...lossWorkloads, ...unattendedWorkloads];
  const sampled = [...declinedWorkloads, ...others].map((workload, index) => ({
    ...workload,
    seed: firstSeed + index,
  }));
  // In the second storm, one job waits for the members while another needs a decision.
  const quick = sampled.filter(
    ({ name }, index) => index === 0 || name.startsWith("archive: StatefulSet deleted while stop"),
  );
  test.each(isFullRun ? sampled : quick)("is clear in a storm: $name", async ({ seed, ...workload }) => {
    const faults = randomHalfOfFaults(createRandom(seed));
    const { violation } = await runSchedule(workload, {
      seed,
      faults,
      invariants: [whyIsClear],
      only: whyIsClear.name,
      restMillis: 0,
    });
    // The other lanes check that a storm ends well.
    expect(violation?.invariant, violation?.detail).not.toBe(whyIsClear.name);
  });

  test.each([
    ["denies", "no member is running", "a list"],
    ["both", "all members were replaced", "your decision"],
    ["meets", "2 of 3 members are connected", "a majority of its members"],
    ["meets", "3 of 3 pods exist", "3 pods"],
  ])("has a check that finds '%s' in: %s", (finding, observed, needed) => {
    const text = `c: Reason\n  Problem ${observed}\n  State   unknown\n  Next    wait\n  Needed  ${needed}\n`;
    expect(findContradiction(text, 2)).toContain(finding);
  });
});
