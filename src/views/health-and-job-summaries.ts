/**
 * Summaries of a JetCluster's status, independent of how they are displayed. Their texts come from the cluster and its
 * users, so the caller must escape them for its medium.
 */

import { findCondition } from "../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { formatCount } from "../lib/format-numbers.ts";

export interface Health {
  /** The word that `kubectl get` shows for the state. */
  readonly reason: string;
  readonly level: "Healthy" | "Progressing" | "NeedsUser";
}

export function summarizeHealth(cluster: JetCluster): Health {
  const ready = findCondition(cluster, "Ready");
  const reason = ready?.reason ?? "Unknown";
  if (ready?.status === "True") return { reason, level: reason === "Ready" ? "Healthy" : "NeedsUser" };
  return { reason, level: findCondition(cluster, "Stalled")?.status === "True" ? "NeedsUser" : "Progressing" };
}

/** Returns the status as `kubectl get -o json` shows it, with the few other fields that are needed to interpret it. */
export function summarizeCluster(cluster: JetCluster) {
  const { namespace, name, generation } = cluster.metadata;
  const { replicas, suspend } = cluster.spec;
  return { namespace, name, generation, replicas, suspend, status: cluster.status ?? {} };
}

export interface JobSummary {
  readonly id: string;
  /** The job's name, or its ID if it has none. */
  readonly name: string;
  readonly status: string;
  /** Describes the split-brain protection. Empty if it is unknown. */
  readonly protection: string;
  /** Why the job is not running or its state is at risk. Empty if there is no problem. */
  readonly problems: string;
}

export function summarizeJobs(cluster: JetCluster): JobSummary[] {
  return (cluster.status?.jobs ?? []).map(({ id, name = id, status, reason, snapshot, ...job }) => {
    const damage = snapshot?.state === "Incomplete" ? "its snapshots are incomplete" : undefined;
    const problems = [reason, damage].filter((each) => each !== undefined).join("; ");
    return { id, name, status, protection: describeProtection(job), problems };
  });
}

function describeProtection(job: { readonly protected?: boolean; readonly quorum?: number }): string {
  if (job.protected === undefined) return "";
  if (!job.protected) return "no";
  return job.quorum === undefined ? "yes" : `needs ${formatCount(job.quorum, "member")}`;
}
