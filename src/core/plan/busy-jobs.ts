import { deletePodCommand } from "../evidence/commands.ts";
import { jobById, nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts, Millis, Observation } from "../evidence/observation.ts";
import { isAskedByStop } from "../evidence/suspension.ts";
import type { BusyJob, Ledger, LedgerOperation, WaitingJob } from "../ledger.ts";
import { leaveJobs } from "../ledger-stop-transitions.ts";
import { nonceOf } from "./archive-work.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { type Step, waitFor } from "./step.ts";

/**
 * A job that does not come to rest: one of its steps blocks, so that its last snapshot never ends, or it cannot start. The engine
 * neither suspends nor cancels it, and no cluster with such a job becomes PASSIVE. It must not cost the others: after some time they
 * are saved without waiting for it, and it goes on from the last snapshot that it had finished
 * (docs/decisions/0042-save-despite-stuck-jobs.md).
 */

/** Where `losslessRestart.archive.jobTimeoutSeconds` is absent. Clients are let in meanwhile, so that nothing hurries. */
const patienceSeconds = 300;
/** What is under way in a job comes before its last snapshot, so that this one may take about as long as the one before. */
const timesAsLong = 5;
/** For any job, however late a deletion is. */
const leastPatience: Millis = 10_000;

/** Neither at work nor suspended, and nobody waits for it any longer. */
export function isBusy(observation: Observation, { moving, snapshot }: JobFacts): boolean {
  if (!moving) return false;
  const { cluster } = observation;
  if (isHalfOver(observation)) return moving.forMillis > leastPatience;
  const { jobTimeoutSeconds = patienceSeconds } = cluster.spec.losslessRestart.archive;
  const usual = snapshot ? snapshot.endedAt - snapshot.startedAt : 0;
  return moving.idleMillis > Math.max(jobTimeoutSeconds * 1_000, timesAsLong * usual);
}

/** The other half of a deletion's time is for the copy: after it nothing would be saved at all. */
function isHalfOver({ now, cluster, deletionSeenAt }: Observation): boolean {
  const { timeoutSeconds } = cluster.spec.deletion;
  return deletionSeenAt !== undefined && now - deletionSeenAt > (timeoutSeconds * 1_000) / 2;
}

/** Jobs that a stop that begins now does not wait for. */
export function busyJobs(observation: Observation): JobFacts[] {
  return unfinishedJobs(observation).filter((job) => isBusy(observation, job));
}

/** The operation has written down that it does not wait for this job, and it has come neither to work nor to rest since. */
export function isLeft({ id, status }: JobFacts, { busy = [] }: LedgerOperation): boolean {
  return status !== "SUSPENDED" && status !== "RUNNING" && busy.some((job) => job.id === id);
}

export function staysSuspended({ id }: JobFacts, { busy = [] }: LedgerOperation): boolean {
  return busy.some((job) => job.id === id && job.stays);
}

/** As the ledger has it. */
export function busyJobOf({ id, name, snapshot }: JobFacts): BusyJob {
  return {
    id,
    ...(name !== undefined && { name }),
    ...(snapshot && { asOf: new Date(snapshot.endedAt).toISOString() }),
  };
}

/** The state in which the cluster is saved. PASSIVE refuses what clients write, but waits for each job without a limit. */
export function stillAs({ busy = [] }: Pick<LedgerOperation, "busy">): "PASSIVE" | "NO_MIGRATION" {
  return busy.length > 0 ? "NO_MIGRATION" : "PASSIVE";
}

/**
 * Whether the job is to run, although it does not rest. One that is COMPLETING and that this operator has not asked for it is on its way
 * to a restart, which the engine begins by itself when members come or go, or to what its user wants. The engine names that only when it
 * refuses a suspension. @returns undefined: it has not been asked yet
 */
export function isToRun(observation: Observation, ledger: Ledger, { id, status }: JobFacts): boolean | undefined {
  if (status !== "COMPLETING") return status !== "SUSPENDED";
  const isOurs = ledger.operation?.jobs?.some((job) => job.id === id);
  if (isOurs || ledger.jobs?.waiting.some((job) => job.id === id && isAskedByStop(job))) return true;
  const refusal = observation.refused.find(({ effect: what, says }) => what === "SuspendJob" && says.includes(id));
  return refusal && / in mode: ?RESTART/.test(refusal.says);
}

/**
 * A job has become busy since the Job that saves was started, or one that was busy has come to rest after all: another Job, which knows
 * of that, takes its place.
 */
export function leaveBusy(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | undefined {
  if (!observation.jobs?.known) return undefined;
  const before = operation.busy ?? [];
  const now = unfinishedJobs(observation).filter((job) => isLeft(job, operation) || isBusy(observation, job));
  const busy = now.flatMap((job): BusyJob[] => {
    const known = before.find(({ id }) => id === job.id);
    const runs = known ? !known.stays : isToRun(observation, ledger, job);
    return runs === undefined ? [] : [{ ...busyJobOf(job), ...(!runs && { stays: true }) }];
  });
  const fresh = busy.filter(({ id }) => !before.some((job) => job.id === id));
  if (fresh.length === 0 && busy.length === before.length) {
    const unsaid = now.find(({ id }) => !busy.some((job) => job.id === id));
    return unsaid && askWhatFor(observation, unsaid);
  }
  const jobs = fresh
    .filter(({ id, stays }) => !stays && !operation.jobs?.some((job) => job.id === id))
    .map(({ id }) => ({ id, refresh: false }));
  const next = leaveJobs(ledger, { busy, jobs, nonce: nonceOf(ledger) }, timeOf(observation));
  const write = { kind: "WriteLedger", ledger: next } as const;
  const says = leftBehind(next.operation?.busy);
  if (!says) return planEffect(observation, write, "all jobs are suspended after all: saving their latest state");
  return planEffect(observation, write, `saving the cluster without waiting any longer: ${says}`, "JobLeftBehind");
}

/** The engine refuses, and says what the job is on its way to. One that runs by now is suspended, as all others are. */
function askWhatFor(observation: Observation, job: JobFacts): Step {
  const says = `asking the engine whether ${nameAndId(job)} is being restarted, or was suspended or cancelled`;
  return planEffect(observation, { kind: "SuspendJob", job: job.id }, says);
}

/** Which jobs do again what they have done since. */
export function leftBehind(busy: readonly BusyJob[] = []): string | undefined {
  if (busy.length === 0) return undefined;
  return busy.map((job) => `${nameAndId(job)} could not be suspended in time and ${afterwards(job)}`).join("; ");
}

function afterwards({ asOf, stays }: BusyJob): string {
  if (stays)
    return `will come back suspended, ${asOf === undefined ? "without state" : `with its snapshot of ${asOf}`}`;
  return asOf === undefined
    ? "will start from the beginning: it has no snapshot"
    : `will resume from its snapshot of ${asOf}`;
}

/** Where nobody can see that a job gets on; before that it is waited for as any other. */
const doubtfulMillis: Millis = 60_000;

/** What is waited for may never come. */
export function isDoubtful(observation: Observation): boolean {
  return unfinishedJobs(observation).some(({ moving }) => moving && moving.idleMillis > doubtfulMillis);
}

/** What is waited for, with the way out where it may never come. */
export function withWayOut(observation: Observation, step: Step): Step {
  const { pods, cluster } = observation;
  if (step.kind !== "wait" || !isDoubtful(observation)) return step;
  const { jobTimeoutSeconds = patienceSeconds } = cluster.spec.losslessRestart.archive;
  const soon = `wait: clients can connect meanwhile; after ${jobTimeoutSeconds} s without progress the operator saves the cluster anyway, and the job will resume from its last complete snapshot`;
  const [first] = pods;
  // The only member takes all that there is with it.
  if (!first || pods.length === 1) return waitFor({ ...step.for, remedy: soon });
  const command = deletePodCommand({ namespace: cluster.metadata.namespace, name: first.name });
  const remedy = `${soon}. To end a job that hangs sooner, delete the pod of the member in which it hangs; if you do not know which, delete the pods one at a time, each when PartitionsSafe is True: ${command}`;
  return waitFor({ ...step.for, remedy, command });
}

/**
 * The stop is given up while a job is still on its way to the suspension that it had asked for: the job goes on when it gets there,
 * whatever is under way by then.
 */
export function keepAsked(observation: Observation, ledger: Ledger, { jobs = [], from }: LedgerOperation): Ledger {
  const before = ledger.jobs ?? { waiting: [], vanished: [] };
  const asked = jobs.flatMap(({ id }): WaitingJob[] => {
    const job = jobById(observation, id);
    if (job?.status !== "COMPLETING" || before.waiting.some((each) => each.id === id)) return [];
    const name = job.name === undefined ? {} : { name: job.name };
    return [{ id, ...name, by: "Stop", size: from, snapshots: [], asked: [ledger.uid] }];
  });
  return asked.length === 0 ? ledger : { ...ledger, jobs: { ...before, waiting: [...before.waiting, ...asked] } };
}
