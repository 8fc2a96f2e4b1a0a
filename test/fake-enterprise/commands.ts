import { randomBytes } from "node:crypto";
import { allMemberUuids, type ClusterState, type Facts, type Job } from "./facts.ts";
import { quorumSizeFor, replaceJob, withExecutionEnded } from "./jobs.ts";
import type { Member } from "./member.ts";
import { type Command, Refusal, type Submission, sendToPeer } from "./peers.ts";

const responseTimeoutMillis = 3_000;
const illegalState = "java.lang.IllegalStateException";

/** The result of a request to change the cluster state. */
export interface StateChange {
  readonly changed: boolean;
  readonly state: ClusterState;
}

/**
 * Executes a command. Only the master may call this.
 * @throws Refusal with the engine's exception
 */
export async function executeCommand(member: Member, command: Command): Promise<unknown> {
  switch (command.kind) {
    case "changeState":
      return changeState(member, command.to);
    case "submit":
      return submit(member, command.job);
    case "suspend":
      return suspend(member, command.id);
    case "resume":
      return resume(member, command.id);
    case "protect":
      return protect(member, command.id, command.protection);
    default:
      return command satisfies never;
  }
}

/**
 * Changes the cluster state. As observed on real engines, a change to PASSIVE first waits for the jobs' terminal
 * snapshots without a time limit, and the state is unchanged during that wait. Every member must then agree. If one
 * does not, the only effect is that the jobs restart.
 */
async function changeState(member: Member, to: ClusterState): Promise<StateChange> {
  if (member.facts?.state === to) return { changed: false, state: to };
  if (to !== "PASSIVE") {
    await member.alone(() => member.change((facts) => withClusterState(facts, to)));
    return { changed: true, state: to };
  }
  member.enteringPassive ??= enterPassive(member).finally(() => {
    member.enteringPassive = undefined;
  });
  await member.enteringPassive;
  return { changed: true, state: to };
}

async function enterPassive(member: Member): Promise<void> {
  await member.alone(() =>
    member.change((facts) => ({
      ...facts,
      jobs: facts.jobs.map((job) => (job.status === "RUNNING" ? { ...job, status: "COMPLETING" } : job)),
    })),
  );
  const counts = new Map(member.counts);
  await waitUntilSnapshotsAllowed(member);
  await member.alone(async () => {
    await member.change((facts) => ({
      ...facts,
      jobs: facts.jobs.map((job) =>
        job.status === "COMPLETING" ? withExecutionEnded(job, counts.get(job.id), "NOT_RUNNING") : job,
      ),
    }));
    await prepareAllMembers(member, "PASSIVE");
    await member.change((facts) => withClusterState(facts, "PASSIVE"));
  });
}

async function waitUntilSnapshotsAllowed(member: Member): Promise<void> {
  while (member.controls.holdSnapshots) await new Promise((resolve) => setTimeout(resolve, 50));
}

async function prepareAllMembers(member: Member, to: ClusterState): Promise<void> {
  prepare(member, to);
  const others = member.view.filter(({ uuid }) => uuid !== member.uuid);
  await Promise.all(others.map(({ address }) => sendToPeer(address, { kind: "prepare", to }, responseTimeoutMillis)));
}

/**
 * This member's vote on a state change.
 * @throws Refusal if it rejects the change
 */
export function prepare(member: Member, to: ClusterState): void {
  if (to === "PASSIVE" && member.controls.refusePassive) {
    throw new Refusal("com.hazelcast.transaction.TransactionException", `${member.address} refuses to become ${to}`);
  }
}

/** Applies a state change. When the cluster leaves FROZEN or PASSIVE, it forgets its missing members. */
function withClusterState(facts: Facts, state: ClusterState): Facts {
  if (facts.state === state) return facts;
  const locked = state === "FROZEN" || state === "PASSIVE";
  if (locked || facts.missing.length === 0) return { ...facts, state };
  return { ...facts, state, missing: [], listVersion: facts.listVersion + 1 };
}

function requireNotPassive(member: Member): Facts {
  const { facts } = member;
  if (!facts || facts.state === "PASSIVE") throw new Refusal(illegalState, "Cluster is in PASSIVE state!");
  return facts;
}

function requireJob(facts: Facts, id: string): Job {
  const job = facts.jobs.find((each) => each.id === id);
  if (!job) {
    const printedId = id.match(/.{4}/g)?.join("-") ?? id;
    throw new Refusal("com.hazelcast.jet.core.JobNotFoundException", `Job with id ${printedId} not found`);
  }
  return job;
}

async function submit(member: Member, { name, guarantee, protection, intervalMillis }: Submission): Promise<string> {
  const facts = requireNotPassive(member);
  const active = facts.jobs.filter(({ status }) => status !== "FAILED" && status !== "COMPLETED");
  if (name !== undefined && active.some((job) => job.name === name)) {
    const message = `Another active job with equal name (${name}) exists`;
    throw new Refusal("com.hazelcast.jet.JobAlreadyExistsException", message);
  }
  const id = `0${randomBytes(8).toString("hex").slice(1)}`;
  const quorum = protection ? quorumSizeFor(allMemberUuids(facts).length) : 0;
  const job: Job = {
    id,
    guarantee,
    protection,
    intervalMillis,
    quorum,
    ...(name !== undefined && { name }),
    status: "NOT_RUNNING",
    submittedAt: Date.now(),
    executed: false,
    emitted: 0,
    executions: [],
    resumes: 0,
  };
  await member.alone(() => member.change((now) => ({ ...now, jobs: [...now.jobs, job] })));
  return id;
}

/** Returns immediately. The job becomes SUSPENDED later, after its terminal snapshot. */
async function suspend(member: Member, id: string): Promise<void> {
  const job = requireJob(requireNotPassive(member), id);
  if (job.status !== "RUNNING") {
    throw new Refusal(illegalState, `Cannot SUSPEND_GRACEFUL, job status is ${job.status}, should be RUNNING`);
  }
  const count = member.counts.get(id);
  await member.alone(() => replaceJob(member, { ...job, status: "COMPLETING" }));
  void waitUntilSnapshotsAllowed(member).then(() =>
    member.alone(async () => {
      const now = member.facts?.jobs.find((each) => each.id === id);
      if (now?.status === "COMPLETING")
        await replaceJob(member, { ...withExecutionEnded(now, count, "SUSPENDED"), suspension: "" });
    }),
  );
}

/** Does nothing if the job is not suspended. */
async function resume(member: Member, id: string): Promise<void> {
  const job = requireJob(requireNotPassive(member), id);
  if (job.status !== "SUSPENDED") return;
  const { suspension: _, ...rest } = job;
  await member.alone(() => replaceJob(member, { ...rest, status: "NOT_RUNNING", resumes: job.resumes + 1 }));
}

async function protect(member: Member, id: string, protection: boolean): Promise<Job> {
  const facts = requireNotPassive(member);
  const job = requireJob(facts, id);
  if (job.status !== "SUSPENDED") throw new Refusal(illegalState, `Job not suspended, but ${job.status}`);
  const changed = { ...job, protection, quorum: protection ? quorumSizeFor(facts.members.length) : 0 };
  await member.alone(() => replaceJob(member, changed));
  return changed;
}
