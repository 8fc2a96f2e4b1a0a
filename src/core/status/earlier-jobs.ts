/**
 * Carries findings over from the previous status while the operator cannot confirm them, for example after it restarts.
 */

import type { JetCluster } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import type { Completeness, JobFacts, Observation } from "../evidence/observation.ts";
import { isLongUnchecked } from "../evidence/snapshots.ts";
import type { Ledger } from "../ledger.ts";
import type { Verdict } from "./assessment.ts";

/**
 * Returns whether the jobs in the status are still valid. After an operator restart or a master change there is only
 * one job list, and two are needed. Until the second arrives, the status stays as it is if the first list matches it.
 */
export function areJobsAsBefore({ jobs, cluster }: Observation, ledger: Ledger | undefined): boolean {
  if (jobs?.known !== false || !jobs.unconfirmed || !ledger) return false;
  const { clusterId, jobs: heard } = jobs.unconfirmed;
  const isSameCluster = clusterId === undefined || ledger.clusterId === undefined || clusterId === ledger.clusterId;
  const said = cluster.status?.jobs;
  if (!isSameCluster || !said || cluster.status?.jobsSummary === undefined) return false;
  return textOf(heard) === textOf(said);
}

function textOf(jobs: readonly { readonly id: string; readonly status?: string | undefined }[]): string {
  const lines = jobs.map(({ id, status }) => `${id} ${status}`).sort();
  return lines.slice(0, statusLimit.jobs).join("\n");
}

/** Returns the condition of this type from the previous status, if any. */
export function saidBefore({ status }: JetCluster, type: string): Verdict | undefined {
  const said = status?.conditions?.find((condition) => condition.type === type);
  return said && { type, status: said.status, reason: said.reason, message: said.message };
}

/**
 * Fills in snapshot completeness from the previous status, because the comparisons are lost when the operator restarts.
 * The earlier findings, especially losses, apply until the new process has compared enough snapshots.
 */
export function withEarlierSnapshots(observation: Observation): Observation {
  const { jobs, cluster, now } = observation;
  const shown = new Map(cluster.status?.jobs?.map((job) => [job.id, job.snapshot]));
  if (!jobs?.known || shown.size === 0) return observation;
  const earlier = ({ id, status, completeness }: JobFacts): Completeness | undefined => {
    const { state, emitted = 0, stored = 0 } = shown.get(id) ?? {};
    // A suspended job takes no more snapshots that could be compared.
    const isDue = completeness.kind === "Unchecked" && (status === "SUSPENDED" || !isLongUnchecked(completeness, now));
    if (!isDue || (state !== "Complete" && state !== "Incomplete")) return undefined;
    return { kind: state, chunks: completeness.chunks, emitted, stored };
  };
  const known = jobs.jobs.map((job) => ({ ...job, completeness: earlier(job) ?? job.completeness }));
  return { ...observation, jobs: { ...jobs, jobs: known } };
}
