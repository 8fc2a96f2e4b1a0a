import type { JobPhase } from "../../../api/jetjob/status.ts";
import type { JobBlockReason } from "../../../api/reasons/job-reasons.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import { isStillTransient, type Rollout } from "../ledger/rollout-record.ts";
import type { EngineJob, JobObservation } from "../model/observation.ts";

export interface PhaseInputs {
  readonly observation: JobObservation;
  readonly ledger: JobLedger;
  /** The job that the ledger names, if it is listed. */
  readonly owned: EngineJob | undefined;
  readonly blockedBy: JobBlockReason | undefined;
}

export function jobPhase(inputs: PhaseInputs): JobPhase {
  const { observation, ledger, blockedBy } = inputs;
  const { metadata } = observation.jetJob;
  const { rollout, job, saved } = ledger;
  if (metadata.deletionTimestamp !== undefined) return "Deleting";
  if (blockedBy === "StateLost" || blockedBy === "SnapshotDamaged") return "Failed";
  if (blockedBy === "ClusterNotFound" || blockedBy === "JetJobsNotAllowed" || blockedBy === "NameInUse")
    return "Pending";
  if (blockedBy === "ClusterStopped" && (job ?? saved)) return job?.completed ? "Completed" : "Suspended";
  if (isOnHold(inputs)) return "Suspended";
  if (rollout) return phaseOfRollout(inputs, rollout);
  if (!job) return phaseWithoutJob(inputs);
  return job.completed ? "Completed" : phaseOfJob(inputs);
}

function phaseWithoutJob({ observation, ledger, blockedBy }: PhaseInputs): JobPhase {
  if (observation.jetJob.spec.suspend) return "Suspended";
  if (blockedBy === "RolledBack") return "Failed";
  return ledger.saved ? "Upgrading" : "Pending";
}

function isOnHold({ blockedBy, observation, owned }: PhaseInputs): boolean {
  const isSuspended = !owned || owned.status === "SUSPENDED";
  return blockedBy === "HeldByCluster" && observation.cluster?.hold !== undefined && isSuspended;
}

function phaseOfRollout({ observation, ledger: { job, saved } }: PhaseInputs, rollout: Rollout): JobPhase {
  // A failure with no job running has stopped the output, unlike one that has left the old job untouched.
  const hasNoJobRunning = rollout.kind === "Rollback" || (saved?.revision !== undefined && !job);
  const hasFailed = rollout.failure && !isStillTransient(rollout.failure, observation.now);
  if (hasFailed && hasNoJobRunning && rollout.step === "Preparing") return "Failed";
  return rollout.kind === "Rollback" ? "RollingBack" : rollout.kind === "Deploy" ? "Deploying" : "Upgrading";
}

function phaseOfJob({ observation, ledger, owned, blockedBy }: PhaseInputs): JobPhase {
  const { spec, status } = observation.jetJob;
  const running =
    ledger.job?.verified && blockedBy !== "JobFailed" ? "Stable" : ledger.job?.failure ? "Restarting" : "Deploying";
  if (!owned && observation.cluster?.isRestoring) return spec.suspend ? "Suspended" : "Restarting";
  // The cluster is unavailable, so what became of the job is not settled.
  if (!owned || hasEnded(owned)) return unsettledPhase(status?.phase as JobPhase | undefined);
  if (spec.suspend) return owned.status === "SUSPENDED" ? "Suspended" : running;
  if (owned.status === "RUNNING") return blockedBy === "RolledBack" ? "RolledBack" : running;
  return owned.error !== undefined && !ledger.job?.verified ? "Failed" : "Restarting";
}

/** The phase stays, unless it says that the job is running. */
function unsettledPhase(previous: JobPhase = "Pending"): JobPhase {
  return previous === "Stable" ? "Unknown" : previous;
}
