/** Interprets the statuses of the JetCluster and the JetJobs for a chaos run. */

import type { Condition, JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../src/api/jetjob/jet-job.ts";
import { jobCondition } from "../e2e/support/jobs/jet-jobs.ts";
import { condition } from "../e2e/support/members/jet-clusters.ts";

/**
 * Whether the status tells the user that state is or may be lost. The other reasons of an Unknown `StateLost` do not
 * count, and neither does a reported split, because they disappear by themselves.
 */
export function clusterReportsLoss(cluster: JetCluster): boolean {
  const stateLost = condition(cluster, "StateLost");
  return stateLost?.status === "True" || stateLost?.reason === "StatePartlyLost";
}

export function jobReportsLoss({ status }: JetJob): boolean {
  return status?.blockedBy?.some(({ check }) => check === "StateLost" || check === "SnapshotDamaged") ?? false;
}

export function summarizeCluster(cluster: JetCluster): string {
  const { operation, blockedBy = [] } = cluster.status ?? {};
  return joinPresent([
    ...["Ready", "SingleView", "StateLost"].map((type) => formatCondition(condition(cluster, type))),
    operation && `${operation.kind}/${operation.step}`,
    ...blockedBy.map(({ check }) => `blocked by ${check}`),
    clusterReportsLoss(cluster) ? condition(cluster, "StateLost")?.message : undefined,
  ]);
}

export function summarizeJob(job: JetJob): string {
  const { phase, jobStatus, rollout, blockedBy = [] } = job.status ?? {};
  return joinPresent([
    phase,
    jobStatus,
    formatCondition(jobCondition(job, "Ready")),
    rollout && `${rollout.kind}/${rollout.step}`,
    ...blockedBy.map(({ check }) => `blocked by ${check}`),
  ]);
}

const formatCondition = (found: Condition | undefined) => found && `${found.type}=${found.status} (${found.reason})`;

const joinPresent = (parts: readonly (string | undefined)[]) =>
  parts.filter((part) => part !== undefined).join(", ") || "no status";
