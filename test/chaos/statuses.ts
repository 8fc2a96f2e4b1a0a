/** Interprets the statuses of the JetCluster and the JetJobs for a chaos run. */

import type { Condition, JetCluster } from "../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../src/api/jetjob/jet-job.ts";
import type { Progress } from "../cluster/binaries.ts";
import { until } from "../cluster/run.ts";
import { jobCondition } from "../e2e/support/jobs/jet-jobs.ts";
import { condition, type TestedCluster } from "../e2e/support/members/jet-clusters.ts";

/**
 * Whether the status tells the user that state is or may be lost. An Unknown `StateLost` counts only if it lasts
 * until the user acknowledges it.
 */
export function clusterReportsLoss(cluster: JetCluster): boolean {
  const stateLost = condition(cluster, "StateLost");
  return stateLost?.status === "True" || stateLost?.reason === "StatePartlyLost" || reportsPastSplit(cluster);
}

const findAcknowledgment = ({ status }: JetCluster) =>
  status?.acceptances?.find(({ action }) => action === "acknowledge-loss");

function reportsPastSplit(cluster: JetCluster): boolean {
  return condition(cluster, "StateLost")?.reason === "ViewsDiffer" && findAcknowledgment(cluster) !== undefined;
}

export function jobReportsLoss({ status }: JetJob): boolean {
  return status?.blockedBy?.some(({ check }) => check === "StateLost" || check === "SnapshotDamaged") ?? false;
}

/**
 * Acknowledges a possible loss from the previous episode, as a user would after checking the data. The cluster has
 * already recovered at this point. A report that stayed would block every stop and excuse later losses.
 */
export async function acknowledgeLoss(cluster: TestedCluster, progress: Progress): Promise<void> {
  const isCleared = async () => {
    const now = await cluster.read();
    if (!clusterReportsLoss(now)) return true;
    const offer = findAcknowledgment(now);
    if (!offer) throw new Error("the status reports a loss, but does not offer acknowledge-loss");
    progress("acknowledging the reported loss");
    await cluster.kubectl("annotate", "--overwrite", "jetcluster", cluster.name, `${annotation.accept}=${offer.value}`);
    return undefined;
  };
  await until("a status without a loss", isCleared, { timeoutMillis: 120_000, everyMillis: 5_000 });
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
