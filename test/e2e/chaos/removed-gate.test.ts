import { expect, test, vi } from "vitest";
import { exposingSchedule, removedGates } from "../../chaos/removed-gates.ts";
import { runChaos } from "../../chaos/run-chaos.ts";

// Use this lane's spare cluster, because the run needs three nodes and erases the cluster.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

test.each(removedGates)(
  "a chaos run fails on an operator without the gate $name",
  async (removedGate) => {
    const { violations, failure } = await runChaos({ schedule: exposingSchedule(removedGate), removedGate });
    expect(violations, failure).toContainEqual(expect.objectContaining({ property: removedGate.violates, episode: 1 }));
  },
  2_400_000,
);
