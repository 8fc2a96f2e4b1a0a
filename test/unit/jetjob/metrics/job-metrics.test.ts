import { expect, test } from "vitest";
import type { JetJob, JetJobStatus } from "../../../../src/api/jetjob/jet-job.ts";
import { spec } from "../../../../src/api/jetjob/spec.ts";
import { createJobMetrics, type LiveJobFacts } from "../../../../src/jetjob/metrics/job-metrics.ts";
import { StreamingRegistry } from "../../../../src/observability/high-cardinality-gauge.ts";

const job = {
  metadata: { namespace: "shop", name: "fraud" },
  spec: spec.parse({ cluster: "orders", sql: { statement: "SINK INTO a" }, config: { snapshotIntervalSeconds: 30 } }),
} as JetJob;
const at = "2026-01-01T00:00:00Z";
const stable: JetJobStatus = {
  phase: "Stable",
  revision: 4,
  restarts: 2,
  lastSnapshot: { completedAt: at, bytes: 2_048, durationMillis: 250 },
  conditions: [{ type: "Stalled", status: "False", reason: "Progressing", message: "", lastTransitionTime: at }],
};
const failed: JetJobStatus = {
  phase: "Failed",
  conditions: [{ type: "Stalled", status: "True", reason: "StateLost", message: "", lastTransitionTime: at }],
  blockedBy: [{ check: "StateLost", observed: "", needed: "", remedy: "", since: at }],
};

function setUp() {
  const registry = new StreamingRegistry();
  const metrics = createJobMetrics(registry);
  /** Returns the series that are not 0, without the labels that all of them have. */
  const scrape = async () =>
    (await registry.metrics())
      .split("\n")
      .filter((line) => line.startsWith("jetjob_") && !line.endsWith(" 0"))
      .map((line) => line.replace(/namespace="shop",name="fraud",jetcluster="orders",?/, ""));
  const record = (status: JetJobStatus, live: LiveJobFacts = {}) => metrics.record(job, status, live);
  return { metrics, record, scrape };
}

test("exports the status of a stable job", async () => {
  const { record, scrape } = setUp();
  record(stable);
  expect(await scrape()).toEqual([
    'jetjob_info{type="sql"} 1',
    'jetjob_phase{phase="Stable"} 1',
    'jetjob_condition{condition="Stalled",status="False"} 1',
    "jetjob_revision{} 4",
    "jetjob_restarts{} 2",
    `jetjob_last_snapshot_timestamp_seconds{} ${Date.parse(at) / 1_000}`,
    "jetjob_last_snapshot_bytes{} 2048",
    "jetjob_last_snapshot_duration_seconds{} 0.25",
    "jetjob_snapshot_interval_seconds{} 30",
  ]);
});

test("exports the numbers of skipped records and late events", async () => {
  const { record, scrape } = setUp();
  record(stable, { flow: { itemsIn: 4, itemsOut: 4, skippedRecords: 6, lateEvents: 2 } });
  expect(await scrape()).toContain("jetjob_skipped_records{} 6");
  expect(await scrape()).toContain("jetjob_late_events{} 2");
});

test("prefers what the engine reports to the status and the spec", async () => {
  const { record, scrape } = setUp();
  record(stable, { lastSnapshotAt: 5_500, snapshotIntervalMillis: 60_000 });
  expect(await scrape()).toEqual(
    expect.arrayContaining(["jetjob_last_snapshot_timestamp_seconds{} 5.5", "jetjob_snapshot_interval_seconds{} 60"]),
  );
});

test("exports the reasons of a failed job, and no series of its earlier status", async () => {
  const { record, scrape } = setUp();
  record(stable);
  record(failed);
  expect(await scrape()).toEqual([
    'jetjob_info{type="sql"} 1',
    'jetjob_phase{phase="Failed"} 1',
    'jetjob_condition{condition="Stalled",status="True"} 1',
    'jetjob_stalled{reason="StateLost"} 1',
    'jetjob_blocked{check="StateLost"} 1',
    "jetjob_snapshot_interval_seconds{} 30",
  ]);
});

test("removes all series of a deleted job", async () => {
  const { metrics, record, scrape } = setUp();
  record(stable);
  metrics.forget("bank", "fraud");
  expect(await scrape()).not.toEqual([]);
  metrics.forget("shop", "fraud");
  expect(await scrape()).toEqual([]);
});
