import type { BusyJob, WaitingJob } from "../../ledger/job-record-schemas.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { StopOperation } from "../../ledger/operation.ts";
import { recordBusyJobs } from "../../ledger/stop-transitions.ts";
import { deletePodCommand } from "../../messages/kubectl-commands.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import {
  defaultJobTimeoutSeconds,
  isJobStuck,
  isSkippedAsStuck,
  mayBeStuck,
} from "../../model/jobs/detect-stuck-jobs.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { wasSuspensionRequestedByStop } from "../../model/jobs/infer-suspension-cause.ts";
import { jobById, nameAndId, unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { observationTime } from "../../model/observation.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import { isLastMajority } from "../checks/cluster-health.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor } from "../step/step.ts";
import { saveNonce } from "./manage-archive-job.ts";

/**
 * Handles stuck jobs, which the ledger calls `busy`. A job is stuck if it cannot start, or if one of its stages blocks
 * so that its last snapshot never finishes. The engine can neither suspend nor cancel such a job, and the cluster
 * cannot become PASSIVE while it exists. To protect the other jobs, the cluster is saved after a timeout without
 * waiting for the stuck job, and the job later resumes from its last complete snapshot
 * (docs/design/stop-and-start.md#stuck-jobs).
 */

/** Converts a stuck job to its ledger record. */
export function toStuckJobRecord({ id, name, snapshot }: JobFacts): BusyJob {
  return {
    id,
    ...(name !== undefined && { name }),
    ...(snapshot && { asOf: new Date(snapshot.endedAt).toISOString() }),
  };
}

/**
 * Whether a job that is not suspended yet is meant to run. A COMPLETING job that the operator did not suspend is either
 * restarting, which the engine does when members join or leave, or following a command of the user. The engine reveals
 * which case applies only in the error with which it rejects a suspension.
 * @returns undefined if the engine has not been queried yet
 * @foreign engine
 */
export function isMeantToRun(context: LedgerContext, { id, status }: JobFacts): boolean | undefined {
  if (status !== "COMPLETING") return status !== "SUSPENDED";
  const isOurs = context.ledger.operation?.jobs?.some((job) => job.id === id);
  if (isOurs || context.ledger.jobs?.waiting.some((job) => job.id === id && wasSuspensionRequestedByStop(job)))
    return true;
  const refusal = context.rejectedRequests.find(({ effect, subject }) => effect === "SuspendJob" && subject === id);
  // @foreign engine
  return refusal && / in mode: ?RESTART/.test(refusal.message);
}

/**
 * Updates the ledger if a job has become stuck since the save Job started, or if a stuck job was suspended after all. A
 * new save Job with the updated list then replaces the current one.
 */
export function updateStuckJobs(context: LedgerContext, operation: StopOperation): Step | undefined {
  if (!context.jobs?.known) return undefined;
  const before = operation.busy ?? [];
  const now = unfinishedJobs(context).filter((job) => isSkippedAsStuck(job, operation) || isJobStuck(context, job));
  const busy = now.flatMap((job): BusyJob[] => {
    const known = before.find(({ id }) => id === job.id);
    const runs = known ? !known.stays : isMeantToRun(context, job);
    return runs === undefined ? [] : [{ ...toStuckJobRecord(job), ...(!runs && { stays: true }) }];
  });
  const fresh = busy.filter(({ id }) => !before.some((job) => job.id === id));
  if (fresh.length === 0 && busy.length === before.length) {
    const undetermined = now.find(({ id }) => !busy.some((job) => job.id === id));
    return undetermined && probeTargetState(context, undetermined);
  }
  const jobs = fresh
    .filter(({ id, stays }) => !stays && !operation.jobs?.some((job) => job.id === id))
    .map(({ id }) => ({ id, refresh: false }));
  const next = recordBusyJobs(context.ledger, { busy, jobs, nonce: saveNonce(context) }, observationTime(context));
  const write = { kind: "WriteLedger", ledger: next } as const;
  const message = describeSkippedJobs(next.operation?.busy);
  if (!message) return planEffect(context, write, "all jobs are suspended after all: saving their latest state");
  return planEffect(context, write, `saving the cluster without waiting any longer: ${message}`, "JobLeftBehind");
}

/**
 * Requests a suspension, because the engine's rejection reveals whether the job is being restarted, suspended or
 * canceled. If the job is running by now, it is suspended like all others.
 */
function probeTargetState(context: ClusterContext, job: JobFacts): Step {
  const message = `asking the engine whether ${nameAndId(job)} is being restarted, or was suspended or cancelled`;
  return planEffect(context, { kind: "SuspendJob", job: job.id }, message);
}

/** Describes the skipped jobs, which will repeat the work that they have done since their last snapshot. */
export function describeSkippedJobs(busy: readonly BusyJob[] = []): string | undefined {
  if (busy.length === 0) return undefined;
  return busy.map((job) => `${nameAndId(job)} could not be suspended in time and ${describeRecovery(job)}`).join("; ");
}

function describeRecovery({ asOf, stays }: BusyJob): string {
  if (stays)
    return `will come back suspended, ${asOf === undefined ? "without state" : `with its snapshot of ${asOf}`}`;
  return asOf === undefined
    ? "will start from the beginning: it has no snapshot"
    : `will resume from its snapshot of ${asOf}`;
}

/** Adds a remedy to a wait step if the job that it waits for may be stuck. */
export function withStuckJobRemedy(context: ClusterContext, step: Step): Step {
  const { pods, cluster } = context;
  if (step.kind !== "wait" || !mayBeStuck(context)) return step;
  const { jobTimeoutSeconds = defaultJobTimeoutSeconds } = cluster.spec.losslessRestart.archive;
  const waitRemedy =
    `wait: clients can connect meanwhile; after ${jobTimeoutSeconds} s without progress the ` +
    "operator saves the cluster anyway, and the job will resume from its last complete snapshot";
  const [first] = pods;
  // Do not suggest deleting a member that the save needs.
  if (!first || pods.length === 1 || isLastMajority(context) || heldPods(context).length > 0)
    return waitFor({ ...step.for, remedies: [{ action: waitRemedy }] });
  const command = deletePodCommand({ namespace: cluster.metadata.namespace, name: first.name });
  const action =
    "to end a hanging job sooner, delete the pod of the member in which it hangs; " +
    "if you do not know which, delete the pods one at a time, each when PartitionsSafe is True";
  return waitFor({ ...step.for, remedies: [{ action: waitRemedy }, { action, command }] });
}

/**
 * Records the jobs whose suspension is still in progress when a stop is aborted or a membership change ends. They are
 * resumed once they are suspended, whatever operation is in progress by then.
 */
export function recordPendingSuspensions(
  context: LedgerContext,
  { jobs = [], from }: Pick<StopOperation, "jobs" | "from">,
): Ledger {
  const { ledger } = context;
  const before = ledger.jobs ?? { waiting: [], vanished: [] };
  const asked = jobs.flatMap(({ id }): WaitingJob[] => {
    const job = jobById(context, id);
    if (job?.status !== "COMPLETING" || before.waiting.some((each) => each.id === id)) return [];
    const name = job.name === undefined ? {} : { name: job.name };
    return [{ id, ...name, by: "Stop", size: from, snapshots: [], asked: [ledger.uid] }];
  });
  return asked.length === 0 ? ledger : { ...ledger, jobs: { ...before, waiting: [...before.waiting, ...asked] } };
}
