import { describe, expect, test } from "vitest";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import {
  noPodRuns,
  replaceablePods,
} from "../../../../../../src/jetcluster/core/model/pods/find-stuck-and-non-member-pods.ts";
import type { PodFacts } from "../../../../../../src/jetcluster/core/model/pods/pod-facts.ts";
import { type Case, now, observe } from "../../observation-fixture.ts";

const notReady: Partial<PodFacts> = { ready: false, createdAt: now - 20_000 };
const unschedulable: Partial<PodFacts> = { ready: false, address: undefined };
const crashing: Partial<PodFacts> = { ready: false, down: true, waitingReason: "CrashLoopBackOff" };
const quota = { object: "Pod/orders-1", message: "FailedCreate: exceeded quota" };

/** A cluster of three with the given pod at ordinal 2. By default, that pod is not in the view of the other members. */
const withLastPod = (pod: Partial<PodFacts>, more: Case = {}): Case => ({
  size: 3,
  subclusters: [[0, 1]],
  pod: { 2: pod },
  member: { 2: "timeout" },
  ...more,
});

describe("a pod slot", () => {
  test.each<[string, string, string, Case]>([
    ["Running", "Member", "of a member", { size: 3 }],
    [
      "Running",
      "Member",
      "whose member does not answer, but is in the others' view",
      { size: 3, member: { 2: "timeout" } },
    ],
    ["Starting", "None", "whose pod is recent", withLastPod(notReady)],
    [
      "Pending",
      "None",
      "whose pod has been unschedulable briefly",
      withLastPod({ ...unschedulable, createdAt: now - 20_000, waitingReason: "0/3 nodes" }),
    ],
    ["CannotStart", "None", "whose pod has long been unschedulable", withLastPod(unschedulable)],
    ["Crashing", "None", "whose container ends again and again", withLastPod(crashing)],
    ["Starting", "None", "whose pod is about to be made", withLastPod({}, { pods: [0, 1] })],
    [
      "Pending",
      "None",
      "without a pod, where the one of another is refused",
      withLastPod({}, { pods: [0], warningEvents: [quota] }),
    ],
    [
      "Crashing",
      "Unknown",
      "where no member answers",
      withLastPod(crashing, { member: { 0: "timeout", 1: "timeout", 2: "timeout" } }),
    ],
    ["Running", "Member", "beyond the size", { size: 2, pods: [0, 1, 2] }],
  ])("has the phase %s and the membership %s: %s", (phase, membership, _, scenario) => {
    expect(clusterContext(observe(scenario)).podSlots[2]).toMatchObject({ ordinal: 2, phase, membership });
  });
});

test("a pod that is not running is replaceable even if no member is left to confirm it", () => {
  const scenario: Case = { size: 1, pod: { 0: crashing }, member: { 0: "timeout" } };
  expect(replaceablePods(clusterContext(observe(scenario))).map(({ name }) => name)).toEqual(["orders-0"]);
  expect(noPodRuns(clusterContext(observe(scenario)))).toBe(true);
  expect(replaceablePods(clusterContext(observe({ ...scenario, pod: { 0: { ready: false } } })))).toEqual([]);
});
