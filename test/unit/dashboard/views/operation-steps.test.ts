import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { OperationView } from "../../../../src/dashboard/api-types.ts";
import { operationView, rolloutView } from "../../../../src/dashboard/views/operation-steps.ts";
import { cluster } from "../../cli/cluster-fixture.ts";
import { jetJob, since, stalledStatus } from "../../cli/jetjob/job-fixture.ts";
import { presenter } from "./presenter-fixture.ts";

const outline = ({ steps }: OperationView) =>
  steps.map(({ state, progress }) => (progress ? `${progress.done}/${progress.total}` : state)).join(" ");

// The cluster has three joined members.
test.each<[string, string, number, number, JetClusterStatus, string]>([
  ["Grow", "Joining", 3, 5, {}, "3/5"],
  ["Grow", "Joining", 1, 3, {}, "3/3"],
  ["Shrink", "SuspendingJobs", 3, 1, {}, "current pending pending"],
  ["Shrink", "Leaving", 5, 1, {}, "done 2/4 pending"],
  ["Shrink", "SuspendingJobs", 5, 3, {}, "done current pending pending"],
  ["Shrink", "RefreshingQuorum", 5, 3, {}, "done done current pending"],
  ["Shrink", "ResumingJobs", 5, 3, {}, "done done current"],
  ["Roll", "Replacing", 3, 3, { updatedMembers: 1 }, "done 1/3 pending"],
  ["Stop", "Quiescing", 3, 0, {}, "done done current pending pending"],
  ["Stop", "Reactivating", 3, 0, {}, "current pending"],
  ["Start", "Releasing", 0, 3, {}, "done done done current"],
  ["Migrate", "Planning", 3, 3, {}, "current"],
])("%s in step %s from %i to %i members with %j is shown as %s", (kind, step, from, to, status, expected) => {
  const orders = cluster("orders", status, { losslessRestart: { mode: "Archive" } });
  expect(outline(operationView(orders, { kind, step, from, to, startedAt: since }, presenter))).toBe(expected);
});

test("a save shows the progress of the archive", () => {
  const progress = { step: "copying", entries: 10, entriesTotal: 40, bytes: 1, bytesPerSecond: 1 };
  const operation = { kind: "Stop", step: "Saving", startedAt: since, progress };
  const orders = cluster("orders", {}, { losslessRestart: { mode: "Archive" } });
  expect(outline(operationView(orders, operation, presenter))).toBe("done done done 10/40 pending");
});

test.each([
  ["Upgrade", "Canceling", "done done current pending pending"],
  ["Deploy", "Submitting", "done current pending"],
  ["Rollback", "Canceling", "done current pending pending"],
])("a rollout of kind %s in step %s is shown as %s", (kind, step, expected) => {
  const rollout = { kind, step, revision: 5, startedAt: since, stepStartedAt: since };
  expect(outline(rolloutView(jetJob("fraud"), rollout, presenter))).toBe(expected);
});

test("a rollout that needs the user is not in progress", () => {
  const rollout = { kind: "Deploy", revision: 1, step: "Preparing", startedAt: "", stepStartedAt: "" };
  const job = jetJob("fraud", stalledStatus("PreparationFailed"));
  expect(rolloutView(job, rollout, presenter).steps[0]?.state).toBe("stalled");
});

test("while the members of a start join, they are the progress, and not the entries that are being verified", () => {
  const progress = { step: "reading back", entries: 7, entriesTotal: 10, bytes: 1, bytesPerSecond: 1 };
  const operation = { kind: "Start", from: 0, to: 3, step: "Joining", startedAt: "", progress };
  expect(operationView(cluster("orders"), operation, presenter).steps[0]?.progress?.unit).toBe("members");
});
