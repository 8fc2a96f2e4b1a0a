/** Decides whether a reconcile lists the jobs, which members it queries, and whether a cached list is good enough. */

import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { awaitsEmptyMembers, isLedgerIdle, type Ledger, remainingMemberCount } from "../../core/ledger/ledger.ts";
import type { SplitSideFacts } from "../../core/model/jobs/engine-job-facts.ts";
import { knownJetJobs } from "../../core/model/jobs/managed-jobs.ts";
import {
  isJoining,
  membershipViews,
  minoritySides,
  undividedView,
} from "../../core/model/membership/group-members-by-view.ts";
import { partitionShareCount } from "../../core/model/membership/group-members-by-zone.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { podPhase } from "../../core/model/pods/pod-state-per-ordinal.ts";
import { podSpecChanged, runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { type PerClusterState, splitSideState } from "../per-cluster-state.ts";
import type { JobSource } from "./list-and-cache-jet-jobs.ts";
import type { CachedObservation } from "./observe-from-informer-caches.ts";

/**
 * Lists the jobs once the members have joined. Before that, the queried member may be a cluster of its own. A majority
 * in one view is enough, because users most need the job status when a member is missing. Members that start
 * empty have no jobs to report, so all of them must have joined.
 */
export async function observeJobs(
  jobs: JobSource,
  state: PerClusterState,
  cached: CachedObservation,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["jobs"]> {
  const partialObservation = { ...cached, members } as Observation;
  const joined = members.filter((m): m is KnownMember => m.known && !isJoining(m, partialObservation));
  const size = expectedMemberCount(cached);
  const connected = undividedView(membershipViews(partialObservation))?.members.length ?? 0;
  const hasMajority = connected * 2 > size;
  const ledger = observedLedger(cached);
  const awaitsMore = awaitsEmptyMembers(ledger) && !(isPodRejected(state) && joined.length === cached.pods.length);
  if (joined.length === 0 || (joined.length < size && (!hasMajority || awaitsMore))) return undefined;
  const isIdle = ledger !== undefined && isLedgerIdle(ledger) && !mayResume(cached.cluster, ledger);
  // Autoscaling begins a change without an edit of the spec.
  const keepsSize = (ledger?.autoscaledReplicas ?? size) === size;
  const isSteady = isIdle && keepsSize && isUpToDate(cached.cluster) && !podSpecChanged(partialObservation);
  const jetJobs = knownJetJobs(partialObservation)
    .map(({ uid, jobId }) => `${uid} ${jobId}`)
    .join();
  return jobs.observe(
    state,
    {
      members: joined,
      clusterName: runningClusterName(cached),
      shares: partitionShareCount(cached),
      isSteady,
      isIdle,
      jetJobs,
    },
    signal,
  );
}

/** Whether the last events said that a pod cannot be created, for example because of a quota. */
function isPodRejected({ warningEvents }: PerClusterState): boolean {
  const events = warningEvents?.reported ?? [];
  return events.some(({ object, uid }) => uid === undefined && object.startsWith("Pod/"));
}

/**
 * Returns whether a job may be resumed automatically. That is never decided from a cached list, because the user may
 * have taken control of the job since the list was read.
 */
export function mayResume({ spec }: JetCluster, { jobs }: Ledger): boolean {
  return spec.jobs.resume === "Automatic" && (jobs?.waiting.some((job) => job.snapshots.length > 0) ?? false);
}

/**
 * Returns the number of members to expect. During a scale-up, new members that may never start are not counted. Nor is
 * a pod that has long had no address, because it runs no member that could be on another side of a split.
 */
export function expectedMemberCount(cached: CachedObservation): number {
  const { changing, formedSize = Number.POSITIVE_INFINITY } = observedLedger(cached) ?? {};
  const replicas = cached.statefulSet?.replicas ?? 0;
  const size = changing ? Math.min(replicas, formedSize) : replicas;
  return size - cached.pods.filter((pod) => pod.ordinal < size && podPhase(pod, cached.now) === "CannotStart").length;
}

/**
 * Lists the jobs on the minority sides of a split cluster. This is done only if `spec.splitBrain.minority` is
 * `SuspendJobs`, because each request opens a connection to an unhealthy cluster.
 */
export async function observeMinoritySides(
  jobs: JobSource,
  state: PerClusterState,
  cached: CachedObservation,
  members: Observation["members"],
  signal: AbortSignal,
): Promise<Observation["sides"]> {
  const { spec } = cached.cluster;
  const ledger = observedLedger(cached);
  const size = ledger && remainingMemberCount(ledger);
  if (spec.splitBrain.minority !== "SuspendJobs" || size === undefined) return [];
  const clusterName = runningClusterName(cached);
  const sides: SplitSideFacts[] = [];
  for (const [index, view] of minoritySides(membershipViews({ ...cached, members } as Observation), size).entries()) {
    const uuids = view.members.map((member) => member.uuid);
    const inside = members.filter((m): m is KnownMember => m.known && uuids.includes(m.uuid));
    const request = { members: inside, clusterName, isSteady: false };
    sides.push({ members: uuids, jobs: await jobs.observe(splitSideState(state, index), request, signal) });
  }
  return sides;
}

/**
 * Returns whether the last reconcile of this generation had nothing to do and was not stalled. Otherwise an operation
 * may be about to begin, even without a spec change if the user adds an annotation that accepts a risk. The jobs that
 * the operation may touch must not come from a cached list, or a job that the user has since suspended would be resumed
 * afterward.
 */
export function isUpToDate({ metadata, status }: JetCluster): boolean {
  const isFalse = (type: string) => status?.conditions?.find((c) => c.type === type)?.status === "False";
  return status?.observedGeneration === metadata.generation && isFalse("Reconciling") && isFalse("Stalled");
}
