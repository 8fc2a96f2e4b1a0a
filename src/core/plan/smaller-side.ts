import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts, Observation, SideFacts } from "../evidence/observation.ts";
import { snapshotStamp } from "../evidence/suspension.ts";
import { type Ledger, membersLeft, type WaitingJob } from "../ledger.ts";
import { rememberJobs } from "../ledger-transitions.ts";
import { planEffect } from "./evidence.ts";
import { nothingRemembered } from "./job-memory.ts";
import type { Step } from "./step.ts";

/**
 * Suspends jobs on the minority side of a split if `splitBrain.minority` is SuspendJobs. Jobs without split-brain
 * protection otherwise keep running there, next to their copies on the majority side, and their writes are discarded
 * when the sides merge. The request goes through a member of the minority side. The jobs are recorded in the ledger
 * first, so that a copy that outlives the split is resumed afterward.
 */
export function suspendSmallerSides(observation: Observation, ledger: Ledger): Step | undefined {
  for (const side of observation.sides) {
    const step = suspendOn(side, observation, ledger);
    if (step) return step;
  }
  return undefined;
}

function suspendOn(side: SideFacts, observation: Observation, ledger: Ledger): Step | undefined {
  const [master] = side.members;
  if (master === undefined) return undefined;
  const { waiting } = ledger.jobs ?? nothingRemembered;
  const asked = (job: JobFacts) => waiting.find((each) => each.id === job.id && each.asked?.includes(master));
  const open = unfinishedJobs(side).filter((job) => job.protected === false);
  const running = open.filter((job) => job.status === "RUNNING");
  const fresh = running.filter((job) => !asked(job));
  if (fresh.length > 0) {
    const names = fresh.map(nameAndId).sort().join(", ");
    return note(
      observation,
      ledger,
      (all) => fresh.reduce<WaitingJob[]>((sum, job) => asking(sum, job, master, ledger), [...all]),
      names,
    );
  }
  const suspended = open.find((job) => job.status === "SUSPENDED" && isNews(job, asked(job)));
  if (suspended) return note(observation, ledger, (all) => standing(all, suspended), nameAndId(suspended));
  const [next] = running;
  if (!next) return undefined;
  const says = `suspending job ${nameAndId(next)} on the smaller side of the split`;
  return planEffect(observation, { kind: "SuspendJob", job: next.id, through: master }, says);
}

type Change = (waiting: readonly WaitingJob[]) => WaitingJob[];

function note(observation: Observation, ledger: Ledger, change: Change, names: string): Step {
  const before = ledger.jobs ?? nothingRemembered;
  const next = rememberJobs(ledger, { ...before, waiting: change(before.waiting) });
  const says = `these jobs are to be suspended on the smaller side of the split: ${names}`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

/**
 * Records the suspension before it is requested from the engine. The record replaces any other reason to wait, because
 * the job was observed running.
 */
function asking(waiting: readonly WaitingJob[], job: JobFacts, master: string, ledger: Ledger): WaitingJob[] {
  const { id, name } = job;
  const before = waiting.find((each) => each.id === id && each.by === "Minority");
  const next: WaitingJob = {
    id,
    ...(name !== undefined && { name }),
    by: "Minority",
    size: membersLeft(ledger) ?? ledger.quorumBase,
    snapshots: before?.snapshots ?? [],
    asked: [...(before?.asked ?? []), master],
  };
  return [...waiting.filter((each) => each.id !== id), next];
}

/**
 * Records the snapshot on which this copy was suspended. It proves later that the operator suspended the job, and not
 * the user on another side.
 */
function standing(waiting: readonly WaitingJob[], job: JobFacts): WaitingJob[] {
  const stamp = snapshotStamp(job);
  return waiting.map((each) =>
    each.id === job.id && stamp !== undefined ? { ...each, snapshots: [...each.snapshots, stamp] } : each,
  );
}

function isNews(job: JobFacts, waiting: WaitingJob | undefined): boolean {
  const stamp = snapshotStamp(job);
  return !job.suspension && stamp !== undefined && waiting !== undefined && !waiting.snapshots.includes(stamp);
}
