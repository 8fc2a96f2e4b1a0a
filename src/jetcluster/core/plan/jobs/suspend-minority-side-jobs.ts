import type { WaitingJob } from "../../ledger/job-record-schemas.ts";
import { type Ledger, remainingMemberCount } from "../../ledger/ledger.ts";
import { withJobRecords } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts, SplitSideFacts } from "../../model/jobs/engine-job-facts.ts";
import { lastSnapshotKey } from "../../model/jobs/infer-suspension-cause.ts";
import { nameAndId, unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";
import { emptyJobRecords } from "./sync-ledger-job-records.ts";

/**
 * Suspends jobs on the minority side of a split if `splitBrain.minority` is SuspendJobs. Jobs without split-brain
 * protection otherwise keep running there, next to their copies on the majority side, and their writes are discarded
 * when the sides merge. The request goes through a member of the minority side. The jobs are recorded in the ledger
 * first, so that a copy that outlives the split is resumed afterward.
 */
export function suspendMinorityJobs(context: LedgerContext): Step | undefined {
  for (const side of context.sides) {
    const step = suspendJobsOnSide(side, context);
    if (step) return step;
  }
  return undefined;
}

function suspendJobsOnSide(side: SplitSideFacts, context: LedgerContext): Step | undefined {
  const [master] = side.members;
  if (master === undefined) return undefined;
  const { waiting } = context.ledger.jobs ?? emptyJobRecords;
  const asked = (job: JobFacts) => waiting.find((each) => each.id === job.id && each.asked?.includes(master));
  const unprotected = unfinishedJobs(side).filter((job) => job.protected === false);
  const running = unprotected.filter((job) => job.status === "RUNNING");
  const fresh = running.filter((job) => !asked(job));
  if (fresh.length > 0) {
    const names = fresh.map(nameAndId).sort().join(", ");
    return recordWaitingJobs(
      context,
      (all) =>
        fresh.reduce<WaitingJob[]>((sum, job) => withSuspensionRequest(sum, job, master, context.ledger), [...all]),
      names,
    );
  }
  const suspended = unprotected.find((job) => job.status === "SUSPENDED" && hasUnrecordedSnapshot(job, asked(job)));
  if (suspended)
    return recordWaitingJobs(context, (all) => withSuspensionSnapshot(all, suspended), nameAndId(suspended));
  const [next] = running;
  if (!next) return undefined;
  const message = `suspending job ${nameAndId(next)} on the smaller side of the split`;
  return planEffect(context, { kind: "SuspendJob", job: next.id, through: master }, message);
}

type WaitingJobsUpdate = (waiting: readonly WaitingJob[]) => WaitingJob[];

function recordWaitingJobs(context: LedgerContext, change: WaitingJobsUpdate, names: string): Step {
  const before = context.ledger.jobs ?? emptyJobRecords;
  const next = withJobRecords(context.ledger, { ...before, waiting: change(before.waiting) });
  const message = `these jobs are to be suspended on the smaller side of the split: ${names}`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Records the suspension before it is requested from the engine. The record replaces any other reason to wait, because
 * the job was observed running.
 */
function withSuspensionRequest(
  waiting: readonly WaitingJob[],
  job: JobFacts,
  master: string,
  ledger: Ledger,
): WaitingJob[] {
  const { id, name } = job;
  const before = waiting.find((each) => each.id === id && each.by === "Minority");
  const next: WaitingJob = {
    id,
    ...(name !== undefined && { name }),
    by: "Minority",
    size: remainingMemberCount(ledger) ?? ledger.quorumBase,
    snapshots: before?.snapshots ?? [],
    asked: [...(before?.asked ?? []), master],
  };
  return [...waiting.filter((each) => each.id !== id), next];
}

/**
 * Records the snapshot on which the minority side's copy of the job was suspended. It proves later that the operator
 * suspended the job, and not the user on another side.
 */
function withSuspensionSnapshot(waiting: readonly WaitingJob[], job: JobFacts): WaitingJob[] {
  const stamp = lastSnapshotKey(job);
  return waiting.map((each) =>
    each.id === job.id && stamp !== undefined ? { ...each, snapshots: [...each.snapshots, stamp] } : each,
  );
}

function hasUnrecordedSnapshot(job: JobFacts, waiting: WaitingJob | undefined): boolean {
  const stamp = lastSnapshotKey(job);
  return !job.suspension && stamp !== undefined && waiting !== undefined && !waiting.snapshots.includes(stamp);
}
