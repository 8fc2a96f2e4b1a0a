import { describe, expect, test } from "vitest";
import type { KubeClient } from "../../src/kube/client/client.ts";
import {
  clientGateWorkloads,
  declinedWorkloads,
  orphanedMembersWorkload,
  unattendedWorkloads,
} from "./automatic-restore-workloads.ts";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { crashLane, detectMutant, faultFreeLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

/** The members get no cluster ID, so they admit clients until the operator reacts to a loss. */
function omittingClusterId(client: KubeClient): KubeClient {
  const strip = (body: object) => JSON.parse(JSON.stringify(body).replace("gate=cluster-", "omitted=cluster-"));
  return { ...client, apply: (ref, body, ...rest) => client.apply(ref, strip(body), ...rest) };
}

describe("spec.backup.autoRestore in the simulation", { timeout: testTimeoutMillis }, () => {
  test("restores after a total loss without the user", async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "automatic restores", () => faultFreeLane(firstSeed, unattendedWorkloads));
    expect(counters.of("automatic restore")).toBeGreaterThanOrEqual(unattendedWorkloads.length);
    expect(counters.of("person: goes back to the archive")).toBe(0);
  });

  test.each(declinedWorkloads)("waits for the user in the workload $name", async (workload) => {
    const counters = new Counters();
    await expectLaneToPass(counters, "declined restores", () => faultFreeLane(firstSeed, [workload]));
    expect(counters.of("person: goes back to the archive")).toBeGreaterThan(0);
  });

  test.each([0, 1, 2])("does not restore while old members outlive their pods (%i)", async (offset) => {
    const reason = "The forced deletion leaves members without pods, which the operator cannot count.";
    const without = { quorumBaseCoversMembers: reason, oneMajority: reason };
    const options = { seed: firstSeed + offset, faults: noFaults, invariants, without };
    const { violation, counters } = await runSchedule(orphanedMembersWorkload, options);
    expect(violation).toBeUndefined();
    expect(counters.of("person: goes back to the archive")).toBeGreaterThan(0);
  });

  test("keeps clients out of the empty cluster until the restore has ended", async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "the client gate", () => faultFreeLane(firstSeed, clientGateWorkloads));
    expect(counters.of("automatic restore")).toBeGreaterThanOrEqual(clientGateWorkloads.length);
  });

  test("an operator that omits the cluster ID violates noClientBeforeRestore", async () => {
    const caughtBy = "noClientBeforeRestore";
    const mutant = {
      name: "omits the cluster ID",
      caughtBy,
      client: omittingClusterId,
      workloads: clientGateWorkloads,
    };
    expect(await detectMutant(mutant, 1)).toContain(caughtBy);
  });

  test("tolerates an operator crash at any write", async () => {
    await expectLaneToPass(new Counters(), "crashes around automatic restores", () =>
      crashLane(firstSeed, unattendedWorkloads.slice(0, 1), 1, isFullRun ? 1 : 11),
    );
  });
});
