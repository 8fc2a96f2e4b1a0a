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

/** At rest a list is this old at most before the next is asked for; while something moves each pass asks. */
const restMillis = 30_000;
/** Looks at rest are ten seconds apart: by the next one a list of this age would be too old. */
const dueMillis = 22_000;

/**
 * A new master finds the jobs by a scan of their records, every 5 s, and until then it may list none or some of them. Twice
 * that after it was first heard, a job more than before is a new one.
 */
const scannedMillis = 10_000;

/**
 * Right after a master's death an engine lists no jobs for some 100 ms, without an error (seen on real engines). Two such lists would bear
 * each other out.
 */
const emptyMillis = 1_000;

export interface JobSource {
  /**
   * What the engine says of its jobs. A list counts once a second one bears it out that came from the same cluster and
   * master, at least a second after that master was first heard.
   */
  observe(key: string, question: JobQuestion, signal: AbortSignal): Promise<JobsFacts>;
  /** Between passes: asks again when that is due. @returns false where jobs or members are not as they were; the next pass asks then */
  saySame(key: string, signal: AbortSignal): Promise<boolean>;
  /** Closes the connection that is kept at rest. */
  hangUp(key: string): void;
  forget(key: string): void;
}

export interface JobQuestion {
  /** Members that have joined. */
  readonly members: readonly KnownMember[];
  readonly clusterName: string;
  /** Fewer than members where zones give some of them more partitions: see `sharesOf`. */
  readonly shares?: number;
  /** Nothing is under way: an answer of some seconds ago will do. */
  readonly quiet: boolean;
}

/** The time of a list that a later one has contradicted. */
const outdated = Number.NEGATIVE_INFINITY;

interface Memory {
  readonly at: number;
  /** UUIDs of the members that there were then: with others the jobs may be others. */
  readonly members: string;
  readonly asked: Asked;
  readonly shares: number;
  readonly list: Heard;
  /** When this cluster's master was first heard, without a failed question or a lost job since. */
  readonly masterSince: number;
  readonly facts: JobsFacts;
}

/** What the next list is compared with. A cluster may have a thousand ended jobs, and an operator a thousand clusters. */
type Heard = Pick<JobList, "clusterId" | "master"> & { readonly jobs: ReadonlyMap<JobId, "Active" | "Ended"> };

/** By job: its snapshot when it was last seen neither suspended nor on its way there. */
type LastActive = Map<string, NonNullable<JobFacts["lastActive"]>>;

/** @param atRest without it jobs are asked for in passes alone */
export function createJobSource(
  jobs: EngineJobs,
  snapshots: SnapshotSource,
  now: () => number,
  atRest?: JobsAtRest,
): JobSource {
  const memories = new Map<string, Memory>();
  const active = new Map<string, LastActive>();
  const moving = new Map<string, MovingJobs>();
  /** Clusters whose last list was not had. */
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

/** Not where there may be trouble: to ask on a kept connection first would only make the answer later. */
function mayKeep(question: JobQuestion, before: Memory | undefined): boolean {
  const { quiet, members } = question;
  const isWhole = members.every(({ view }) => view.length === members.length);
  return quiet && isWhole && (!before || (before.members === membersOf(question) && before.at !== outdated));
}

/** @returns undefined where there is no answer, or one of other members: these may have joined another cluster since it let us in */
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

/** @returns undefined where there is no answer, or one of other members or other jobs */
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

/** Sides of a split are asked under keys of their own; a cluster has less than half as many smaller sides as members. */
export function sideKeys(key: string): string[] {
  return Array.from({ length: maxReplicas }, (_, index) => `${key}/side-${index}`);
}

function rememberedOf<T>(all: Map<string, Map<string, T>>, key: string): Map<string, T> {
  const found = all.get(key) ?? new Map<string, T>();
  all.set(key, found);
  return found;
}

/** Of jobs that are taking their last snapshot: whether it gets on. What is not had is asked for again. */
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

/** Kept over lists that are not known: what a job did before a loss is what tells who suspended it. */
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

/** Any member may be asked; the master answers without asking another. */
export function askedOf({ members, clusterName }: Pick<JobQuestion, "members" | "clusterName">): Asked | undefined {
  const first = members[0];
  const master = first && members.find((member) => member.uuid === first.view[0]?.uuid);
  const asked = master ?? first;
  const own = asked?.view.find((member) => member.uuid === asked.uuid);
  return own && { address: { host: ipOf(own.address), port: port.member }, clusterName };
}

/** As a member sees it: one that does not answer for a moment is still one of them. */
function sharesIn({ members, shares = Number.POSITIVE_INFINITY }: JobQuestion): number {
  return Math.min(members[0]?.view.length ?? 0, shares);
}

/** Light jobs (queries) do not matter here. */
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
 * Of the same master, and with every job that had not ended. One that is gone may be on the other side of a split, which members have not
 * told of yet: their answers may be a second old.
 */
function goesOn(before: Heard, now: Heard): boolean {
  const gone = [...before.jobs].some(([id, was]) => was === "Active" && !now.jobs.has(id));
  return before.clusterId === now.clusterId && before.master === now.master && !gone;
}

/**
 * Has every job of the list before that had not ended, and only these while the master may not know all yet. Where jobs come
 * and go all the time no two lists are ever equal.
 */
function confirms(before: Heard | undefined, now: Heard, scanned: boolean): boolean {
  if (!before || !goesOn(before, now)) return false;
  return scanned || [...now.jobs.keys()].every((id) => before.jobs.has(id));
}

function hasEnded({ status }: Job): boolean {
  return status === "COMPLETED" || status === "FAILED";
}

/** Comparisons go on between passes: what they found out is younger than the list. */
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
 * Only members can read a configuration that a serializer of the user's has written (`override-java-serialization`). The record tells a
 * part of it: no unprotected job needs a quorum, and no job has a snapshot that does not keep its state.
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
  // The list is a moment older than the record.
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
