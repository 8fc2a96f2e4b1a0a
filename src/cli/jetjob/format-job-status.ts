import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetJob, JetJobStatus } from "../../api/jetjob/jet-job.ts";
import { describeKafkaLags } from "../../hazelcast/kafka/kafka-lag.ts";
import { describeFlowWarnings } from "../../jetjob/core/status/flow-status.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import type { Cell } from "../../terminal/table.ts";
import {
  findJetJobObstacles,
  listWarnings,
  summarizeFlow,
  summarizeJetJobHealth,
  summarizeSuspendedLag,
} from "../../views/jet-job-summaries.ts";
import type { Session } from "../api-server-session.ts";
import { objectTitle } from "../fetch-clusters.ts";
import { formatObstacleTable, healthCell } from "../format-obstacles.ts";
import {
  colorize,
  formatAge,
  formatKeyValues,
  formatTable,
  renderCell,
  type Terminal,
} from "../terminal-output-formatting.ts";

/** Returns a header, followed by one row for each JetJob. */
export function jetJobRows(terminal: Terminal, jobs: readonly JetJob[]): Cell[][] {
  const rows = jobs.map((job) => {
    const { jobStatus = "", revision = "", restarts = "" } = job.status ?? {};
    const [first] = findJetJobObstacles(job);
    return [
      ...[job.metadata.name, job.spec.cluster, healthCell(terminal, summarizeJetJobHealth(job))],
      ...[printableText(jobStatus), String(revision), String(restarts), printableText(first?.check ?? "")],
      printableText(job.status?.flow?.state ?? ""),
    ];
  });
  return [["JETJOB", "CLUSTER", "PHASE", "STATUS", "REVISION", "RESTARTS", "WAITS FOR", "DATA"], ...rows];
}

export function formatJobStatusScreen(terminal: Terminal, job: JetJob, now: number, plugin: Session["plugin"]): string {
  const { namespace, name } = job.metadata;
  const obstacles = findJetJobObstacles(job);
  const phase = renderCell(healthCell(terminal, summarizeJetJobHealth(job)));
  const parts = [
    `${colorize(terminal, "bold", objectTitle(job))}: ${phase}\n${formatKeyValues(terminal, summaryRows(job, now))}`,
    formatRevisions(terminal, job.status, now),
    obstacles.length > 0 && formatObstacleTable(terminal, obstacles, now),
    obstacles.length > 0 && `For remedies, run: ${plugin(`why jetjob/${name} -n ${namespace}`)}\n`,
  ];
  return parts.filter(Boolean).join("\n");
}

function summaryRows(job: JetJob, now: number): [string, string][] {
  const { spec, status = {} } = job;
  const { jobStatus, jobId, revision, restarts, lastSnapshot: snapshot, lastError, rollout } = status;
  const rows: [string, string | undefined][] = [
    ["Cluster", spec.cluster],
    ["Job", [jobStatus, jobId && `ID ${jobId}`].filter(Boolean).join(", ")],
    ["Data", flowText(status, now)],
    ["Kafka lag", kafkaLagText(status, now)],
    ["Warning", describeFlowWarnings(status.flow)],
    ["Revision", revision?.toString()],
    ["Restarts", restarts ? String(restarts) : undefined],
    [
      "Snapshot",
      snapshot &&
        `${formatShortSize(snapshot.bytes)} in ${snapshot.durationMillis} ms, recorded ${formatAge(snapshot.completedAt, now)} ago`,
    ],
    ["Rollout", rollout && rolloutText(rollout, now)],
    ["Last error", lastError && errorText(lastError, now)],
    ["Result", status.phase === "Completed" ? findCondition(job, "Ready")?.message : undefined],
    ["Note", suspensionText(job)],
    ["Copies", status.snapshotCopies?.join(", ")],
    ["Start", status.startFrom?.message],
    ...listWarnings(job).map((text): [string, string] => ["Warning", text]),
  ];
  return rows.flatMap(([fact, value]) => (value ? [[fact, printableText(value)]] : []));
}

function kafkaLagText(status: JetJobStatus, now: number): string | undefined {
  const items = status.flow?.items;
  if (items?.kafkaLag) return `${describeKafkaLags(items.kafkaLag)}, measured ${formatAge(items.countedAt, now)} ago`;
  const { since, earlier } = summarizeSuspendedLag(status) ?? {};
  return (
    since && `all input of the last ${formatAge(since, now)}${earlier ? `, and about ${earlier} from before` : ""}`
  );
}

/** Says why the job is suspended, and what an edit will do when it resumes. */
export function suspensionText(job: JetJob): string | undefined {
  const ready = findCondition(job, "Ready");
  return ready?.reason === "Suspended" ? ready.message : undefined;
}

export function flowText(status: JetJobStatus | undefined, now: number): string | undefined {
  const text = summarizeFlow(status);
  const items = status?.flow?.items;
  return items ? `${text}, counted ${formatAge(items.countedAt, now)} ago` : text;
}

export function rolloutText(rollout: NonNullable<JetJobStatus["rollout"]>, now: number): string {
  const { kind, revision, step, startedAt, waitingFor } = rollout;
  const waiting = waitingFor === undefined ? "" : `; waiting for ${waitingFor}`;
  return `${kind} (revision ${revision}), step ${step}, for ${formatAge(startedAt, now)}${waiting}`;
}

export function errorText({ revision, at, message }: NonNullable<JetJobStatus["lastError"]>, now: number): string {
  return `revision ${revision}, ${formatAge(at, now)} ago: ${message}`;
}

function formatRevisions(terminal: Terminal, { revisions = [] }: JetJobStatus = {}, now: number): string {
  if (revisions.length === 0) return "";
  const rows = revisions.map(
    ({ revision, submittedAt, jobId, replayedFrom = "", startedFrom = replayedFrom, source = "" }) =>
      [String(revision), formatAge(submittedAt, now), jobId, startedFrom, source].map((text) => printableText(text)),
  );
  return formatTable(terminal, [["REVISION", "AGE", "JOB ID", "STARTED FROM", "SOURCE"], ...rows]);
}
