import { expect, test, vi } from "vitest";
import { runChaos } from "../../chaos/run-chaos.ts";
import { createSchedule } from "../../chaos/schedule.ts";

// Use this lane's spare cluster, because the run needs three nodes and erases the cluster.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

/** This seed kills the operator and a member during a job upgrade, and then splits the network during a scale-up. */
const { JET_TEST_SEED: seed = "376" } = process.env;

test("loses and repeats nothing in three minutes of overlapping user actions and faults", async () => {
  const { failure, history } = await runChaos({ schedule: createSchedule({ seed: Number(seed), minutes: 3 }) });
  if (failure !== undefined) expect.fail(failure);
  expect(history.episodes.flatMap(({ steps }) => steps).map(({ outcome }) => outcome)).toContain("Done");
}, 2_400_000);
