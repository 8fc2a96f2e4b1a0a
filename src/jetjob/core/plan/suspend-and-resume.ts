/** Keeps the job running or suspended, as the spec says, and resumes it after a failure. */

import { exponentialDelay } from "../../../lib/backoff.ts";
import type { Millis } from "../../../lib/millis.ts";
import { toApiTimestamp } from "../../../lib/truncate-text-and-format-time.ts";
import type { OwnedJob } from "../ledger/job-records.ts";
import { type JobLedger, nextLedger } from "../ledger/ledger.ts";
import { isBeingRetained, type JobContext, timeOf } from "../model/job-context.ts";
import type { EngineJob } from "../model/observation.ts";
import { heldByCluster } from "./checks/cluster-available.ts";
import { awaitTransition } from "./checks/job-in-transition.ts";
import { failedInLoss } from "./checks/repair-from-copy.ts";
import { snapshotsComplete, snapshotUndamaged } from "./checks/snapshots-complete.ts";
import { isDeletedProgram } from "./inherited-state.ts";
import { lateRollback } from "./rollout/late-rollback.ts";
import { awaitProof, hasProvenItself, interruptVerification, verified } from "./rollout/verify.ts";
import { classRemedy } from "./step/class-remedies.ts";
import { badRecordRemedies, unknownTransactionRemedy } from "./step/kafka-remedies.ts";
import { readJobLog } from "./step/kubectl-commands.ts";
import { act, inProgress, type JobStep, normal, record, waitFor, warning } from "./step/step.ts";
import { suspendJob } from "./stop-job.ts";

const firstRestartMillis: Millis = 10_000;
const maxRestartMillis: Millis = 600_000;
/** A failure starts a new series if the previous one is this long ago. */
export const seriesMillis: Millis = 3 * maxRestartMillis;

export function suspendOrResume(context: JobContext): JobStep | undefined {
  const { active, ledger, jetJob } = context;
  if (!active || !ledger.job) return undefined;
  // A change of `suspend` waits until a new revision has been verified, but the verification needs a running job.
  const isVerifying = ledger.rollout?.step === "Verifying" && !context.cluster.hold;
  const suspends = isBeingRetained(jetJob) || (jetJob.spec.suspend && !isVerifying);
  const staysSuspended = suspends || isDeletedProgram(context, ledger.job.revision);
  if (active.status === "SUSPENDED") return staysSuspended ? undefined : resume(context, active, ledger.job);
  if (!suspends) return active.status === "RUNNING" ? undefined : awaitTransition(active, "JobNotRunning");
  const blocker = snapshotsComplete(context, active);
  if (blocker) return waitFor(blocker);
  return suspendJob(context, active, `suspending job ${active.id}`);
}

/**
 * Suspends the job in a cluster that is not available, because the job may be the cause. A suspension starts nothing
 * and deletes nothing, so a majority is enough. A late snapshot never forces it, because a missing member also delays snapshots.
 */
export function suspendOnMajority(context: JobContext): JobStep | undefined {
  const { jetJob, engine, active, owned } = context;
  if (!jetJob.spec.suspend || !engine.isMajority || !maySuspendEarly(context)) return undefined;
  if (!active || active !== owned) return undefined;
  const { rollout } = context.ledger;
  const interruption = rollout?.step === "Verifying" && interruptVerification({ ...context, rollout }, active);
  if (interruption) return interruption;
  if (active.status !== "RUNNING" || !active.details || active.snapshotDelay) return undefined;
  const blocker = snapshotsComplete(context, active);
  return blocker ? waitFor(blocker) : suspendJob(context, active, `suspending job ${active.id}`);
}

/** A rollout or a change of the members goes first, unless a crashed member may keep it from ever finishing. */
function maySuspendEarly({ cluster, ledger: { rollout } }: JobContext): boolean {
  const { unavailable, isChanging, crashedMembers = [] } = cluster;
  const hasCrash = crashedMembers.length > 0;
  // A final snapshot would commit the output of the revision that is being rolled back.
  if (rollout?.kind === "Rollback" && rollout.step !== "Verifying") return false;
  if (rollout && rollout.step !== "Preparing" && !hasCrash) return false;
  if (unavailable?.kind === "Busy") return isChanging === true && hasCrash;
  return !unavailable || unavailable.kind === "StateLost";
}

function resume(context: JobContext, job: EngineJob, owned: OwnedJob): JobStep {
  const { ledger } = context;
  const { failure } = owned;
  const recordedAt = job.details?.recordedAt ?? 0;
  const newFailure = recordNewFailure(context, job, owned);
  if (newFailure) return newFailure;
  const damage = snapshotUndamaged(context, job) ?? failedInLoss(context);
  const waiting = (damage && waitFor(damage)) ?? awaitBackOff(context, job, owned) ?? awaitSettledCluster(context, job);
  if (waiting) return waiting;
  const effect = { kind: "Resume", jobId: job.id } as const;
  if (job.error === undefined || !failure || failure.resumedAt !== undefined) {
    return act(effect, `resuming job ${job.id}`, normal("Resuming"));
  }
  const restarts = (owned.restarts ?? 0) + 1;
  const next = nextLedger(ledger, { job: { ...owned, restarts, failure: { ...failure, resumedAt: recordedAt } } });
  return act({ ...effect, ledger: next }, `resuming job ${job.id} after its failure`, normal("Restarting"));
}

function recordNewFailure(context: JobContext, { error, details }: EngineJob, owned: OwnedJob): JobStep | undefined {
  const { failure } = owned;
  const recordedAt = details?.recordedAt ?? 0;
  const isRecorded = failure !== undefined && (failure.resumedAt ?? recordedAt) === recordedAt;
  return error === undefined || isRecorded ? undefined : recordFailure(context, owned, error);
}

function recordFailure(context: JobContext, job: OwnedJob, message: string): JobStep {
  const at = timeOf(context);
  const earlier = job.failure && context.now - Date.parse(job.failure.at) < seriesMillis ? job.failure : undefined;
  const change = {
    job: {
      ...job,
      failure: { at, count: (earlier?.count ?? 0) + 1, since: earlier?.since ?? at },
    },
    lastError: { at, revision: job.revision.number, message },
  };
  return record(context, change, `job ${job.id} failed: ${message}`, warning("JobFailed"));
}

/** Lets a failed job start again at once, because the user has removed a cause. */
export function withoutBackOff({ job }: JobLedger): Pick<JobLedger, "job"> {
  if (!job?.failure) return {};
  const at = new Date(Date.parse(job.failure.at) - firstRestartMillis).toISOString();
  return { job: { ...job, failure: { ...job.failure, at, count: 1, since: at } } };
}

function awaitBackOff(context: JobContext, job: EngineJob, { failure }: OwnedJob): JobStep | undefined {
  const { error } = job;
  const { now, jetJob, engine, cluster } = context;
  if (error === undefined || !failure) return undefined;
  const at = Date.parse(failure.at) + exponentialDelay(firstRestartMillis, failure.count - 1, maxRestartMillis);
  if (now >= at) return undefined;
  const resumeAt = Math.max(at, engine.stableSince + cluster.settleMillis);
  return waitFor({
    check: "JobFailed",
    observed: `the job failed: ${error}`,
    needed: "a running job",
    remedies: [
      { action: failureRemedy(context, error) },
      ...badRecordRemedies(context, job),
      ...lateRollback(context),
      readJobLog(jetJob),
    ],
    note: `the operator resumes the job at ${toApiTimestamp(resumeAt)}`,
  });
}

export const skipBadRecordsOption = "'interceptor.classes' = 'jetagent.SkipBadRecords'";

function failureRemedy({ jetJob: { spec }, cluster, ledger }: JobContext, error: string): string {
  // The engine names the vertex of an SQL source `Kafka[MAPPING]`.
  if (spec.sql && /(null|json|jackson).*\bKafka\[/is.test(error)) {
    return `remove the cause; or, to skip tombstones and malformed JSON and keep the state, add the option ${skipBadRecordsOption} to the source's mapping`;
  }
  // @foreign engine and user
  return /\bINSERT\s+INTO\b/i.test(spec.sql?.statement ?? "") && error.includes("Duplicate key")
    ? "use SINK INTO, which overwrites entries, or remove the existing entries: " +
        "INSERT INTO fails on every key that the map already has, including those that an earlier attempt wrote"
    : (spec.jar && classRemedy(error, cluster, ledger.job?.revision.risks)) ||
        unknownTransactionRemedy(error) ||
        "remove the cause, or change the spec";
}

/** All members are connected at this point. They must also have been so for a while, as for any other job. */
function awaitSettledCluster(context: JobContext, job: EngineJob): JobStep | undefined {
  const { cluster, engine, now } = context;
  if (cluster.clusterResumedJobs.includes(job.id)) return heldByCluster(context);
  if (now - engine.stableSince >= cluster.settleMillis) return undefined;
  return inProgress(
    "ViewSettling",
    `the operator has seen the same members since ${toApiTimestamp(engine.stableSince)}`,
    `${cluster.settleMillis / 1_000} s without a change of the members (spec.splitBrain.settleSeconds of the JetCluster)`,
  );
}

/** Reports a running job that has outlasted its rollout without becoming stable, so that the JetJob becomes Stalled. */
export function awaitLateVerification({ active, ledger: { job } }: JobContext): JobStep | undefined {
  return active?.status === "RUNNING" && !job?.verified ? awaitProof(active) : undefined;
}

/** Makes a job the stable revision if it has recovered from a failure before its first snapshot, or was restored. */
export function recordLateVerification(context: JobContext): JobStep | undefined {
  const { active, ledger } = context;
  const { job } = ledger;
  const since = job?.failure?.at ?? ledger.history?.[0]?.submittedAt ?? timeOf(context);
  if (!active || !job || job.verified || !hasProvenItself(context, active, since)) return undefined;
  return record(
    context,
    verified(context),
    `revision ${job.revision.number} is stable as job ${job.id}`,
    normal("Stable"),
  );
}
