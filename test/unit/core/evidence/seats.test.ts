import { describe, expect, test } from "vitest";
import type { PodFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { noPodRuns, podSlots, replaceablePods } from "../../../../src/jetcluster/core/model/pods/pod-slots.ts";
import { type Case, now, observe } from "../observation-fixture.ts";

const notReady: Partial<PodFacts> = { ready: false, createdAt: now - 20_000 };
const noRoom: Partial<PodFacts> = { ready: false, address: undefined };
const crashing: Partial<PodFacts> = { ready: false, down: true, trouble: "CrashLoopBackOff" };
const quota = { object: "Pod/orders-1", says: "FailedCreate: exceeded quota" };

/** Ordinal 2 of three, which the others do not know unless the case says so. */
const last = (pod: Partial<PodFacts>, more: Case = {}): Case => ({
  size: 3,
  islands: [[0, 1]],
  pod: { 2: pod },
  member: { 2: "timeout" },
  ...more,
});

describe("a seat", () => {
  test.each<[string, string, string, Case]>([
    ["Running", "Member", "of a member", { size: 3 }],
    [
      "Running",
      "Member",
      "whose member does not answer, but is in the others' view",
      { size: 3, member: { 2: "timeout" } },
    ],
    ["Starting", "None", "whose pod is recent", last(notReady)],
    [
      "Pending",
      "None",
      "whose pod has had no room for a moment",
      last({ ...noRoom, createdAt: now - 20_000, trouble: "0/3 nodes" }),
    ],
    ["CannotStart", "None", "whose pod has long had no room", last(noRoom)],
    ["Crashing", "None", "whose container ends again and again", last(crashing)],
    ["Starting", "None", "whose pod is about to be made", last({}, { pods: [0, 1] })],
    [
      "Pending",
      "None",
      "without a pod, where the one of another is refused",
      last({}, { pods: [0], troubles: [quota] }),
    ],
    [
      "Crashing",
      "Unknown",
      "where no member answers",
      last(crashing, { member: { 0: "timeout", 1: "timeout", 2: "timeout" } }),
    ],
    ["Running", "Member", "beyond the size", { size: 2, pods: [0, 1, 2] }],
  ])("is %s, %s: %s", (phase, membership, _, about) => {
    expect(podSlots(observe(about))[2]).toMatchObject({ ordinal: 2, phase, membership });
  });
});

test("a pod that does not run is replaceable also where no member is left that could tell", () => {
  const about: Case = { size: 1, pod: { 0: crashing }, member: { 0: "timeout" } };
  expect(replaceablePods(observe(about)).map(({ name }) => name)).toEqual(["orders-0"]);
  expect(noPodRuns(observe(about))).toBe(true);
  expect(replaceablePods(observe({ ...about, pod: { 0: { ready: false } } }))).toEqual([]);
});
