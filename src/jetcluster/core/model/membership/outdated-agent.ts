/**
 * The Java agent of operator 0.3.0 makes a leaving member a lite member while jobs still run on it, which fails every job
 * that reads a replicated map. An operator upgrade restarts no member, so that agent can run indefinitely.
 */

import type { ClusterContext } from "../cluster-context.ts";
import { isRunningOrStarting, unfinishedJobs } from "../jobs/job-status-queries.ts";
import { runningEngine } from "../observed-ledger.ts";

/** That agent publishes no metrics, so it is recognized by the hash of its pod's classes, without and with those of src/member. */
export const outdatedAgentHashes: readonly string[] = ["0cf9e6f866b6bdc5ea73", "20fdf92f446a8a6eb58d"];

/** The agent does not demote a member if it would leave only one other, or if no job is active. */
export function mayLeaveAsLiteMember(context: ClusterContext): boolean {
  const isOutdated = context.pods.some(({ classesHash = "" }) => outdatedAgentHashes.includes(classesHash));
  return isOutdated && context.replicas > 2 && runningEngine(context).demotion;
}

/**
 * The operator cannot suspend jobs before an eviction, so it allows none while a job may read a replicated map. After an
 * operator restart, blocked evictions stay blocked until the cluster's structures are known again.
 */
export function evictionMayFailJobs(context: ClusterContext): boolean {
  const { stateSize, budget, jobs } = context;
  if (!mayLeaveAsLiteMember(context)) return false;
  if (jobs?.known && !unfinishedJobs(context).some(isRunningOrStarting)) return false;
  if (!stateSize) return budget?.maxUnavailable === 0;
  return stateSize.known && stateSize.hasReplicatedMaps === true;
}
