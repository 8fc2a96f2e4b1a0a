/** Lists the Jet jobs of a cluster, and caches the list in steady state. */

import type { EngineJobs, JobList, MemberTarget, PooledJobsClient } from "../../../engine/jobs/client.ts";
import {
  confirmJobList,
  type JobListHistory,
  repeatsJobList,
} from "../../../engine/jobs/confirm-job-list-is-complete.ts";
import { type BlockedJobWatches, detectBlockedJobs } from "../../../engine/jobs/detect-blocked-jobs.ts";
import type { JobId } from "../../../engine/jobs/job-id.ts";
import { known } from "../../../engine/known-or-unknown.ts";
import type { JobsFacts } from "../../core/model/jobs/engine-job-facts.ts";
import { unfinishedJobs } from "../../core/model/jobs/job-status-queries.ts";
import { dataMemberCount } from "../../core/model/membership/group-members-by-view.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import { readStatefulGraphs, type StatefulGraphs, withUnsavedState } from "../loss/detect-unsaved-job-state.ts";
import { jobListTiming } from "../timing.ts";
import { type JobRecoveryState, withRecovery } from "../track-job-recovery.ts";
import type { SnapshotCluster, SnapshotSource, SnapshotState } from "./check-snapshot-completeness.ts";
import { areJobsEquivalent } from "./compare-job-lists.ts";
import { type JobDetailSources, readJobFacts, unconfirmedJobFacts } from "./read-jet-job-details.ts";
import { selectMemberTarget } from "./select-member-to-query.ts";
import { type JobTransitions, withTransitionTimes } from "./track-job-transition-times.ts";
import { type LastActive, withLastActive } from "./track-last-active-job-snapshot.ts";

export interface JobSource {
  /** Returns the jobs that the engine reports. They are unknown until a second list has confirmed the first. */
  observe(state: JobState, request: JobListRequest, signal: AbortSignal): Promise<JobsFacts>;
  /**
   * Refreshes the list between reconciles when it is due.
   * @returns false if the jobs or members have changed. The next reconcile then fetches the list.
   */
  isUnchanged(state: JobState, signal: AbortSignal): Promise<boolean>;
  /** Closes the connection that is kept open in steady state. */
  closeConnection(state: JobState): void;
}

/** What is known about the jobs of a cluster, or of one side of a split. */
export interface JobState extends SnapshotState, JobRecoveryState {
  jobList?: JobCacheEntry | undefined;
  hasJobListFailed?: boolean;
  lastActiveSnapshots?: LastActive;
  jobTransitions?: JobTransitions;
  blockedJobWatches?: BlockedJobWatches;
  statefulGraphs?: StatefulGraphs | undefined;
}

export interface JobListRequest {
  /** The members that have joined. */
  readonly members: readonly KnownMember[];
  readonly clusterName: string;
  /**
   * The number n such that the most loaded member holds 1/n of the partitions. It is lower than the member count when
   * zones give some members more partitions than others. See `partitionShareCount`.
   */
  readonly shares?: number;
  /** True if no operation is in progress, so a response from some seconds ago is good enough. */
  readonly isSteady: boolean;
  /** True if the ledger records no operation, so that connections may stay open. */
  readonly isIdle?: boolean;
  /** Changes when a JetJob appears, disappears or gets another job. A cached list is outdated then. */
  readonly jetJobs?: string;
}

/** The timestamp given to a cached list that a later list has contradicted. */
const invalidatedAt = Number.NEGATIVE_INFINITY;

interface JobCacheEntry {
  readonly at: number;
  /** The UUIDs of the members at that time. If the members change, the jobs may have changed too. */
  readonly members: string;
  readonly jetJobs: string | undefined;
  readonly cluster: SnapshotCluster;
  readonly history: JobListHistory;
  readonly facts: JobsFacts;
}

interface JobSourceDependencies {
  readonly jobs: EngineJobs;
  readonly snapshots: SnapshotSource;
  readonly now: () => number;
  readonly wallClock: () => number;
  readonly pooledJobs: PooledJobsClient | undefined;
}

/**
 * @param now returns monotonic time in milliseconds.
 * @param pooledJobs lists jobs over a persistent connection. Without it, jobs are listed only during reconciles.
 */
export function createJobSource(
  jobs: EngineJobs,
  snapshots: SnapshotSource,
  now: () => number,
  pooledJobs?: PooledJobsClient,
  wallClock: () => number = Date.now,
): JobSource {
  const deps = { jobs, snapshots, now, pooledJobs, wallClock };
  return {
    closeConnection: (state) => closeConnection(deps, state),
    async isUnchanged(state, signal) {
      const before = state.jobList;
      if (!before || now() - before.at < jobListTiming.refreshAfterMillis) return true;
      const refreshed = pooledJobs && (await refreshJobFacts({ ...deps, jobs: pooledJobs, state }, before, signal));
      state.lastActiveSnapshots ??= new Map();
      const watched = refreshed && (await withSnapshotDelays(deps, state, before.cluster.target, refreshed, signal));
      const facts =
        watched && withLastActive(withUnsavedState(watched, state.statefulGraphs), state.lastActiveSnapshots);
      const isSame = facts !== undefined && areJobsEquivalent(before.facts, facts);
      state.jobList = isSame ? { ...before, at: now(), facts } : { ...before, at: invalidatedAt };
      return isSame;
    },
    async observe(state, request, signal) {
      const before = state.jobList;
      const isFresh = before?.members === memberSetKey(request) && now() - before.at < jobListTiming.maxListAgeMillis;
      const mayReuse = isFresh && before.facts.known && request.isSteady && before.jetJobs === request.jetJobs;
      return mayReuse
        ? withLatestSnapshotChecks(before.facts, state, snapshots)
        : listJobs(deps, state, request, signal);
    },
  };
}

function closeConnection({ pooledJobs }: JobSourceDependencies, { jobList }: JobState): void {
  if (jobList) pooledJobs?.closeConnection(jobList.cluster.target.address);
}

/** Requests a new list and caches the result. */
async function listJobs(
  deps: JobSourceDependencies,
  state: JobState,
  request: JobListRequest,
  signal: AbortSignal,
): Promise<JobsFacts> {
  const { jobs, pooledJobs, now } = deps;
  const before = state.jobList;
  const members = memberSetKey(request);
  const target = selectMemberTarget(request.members, request.clusterName);
  if (!target) return { known: false, reason: "no member reports that it has joined" };
  if (before?.members !== members) closeConnection(deps, state);
  const pooledList =
    pooledJobs && !state.hasJobListFailed && mayUsePersistentConnection(request, before)
      ? await listOverPersistentConnection(pooledJobs, target, members, signal)
      : undefined;
  const response = pooledList ? known(pooledList) : await jobs.list(target, signal);
  state.hasJobListFailed = !response.known;
  if (!response.known) {
    closeConnection(deps, state);
    state.jobList = undefined;
    const otherSerialization = response.exception === "HazelcastSerializationException";
    return { known: false, reason: response.reason, ...(otherSerialization && { otherSerialization }) };
  }
  const { history, isConfirmed } = confirmJobList(before?.history, response.value, now());
  const cluster = {
    target: { ...target, sharesConnections: request.isIdle === true },
    members: countPartitionShares(request),
  };
  const facts = isConfirmed
    ? await readConfirmedJobs(deps, state, cluster, response.value, signal)
    : unconfirmedJobFacts(response.value);
  state.jobList = { at: now(), members, jetJobs: request.jetJobs, cluster, history, facts };
  return withRecovery(facts, state, request.members[0]?.view ?? [], state.jobList.at);
}

/** Reads the details of the listed jobs, and adds what earlier lists showed about them. */
async function readConfirmedJobs(
  { jobs, snapshots, now, wallClock }: JobSourceDependencies,
  state: JobState,
  cluster: SnapshotCluster,
  list: JobList,
  signal: AbortSignal,
): Promise<JobsFacts> {
  state.lastActiveSnapshots ??= new Map();
  state.jobTransitions ??= new Map();
  const listed = await readJobFacts({ jobs, snapshots, state, wallClock }, cluster, list, signal);
  const watched = await withSnapshotDelays({ jobs, now }, state, cluster.target, listed, signal);
  state.statefulGraphs = await readStatefulGraphs(jobs, cluster.target, listed, state.statefulGraphs, signal);
  const facts = withLastActive(withUnsavedState(watched, state.statefulGraphs), state.lastActiveSnapshots);
  const storedEntries = await readStoredEntryCounts(jobs, cluster.target, list, signal);
  return withTransitionTimes(facts, state.jobTransitions, storedEntries, now());
}

async function withSnapshotDelays(
  { jobs, now }: Pick<JobSourceDependencies, "jobs" | "now">,
  state: JobState,
  target: MemberTarget,
  facts: JobsFacts,
  signal: AbortSignal,
): Promise<JobsFacts> {
  if (!facts.known) return facts;
  const watched = unfinishedJobs({ jobs: facts }).map(({ id, status, recordedAt, snapshot, ...job }) => {
    const intervalMillis = job.keepsState ? job.snapshotInterval : undefined;
    return { id, status, recordedAt, snapshot, intervalMillis, isOverdue: job.snapshotsOverdueSince !== undefined };
  });
  state.blockedJobWatches ??= new Map();
  const delays = await detectBlockedJobs(state.blockedJobWatches, watched, {
    now: now(),
    readStoredEntries: (ids) => jobs.storedEntries(target, ids, signal),
  });
  if (delays.size === 0) return facts;
  return { ...facts, jobs: facts.jobs.map((job) => ({ ...job, snapshotDelay: delays.get(job.id) })) };
}

/**
 * Returns whether to try the persistent connection first. If the cluster may be unhealthy, trying it would only delay
 * the response.
 */
function mayUsePersistentConnection(request: JobListRequest, before: JobCacheEntry | undefined): boolean {
  const { isSteady, isIdle = isSteady, members } = request;
  const allViewsComplete = members.every(({ view }) => view.length === members.length);
  return (
    isIdle && allViewsComplete && (!before || (before.members === memberSetKey(request) && before.at !== invalidatedAt))
  );
}

/**
 * Lists the jobs over the persistent connection.
 * @returns undefined if there is no response or it names different members. The member may have joined another cluster
 * since the connection was authenticated.
 */
async function listOverPersistentConnection(
  jobs: PooledJobsClient,
  target: MemberTarget,
  members: string,
  signal: AbortSignal,
): Promise<JobList | undefined> {
  const response = await jobs.list(target, signal);
  if (response.known && response.value.members.toSorted().join(" ") === members) return response.value;
  jobs.closeConnection(target.address);
  return undefined;
}

/** @returns undefined if there is no response, or if it names different members or jobs. */
async function refreshJobFacts(
  sources: JobDetailSources & { readonly jobs: PooledJobsClient },
  before: JobCacheEntry,
  signal: AbortSignal,
): Promise<JobsFacts | undefined> {
  const list = await listOverPersistentConnection(sources.jobs, before.cluster.target, before.members, signal);
  if (!list || !repeatsJobList(before.history, list)) return undefined;
  return readJobFacts(sources, before.cluster, list, signal);
}

function memberSetKey({ members }: JobListRequest): string {
  return members
    .map((member) => member.uuid)
    .sort()
    .join(" ");
}

/**
 * Reads how many entries each job that is taking its final snapshot has stored, which shows whether it is making
 * progress. A failed request is repeated with the next list.
 */
async function readStoredEntryCounts(
  jobs: EngineJobs,
  target: MemberTarget,
  list: JobList,
  signal: AbortSignal,
): Promise<ReadonlyMap<JobId, number>> {
  const ids = list.jobs.filter((job) => !job.light && job.status === "COMPLETING").map(({ id }) => id);
  const response = ids.length > 0 ? await jobs.storedEntries(target, ids, signal) : undefined;
  return response?.known ? response.value : new Map();
}

/**
 * Returns the number of data members, limited to `shares`. They are counted in the first member's own member list, so that
 * a member that is briefly unresponsive is still included.
 */
function countPartitionShares({ members, shares = Number.POSITIVE_INFINITY }: JobListRequest): number {
  return Math.min(dataMemberCount({ members: members[0]?.view ?? [] }), shares);
}

/**
 * Adds the latest snapshot check results. The checks run between reconciles, so their results are newer than the cached
 * list.
 */
function withLatestSnapshotChecks(facts: JobsFacts, state: JobState, snapshots: SnapshotSource): JobsFacts {
  if (!facts.known) return facts;
  return {
    ...facts,
    jobs: facts.jobs.map((job) => ({ ...job, completeness: snapshots.latest(state, job.id) ?? job.completeness })),
  };
}
