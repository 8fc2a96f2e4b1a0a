import { expect, test } from "vitest";
import type { JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { clusterView } from "../../../../src/dashboard/views/cluster-view.ts";
import { autoscaledCluster, cluster, clusterWithLostState, condition } from "../../cli/cluster-fixture.ts";
import { presenter } from "./presenter-fixture.ts";

const view = (shown: JetCluster) =>
  clusterView({ cluster: shown, jetJobs: [], pods: [], zoneOfNode: () => undefined }, presenter);

test("a split shows the larger side first, with pod names, and the margin of its quorum", () => {
  const views = [
    { heldBy: ["orders-2"], members: ["[10.0.0.2]:5701", "[10.0.0.9]:5701"] },
    { heldBy: ["orders-0", "orders-1"], members: ["[10.0.0.0]:5701", "[10.0.0.1]:5701"] },
  ];
  const { sides, quorum } = view(cluster("orders", { views, quorum: { base: 3, needed: 2, live: 2 } }));
  expect(sides).toEqual([
    { pods: ["orders-0", "orders-1"], sees: ["orders-0", "orders-1"], hasQuorum: true },
    { pods: ["orders-2"], sees: ["orders-2", "[10.0.0.9]:5701"], hasQuorum: false },
  ]);
  expect(quorum?.margin).toBe(0);
});

test("a blocker offers the commands that kubectl jet why prints, with the user's context", () => {
  const commands = ["restore-archive", "lose-data"].map(
    (action) => `kubectl jet accept orders ${action} -n shop --context=test`,
  );
  expect(view(clusterWithLostState("orders")).blockers).toMatchObject([{ check: "StateLost", commands }]);
});

test("the backups include the last restore", () => {
  const times = { stateAt: "2026-01-01T11:00:00Z", restoredAt: "2026-01-01T12:00:00Z" };
  const lastRestore = { from: "backup-7", ...times, automatic: true };
  expect(view(cluster("orders", { lastRestore })).backups.lastRestore).toEqual(lastRestore);
});

test("an autoscaled cluster shows the chosen size and what limits it", () => {
  expect(view(autoscaledCluster("orders"))).toMatchObject({
    row: { desiredMembers: 5 },
    autoscaling: { settings: "Automatic, 3 to 9 members", reason: "HotKey", needsUser: true, lastChange: { to: 5 } },
  });
});

test("a start does not show its missing members as a problem", () => {
  const operation = { kind: "Start", from: 0, to: 3, step: "Joining", startedAt: "" };
  const conditions = [condition("Ready", "False", "Starting"), condition("QuorumMet", "False", "TooFewMembers")];
  const shown = view(cluster("orders", { operation, conditions, quorum: { base: 3, needed: 2, live: 0 } }));
  expect(shown).toMatchObject({ quorum: undefined, risks: [], conditions: [{}, { needsAttention: false }] });
});
