import type { Facts, Job, Snapshot } from "./facts.ts";
import type { Member } from "./member.ts";

/** The number of entries that a job emits to each snapshot. */
const keysPerSnapshot = 10;
const tickMillis = 100;
/** A job starts once nothing has blocked it for this long. */
const startDelayMillis = 1_000;
/** The default of the engine's `scale-up-delay-millis`, after which a job restarts to include new members. */
const scaleUpMillis = 10_000;

/** Returns the number of members that a job with split-brain protection needs in order to start. */
export function quorumSizeFor(members: number): number {
  return Math.floor(members / 2) + 1;
}

/**
 * Returns the job with a new snapshot of its count. A job without a processing guarantee takes no snapshots and is
 * returned unchanged.
 */
function withSnapshot(job: Job, value: number): Job {
  if (job.guarantee === "NONE") return job;
  const now = Date.now();
  const id = (job.snapshot?.id ?? -1) + 1;
  const snapshot: Snapshot = { id, value, startedAt: now - 2, endedAt: now, keys: keysPerSnapshot };
  return { ...job, snapshot, emitted: job.emitted + keysPerSnapshot };
}

/**
 * Returns the job after a graceful end of its execution, with a terminal snapshot from which the next execution
 * resumes.
 */
export function withExecutionEnded(job: Job, count: number | undefined, status: Job["status"]): Job {
  if (count === undefined) return withExecutionAborted(job, status);
  const { snapshot, ...saved } = withSnapshot(job, count);
  const executions = job.executions.map((each, index) =>
    index === job.executions.length - 1 && each.to === undefined ? { ...each, to: count } : each,
  );
  return { ...saved, ...(snapshot && { snapshot }), executions, status };
}

/** Returns the job after its execution was aborted. Progress since the last snapshot is lost. */
export function withExecutionAborted(job: Job, status: Job["status"]): Job {
  return { ...job, status };
}

function withExecutionStarted(job: Job, members: number): Job {
  const from = job.snapshot?.value ?? 0;
  const execution = { id: job.executions.length + 1, from, members, startedAt: Date.now() };
  return { ...job, status: "RUNNING", executed: true, emitted: 0, executions: [...job.executions, execution] };
}

/** As in the engine, a job that is neither finished nor suspended starts as soon as it can. */
const startableStatuses: readonly Job["status"][] = ["NOT_RUNNING", "STARTING"];

/** Runs the cluster's jobs whenever this member is the master. Resolves when `stopped` returns true. */
export async function coordinateJobs(member: Member, stopped: () => boolean): Promise<void> {
  let unblockedSince = Date.now();
  let members = "";
  let membersSince = Date.now();
  while (!stopped()) {
    await new Promise((resolve) => setTimeout(resolve, tickMillis));
    const { facts } = member;
    if (!member.isMaster || !facts) {
      member.counts.clear();
      continue;
    }
    const now = Date.now();
    if (!mayStart(member, facts)) unblockedSince = now;
    const list = facts.members.map(({ uuid }) => uuid).join();
    if (list !== members) membersSince = now;
    members = list;
    const timing = { start: now - unblockedSince >= startDelayMillis, scale: now - membersSince >= scaleUpMillis };
    for (const job of facts.jobs) await member.alone(() => tick(member, job.id, timing));
  }
}

function mayStart(member: Member, facts: Facts): boolean {
  return (
    facts.state !== "PASSIVE" && member.enteringPassive === undefined && member.phase === "Joined" && member.isSafe
  );
}

interface Timing {
  readonly start: boolean;
  readonly scale: boolean;
}

async function tick(member: Member, id: string, timing: Timing): Promise<void> {
  const job = member.facts?.jobs.find((each) => each.id === id);
  if (!job || !member.facts || !member.isMaster) return;
  const size = member.facts.members.length;
  if (job.status === "RUNNING") return count(member, job, timing.scale && job.executions.at(-1)?.members !== size);
  member.counts.delete(job.id);
  if (!timing.start || !startableStatuses.includes(job.status) || size < job.quorum) return;
  await replaceJob(member, withExecutionStarted(job, size));
  member.counts.set(job.id, job.snapshot?.value ?? 0);
}

async function count(member: Member, job: Job, rescale: boolean): Promise<void> {
  const before = member.counts.get(job.id);
  // The execution started under another master, so its progress since the last snapshot is lost.
  if (before === undefined) return replaceJob(member, withExecutionAborted(job, "NOT_RUNNING"));
  const now = before + 1;
  member.counts.set(job.id, now);
  if (rescale) return replaceJob(member, withExecutionEnded(job, now, "NOT_RUNNING"));
  const last = job.snapshot?.endedAt ?? job.executions.at(-1)?.startedAt ?? 0;
  if (job.guarantee !== "NONE" && !member.controls.holdSnapshots && Date.now() - last >= job.intervalMillis) {
    await replaceJob(member, withSnapshot(job, now), "others");
  }
}

/** Replaces the job that has the same ID in the cluster's shared state. */
export function replaceJob(member: Member, job: Job, first?: "others"): Promise<void> {
  const next = (facts: Facts) => ({ ...facts, jobs: facts.jobs.map((each) => (each.id === job.id ? job : each)) });
  return member.change(next, first);
}
