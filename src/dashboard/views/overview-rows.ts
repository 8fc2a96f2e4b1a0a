import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster, JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { dryRunJobName, jobNameOf } from "../../api/jetjob/labels-annotations-and-names.ts";
import { describeFlowWarnings } from "../../jetjob/core/status/flow-status.ts";
import { truncateText } from "../../lib/truncate-text-and-format-time.ts";
import { wantedMembers } from "../../views/autoscaling-summary.ts";
import { findObstacles, findRisks, unobservedSpecObstacles } from "../../views/blockers-and-risks.ts";
import { summarizeHealth } from "../../views/health-and-job-summaries.ts";
import { currentJobError, findJetJobObstacles, summarizeJetJobHealth } from "../../views/jet-job-summaries.ts";
import { findJobLoad } from "../../views/job-load-summaries.ts";
import { isOutdatedStatus } from "../../views/outdated-status.ts";
import type { ClusterRow, JobRow, Severity } from "../api-types.ts";
import { operationTitle, rolloutTitle } from "./operation-steps.ts";
import { clusterPath, engineJobPath, jetJobPath } from "./page-paths.ts";
import type { ClusterObjects, Presenter } from "./presenter.ts";

/** A job as the status of its cluster lists it. */
export type EngineJob = NonNullable<JetClusterStatus["jobs"]>[number];

const summaryLength = 200;

/** Masking comes first, because it may not recognize a secret that is cut off. */
function summaryLine(text: string | undefined, { mask }: Presenter): string | undefined {
  return text && truncateText(mask(text).replace(/\s+/g, " "), summaryLength);
}

export function clusterRow(cluster: JetCluster, presenter: Presenter, jetJobs: readonly JetJob[] = []): ClusterRow {
  const { metadata, spec, status = {} } = cluster;
  const severity = clusterSeverity(cluster);
  const [runningJobs = 0, activeJobs = 0] = status.jobsSummary?.match(/\d+/g)?.map(Number) ?? [];
  // The status lists only the first hundred jobs.
  const totalJobs = Math.max(activeJobs, jetJobs.length + jobsWithoutJetJob(cluster, jetJobs).length);
  return {
    kind: "cluster",
    path: clusterPath(metadata),
    namespace: metadata.namespace,
    name: metadata.name,
    severity,
    status: clusterWord(cluster, severity),
    summary: summaryLine(clusterSummary(cluster, severity), presenter),
    version: status.version,
    readyMembers: status.readyMembers ?? 0,
    desiredMembers: spec.suspend ? 0 : wantedMembers(cluster),
    runningJobs,
    totalJobs,
    createdAt: metadata.creationTimestamp,
  };
}

/** A cluster whose members are ready can still have a problem, and the word must agree with the color. */
function clusterWord(cluster: JetCluster, severity: Severity): string {
  const { reason } = summarizeHealth(cluster);
  return reason === "Ready" && severity === "problem" ? (findObstacles(cluster)[0]?.check ?? "Degraded") : reason;
}

export const isStopped = (cluster: JetCluster) => findCondition(cluster, "Suspended")?.status === "True";

function clusterSeverity(cluster: JetCluster): Severity {
  const { operation, views = [], quorum, blockedBy = [] } = cluster.status ?? {};
  const { level } = summarizeHealth(cluster);
  if (level === "NeedsUser") return "problem";
  // Members briefly disagree whenever an operation adds or removes one.
  if (operation || unobservedSpecObstacles(cluster).length > 0) return "progressing";
  if (isStopped(cluster)) return findObstacles(cluster).length > 0 ? "warning" : "idle";
  if (views.length > 1 || (quorum && quorum.live < quorum.needed)) return "problem";
  if (level === "Progressing") return "progressing";
  if (findObstacles(cluster).length > blockedBy.length) return "problem";
  return blockedBy.length + findRisks(cluster).length > 0 ? "warning" : "healthy";
}

function clusterSummary(cluster: JetCluster, severity: Severity): string | undefined {
  const { operation } = cluster.status ?? {};
  if (severity === "healthy" || severity === "idle") return undefined;
  if (operation && severity === "progressing") return operationTitle(operation);
  const cause = severity === "warning" ? findRisks(cluster)[0] : findCondition(cluster, "Ready");
  return findObstacles(cluster)[0]?.observed ?? cause?.message;
}

/** Returns the rows of a cluster's JetJobs, followed by those of its other jobs. */
export function jobRows({ cluster, jetJobs }: ClusterObjects, presenter: Presenter): JobRow[] {
  const managed = jetJobs.map((job) => jetJobRow(cluster, job, presenter));
  if (!cluster) return managed;
  return [...managed, ...jobsWithoutJetJob(cluster, jetJobs).map((job) => engineJobRow(cluster, job, presenter))];
}

export const savedStatus = "SAVED";

/** Includes the jobs that only the archive has. The operator cannot list them from the end of a stop until the restore. */
export function engineJobs({ status: { jobs = [], savedJobs = [] } = {} }: JetCluster): EngineJob[] {
  const saved = savedJobs.filter(({ id }) => !jobs.some((job) => job.id === id && job.status !== "UNKNOWN"));
  return [
    ...jobs.filter(({ id }) => !saved.some((job) => job.id === id)),
    ...saved.map((job) => ({ ...job, status: savedStatus, reason: "It comes back with the cluster's start." })),
  ];
}

function jobsWithoutJetJob(cluster: JetCluster, jetJobs: readonly JetJob[]): EngineJob[] {
  return engineJobs(cluster).filter((job) => !jetJobs.some((owner) => belongsTo(job, owner)));
}

/** During a rollout, the cluster's status can list the new job before the JetJob's status has its ID. */
export function belongsTo({ id, name }: EngineJob, jetJob: JetJob): boolean {
  const { status = {} } = jetJob;
  if (id === status.jobId || status.revisions?.some(({ jobId }) => jobId === id)) return true;
  return status.rollout !== undefined && (name === jobNameOf(jetJob) || name === dryRunJobName(jobNameOf(jetJob)));
}

/** Describes a job that the load signals of its cluster report as falling behind. */
function describeBacklog(cluster: JetCluster | undefined, jobId = ""): string | undefined {
  const { state, slowStage } = (cluster && findJobLoad(cluster, jobId)) ?? {};
  if (state !== "FallingBehind") return undefined;
  return slowStage === undefined ? "The job is falling behind." : `The job is falling behind at ${slowStage}.`;
}

const withWarning = (severity: Severity, warning: string | undefined) =>
  severity === "healthy" && warning !== undefined ? "warning" : severity;

export function jetJobRow(cluster: JetCluster | undefined, job: JetJob, presenter: Presenter): JobRow {
  const { metadata, spec, status = {} } = job;
  const warning = describeFlowWarnings(status.flow) ?? describeBacklog(cluster, status.jobId);
  const severity = withWarning(jetJobSeverity(job), warning);
  const rollout = severity === "progressing" && status.rollout ? rolloutTitle(status.rollout) : undefined;
  const summary = rollout ?? currentJobError(job)?.message ?? findJetJobObstacles(job)[0]?.observed ?? warning;
  return {
    kind: "job",
    path: jetJobPath(metadata),
    namespace: metadata.namespace,
    name: metadata.name,
    severity,
    status: jetJobWord(job),
    summary: summaryLine(summary, presenter),
    cluster: spec.cluster,
    managed: true,
    revision: status.revision,
    restarts: status.restarts,
    data: status.flow?.state,
    lastSnapshotAt: status.lastSnapshot?.completedAt,
    createdAt: metadata.creationTimestamp,
  };
}

/** The phase of a rollout that needs the user would read like progress. */
function jetJobWord(job: JetJob): string {
  const { level, reason } = summarizeJetJobHealth(job);
  const isStuck = level === "NeedsUser" && ["Deploying", "Upgrading"].includes(reason);
  return (isStuck && findJetJobObstacles(job)[0]?.check) || reason;
}

function jetJobSeverity(job: JetJob): Severity {
  const { level, reason: phase } = summarizeJetJobHealth(job);
  if (level === "NeedsUser") return "problem";
  if (level === "Progressing") return currentJobError(job) ? "warning" : "progressing";
  return phase === "Stable" ? "healthy" : "idle";
}

export function engineJobRow(cluster: JetCluster, job: EngineJob, presenter: Presenter): JobRow {
  const damage = job.snapshot?.state === "Incomplete" ? "Its snapshots are incomplete." : undefined;
  const outdated = findObstacles(cluster).find(isOutdatedStatus)?.observed;
  const warning = outdated ?? describeBacklog(cluster, job.id);
  return {
    kind: "job",
    path: engineJobPath(cluster.metadata, job.id),
    namespace: cluster.metadata.namespace,
    name: job.name === undefined ? job.id : presenter.mask(job.name),
    severity: damage ? "problem" : withWarning(engineJobSeverity(cluster, job), warning),
    status: job.status,
    summary: summaryLine(outdated ?? job.reason ?? damage ?? warning, presenter),
    cluster: cluster.metadata.name,
    managed: false,
  };
}

function engineJobSeverity(cluster: JetCluster, { status, suspendedBy, reason }: EngineJob): Severity {
  if (status === "FAILED" || status === "VANISHED" || suspendedBy === "Engine") return "problem";
  if (status === "RUNNING") return reason === undefined ? "healthy" : "warning";
  if (status === "SUSPENDED" || status === savedStatus || isStopped(cluster)) return "idle";
  return status === "UNKNOWN" ? "warning" : "progressing";
}
