import { excerpt } from "./answer.ts";
import { mapInBatches } from "./batches.ts";
import { readJobConfig, readSuspensionCause, type Suspension, suspensionOf } from "./job-data.ts";
import { type JobId, jobIdOf } from "./job-id.ts";
import type { Conversation } from "./protocol/connection.ts";
import { EngineError } from "./protocol/errors.ts";
import {
  type JobSummary,
  jobConfig,
  jobIds,
  jobStatus,
  jobSubmissionTime,
  jobSummaries,
  jobSuspensionCause,
  membersEvent,
  membersListener,
  readMembers,
} from "./protocol/messages.ts";
import { atLeast, isPlatform } from "./server-version.ts";

/**
 * Job statuses in the order of the engine's ordinals. COMPLETING means that the job is changing to another status,
 * which includes a pending suspension.
 */
const statuses = [
  "NOT_RUNNING",
  "STARTING",
  "RUNNING",
  "SUSPENDED",
  "SUSPENDED_EXPORTING_SNAPSHOT",
  "COMPLETING",
  "FAILED",
  "COMPLETED",
] as const;

/** UNKNOWN stands for an ordinal that this operator does not know. It is never a reason to act on the job. */
export type JobStatus = (typeof statuses)[number] | "UNKNOWN";

export interface Job {
  readonly id: JobId;
  /**
   * The name, made printable and cut to 256 characters. Undefined if the job has none. Names are not unique among ended
   * jobs.
   */
  readonly name: string | undefined;
  readonly status: JobStatus;
  /** A light job runs without records, snapshots and coordination, so it cannot be saved. */
  readonly light: boolean;
  /** Milliseconds since the epoch. */
  readonly submittedAt: number;
  /** Undefined before 5.3, where the engine does not report it. */
  readonly userCancelled: boolean | undefined;
  /** Only set for a suspended job. */
  readonly suspension: Suspension | undefined;
  /** The beginning of the engine's error message for a failed job. Available from 5.2. */
  readonly failure: string | undefined;
  /** The CREATE JOB statement of an SQL job that has not ended. */
  readonly statement?: string;
}

export interface JobList {
  readonly clusterId: string;
  /** The UUID of the master, as the queried member sees it. */
  readonly master: string | undefined;
  readonly jobs: readonly Job[];
}

/** A job list with the UUIDs of all members, as the queried member sees them. */
export type JobsAndMembers = JobList & { readonly members: readonly string[] };

/** Lists the jobs with the requests that the member's version supports. */
export async function listJobs(talk: Conversation): Promise<JobList> {
  const { members: _, ...list } = await listJobsAndMembers(talk);
  return list;
}

export async function listJobsAndMembers(talk: Conversation): Promise<JobsAndMembers> {
  const { clusterId, serverVersion } = talk.peer;
  const jobsOf = atLeast(serverVersion, 5, 2) ? bySummary : oneByOne;
  const [members, jobs] = await Promise.all([membersOf(talk), jobsOf(talk)]);
  return { clusterId, master: members[0], jobs, members };
}

async function membersOf(talk: Conversation): Promise<string[]> {
  await talk.ask(membersListener);
  return readMembers(await talk.event(membersEvent)).map(({ uuid }) => uuid);
}

async function bySummary(talk: Conversation): Promise<Job[]> {
  const jobs: Job[] = [];
  for (const summary of await talk.ask(jobSummaries)) {
    const id = jobIdOf(summary.id);
    const status = statuses[summary.status] ?? "UNKNOWN";
    jobs.push({
      id,
      name: summary.nameOrId === id ? undefined : printable(summary.nameOrId),
      status,
      light: summary.light,
      submittedAt: summary.submittedAt,
      userCancelled: summary.userCancelled,
      suspension: status === "SUSPENDED" ? await suspensionOfSummary(talk, summary) : undefined,
      failure: status === "FAILED" && summary.failure ? excerpt(summary.failure) : undefined,
      ...(summary.statement !== undefined &&
        !summary.light &&
        summary.completedAt === 0 && { statement: summary.statement }),
    });
  }
  return jobs;
}

/** 5.2 does not include the suspension cause in the list, so it needs a separate request. */
async function suspensionOfSummary(talk: Conversation, summary: JobSummary): Promise<Suspension | undefined> {
  if (summary.userCancelled === undefined) return suspensionOfJob(talk, summary.id);
  return summary.suspensionCause === undefined ? undefined : suspensionOf(summary.suspensionCause);
}

const noJob = "JobNotFoundException";
const notSuspended = "IllegalStateException";

async function suspensionOfJob(talk: Conversation, id: bigint): Promise<Suspension | undefined> {
  const data = await unless([noJob, notSuspended], () => talk.ask(jobSuspensionCause(id)));
  return data && readSuspensionCause(data);
}

/** Queries each job separately, as standalone Jet 4.x requires. A job that disappears in the meantime is omitted. */
async function oneByOne(talk: Conversation): Promise<Job[]> {
  const ids = await talk.ask(jobIds);
  const jobs = await mapInBatches(ids, (id) => unless([noJob], () => jobOf(talk, id)));
  return jobs.filter((job) => job !== undefined);
}

async function jobOf(talk: Conversation, id: bigint): Promise<Job> {
  const platform = isPlatform(talk.peer.serverVersion);
  const [number, config, submittedAt] = await Promise.all([
    talk.ask(jobStatus(id)),
    talk.ask(jobConfig(id, platform)),
    talk.ask(jobSubmissionTime(id, platform)),
  ]);
  const status = statuses[number] ?? "UNKNOWN";
  const { name } = readJobConfig(config);
  return {
    id: jobIdOf(id),
    name: name === undefined ? undefined : printable(name),
    status,
    light: false,
    submittedAt,
    userCancelled: undefined,
    suspension: status === "SUSPENDED" ? await suspensionOfJob(talk, id) : undefined,
    failure: undefined,
  };
}

/**
 * Returns undefined if the engine responds with one of these exceptions, which mean that the requested item no longer
 * exists.
 */
async function unless<T>(gone: readonly string[], question: () => Promise<T>): Promise<T | undefined> {
  try {
    return await question();
  } catch (error) {
    if (error instanceof EngineError && gone.includes(error.kind)) return undefined;
    throw error;
  }
}

const nameLimit = 256;

function printable(name: string): string {
  const clean = name.replace(/[\p{Cc}\p{Cf}\p{Co}\p{Cn}\p{Cs}\p{Zl}\p{Zp}]/gu, "\ufffd");
  return clean.length > nameLimit ? `${clean.slice(0, nameLimit - 1)}…` : clean;
}
