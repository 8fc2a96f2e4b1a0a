import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { clusterRow, type EngineJob, jobRows } from "../../../../src/dashboard/views/overview-rows.ts";
import { markOutdated } from "../../../../src/views/outdated-status.ts";
import { cluster, condition } from "../../cli/cluster-fixture.ts";
import { jetJob, jobId, since, stalledStatus } from "../../cli/jetjob/job-fixture.ts";
import { presenter } from "./presenter-fixture.ts";

const ready = condition("Ready", "True", "Ready");
const notReady = condition("Ready", "False", "NotReady", "a member is missing");
const views = [["orders-0", "orders-1"], ["orders-2"]].map((heldBy) => ({ heldBy, members: [] }));
const operation = { kind: "Grow", from: 3, to: 5, step: "Joining", startedAt: since };
const rollout = { kind: "Upgrade", revision: 5, step: "Copying", startedAt: since, stepStartedAt: since };

test.each<[string, JetClusterStatus, string, string | undefined]>([
  ["is steady", {}, "healthy", undefined],
  ["has a risk", { conditions: [ready, condition("MemorySafe", "False", "Low")] }, "warning", "Low"],
  ["has a failed job", { conditions: [ready, condition("JobsHealthy", "False", "Failed")] }, "problem", "Failed"],
  ["is split", { views, conditions: [notReady] }, "problem", "a member is missing"],
  ["is growing", { views, operation, conditions: [notReady] }, "progressing", "Scaling from 3 to 5 members"],
  ["is stuck", { operation, conditions: [notReady, condition("Stalled", "True", "Quota")] }, "problem", "Quota"],
  ["is stopped", { conditions: [notReady, condition("Suspended", "True", "Suspended")] }, "idle", undefined],
  ["is new", { observedGeneration: -1, conditions: [] }, "progressing", "no operator has written a status yet"],
])("the row of a cluster that %s", (_, status, severity, summary) => {
  expect(clusterRow(cluster("orders", status), presenter)).toMatchObject({ severity, summary });
});

test.each<[string, JetJobStatus, string, string | undefined]>([
  ["is stable", {}, "healthy", undefined],
  ["is suspended", { phase: "Suspended", conditions: [] }, "idle", undefined],
  ["is upgrading", { phase: "Upgrading", rollout, conditions: [] }, "progressing", "Upgrading to revision 5"],
  [
    "reads nothing",
    { flow: { state: "NoInput", lastInputRevision: 3 } },
    "warning",
    expect.stringContaining("revision 3"),
  ],
  ["is refused", stalledStatus("StateWouldBeDropped"), "problem", "what was seen"],
  [
    "restarts",
    { phase: "Restarting", conditions: [], lastError: { at: since, revision: 4, message: "a\nb" } },
    "warning",
    "a b",
  ],
])("the row of a JetJob that %s", (_, status, severity, summary) => {
  const rows = jobRows({ cluster: undefined, jetJobs: [jetJob("fraud", status)] }, presenter);
  expect(rows).toMatchObject([{ severity, summary, managed: true }]);
});

test.each<[Omit<EngineJob, "id">, string]>([
  [{ status: "RUNNING" }, "healthy"],
  [{ status: "RUNNING", snapshot: { state: "Incomplete" } }, "problem"],
  [{ status: "SUSPENDED", suspendedBy: "Request" }, "idle"],
  [{ status: "SUSPENDED", suspendedBy: "Engine" }, "problem"],
  [{ status: "RUNNING", reason: "no snapshot" }, "warning"],
  [{ status: "VANISHED" }, "problem"],
  [{ status: "STARTING" }, "progressing"],
])("an unmanaged job with %j is %s", (job, severity) => {
  const rows = jobRows({ cluster: cluster("orders", { jobs: [{ id: jobId, ...job }] }), jetJobs: [] }, presenter);
  expect(rows).toMatchObject([{ name: jobId, severity, managed: false }]);
});

test("a job with a JetJob's name has its own row, unless a rollout is submitting it", () => {
  const orders = cluster("orders", { jobs: [{ id: "other", name: "fraud", status: "RUNNING" }] });
  expect(jobRows({ cluster: orders, jetJobs: [jetJob("fraud")] }, presenter)).toHaveLength(2);
  expect(jobRows({ cluster: orders, jetJobs: [jetJob("fraud", { rollout })] }, presenter)).toHaveLength(1);
});

test("a running job that falls behind has a warning that names its slow stage, with or without a JetJob", () => {
  const load = { jobs: [{ id: jobId, state: "FallingBehind", slowStage: "score" }] };
  const orders = cluster("orders", { jobs: [{ id: jobId, status: "RUNNING" }], load });
  for (const jetJobs of [[], [jetJob("fraud")]]) {
    const expected = [{ severity: "warning", summary: "The job is falling behind at score." }];
    expect(jobRows({ cluster: orders, jetJobs }, presenter)).toMatchObject(expected);
  }
});

test("a red row is called neither Ready nor Stable", () => {
  const orders = cluster("orders", { conditions: [ready, condition("JobsHealthy", "False", "JobsNotRunning")] });
  expect(clusterRow(orders, presenter)).toMatchObject({ severity: "problem", status: "JobsNotRunning" });
  const conditions = [
    condition("Ready", "False", "SnapshotsOverdue"),
    condition("Stalled", "True", "SnapshotsOverdue"),
  ];
  const jetJobs = [jetJob("fraud", { conditions, flow: { state: "Blocked" } })];
  expect(jobRows({ cluster: undefined, jetJobs }, presenter)).toMatchObject([
    { severity: "problem", status: "SnapshotsOverdue", data: "Blocked" },
  ]);
});

test("a stopped cluster lists and counts its saved jobs", () => {
  const savedJobs = [{ id: jobId }, { id: "0a1b-2c3d-4e5f-0002", name: "ingest_trades" }];
  const objects = {
    cluster: cluster("orders", { jobs: [], jobsSummary: "0/0", savedJobs }),
    jetJobs: [jetJob("fraud")],
  };
  expect(jobRows(objects, presenter)).toMatchObject([
    { name: "fraud" },
    { name: "ingest_trades", status: "SAVED", severity: "idle" },
  ]);
  expect(clusterRow(objects.cluster, presenter, objects.jetJobs)).toMatchObject({ runningJobs: 0, totalJobs: 2 });
});

test("a saved job is not called UNKNOWN while the members shut down", () => {
  const halting = cluster("orders", { jobs: [{ id: jobId, status: "UNKNOWN" }], savedJobs: [{ id: jobId }] });
  expect(jobRows({ cluster: halting, jetJobs: [] }, presenter)).toMatchObject([{ status: "SAVED", severity: "idle" }]);
});

test("no job is green without an operator, and a failed preparation is not called progress", () => {
  const running = cluster("orders", { jobs: [{ id: "1", status: "RUNNING" }] });
  const outdated = markOutdated(running, { observed: "no operator runs", since });
  expect(
    jobRows({ cluster: outdated, jetJobs: [jetJob("fraud", stalledStatus("PreparationFailed"))] }, presenter),
  ).toMatchObject([
    { status: "PreparationFailed", severity: "problem" },
    { status: "RUNNING", severity: "warning" },
  ]);
});
