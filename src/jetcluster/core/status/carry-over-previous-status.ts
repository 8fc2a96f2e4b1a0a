/**
 * Carries findings over from the previous status while the operator cannot confirm them, for example after it restarts.
 */

import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { ConditionReason, ConditionType } from "../../../api/reasons/cluster-conditions.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { JobFacts, SnapshotCompleteness } from "../model/jobs/engine-job-facts.ts";
import { isLongUnchecked } from "../model/jobs/snapshot-completeness.ts";
import type { Observation } from "../model/observation.ts";
import type { ConditionResult } from "./condition-result.ts";

/**
 * Returns whether the jobs in the status are still valid. After an operator restart or a master change the job list has
 * been read only once, and a second read must confirm it. Until then, the jobs in the status are kept if they match the
 * first read.
 */
export function jobsMatchPreviousStatus({ jobs, cluster }: Observation, ledger: Ledger | undefined): boolean {
  if (jobs?.known !== false || !jobs.unconfirmed || !ledger) return false;
  const { clusterId, jobs: listed } = jobs.unconfirmed;
  const isSameCluster = clusterId === undefined || ledger.clusterId === undefined || clusterId === ledger.clusterId;
  const previous = cluster.status?.jobs;
  if (!isSameCluster || !previous || cluster.status?.jobsSummary === undefined) return false;
  return jobListKey(listed) === jobListKey(previous);
}

function jobListKey(jobs: readonly { readonly id: string; readonly status?: string | undefined }[]): string {
  const lines = jobs.map(({ id, status }) => `${id} ${status}`).sort();
  return lines.slice(0, statusLimit.jobs).join("\n");
}

/** Returns the condition of this type from the previous status, if any. Its reason is passed on unchecked. */
export function previousCondition({ status }: JetCluster, type: ConditionType): ConditionResult | undefined {
  const previous = findCondition({ status }, type);
  return (
    previous && { type, status: previous.status, reason: previous.reason as ConditionReason, message: previous.message }
  );
}

/**
 * Fills in snapshot completeness from the previous status, because the comparisons of emitted and stored snapshot
 * entries are held in memory and lost when the operator restarts. The earlier findings, especially losses, apply until
 * the new process has compared enough snapshots.
 */
export function withPreviousCompleteness(observation: Observation): Observation {
  const { jobs, cluster, now } = observation;
  const shown = new Map(cluster.status?.jobs?.map((job) => [job.id, job.snapshot]));
  if (!jobs?.known || shown.size === 0) return observation;
  const earlier = ({ id, status, completeness }: JobFacts): SnapshotCompleteness | undefined => {
    const { state, emitted = 0, stored = 0 } = shown.get(id) ?? {};
    // A suspended job takes no more snapshots that could be compared.
    const usesPrevious =
      completeness.kind === "Unchecked" && (status === "SUSPENDED" || !isLongUnchecked(completeness, now));
    if (!usesPrevious || (state !== "Complete" && state !== "Incomplete")) return undefined;
    return { kind: state, chunks: completeness.chunks, emitted, stored };
  };
  const known = jobs.jobs.map((job) => ({ ...job, completeness: earlier(job) ?? job.completeness }));
  return { ...observation, jobs: { ...jobs, jobs: known } };
}
