/**
 * Lists and caches the Jet jobs of each cluster. A new master can return an incomplete list without an error, so a list
 * is trusted only after a second one confirms it.
 */

import { maxReplicas } from "../../../api/common/limits.ts";
import { port } from "../../../api/jetcluster/names.ts";
import { known, unknown } from "../../../engine/answer.ts";
import type {
  EngineJobs,
  Job,
  JobDetails,
  JobList,
  MemberTarget,
  PooledJobsClient,
} from "../../../engine/jobs/client.ts";
import type { ExecutionRecord } from "../../../engine/jobs/job-data.ts";
import type { JobId } from "../../../engine/jobs/job-id.ts";
import { memberIp } from "../../core/model/membership/views.ts";
import type {
  JobFacts,
  JobsFacts,
  KnownMember,
  SnapshotCompleteness,
  SnapshotFacts,
} from "../../core/model/observation.ts";
import { areJobsEquivalent } from "./job-comparison.ts";
import { type JobTransitions, withTransitionTimes } from "./job-transitions.ts";
import type { SnapshotCheckRequest, SnapshotSource } from "./snapshots.ts";

/**
 * The maximum age of a cached job list in steady state. While an operation is in progress, every reconcile fetches the
 * list.
 */
const maxListAgeMillis = 30_000;
/**
 * The age at which a health poll refreshes the list. Polls are ten seconds apart, so a list of this age would expire
 * before the next one.
 */
const refreshAfterMillis = 22_000;

/**
 * A new master discovers jobs by scanning their records every 5 s, and until then may list none or only some of them.
 * Two scan periods after the master first responded, an additional job in the list is a newly submitted one.
 */
const masterScanMillis = 10_000;

/**
 * Right after a master dies, the engine lists no jobs for roughly 100 ms without an error (observed on real engines).
 * Two such lists would confirm each other, so confirmation waits this long.
 */
const minConfirmationMillis = 1_000;

export interface JobSource {
  /**
   * Returns the jobs that the engine reports. A list is trusted once a second list from the same cluster and master
   * confirms it, at least one second after that master first responded.
   */
  observe(key: string, request: JobListRequest, signal: AbortSignal): Promise<JobsFacts>;
  /**
   * Refreshes the list between reconciles when it is due.
   * @returns false if the jobs or members have changed. The next reconcile then fetches the list.
   */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Closes the connection that is kept open in steady state. */
  hangUp(key: string): void;
  forget(key: string): void;
}

export interface JobListRequest {
  /** The members that have joined. */
  readonly members: readonly KnownMember[];
  readonly clusterName: string;
  /** Lower than the member count when zones give some members more partitions than others. See `partitionShareCount`. */
  readonly shares?: number;
  /** True if no operation is in progress, so a response from some seconds ago is good enough. */
  readonly quiet: boolean;
}

/** The timestamp given to a cached list that a later list has contradicted. */
const invalidatedAt = Number.NEGATIVE_INFINITY;

interface JobCacheEntry {
  readonly at: number;
  /** The UUIDs of the members at that time. If the members change, the jobs may have changed too. */
  readonly members: string;
  readonly asked: MemberTarget;
  readonly shares: number;
  readonly list: JobListSummary;
  /** When this cluster's master first responded. A failed request or a missing job resets it. */
  readonly masterSince: number;
  readonly facts: JobsFacts;
}

/**
 * The part of a list that the next list is compared with. It is kept small, because a cluster may have a thousand
 * finished jobs and an operator a thousand clusters.
 */
type JobListSummary = Pick<JobList, "clusterId" | "master"> & { readonly jobs: ReadonlyMap<JobId, "Active" | "Ended"> };

/** Each job's snapshot at the last time that the job was seen neither suspended nor suspending. */
type LastActive = Map<string, NonNullable<JobFacts["lastActive"]>>;

/**
 * @param steadyStateJobs lists jobs over a persistent connection. Without it, jobs are listed only during reconciles.
 */
export function createJobSource(
  jobs: EngineJobs,
  snapshots: SnapshotSource,
  now: () => number,
  steadyStateJobs?: PooledJobsClient,
): JobSource {
  const cache = new Map<string, JobCacheEntry>();
  const active = new Map<string, LastActive>();
  const transitions = new Map<string, JobTransitions>();
  /** The clusters whose last list request failed. */
  const failing = new Set<string>();
  const hangUp = (key: string) => {
    const address = cache.get(key)?.asked.address;
    if (address) steadyStateJobs?.hangUp(address);
  };
  return {
    hangUp,
    async saySame(key, signal) {
      const before = cache.get(key);
      if (!before || now() - before.at < refreshAfterMillis) return true;
      const facts =
        steadyStateJobs && (await refreshJobFacts({ jobs: steadyStateJobs, snapshots, key }, before, signal));
      const again = facts && withLastActive(facts, getOrCreateClusterMap(active, key));
      const isSame = again !== undefined && areJobsEquivalent(before.facts, again);
      cache.set(key, isSame ? { ...before, at: now(), facts: again } : { ...before, at: invalidatedAt });
      return isSame;
    },
    async observe(key, request, signal) {
      const before = cache.get(key);
      const confirmed = before?.facts.known === true;
      const members = memberSetKey(request);
      const fresh = before?.members === members && now() - before.at < maxListAgeMillis;
      if (before && confirmed && request.quiet && fresh) return withLatestSnapshotChecks(before.facts, key, snapshots);
      const asked = selectMemberTarget(request);
      if (!asked) return { known: false, reason: "no member has joined yet" };
      if (before?.members !== members) hangUp(key);
      const kept =
        steadyStateJobs && !failing.has(key) && mayUsePersistentConnection(request, before)
          ? await listOverPersistentConnection(steadyStateJobs, asked, members, signal)
          : undefined;
      const response = kept ? known(kept) : await jobs.list(asked, signal);
      if (!response.known) {
        hangUp(key);
        failing.add(key);
        cache.delete(key);
        const otherSerialization = response.exception === "HazelcastSerializationException";
        return { known: false, reason: response.reason, ...(otherSerialization && { otherSerialization }) };
      }
      failing.delete(key);
      const list = summarizeJobList(response.value);
      const masterSince = before && continuesPreviousList(before.list, list) ? before.masterSince : now();
      const masterAgeMillis = now() - masterSince;
      const isConfirmed =
        masterAgeMillis >= minConfirmationMillis &&
        confirmsPreviousList(before?.list, list, masterAgeMillis >= masterScanMillis);
      const facts = isConfirmed
        ? withTransitionTimes(
            withLastActive(
              await readJobDetails(
                { jobs, snapshots, key },
                asked,
                countPartitionShares(request),
                response.value,
                signal,
              ),
              getOrCreateClusterMap(active, key),
            ),
            getOrCreateClusterMap(transitions, key),
            await readStoredEntryCounts(jobs, asked, response.value, signal),
            now(),
          )
        : unconfirmedJobFacts(response.value);
      cache.set(key, { at: now(), members, asked, shares: countPartitionShares(request), list, masterSince, facts });
      return facts;
    },
    forget(key) {
      hangUp(key);
      for (const each of [key, ...splitSideKeys(key)]) {
        cache.delete(each);
        failing.delete(each);
        active.delete(each);
        transitions.delete(each);
        snapshots.forget(each);
      }
    },
  };
}

/**
 * Returns whether to try the persistent connection first. If the cluster may be unhealthy, trying it would only delay
 * the response.
 */
function mayUsePersistentConnection(request: JobListRequest, before: JobCacheEntry | undefined): boolean {
  const { quiet, members } = request;
  const allViewsComplete = members.every(({ view }) => view.length === members.length);
  return (
    quiet && allViewsComplete && (!before || (before.members === memberSetKey(request) && before.at !== invalidatedAt))
  );
}

/**
 * Lists the jobs over the persistent connection.
 * @returns undefined if there is no response or it names different members. The member may have joined another cluster
 * since the connection was authenticated.
 */
async function listOverPersistentConnection(
  jobs: PooledJobsClient,
  asked: MemberTarget,
  members: string,
  signal: AbortSignal,
): Promise<JobList | undefined> {
  const response = await jobs.list(asked, signal);
  if (response.known && response.value.members.toSorted().join(" ") === members) return response.value;
  jobs.hangUp(asked.address);
  return undefined;
}

/** @returns undefined if there is no response, or if it names different members or jobs. */
async function refreshJobFacts(
  sources: Sources & { readonly jobs: PooledJobsClient },
  before: JobCacheEntry,
  signal: AbortSignal,
): Promise<JobsFacts | undefined> {
  const list = await listOverPersistentConnection(sources.jobs, before.asked, before.members, signal);
  if (!list || !confirmsPreviousList(before.list, summarizeJobList(list), false)) return undefined;
  return readJobDetails(sources, before.asked, before.shares, list, signal);
}

function memberSetKey({ members }: JobListRequest): string {
  return members
    .map((member) => member.uuid)
    .sort()
    .join(" ");
}

/**
 * Returns the cache keys for the sides of a split, each of which is queried separately. A cluster has fewer than half
 * as many minority sides as members.
 */
export function splitSideKeys(key: string): string[] {
  return Array.from({ length: maxReplicas }, (_, index) => `${key}/side-${index}`);
}

function getOrCreateClusterMap<T>(all: Map<string, Map<string, T>>, key: string): Map<string, T> {
  const found = all.get(key) ?? new Map<string, T>();
  all.set(key, found);
  return found;
}

/**
 * Reads how many entries each job that is taking its final snapshot has stored, which shows whether it is making
 * progress. A failed request is repeated with the next list.
 */
async function readStoredEntryCounts(
  jobs: EngineJobs,
  asked: MemberTarget,
  list: JobList,
  signal: AbortSignal,
): Promise<ReadonlyMap<JobId, number>> {
  const ids = list.jobs.filter((job) => !job.light && job.status === "COMPLETING").map(({ id }) => id);
  const response = ids.length > 0 ? await jobs.storedEntries(asked, ids, signal) : undefined;
  return response?.known ? response.value : new Map();
}

/**
 * Adds each job's last active snapshot. This survives failed list requests, because what a job did before a member loss
 * shows who suspended it.
 */
function withLastActive(facts: JobsFacts, lastActive: LastActive): JobsFacts {
  if (!facts.known) return facts;
  const jobs = facts.jobs.map((job) => ({ ...job, lastActive: lastActive.get(job.id) }));
  const listed = new Set(jobs.map((job) => job.id));
  for (const id of lastActive.keys()) if (!listed.has(id)) lastActive.delete(id);
  for (const { id, status, suspension, snapshot, recordedAt } of jobs) {
    const isActive = status === "RUNNING" || status === "NOT_RUNNING" || status === "STARTING";
    if (isActive && suspension === undefined && recordedAt !== undefined) lastActive.set(id, { snapshot });
  }
  return { ...facts, jobs };
}

/**
 * Selects the member to query. Any member works, but the master is preferred because it responds without forwarding the
 * request.
 */
export function selectMemberTarget({
  members,
  clusterName,
}: Pick<JobListRequest, "members" | "clusterName">): MemberTarget | undefined {
  const first = members[0];
  const master = first && members.find((member) => member.uuid === first.view[0]?.uuid);
  const asked = master ?? first;
  const own = asked?.view.find((member) => member.uuid === asked.uuid);
  return own && { address: { host: memberIp(own.address), port: port.member }, clusterName };
}

/** Counts the members in a member's own view, so that one that is briefly unresponsive is still included. */
function countPartitionShares({ members, shares = Number.POSITIVE_INFINITY }: JobListRequest): number {
  return Math.min(members[0]?.view.length ?? 0, shares);
}

/** Summarizes a job list. Light jobs (queries) are ignored. */
function summarizeJobList({ clusterId, master, jobs }: JobList): JobListSummary {
  const kept = jobs.filter((job) => !job.light);
  return { clusterId, master, jobs: new Map(kept.map((job) => [job.id, hasEnded(job) ? "Ended" : "Active"])) };
}

function unconfirmedJobFacts({ clusterId, jobs }: JobList): JobsFacts {
  const active = jobs.filter((job) => !job.light && !hasEnded(job)).map(({ id, status }) => ({ id, status }));
  const reason = "the list of jobs was read only once so far";
  return { known: false, reason, unconfirmed: { clusterId, jobs: active } };
}

/**
 * Returns whether the list comes from the same master and still has every unfinished job. A missing job may be on the
 * other side of a split that the members have not reported yet, since their responses may be a second old.
 */
function continuesPreviousList(before: JobListSummary, now: JobListSummary): boolean {
  const gone = [...before.jobs].some(([id, was]) => was === "Active" && !now.jobs.has(id));
  return before.clusterId === now.clusterId && before.master === now.master && !gone;
}

/**
 * Returns whether the list confirms the previous one. It must contain every previously unfinished job. Additional jobs
 * are allowed once the master has finished scanning, because two lists are never equal when jobs start and finish
 * constantly.
 */
function confirmsPreviousList(before: JobListSummary | undefined, now: JobListSummary, scanned: boolean): boolean {
  if (!before || !continuesPreviousList(before, now)) return false;
  return scanned || [...now.jobs.keys()].every((id) => before.jobs.has(id));
}

function hasEnded({ status }: Job): boolean {
  return status === "COMPLETED" || status === "FAILED";
}

/**
 * Adds the latest snapshot check results. The checks run between reconciles, so their results are newer than the cached
 * list.
 */
function withLatestSnapshotChecks(facts: JobsFacts, key: string, snapshots: SnapshotSource): JobsFacts {
  if (!facts.known) return facts;
  return {
    ...facts,
    jobs: facts.jobs.map((job) => ({ ...job, completeness: snapshots.latest(key, job.id) ?? job.completeness })),
  };
}

interface Sources {
  readonly jobs: Pick<EngineJobs, "details">;
  readonly snapshots: SnapshotSource;
  readonly key: string;
}

async function readJobDetails(
  { jobs, snapshots, key }: Sources,
  asked: MemberTarget,
  members: number,
  list: JobList,
  signal: AbortSignal,
): Promise<JobsFacts> {
  const kept = list.jobs.filter((job) => !job.light);
  const active = kept.filter((job) => !hasEnded(job));
  const details =
    active.length > 0
      ? await jobs.details(
          asked,
          active.map((job) => job.id),
          signal,
        )
      : undefined;
  if (details && !details.known) return { known: false, reason: details.reason };
  const snapshotRequests = active.map((job) => buildSnapshotRequest(job, details?.value.get(job.id)));
  const found = snapshots.look(key, { asked, members }, snapshotRequests);
  return {
    known: true,
    clusterId: list.clusterId,
    jobs: kept.map((job) => buildJobFacts(job, details?.value.get(job.id), found.get(job.id))),
  };
}

function buildSnapshotRequest({ id, status }: Job, details: JobDetails | undefined): SnapshotCheckRequest {
  const config = knownJobConfig(details);
  return {
    id,
    running: status === "RUNNING",
    keepsState: config && config.guarantee !== "NONE",
    intervalMillis: config?.snapshotIntervalMillis,
    record: details?.record ?? unknown("NoAnswer", "not asked"),
  };
}

function knownJobConfig(details: JobDetails | undefined) {
  return details?.config.known ? details.config.value : undefined;
}

/**
 * Infers job settings from the execution record. Only members can read a job configuration written by a user's
 * serializer (`override-java-serialization`). The record reveals part of it: only protected jobs need a quorum, and
 * only jobs that keep their state have a snapshot.
 */
function inferSettingsFromRecord({ config, record }: JobDetails): Pick<JobFacts, "protected" | "keepsState"> {
  const isUnreadable = !config.known && config.why === "Malformed";
  if (!isUnreadable || !record.known || !record.value) return { protected: undefined, keepsState: undefined };
  const { quorumSize, snapshot } = record.value;
  return { protected: quorumSize > 0, keepsState: snapshot ? true : undefined };
}

function buildJobFacts(
  job: Job,
  details: JobDetails | undefined,
  completeness: SnapshotCompleteness | undefined,
): JobFacts {
  const config = knownJobConfig(details);
  const record = details?.record.known ? details.record.value : undefined;
  // The list is slightly older than the record.
  const suspension = job.suspension ?? record?.suspension;
  return {
    id: job.id,
    name: job.name,
    status: job.status,
    ...(details && !config
      ? inferSettingsFromRecord(details)
      : { protected: config?.splitBrainProtection, keepsState: config && config.guarantee !== "NONE" }),
    quorum: record?.quorumSize,
    suspension: suspension && (suspension.by === "User" ? "" : suspension.cause),
    failure: job.failure,
    ...(job.statement !== undefined && { statement: job.statement }),
    autoScaling: config?.autoScaling,
    snapshotInterval: config?.snapshotIntervalMillis,
    snapshot: lastSnapshotFacts(record),
    submittedAt: job.submittedAt,
    recordedAt: record?.timestamp,
    lastActive: undefined,
    completeness: completeness ?? { kind: "Small", chunks: 0 },
  };
}

function lastSnapshotFacts(record: ExecutionRecord | undefined): SnapshotFacts | undefined {
  const stats = record?.snapshot?.stats;
  return stats && { id: stats.snapshotId, startedAt: stats.startedAt, endedAt: stats.endedAt };
}
