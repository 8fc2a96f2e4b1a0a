import { describe, expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { eventsForStatusChange } from "../../../../../src/jetcluster/core/status/events-for-status-changes.ts";

type ConditionState = readonly [status: "True" | "False" | "Unknown", reason: string];

function status(
  ready: ConditionState,
  stalled: ConditionState = ["False", "Progressing"],
  operation?: string,
): JetClusterStatus {
  const condition = (type: string, [value, reason]: ConditionState) => ({
    type,
    status: value,
    reason,
    message: `${reason}.`,
    lastTransitionTime: "2026-01-01T12:00:00Z",
  });
  return {
    conditions: [condition("Ready", ready), condition("Stalled", stalled)],
    ...(operation && { operation: { kind: operation, step: "Replacing", startedAt: "2026-01-01T12:00:00Z" } }),
  };
}

const isReady = status(["True", "Ready"]);
const stopped = status(["False", "Suspended"]);
const refused = status(["False", "JobsWouldStrand"], ["True", "JobsWouldStrand"]);
const rolling = status(["False", "Rolling"], undefined, "Roll");
const stuck = status(["False", "Rolling"], ["True", "PodsNotReady"], "Roll");

const cases: [string, JetClusterStatus | undefined, JetClusterStatus, string[]][] = [
  ["the first word about a cluster is no warning", undefined, status(["False", "Paused"]), ["Normal Paused"]],
  ["nothing for Forming, which the StatefulSet's creation reports", undefined, status(["False", "Forming"]), []],
  ["a cluster that becomes ready", rolling, isReady, ["Normal Ready"]],
  ["a member that is missing", isReady, status(["False", "PodsNotReady"]), ["Warning PodsNotReady"]],
  ["the same as before, nothing", isReady, isReady, []],
  ["nothing for a pending action, which is reported once it is done", isReady, status(["False", "Reconciling"]), []],
  ["a wait before a requested operation", isReady, status(["False", "BudgetOpen"]), ["Normal BudgetOpen"]],
  ["a requested start", stopped, status(["False", "Starting"]), ["Normal Starting"]],
  ["a start that waits for the save's pod", stopped, status(["False", "ArchiveBusy"]), ["Normal ArchiveBusy"]],
  ["an operation that began", isReady, rolling, ["Normal Rolling"]],
  ["a refusal, once", isReady, refused, ["Warning JobsWouldStrand"]],
  ["an operation that goes no further", rolling, stuck, ["Warning PodsNotReady"]],
  ["one that still goes no further, nothing", stuck, stuck, []],
];

const withMemory = (value: "True" | "False", reason: string): JetClusterStatus => ({
  conditions: [
    ...isReady.conditions!,
    { type: "MemorySafe", status: value, reason, message: "", lastTransitionTime: "2026-01-01T12:00:00Z" },
  ],
});

test("warns once if a ready cluster is at risk of being OOM-killed", () => {
  const risky = withMemory("False", "HeapsExceedNode");
  const events = (before: JetClusterStatus) =>
    eventsForStatusChange(before, risky).map(({ type, reason }) => `${type} ${reason}`);
  expect(events(withMemory("True", "EnoughMemory"))).toEqual(["Warning HeapsExceedNode"]);
  expect(events(risky)).toEqual([]);
});

describe("events for status changes", () => {
  test.each(cases)("%s", (_, before, after, events) => {
    expect(eventsForStatusChange(before, after).map(({ type, reason }) => `${type} ${reason}`)).toEqual(events);
  });
});

test("a total loss gets an event, whatever Ready says", () => {
  const loss = { reason: "StateLost", message: "All members were replaced." };
  const conditions = [
    { type: "StateLost", status: "True" as const, lastTransitionTime: "2026-01-01T00:00:00Z", ...loss },
  ];
  expect(eventsForStatusChange({}, { conditions })).toEqual([{ type: "Warning", ...loss }]);
  expect(eventsForStatusChange({ conditions }, { conditions })).toEqual([]);
});
