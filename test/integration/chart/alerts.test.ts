import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Registry } from "prom-client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { findCondition } from "../../../src/api/common/condition-and-blocker-entries.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../src/jetcluster/core/status/status.ts";
import { createClusterMetrics } from "../../../src/jetcluster/metrics/cluster-metrics.ts";
import { createJobMetrics } from "../../../src/jetjob/metrics/job-metrics.ts";
import { createMetrics } from "../../../src/observability/register-shared-metrics.ts";
import { chart, helm } from "../../cluster/helm.ts";
import { type PrometheusPrograms, prometheusPrograms } from "../../cluster/prometheus-package.ts";
import { run } from "../../cluster/run.ts";
import { filterByKind, parseManifests } from "../../unit/chart/manifests.ts";
import { archiveMode } from "../../unit/jetcluster/core/archive-fixture.ts";
import { backedUpCase, runningLedger, succeededBackups } from "../../unit/jetcluster/core/backup-fixture.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";

interface Rules {
  readonly groups: readonly { readonly rules: readonly { readonly alert: string; readonly expr: string }[] }[];
}

const directory = mkdtempSync(join(tmpdir(), "jet-alerts-"));
const rulesFile = join(directory, "rules.yaml");
let programs: PrometheusPrograms;
let rules: Rules;

beforeAll(async () => {
  programs = await prometheusPrograms();
  const values = join(chart, "ci/everything-values.yaml");
  const rendered = parseManifests(
    await helm(["template", "blue", chart, "--kube-version=1.30.0", `--values=${values}`]),
  );
  rules = (filterByKind(rendered, "PrometheusRule")[0] as unknown as { spec: Rules }).spec;
  writeFileSync(rulesFile, stringify(rules));
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("Prometheus accepts the alerting rules", async () => {
  const output = await run([programs.promtool, "check", "rules", "--lint=all", "--lint-fatal", rulesFile]);
  expect(output).toContain(`SUCCESS: ${rules.groups.flatMap((group) => group.rules).length} rules found`);
});

const orders = 'namespace="shop",name="orders"';
/**
 * The metrics of a healthy cluster and operator. The Lease is named after the release, which is `jets` with these chart
 * values.
 */
const healthy = {
  'leader_election_master_status{name="jets",namespace="default"}': 1,
  [`jetcluster_members_wanted{${orders}}`]: 3,
  [`jetcluster_views{${orders}}`]: 1,
  [`jetcluster_quorum_base{${orders}}`]: 3,
  [`jetcluster_quorum_margin{${orders}}`]: 1,
  [`jetcluster_condition{${orders},condition="Ready",status="True"}`]: 1,
  [`jetcluster_condition{${orders},condition="Suspended",status="True"}`]: 0,
  'controller_runtime_reconcile_errors_total{controller="jetcluster"}': 0,
};

const quorumMargin = (margin: number) => ({ [`jetcluster_quorum_margin{${orders}}`]: margin });
const operationAge = (operation: string, seconds: number) => ({
  [`jetcluster_operation_age_seconds{${orders},operation="${operation}"}`]: seconds,
  [`jetcluster_operation_step_age_seconds{${orders},operation="${operation}"}`]: seconds,
});
const ownExpiry = `jetcluster_member_tls_secret_expiry_timestamp_seconds{${orders},member="orders-0"}`;
const ownCertificate = (expirySeconds: number) => ({ [ownExpiry]: expirySeconds });
const notReady = { [`jetcluster_condition{${orders},condition="Ready",status="True"}`]: 0 };

/**
 * Asserts that exactly the given alerts fire after the metrics have had these values for 70 minutes. A value such as
 * `x2` means that the metric grows by 2 every minute.
 */
async function expectFiring(alerts: readonly string[], changes: Readonly<Record<string, Value>>): Promise<void> {
  const exp_samples = alerts.map((alertname) => ({ labels: `{alertname="${alertname}"}`, value: 1 }));
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  await expectSamples([{ expr, exp_samples }], changes);
}

async function expectSamples(queries: readonly object[], changes: Readonly<Record<string, Value>>): Promise<void> {
  const input_series = Object.entries({ ...healthy, ...changes })
    .filter(([, value]) => value !== undefined)
    .map(([series, value]) => ({ series, values: `${seriesNotation(value)}x70` }));
  const promql_expr_test = queries.map((query) => ({ ...query, eval_time: "70m" }));
  const tests = [{ interval: "1m", input_series, promql_expr_test }];
  const file = join(directory, "rules.test.yaml");
  writeFileSync(file, stringify({ rule_files: [rulesFile], evaluation_interval: "1m", tests }));
  await run([programs.promtool, "test", "rules", file]);
}

type Value = number | string | undefined;

const seriesNotation = (value: Value) => (typeof value === "string" ? `0+${value.slice(1)}` : `${value}+0`);

test.each<[string, Record<string, Value>, string[]]>([
  ["a healthy cluster and its operator raise none", {}, []],
  ["no leader", { 'leader_election_master_status{name="jets",namespace="default"}': 0 }, ["JetOperatorHasNoLeader"]],
  [
    "no operator",
    { 'leader_election_master_status{name="jets",namespace="default"}': undefined },
    ["JetOperatorHasNoLeader"],
  ],
  [
    "no operator, beside one of the same name in another namespace",
    {
      'leader_election_master_status{name="jets",namespace="default"}': undefined,
      'leader_election_master_status{name="jets",namespace="others"}': 1,
    },
    ["JetOperatorHasNoLeader"],
  ],
  [
    "failing passes",
    { 'controller_runtime_reconcile_errors_total{controller="jetcluster"}': "x2" },
    ["JetOperatorReconcileErrors"],
  ],
  [
    "a kind that cannot be read any more",
    { 'reflector_failures_total{resource="statefulsets"}': "x6" },
    ["JetOperatorCannotRead"],
  ],
  ["watches that break now and then raise none", { 'reflector_failures_total{resource="statefulsets"}': "x1" }, []],
  [
    "a certificate that is about to be renewed raises none",
    { [`jetcluster_tls_expiry_timestamp_seconds{${orders}}`]: 275 * 86_400 },
    [],
  ],
  [
    "a certificate that is not renewed",
    { [`jetcluster_tls_expiry_timestamp_seconds{${orders}}`]: 170 * 86_400 },
    ["JetClusterCertificateExpiring"],
  ],
  ["the user's certificate for one day raises none", ownCertificate(86_400), []],
  ["the user's certificate that is not renewed", ownCertificate(71 * 60), ["JetClusterOwnCertificateExpiring"]],
  ["the user's certificate that is unusable", ownCertificate(0), ["JetClusterOwnCertificateExpiring"]],
  ["earlier refusals raise none", { [`jetcluster_member_tls_refusals{${orders},member="orders-0"}`]: 500 }, []],
  [
    "a caller that keeps being refused",
    { [`jetcluster_member_tls_refusals{${orders},member="orders-0"}`]: "x2" },
    ["JetClusterRefusesConnections"],
  ],
  ["a cluster that is not ready", notReady, ["JetClusterNotReady"]],
  [
    "a cluster stopped on request raises none",
    { ...notReady, [`jetcluster_condition{${orders},condition="Suspended",status="True"}`]: 1 },
    [],
  ],
  [
    "a cluster that is not ready because it is being saved raises none",
    { ...notReady, [`jetcluster_archive_progress{${orders},step="copying"}`]: 0.5 },
    [],
  ],
  ["state that may be lost", { [`jetcluster_state_lost{${orders},certainty="possible"}`]: 1 }, ["JetClusterStateLost"]],
  ["a split", { [`jetcluster_views{${orders}}`]: 2 }, ["JetClusterSplit"]],
  ["a lost quorum", { [`jetcluster_quorum_margin{${orders}}`]: -1 }, ["JetClusterQuorumLost"]],
  [
    "an operator that reaches no member knows of no quorum that is lost",
    { ...quorumMargin(-2), [`jetcluster_views{${orders}}`]: 0, [`jetcluster_members_ready{${orders}}`]: 3 },
    [],
  ],
  [
    "members that are all gone have lost it",
    { ...quorumMargin(-2), [`jetcluster_views{${orders}}`]: 0, [`jetcluster_members_ready{${orders}}`]: 0 },
    ["JetClusterQuorumLost"],
  ],
  ["no margin", { [`jetcluster_quorum_margin{${orders}}`]: 0 }, ["JetClusterNoMargin"]],
  [
    "no margin of a cluster of one raises none",
    { [`jetcluster_quorum_margin{${orders}}`]: 0, [`jetcluster_quorum_base{${orders}}`]: 1 },
    [],
  ],
  [
    "a lost quorum of a cluster that shall have no members raises none",
    { [`jetcluster_quorum_margin{${orders}}`]: -2, [`jetcluster_members_wanted{${orders}}`]: 0 },
    [],
  ],
  ...["Form", "Start"].flatMap((operation): [string, Record<string, Value>, string[]][] => [
    [
      `members that are not there yet raise none (${operation})`,
      { ...quorumMargin(-2), ...operationAge(operation, 900) },
      [],
    ],
    [`no margin yet raises none (${operation})`, { ...quorumMargin(0), ...operationAge(operation, 900) }, []],
  ]),
  ["members that just come or go raise none", { ...quorumMargin(-1), ...operationAge("Grow", 300) }, []],
  [
    "a quorum that a growth does not bring back",
    { ...quorumMargin(-1), ...operationAge("Grow", 900) },
    ["JetClusterQuorumLost"],
  ],
  [
    "jobs that do not run",
    { [`jetcluster_condition{${orders},condition="JobsHealthy",status="False"}`]: 1 },
    ["JetClusterJobsUnhealthy"],
  ],
  [
    "a job that is falling behind",
    { [`jetcluster_job_falling_behind{${orders},job="count",stage="lookup"}`]: 1 },
    ["JetClusterJobFallingBehind"],
  ],
  ["full queues alone raise none", { [`jetcluster_job_queue_fill_ratio{${orders},job="count"}`]: 1 }, []],
  ["a cache that a stop would lose", { [`jetcluster_not_kept{${orders},kind="cache"}`]: 2 }, ["JetClusterDataNotKept"]],
  [
    "jobs without a processing guarantee raise none",
    {
      [`jetcluster_not_kept{${orders},kind="job"}`]: 3,
      [`jetcluster_condition{${orders},condition="AllStateKept",status="False"}`]: 1,
    },
    [],
  ],
  [
    "backups that fail",
    { [`jetcluster_condition{${orders},condition="BackedUp",status="False"}`]: 1 },
    ["JetClusterNotBackedUp"],
  ],
  [
    "heaps that are too full",
    { [`jetcluster_condition{${orders},condition="MemorySafe",status="False"}`]: 1 },
    ["JetClusterLowOnMemory"],
  ],
  ["a block", { [`jetcluster_blocked{${orders},check="NameTaken"}`]: 1 }, ["JetClusterBlocked"]],
  ["an archive that is being copied raises none", { [`jetcluster_blocked{${orders},check="Archiving"}`]: 1 }, []],
  ["an archive that is being restored raises none", { [`jetcluster_blocked{${orders},check="Restoring"}`]: 1 }, []],
  [
    "a slow operation",
    { [`jetcluster_operation_step_age_seconds{${orders},operation="Grow"}`]: "x60" },
    ["JetClusterOperationSlow"],
  ],
])("%s", async (_, changes, alerts) => {
  await expectFiring(alerts, changes);
});

const fraud = 'namespace="shop",name="fraud",jetcluster="orders"';
const snapshotTime = `jetjob_last_snapshot_timestamp_seconds{${fraud}}`;
const restarts = `jetjob_restarts{${fraud}}`;
const snapshotInterval = (seconds: number) => ({ [`jetjob_snapshot_interval_seconds{${fraud}}`]: seconds });
const stoppedCluster = { [`jetcluster_condition{${orders},condition="Suspended",status="True"}`]: 1 };

/** The metrics of a JetJob. Only a job that runs takes snapshots. */
function jobIn(phase: string, stalledReason?: string): Record<string, Value> {
  return {
    [`jetjob_phase{${fraud},phase="${phase}"}`]: 1,
    [`jetjob_condition{${fraud},condition="Ready",status="True"}`]: phase === "Stable" && !stalledReason ? 1 : 0,
    [`jetjob_condition{${fraud},condition="Stalled",status="True"}`]: stalledReason ? 1 : 0,
    [`jetjob_stalled{${fraud},reason="${stalledReason}"}`]: stalledReason ? 1 : undefined,
    [snapshotTime]: ["Stable", "RolledBack"].includes(phase) ? "x60" : 0,
    [restarts]: 5,
  };
}

test.each<[string, Record<string, Value>, string[]]>([
  ["is stable", jobIn("Stable"), []],
  ["was suspended after many restarts", { ...jobIn("Suspended"), [restarts]: "x0.1" }, []],
  ["has completed", jobIn("Completed"), []],
  ["does not finish its deployment", jobIn("Deploying"), ["JetJobNotReady"]],
  ["waits for a stopped cluster", { ...jobIn("Pending"), ...stoppedCluster }, []],
  ["is stalled by a stopped cluster", { ...jobIn("Pending", "ClusterStopped"), ...stoppedCluster }, []],
  ["has a refused upgrade", jobIn("Stable", "StateWouldBeDropped"), ["JetJobStalled"]],
  [
    "is blocked",
    { ...jobIn("Stable", "SnapshotsOverdue"), [`jetjob_flow{${fraud},state="Blocked"}`]: 1 },
    ["JetJobBlocked"],
  ],
  ["has no input", { ...jobIn("Stable"), [`jetjob_flow{${fraud},state="NoInput"}`]: 1 }, []],
  ["was rolled back", jobIn("RolledBack", "RolledBack"), ["JetJobRolledBack"]],
  ["has failed", jobIn("Failed", "RollbackFailed"), ["JetJobFailed"]],
  ["has lost its state", jobIn("Failed", "StateLost"), ["JetJobStateLost"]],
  ["restarts every ten minutes", { ...jobIn("Stable"), [restarts]: "x0.1" }, ["JetJobRestarting"]],
  [
    "is suspended for half of its topic's retention",
    { ...jobIn("Suspended"), [`jetjob_warning{${fraud},reason="InputExpiring"}`]: 1 },
    ["JetJobInputExpiring"],
  ],
  ["takes no more snapshots", { ...jobIn("Stable"), [snapshotTime]: 0 }, ["JetJobNoRecentSnapshot"]],
  [
    "has missed many snapshots",
    { ...jobIn("Stable"), [snapshotTime]: 0, ...snapshotInterval(600) },
    ["JetJobNoRecentSnapshot"],
  ],
  ["has a long snapshot interval", { ...jobIn("Stable"), [snapshotTime]: 0, ...snapshotInterval(3_600) }, []],
  ["has no processing guarantee", { ...jobIn("Stable"), [snapshotTime]: undefined }, []],
])("alerts for a JetJob that %s", async (_, changes, alerts) => {
  await expectFiring(alerts, changes);
});

test("each dashboard query about JetJobs or load signals has a result for the metrics that the operator exports", async () => {
  const dashboard = readFileSync(join(chart, "dashboards/jet-operator.json"), "utf8");
  const { panels } = JSON.parse(dashboard) as { panels: { targets?: { expr: string }[] }[] };
  const queries = panels
    .flatMap(({ targets = [] }) => targets)
    .filter(({ expr }) => /jetjob_|jetcluster_job_/.test(expr));
  expect(queries.length).toBeGreaterThan(3);
  await expectSamples(
    queries.map(({ expr }) => ({
      expr: `count(${expr.replaceAll(/\$(namespace|cluster)\b/g, ".*")})`,
      exp_samples: [{ labels: "{}", value: 1 }],
    })),
    Object.fromEntries((await exportedNames()).map((name) => [`${name}{${fraud}}`, 1])),
  );
});

test("the alert for the user's certificate follows its lifetime", async () => {
  const hour = 3_600;
  const alert = rules.groups.flatMap((group) => group.rules).find(({ expr }) => expr.includes("secret_expiry"));
  // A certificate for a year is replaced by ones for a day, which are renewed every 16 hours until the 64th.
  const values = [365 * 24, 40, 56, 72, 88].map((expiry) => `${expiry * hour}+0x191`).join(" ");
  const input_series = [{ series: ownExpiry, values: `${values} ${88 * hour}+0x96` }];
  const promql_expr_test = [31, 47, 63, 79, 84].map((hours) => ({
    expr: `count(${alert?.expr})`,
    eval_time: `${hours}h50m`,
    exp_samples: hours < 80 ? [] : [{ labels: "{}", value: 1 }],
  }));
  const file = join(directory, "lifetime.test.yaml");
  writeFileSync(
    file,
    stringify({ evaluation_interval: "5m", tests: [{ interval: "5m", input_series, promql_expr_test }] }),
  );
  expect(await run([programs.promtool, "test", "rules", file])).toContain("SUCCESS");
});

test("expectFiring fails on an unexpected or missing alert", async () => {
  await expect(expectFiring([], notReady)).rejects.toThrow("JetClusterNotReady");
  await expect(expectFiring(["JetClusterSplit"], {})).rejects.toThrow("JetClusterSplit");
});

test("every metric in an alert is exported by the operator", async () => {
  const source = rules.groups.flatMap((group) => group.rules.map(({ expr }) => expr)).join("\n");
  const used = new Set(source.match(/\b(jetcluster|jetjob|leader_election|controller_runtime|workqueue)_\w+/g));
  const exported = await exportedNames();
  expect(used.size).toBeGreaterThan(5);
  expect([...used].filter((name) => !exported.includes(name))).toEqual([]);
});

async function exportedNames(): Promise<string[]> {
  const registry = new Registry();
  createMetrics(registry, { leaseName: "jet-operator", apiServer: "", version: "" });
  createClusterMetrics(registry, () => 0);
  createJobMetrics(registry);
  return (await registry.getMetricsAsJSON()).map(({ name }) => name);
}

test.each([
  ["a copy of three hours ago", "@daily", runningLedger.archive, []],
  ["a copy of three hours ago", "@hourly", runningLedger.archive, ["JetClusterNotBackedUp"]],
  ["no copy at all", "@hourly", undefined, ["JetClusterNotBackedUp"]],
])("the backup alert for %s follows the schedule %s", async (_, schedule, copy, alerts) => {
  const archive = { ...succeededBackups(), scheduledSince: Date.parse("2026-01-01T08:30Z") };
  const scenario = {
    archive,
    ledger: { ...runningLedger, archive: copy },
    spec: { ...archiveMode, replicas: 3, backup: { schedule } },
  };
  let status = {};
  for (const time of ["12:00", "12:05"]) {
    const observation = { ...observe(backedUpCase({ ...scenario, status })), now: Date.parse(`2026-01-01T${time}Z`) };
    status = buildStatus(assess(observation, plan(observation)));
  }
  const backedUp = findCondition({ status }, "BackedUp")?.status;
  await expectFiring(alerts, { [`jetcluster_condition{${orders},condition="BackedUp",status="${backedUp}"}`]: 1 });
});
