/**
 * Lists and caches the Jet jobs of each cluster. A new master can return an incomplete list without an error, so a list
 * is trusted only after a second one confirms it.
 */

import { maxReplicas } from "../api/limits.ts";
import { port } from "../api/names.ts";
import type { Completeness, JobFacts, JobsFacts, KnownMember, SnapshotFacts } from "../core/evidence/observation.ts";
import { ipOf } from "../core/evidence/views.ts";
import { known, unknown } from "../engine/answer.ts";
import type { ExecutionRecord } from "../engine/job-data.ts";
import type { JobId } from "../engine/job-id.ts";
import type { Asked, EngineJobs, Job, JobDetails, JobList, JobsAtRest } from "../engine/jobs.ts";
import { type MovingJobs, withMoving } from "./moving-jobs.ts";
import { sameJobs } from "./same-jobs.ts";
import type { SnapshotQuestion, SnapshotSource } from "./snapshots.ts";

/**
 * The maximum age of a cached job list in steady state. While an operation is in progress, every reconcile fetches the
 * list.
 */
const restMillis = 30_000;
/**
 * The age at which a health poll refreshes the list. Polls are ten seconds apart, so a list of this age would expire
 * before the next one.
 */
const dueMillis = 22_000;

/**
 * A new master discovers jobs by scanning their records every 5 s, and until then may list none or only some of them.
 * Two scan periods after the master first responded, an additional job in the list is a newly submitted one.
 */
const scannedMillis = 10_000;

/**
 * Right after a master dies, the engine lists no jobs for roughly 100 ms without an error (observed on real engines).
 * Two such lists would confirm each other, so confirmation waits this long.
 */
const emptyMillis = 1_000;

export interface JobSource {
  /**
   * Returns the jobs that the engine reports. A list is trusted once a second list from the same cluster and master
   * confirms it, at least one second after that master first responded.
   */
  observe(key: string, question: JobQuestion, signal: AbortSignal): Promise<JobsFacts>;
  /**
   * Refreshes the list between reconciles when it is due.
   * @returns false if the jobs or members have changed. The next reconcile then fetches the list.
   */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Closes the connection that is kept open in steady state. */
  hangUp(key: string): void;
  forget(key: string): void;
}

export interface JobQuestion {
  /** The members that have joined. */
  readonly members: readonly KnownMember[];
  readonly clusterName: string;
  /** Lower than the member count when zones give some members more partitions than others. See `sharesOf`. */
  readonly shares?: number;
  /** True if no operation is in progress, so a response from some seconds ago is good enough. */
  readonly quiet: boolean;
}

/** The timestamp given to a cached list that a later list has contradicted. */
const outdated = Number.NEGATIVE_INFINITY;

interface Memory {
  readonly at: number;
  /** The UUIDs of the members at that time. If the members change, the jobs may have changed too. */
  readonly members: string;
  readonly asked: Asked;
  readonly shares: number;
  readonly list: Heard;
  /** When this cluster's master first responded. A failed request or a missing job resets it. */
  readonly masterSince: number;
  readonly facts: JobsFacts;
}

/**
 * The part of a list that the next list is compared with. It is kept small, because a cluster may have a thousand
 * finished jobs and an operator a thousand clusters.
 */
type Heard = Pick<JobList, "clusterId" | "master"> & { readonly jobs: ReadonlyMap<JobId, "Active" | "Ended"> };

/** Each job's snapshot at the last time that the job was seen neither suspended nor suspending. */
type LastActive = Map<string, NonNullable<JobFacts["lastActive"]>>;

/**
 * @param steadyStateJobs lists jobs over a persistent connection. Without it, jobs are listed only during reconciles.
 */
export function createJobSource(
  jobs: EngineJobs,
  snapshots: SnapshotSource,
  now: () => number,
  atRest?: JobsAtRest,
): JobSource {
  const memories = new Map<string, Memory>();
  const active = new Map<string, LastActive>();
  const moving = new Map<string, MovingJobs>();
  /** The clusters whose last list request failed. */
  const failing = new Set<string>();
  const hangUp = (key: string) => {
    const address = memories.get(key)?.asked.address;
    if (address) atRest?.hangUp(address);
  };
  return {
    hangUp,
    async saySame(key, signal) {
      const before = memories.get(key);
      if (!before || now() - before.at < dueMillis) return true;
      const facts = atRest && (await askAgain({ jobs: atRest, snapshots, key }, before, signal));
      const again = facts && withLastActive(facts, rememberedOf(active, key));
      const isSame = again !== undefined && sameJobs(before.facts, again);
      memories.set(key, isSame ? { ...before, at: now(), facts: again } : { ...before, at: outdated });
      return isSame;
    },
    async observe(key, question, signal) {
      const before = memories.get(key);
      const confirmed = before?.facts.known === true;
      const members = membersOf(question);
      const fresh = before?.members === members && now() - before.at < restMillis;
      if (before && confirmed && question.quiet && fresh) return withLatest(before.facts, key, snapshots);
      const asked = askedOf(question);
      if (!asked) return { known: false, reason: "no member has joined yet" };
      if (before?.members !== members) hangUp(key);
      const kept =
        atRest && !failing.has(key) && mayKeep(question, before)
          ? await keptList(atRest, asked, members, signal)
          : undefined;
      const answer = kept ? known(kept) : await jobs.list(asked, signal);
      if (!answer.known) {
        hangUp(key);
        failing.add(key);
        memories.delete(key);
        const otherSerialization = answer.exception === "HazelcastSerializationException";
        return { known: false, reason: answer.reason, ...(otherSerialization && { otherSerialization }) };
      }
      failing.delete(key);
      const list = heardOf(answer.value);
      const masterSince = before && goesOn(before.list, list) ? before.masterSince : now();
      const heardMillis = now() - masterSince;
      const counts = heardMillis >= emptyMillis && confirms(before?.list, list, heardMillis >= scannedMillis);
      const facts = counts
        ? withMoving(
            withLastActive(
              await detailed({ jobs, snapshots, key }, asked, sharesIn(question), answer.value, signal),
              rememberedOf(active, key),
            ),
            rememberedOf(moving, key),
            await storedOf(jobs, asked, answer.value, signal),
            now(),
          )
        : unconfirmed(answer.value);
      memories.set(key, { at: now(), members, asked, shares: sharesIn(question), list, masterSince, facts });
      return facts;
    },
    forget(key) {
      hangUp(key);
      for (const each of [key, ...sideKeys(key)]) {
        memories.delete(each);
        failing.delete(each);
        active.delete(each);
        moving.delete(each);
        snapshots.forget(each);
      }
    },
  };
}

/**
 * Returns whether to try the persistent connection first. If the cluster may be unhealthy, trying it would only delay
 * the response.
 */
function mayKeep(question: JobQuestion, before: Memory | undefined): boolean {
  const { quiet, members } = question;
  const isWhole = members.every(({ view }) => view.length === members.length);
  return quiet && isWhole && (!before || (before.members === membersOf(question) && before.at !== outdated));
}

/**
 * Lists the jobs over the persistent connection.
 * @returns undefined if there is no response or it names different members. The member may have joined another cluster
 * since the connection was authenticated.
 */
async function keptList(
  jobs: JobsAtRest,
  asked: Asked,
  members: string,
  signal: AbortSignal,
): Promise<JobList | undefined> {
  const answer = await jobs.list(asked, signal);
  if (answer.known && answer.value.members.toSorted().join(" ") === members) return answer.value;
  jobs.hangUp(asked.address);
  return undefined;
}

/** @returns undefined if there is no response, or if it names different members or jobs. */
async function askAgain(
  sources: Sources & { readonly jobs: JobsAtRest },
  before: Memory,
  signal: AbortSignal,
): Promise<JobsFacts | undefined> {
  const list = await keptList(sources.jobs, before.asked, before.members, signal);
  if (!list || !confirms(before.list, heardOf(list), false)) return undefined;
  return detailed(sources, before.asked, before.shares, list, signal);
}

function membersOf({ members }: JobQuestion): string {
  return members
    .map((member) => member.uuid)
    .sort()
    .join(" ");
}

/**
 * Returns the cache keys for the sides of a split, each of which is queried separately. A cluster has fewer than half
 * as many minority sides as members.
 */
export function sideKeys(key: string): string[] {
  return Array.from({ length: maxReplicas }, (_, index) => `${key}/side-${index}`);
}

function rememberedOf<T>(all: Map<string, Map<string, T>>, key: string): Map<string, T> {
  const found = all.get(key) ?? new Map<string, T>();
  all.set(key, found);
  return found;
}

/**
 * Reads how many entries each job that is taking its final snapshot has stored, which shows whether it is making
 * progress. A failed request is repeated with the next list.
 */
async function storedOf(
  jobs: EngineJobs,
  asked: Asked,
  list: JobList,
  signal: AbortSignal,
): Promise<ReadonlyMap<JobId, number>> {
  const ids = list.jobs.filter((job) => !job.light && job.status === "COMPLETING").map(({ id }) => id);
  const answer = ids.length > 0 ? await jobs.storedEntries(asked, ids, signal) : undefined;
  return answer?.known ? answer.value : new Map();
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
    const moves = status === "RUNNING" || status === "NOT_RUNNING" || status === "STARTING";
    if (moves && suspension === undefined && recordedAt !== undefined) lastActive.set(id, { snapshot });
  }
  return { ...facts, jobs };
}

/**
 * Selects the member to query. Any member works, but the master is preferred because it responds without forwarding the
 * request.
 */
export function askedOf({ members, clusterName }: Pick<JobQuestion, "members" | "clusterName">): Asked | undefined {
  const first = members[0];
  const master = first && members.find((member) => member.uuid === first.view[0]?.uuid);
  const asked = master ?? first;
  const own = asked?.view.find((member) => member.uuid === asked.uuid);
  return own && { address: { host: ipOf(own.address), port: port.member }, clusterName };
}

/** Counts the members in a member's own view, so that one that is briefly unresponsive is still included. */
function sharesIn({ members, shares = Number.POSITIVE_INFINITY }: JobQuestion): number {
  return Math.min(members[0]?.view.length ?? 0, shares);
}

/** Summarizes a job list. Light jobs (queries) are ignored. */
function heardOf({ clusterId, master, jobs }: JobList): Heard {
  const kept = jobs.filter((job) => !job.light);
  return { clusterId, master, jobs: new Map(kept.map((job) => [job.id, hasEnded(job) ? "Ended" : "Active"])) };
}

function unconfirmed({ clusterId, jobs }: JobList): JobsFacts {
  const active = jobs.filter((job) => !job.light && !hasEnded(job)).map(({ id, status }) => ({ id, status }));
  const reason = "the list of jobs was read only once so far";
  return { known: false, reason, unconfirmed: { clusterId, jobs: active } };
}

/**
 * Returns whether the list comes from the same master and still has every unfinished job. A missing job may be on the
 * other side of a split that the members have not reported yet, since their responses may be a second old.
 */
function goesOn(before: Heard, now: Heard): boolean {
  const gone = [...before.jobs].some(([id, was]) => was === "Active" && !now.jobs.has(id));
  return before.clusterId === now.clusterId && before.master === now.master && !gone;
}

/**
 * Returns whether the list confirms the previous one. It must contain every previously unfinished job. Additional jobs
 * are allowed once the master has finished scanning, because two lists are never equal when jobs start and finish
 * constantly.
 */
function confirms(before: Heard | undefined, now: Heard, scanned: boolean): boolean {
  if (!before || !goesOn(before, now)) return false;
  return scanned || [...now.jobs.keys()].every((id) => before.jobs.has(id));
}

function hasEnded({ status }: Job): boolean {
  return status === "COMPLETED" || status === "FAILED";
}

/**
 * Adds the latest snapshot check results. The checks run between reconciles, so their results are newer than the cached
 * list.
 */
function withLatest(facts: JobsFacts, key: string, snapshots: SnapshotSource): JobsFacts {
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

async function detailed(
  { jobs, snapshots, key }: Sources,
  asked: Asked,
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
  const questions = active.map((job) => snapshotQuestion(job, details?.value.get(job.id)));
  const found = snapshots.look(key, { asked, members }, questions);
  return {
    known: true,
    clusterId: list.clusterId,
    jobs: kept.map((job) => factsOf(job, details?.value.get(job.id), found.get(job.id))),
  };
}

function snapshotQuestion({ id, status }: Job, details: JobDetails | undefined): SnapshotQuestion {
  const config = configOf(details);
  return {
    id,
    running: status === "RUNNING",
    keepsState: config && config.guarantee !== "NONE",
    intervalMillis: config?.snapshotIntervalMillis,
    record: details?.record ?? unknown("NoAnswer", "not asked"),
  };
}

function configOf(details: JobDetails | undefined) {
  return details?.config.known ? details.config.value : undefined;
}

/**
 * Infers job settings from the execution record. Only members can read a job configuration written by a user's
 * serializer (`override-java-serialization`). The record reveals part of it: only protected jobs need a quorum, and
 * only jobs that keep their state have a snapshot.
 */
function toldByRecord({ config, record }: JobDetails): Pick<JobFacts, "protected" | "keepsState"> {
  const isUnreadable = !config.known && config.why === "Malformed";
  if (!isUnreadable || !record.known || !record.value) return { protected: undefined, keepsState: undefined };
  const { quorumSize, snapshot } = record.value;
  return { protected: quorumSize > 0, keepsState: snapshot ? true : undefined };
}

function factsOf(job: Job, details: JobDetails | undefined, completeness: Completeness | undefined): JobFacts {
  const config = configOf(details);
  const record = details?.record.known ? details.record.value : undefined;
  // The list is slightly older than the record.
  const suspension = job.suspension ?? record?.suspension;
  return {
    id: job.id,
    name: job.name,
    status: job.status,
    ...(details && !config
      ? toldByRecord(details)
      : { protected: config?.splitBrainProtection, keepsState: config && config.guarantee !== "NONE" }),
    quorum: record?.quorumSize,
    suspension: suspension && (suspension.by === "User" ? "" : suspension.cause),
    failure: job.failure,
    ...(job.statement !== undefined && { statement: job.statement }),
    autoScaling: config?.autoScaling,
    snapshotInterval: config?.snapshotIntervalMillis,
    snapshot: snapshotOf(record),
    submittedAt: job.submittedAt,
    recordedAt: record?.timestamp,
    lastActive: undefined,
    completeness: completeness ?? { kind: "Small", chunks: 0 },
  };
}

function snapshotOf(record: ExecutionRecord | undefined): SnapshotFacts | undefined {
  const stats = record?.snapshot?.stats;
  return stats && { id: stats.snapshotId, startedAt: stats.startedAt, endedAt: stats.endedAt };
}
