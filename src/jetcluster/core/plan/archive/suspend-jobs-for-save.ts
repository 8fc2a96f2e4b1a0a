import type { StopOperation } from "../../ledger/operation.ts";
import { recordClientsBlocked, suspendForArchive } from "../../ledger/stop-transitions.ts";
import { enterStep } from "../../ledger/transitions.ts";
import { findSaveJob } from "../../model/archive/find-archive-job.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { isSkippedAsStuck, quiescedState } from "../../model/jobs/detect-stuck-jobs.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { observationTime } from "../../model/observation.ts";
import { checkSaveJobAlive, notSuspended } from "../checks/archive/before-and-during-save.ts";
import { readyToSave } from "../checks/archive/save-with-absent-pods.ts";
import { suspendListedJobs } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { abortOnSnapshotLoss, abortStop } from "./abort-save.ts";
import { startSaving } from "./await-and-record-archive.ts";
import { awaitClosedMembers } from "./await-closed-members.ts";
import { startSaveJob } from "./begin-stop-with-archive.ts";
import { archiveJobNotReady } from "./manage-archive-job.ts";
import { updateStuckJobs, withStuckJobRemedy } from "./skip-stuck-jobs-in-save.ts";

/**
 * Suspends the jobs, large ones one at a time, so that each ends with a complete snapshot. Clients stay connected
 * meanwhile, because a snapshot may take hours or never finish. Once all jobs are suspended, clients are blocked, and
 * jobs that were submitted in the meantime are suspended too.
 */
export function suspendJobsForSave(context: LedgerContext, operation: StopOperation): Step {
  const changed = abortOnSnapshotLoss(context, "ResumingJobs") ?? updateStuckJobs(context, operation);
  if (changed) return changed;
  const isStarted = findSaveJob(context, operation) !== undefined;
  // When the list of stuck jobs changes, `updateStuckJobs` records a new attempt, which needs a new save Job.
  if (!isStarted && operation.busy && !operation.clientsOut) return startSaveJob(context, operation);
  const unsaved = checkSaveJobAlive(context, operation);
  if (unsaved) return abortStop(context, unsaved.observed);
  const late = suspendRemainingJobs(context, operation);
  return late ? withStuckJobRemedy(context, late) : blockClients(context, operation);
}

/** @returns undefined when every job is suspended or has been skipped as stuck */
function suspendRemainingJobs(context: LedgerContext, operation: StopOperation): Step | undefined {
  const { jobs = [], from } = operation;
  const isOurs = ({ id }: JobFacts) => jobs.some((job) => job.id === id);
  const others = unfinishedJobs(context).filter((job) => job.status !== "SUSPENDED" && !isOurs(job));
  const late = others.filter((job) => job.status === "RUNNING").map(({ id }) => ({ id, refresh: false }));
  if (late.length > 0) {
    const next = suspendForArchive(context.ledger, [...jobs, ...late], observationTime(context));
    return planEffect(context, { kind: "WriteLedger", ledger: next }, "suspending jobs that started in the meantime");
  }
  const moving = others.filter((job) => !isSkippedAsStuck(job, operation));
  if (moving.length > 0) return waitFor(notSuspended(moving));
  return suspendListedJobs(context, from, {
    gates: [readyToSave],
    isSkipped: (job) => isSkippedAsStuck(job, operation),
  });
}

function blockClients(context: LedgerContext, operation: StopOperation): Step {
  const work = findSaveJob(context, operation);
  if (work?.phase === "Succeeded" || hasCopyBegun(context)) return abortStop(context, copyBeganTooEarly);
  if (work?.phase !== "Ready") return waitOrBlocked(archiveJobNotReady(context));
  if (!operation.clientsOut) {
    const next = recordClientsBlocked(context.ledger, observationTime(context));
    return planEffect(context, { kind: "WriteLedger", ledger: next }, "all jobs are suspended: blocking clients");
  }
  if (quiescedState(operation) !== "PASSIVE")
    return awaitClosedMembers(context, operation) ?? startSaving(context, operation);
  const next = enterStep(context.ledger, "Quiescing", observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "all jobs are suspended and clients are blocked");
}

/** The copy is unreliable, because clients could still modify the data that was already copied. */
const copyBeganTooEarly = "a user changed the cluster's state, and the copy began before clients were blocked";

function hasCopyBegun({ archiveProgress }: ClusterContext): boolean {
  return archiveProgress?.known === true && archiveProgress.progress !== undefined;
}
