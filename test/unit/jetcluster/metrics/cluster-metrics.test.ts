import { Counter, Registry } from "prom-client";
import { describe, expect, test } from "vitest";
import type { JetCluster, JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { createClusterMetrics } from "../../../../src/jetcluster/metrics/cluster-metrics.ts";
import { type ClusterFacts, clusterFacts } from "../../../../src/jetcluster/metrics/metric-values-from-status.ts";
import { StreamingRegistry } from "../../../../src/observability/high-cardinality-gauge.ts";

const startedAt = "2026-11-25T03:00:00Z";

const status: JetClusterStatus = {
  version: "5.7.0",
  replicas: 5,
  readyMembers: 3,
  members: [{ pod: "orders-0", uuid: "a", state: "Joined" }],
  clusterState: "ACTIVE",
  quorum: { base: 5, needed: 3, live: 3 },
  operation: { kind: "Grow", from: 3, to: 5, step: "Joining", startedAt, stepStartedAt: "2026-11-25T03:01:00Z" },
  blockedBy: [{ check: "PartitionsNotSafe", observed: "o", needed: "n", remedy: "r", since: startedAt }],
  jobs: [
    { id: "1", status: "RUNNING" },
    { id: "2", status: "RUNNING" },
    { id: "3", status: "SUSPENDED" },
    { id: "4", name: "large", status: "RUNNING", snapshot: { state: "Incomplete", emitted: 20_003, stored: 17_016 } },
  ],
  conditions: [
    { type: "Ready", status: "False", reason: "Growing", message: "", lastTransitionTime: startedAt },
    { type: "SingleView", status: "True", reason: "OneView", message: "", lastTransitionTime: startedAt },
  ],
};

const cluster = (name: string, namespace = "shop") => ({ metadata: { name, namespace } }) as JetCluster;
const facts = (changes: Partial<JetClusterStatus> = {}, name = "orders"): ClusterFacts =>
  clusterFacts(cluster(name), { ...status, ...changes });

function createHarness(now = Date.parse(startedAt) + 90_000) {
  const registry = new StreamingRegistry();
  const metrics = createClusterMetrics(registry, () => now);
  const samples = async () => (await registry.metrics()).split("\n").filter((line) => /^jetcluster_/.test(line));
  return { metrics, samples };
}

describe("jetcluster metrics", () => {
  test("are rendered exactly as prom-client renders them, whatever the job names", async () => {
    const snapshot = (stored: number) => ({ state: "Incomplete", emitted: 9, stored }) as const;
    const jobs = [1, 2].map((id) => ({ id: `${id}`, name: 'a"\\\n$&ü', status: "RUNNING", snapshot: snapshot(id) }));
    const [ours, theirs] = [new StreamingRegistry(), new Registry()].map((registry) => {
      new Counter({ name: "seen_total", help: "Seen.", registers: [registry] }).inc();
      const metrics = createClusterMetrics(registry, () => Date.parse(startedAt) + 1_500);
      for (const each of [facts(), facts({ jobs }, "other")]) metrics.record(each);
      return registry.metrics();
    });
    expect(await ours).toBe(await theirs);
  });

  test("report the expiry of the user's certificate, also after it has become unusable", async () => {
    const { metrics, samples } = createHarness();
    const reports = [{ secretExpiresAt: 5_000 }, { secretProblem: "Expired" }, {}] as const;
    const tlsReports = new Map(reports.map((report, index) => [`orders-${index}`, { ...report, refusals: 0 }]));
    metrics.record({ ...facts(), tlsReports });
    expect((await samples()).filter((line) => line.includes("secret_expiry"))).toEqual([
      expect.stringMatching(/"orders-0".* 5$/),
      expect.stringMatching(/"orders-1".* 0$/),
    ]);
  });

  test("report the newest load of each job, until the job is gone", async () => {
    const { metrics, samples } = createHarness();
    const loadSamples = async () => (await samples()).filter((line) => /_job_(?!snapshot)/.test(line));
    const jobs = [
      { id: "1", state: "Unknown" },
      { id: "4", state: "FallingBehind", slowStage: "lookup" },
    ];
    const measurementsOf = (id: string) =>
      id === "4" ? { itemsPerSecond: 2.5, queueFill: 1, lagMillis: 1_500, lateEvents: 7 } : undefined;
    metrics.record(clusterFacts(cluster("orders"), { ...status, load: { jobs } }, measurementsOf));
    const labels = 'namespace="shop",name="orders",job="large"';
    expect(await loadSamples()).toEqual([
      `jetcluster_job_items_per_second{${labels}} 2.5`,
      `jetcluster_job_queue_fill_ratio{${labels}} 1`,
      `jetcluster_job_watermark_lag_seconds{${labels}} 1.5`,
      `jetcluster_job_late_events{${labels}} 7`,
      `jetcluster_job_falling_behind{${labels},stage="lookup"} 1`,
    ]);
    metrics.record(clusterFacts(cluster("orders"), { ...status, load: { jobs: [] } }, measurementsOf));
    expect(await loadSamples()).toEqual([]);
  });

  test("report the Kafka lag of each source whose brokers answer", async () => {
    const { metrics, samples } = createHarness();
    const kafkaLag = [{ source: "payments", records: 700 }, { source: "refunds" }];
    const measurements = { itemsPerSecond: 1, queueFill: 0, lagMillis: undefined, kafkaLag };
    const load = { jobs: [{ id: "4", state: "Unknown" }] };
    metrics.record(clusterFacts(cluster("orders"), { ...status, load }, () => measurements));
    expect((await samples()).filter((line) => line.includes("kafka"))).toEqual([
      'jetcluster_job_kafka_lag_records{namespace="shop",name="orders",job="large",source="payments"} 700',
    ]);
  });

  test("report a job that is falling behind without a slow stage", async () => {
    const { metrics, samples } = createHarness();
    const load = { jobs: [{ id: "4", state: "FallingBehind" }] };
    metrics.record(clusterFacts(cluster("orders"), { ...status, load }, () => undefined));
    expect(await samples()).toContain(
      'jetcluster_job_falling_behind{namespace="shop",name="orders",job="large",stage=""} 1',
    );
  });

  test("report the age of the newest successful backup, on the volume and in the bucket", async () => {
    const { metrics, samples } = createHarness();
    const later = (seconds: number) => new Date(Date.parse(startedAt) + seconds * 1_000).toISOString();
    const archive = { generation: 4, digest: "d", version: "5.7.0", entries: 10, bytes: 2_000, jobs: 1 };
    const backupInBucket = { copiedSince: startedAt, location: "s3://b/p" };
    metrics.record(facts({ archive: { ...archive, copiedSince: later(60), verifiedAt: later(80) }, backupInBucket }));
    expect((await samples()).filter((line) => line.includes("backup"))).toEqual([
      'jetcluster_backup_age_seconds{namespace="shop",name="orders",place="volume"} 30',
      'jetcluster_backup_age_seconds{namespace="shop",name="orders",place="bucket"} 90',
    ]);
  });

  test("report the newest archive", async () => {
    const { metrics, samples } = createHarness();
    const archive = { generation: 4, digest: "d", version: "5.7.0", entries: 10, bytes: 2_000, jobs: 1 };
    const archiveSamples = async () => (await samples()).filter((line) => line.includes("archive"));
    metrics.record(facts({ archive: { ...archive, verifiedAt: startedAt, seconds: 20 } }));
    expect(await archiveSamples()).toEqual([
      'jetcluster_archive_bytes{namespace="shop",name="orders"} 2000',
      `jetcluster_archive_saved_timestamp_seconds{namespace="shop",name="orders"} ${Date.parse(startedAt) / 1_000}`,
      'jetcluster_archive_seconds{namespace="shop",name="orders"} 20',
    ]);
    metrics.record(facts({ archive: { ...archive, verifiedAt: startedAt } }));
    expect(await archiveSamples()).toHaveLength(2);
  });

  test("count by kind what a stop would lose", async () => {
    const { metrics, samples } = createHarness();
    const notKept = ["job", "job", "PN counter"].map((kind, index) => ({ kind, name: String(index) }));
    metrics.record(facts({ notKept }));
    expect((await samples()).filter((line) => line.includes("not_kept"))).toEqual([
      'jetcluster_not_kept{namespace="shop",name="orders",kind="job"} 2',
      'jetcluster_not_kept{namespace="shop",name="orders",kind="PN counter"} 1',
    ]);
  });

  test("report the progress while an archive is saved or restored", async () => {
    const { metrics, samples } = createHarness();
    const amounts = { entries: 1, entriesTotal: 4, bytes: 10, bytesPerSecond: 5 };
    const progress = { step: "reading back", ...amounts };
    metrics.record(facts({ operation: { kind: "Stop", step: "Saving", startedAt, progress } }));
    expect((await samples()).filter((line) => line.includes("archive"))).toEqual([
      'jetcluster_archive_progress{namespace="shop",name="orders",step="reading back"} 0.25',
    ]);
    metrics.record(facts());
    expect((await samples()).filter((line) => line.includes("archive"))).toEqual([]);
  });

  test("reflect the status", async () => {
    const { metrics, samples } = createHarness();
    metrics.record(facts());
    expect(await samples()).toEqual([
      'jetcluster_info{namespace="shop",name="orders",version="5.7.0"} 1',
      'jetcluster_members_wanted{namespace="shop",name="orders"} 5',
      'jetcluster_members_ready{namespace="shop",name="orders"} 3',
      'jetcluster_views{namespace="shop",name="orders"} 1',
      'jetcluster_state{namespace="shop",name="orders",state="ACTIVE"} 1',
      'jetcluster_state{namespace="shop",name="orders",state="NO_MIGRATION"} 0',
      'jetcluster_state{namespace="shop",name="orders",state="FROZEN"} 0',
      'jetcluster_state{namespace="shop",name="orders",state="PASSIVE"} 0',
      'jetcluster_state{namespace="shop",name="orders",state="IN_TRANSITION"} 0',
      'jetcluster_state{namespace="shop",name="orders",state="Other"} 0',
      'jetcluster_quorum_base{namespace="shop",name="orders"} 5',
      'jetcluster_quorum_needed{namespace="shop",name="orders"} 3',
      'jetcluster_quorum_live{namespace="shop",name="orders"} 3',
      'jetcluster_quorum_margin{namespace="shop",name="orders"} 0',
      'jetcluster_operation_age_seconds{namespace="shop",name="orders",operation="Grow"} 90',
      'jetcluster_operation_step_age_seconds{namespace="shop",name="orders",operation="Grow"} 30',
      'jetcluster_condition{namespace="shop",name="orders",condition="Ready",status="True"} 0',
      'jetcluster_condition{namespace="shop",name="orders",condition="Ready",status="False"} 1',
      'jetcluster_condition{namespace="shop",name="orders",condition="Ready",status="Unknown"} 0',
      'jetcluster_condition{namespace="shop",name="orders",condition="SingleView",status="True"} 1',
      'jetcluster_condition{namespace="shop",name="orders",condition="SingleView",status="False"} 0',
      'jetcluster_condition{namespace="shop",name="orders",condition="SingleView",status="Unknown"} 0',
      'jetcluster_blocked{namespace="shop",name="orders",check="PartitionsNotSafe"} 1',
      'jetcluster_jobs{namespace="shop",name="orders",status="RUNNING"} 3',
      'jetcluster_jobs{namespace="shop",name="orders",status="SUSPENDED"} 1',
      'jetcluster_job_snapshots{namespace="shop",name="orders",state="Incomplete"} 1',
      'jetcluster_job_snapshot_entries{namespace="shop",name="orders",job="large",kind="emitted"} 20003',
      'jetcluster_job_snapshot_entries{namespace="shop",name="orders",job="large",kind="stored"} 17016',
    ]);
  });

  test("remove the series of a previous status", async () => {
    const { metrics, samples } = createHarness();
    metrics.record(facts());
    const { operation: _, quorum: __, blockedBy: ___, ...rest } = status;
    metrics.record(clusterFacts(cluster("orders"), { ...rest, clusterState: "PASSIVE", jobs: [] }));
    const text = (await samples()).join("\n");
    expect(text).toContain('state="PASSIVE"} 1');
    expect(text).toContain('state="ACTIVE"} 0');
    expect(text).not.toMatch(/operation_|quorum|blocked|jobs/);
  });

  test("are removed with their cluster, without affecting other clusters", async () => {
    const { metrics, samples } = createHarness();
    metrics.record(facts());
    metrics.record(clusterFacts(cluster("orders", "bank"), status));
    metrics.forget("shop", "orders");
    const text = (await samples()).join("\n");
    expect(text).not.toContain('namespace="shop"');
    expect(text).toContain('jetcluster_members_ready{namespace="bank",name="orders"} 3');
    metrics.forget("bank", "orders");
    expect(await samples()).toEqual([]);
  });

  test.each([
    [
      "a split",
      {
        views: [
          { members: ["a"], heldBy: ["x"] },
          { members: ["b"], heldBy: ["y"] },
        ],
      },
      "views",
      2,
    ],
    ["no response from any member", { members: [{ pod: "orders-0", state: "Unknown" }] }, "views", 0],
    ["a lost quorum", { quorum: { base: 5, needed: 3, live: 2 } }, "quorum_margin", -1],
  ])("show %s", async (_, changes, name, value) => {
    const { metrics, samples } = createHarness();
    metrics.record(facts(changes));
    expect(await samples()).toContain(`jetcluster_${name}{namespace="shop",name="orders"} ${value}`);
  });

  test("report the state Other when members disagree", async () => {
    const { metrics, samples } = createHarness();
    metrics.record(facts({ clusterState: "ACTIVE, PASSIVE" }));
    expect(await samples()).toContain('jetcluster_state{namespace="shop",name="orders",state="Other"} 1');
  });
});

test.each([
  ["StatePartlyLost", "Split", "possible"],
  ["MembersUnknown", "Split", "possible"],
  ["MembersUnknown", "PodsHeld", undefined],
])("the loss metric follows the notice of a split: %s, %s", (reason, code, loss) => {
  const condition = {
    type: "StateLost",
    status: "Unknown",
    reason,
    message: "",
    lastTransitionTime: startedAt,
  } as const;
  expect(facts({ conditions: [condition], notices: [{ code }] }).loss).toBe(loss);
});
