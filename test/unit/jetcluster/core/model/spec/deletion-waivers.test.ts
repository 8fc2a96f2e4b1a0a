import { expect, test } from "vitest";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { stopPolicy } from "../../../../../../src/jetcluster/core/model/spec/deletion-waivers.ts";
import { type Case, now, observe } from "../../observation-fixture.ts";

const policyOf = (scenario: Case) => stopPolicy(clusterContext(observe({ size: 3, ...scenario })));

const deletedSecondsAgo = (seconds: number): Case => ({
  spec: { deletion: { timeoutSeconds: 600 } },
  metadata: { deletionTimestamp: new Date(now - seconds * 1_000).toISOString() },
  deletionSeenAt: now - seconds * 1_000,
});

test("a suspension waives nothing", () => {
  const { because, ...requirements } = policyOf({ spec: { suspend: true } });
  expect(because).toBe("Suspend");
  expect(Object.values(requirements)).not.toContain(false);
});

test("a deletion without a timeout waives only what loses nothing", () => {
  const policy = policyOf({ ...deletedSecondsAgo(90_000), spec: {} });
  const waived = Object.entries(policy).flatMap(([name, value]) => (value === false ? [name] : []));
  expect(waived.sort()).toEqual([
    "allowsRestore",
    "asksBeforeLosingState",
    "blocksOnLoss",
    "finishesRollingUpdate",
    "insistsOnSaving",
  ]);
});

test("a deletion with a timeout waives everything but the jobs' timeout at once", () => {
  const { because, waitsFullJobTimeout, ...requirements } = policyOf(deletedSecondsAgo(300));
  expect([because, waitsFullJobTimeout]).toEqual(["Remove", true]);
  expect(Object.values(requirements)).not.toContain(true);
});

test("a deletion shortens the jobs' timeout in the second half of its own", () => {
  expect(policyOf(deletedSecondsAgo(301)).waitsFullJobTimeout).toBe(false);
});

test("held pods waive at once what loses nothing, and the rest after half of their grace period", () => {
  const policyAfter = (seconds: number) => {
    const pod = [{ terminating: true, graceMillis: 600_000, deletionDeadline: now + (600 - seconds) * 1_000 }];
    return stopPolicy(clusterContext({ ...observe({ size: 1, pod }), heldPods: ["pod-0"] }));
  };
  expect(policyAfter(299)).toMatchObject({
    blocksOnLoss: false,
    requiresCompleteSnapshots: true,
    waitsFullJobTimeout: true,
  });
  expect(policyAfter(300)).toMatchObject({
    insistsOnSaving: true,
    requiresCompleteSnapshots: false,
    waitsFullJobTimeout: false,
  });
});
