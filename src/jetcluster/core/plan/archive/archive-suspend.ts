import type { Ledger, LedgerOperation } from "../../ledger/ledger.ts";
import { recordClientsBlocked, suspendForArchive } from "../../ledger/stop-transitions.ts";
import { enterStep } from "../../ledger/transitions.ts";
import { unfinishedJobs } from "../../model/jobs/jobs.ts";
import type { JobFacts, Observation } from "../../model/observation.ts";
import { suspendListedJobs } from "../jobs/suspend-jobs.ts";
import { readyToSave } from "../loss/save-checks.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { archiveJobNotReady } from "./archive-job.ts";
import {
  abortOnSnapshotLoss,
  abortStop,
  checkSaveJobAlive,
  findSaveJob,
  notSuspended,
  startSaveJob,
  startSaving,
} from "./archive-save.ts";
import { isSkippedAsStuck, quiescedState, updateStuckJobs, withRemedy } from "./stuck-jobs.ts";

/**
 * Suspends the jobs one at a time, so that each ends with a complete snapshot of its own. Clients stay connected
 * meanwhile, because a snapshot may take hours or never finish. Once all jobs are suspended, clients are blocked, and
 * jobs that were submitted in the meantime are suspended too.
 */
export function suspendJobsForSave(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const changed =
    abortOnSnapshotLoss(observation, ledger, "ResumingJobs") ?? updateStuckJobs(observation, ledger, operation);
  if (changed) return changed;
  const isStarted = findSaveJob(observation, operation) !== undefined;
  // `updateStuckJobs` has requested a new save Job.
  if (!isStarted && operation.busy && !operation.clientsOut) return startSaveJob(observation, ledger, operation);
  const unsaved = checkSaveJobAlive(observation, operation);
  if (unsaved) return abortStop(observation, ledger, unsaved.observed);
  const late = suspendRemainingJobs(observation, ledger, operation);
  return late ? withRemedy(observation, late) : blockClients(observation, ledger, operation);
}

/** @returns undefined when every job is suspended or has been skipped as stuck */
function suspendRemainingJobs(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | undefined {
  const { jobs = [], from } = operation;
  const isOurs = ({ id }: JobFacts) => jobs.some((job) => job.id === id);
  const others = unfinishedJobs(observation).filter((job) => job.status !== "SUSPENDED" && !isOurs(job));
  const late = others.filter((job) => job.status === "RUNNING").map(({ id }) => ({ id, refresh: false }));
  if (late.length > 0) {
    const next = suspendForArchive(ledger, [...jobs, ...late], observationTime(observation));
    return planEffect(
      observation,
      { kind: "WriteLedger", ledger: next },
      "suspending jobs that started in the meantime",
    );
  }
  const moving = others.filter((job) => !isSkippedAsStuck(job, operation));
  if (moving.length > 0) return waitFor(notSuspended(moving));
  return suspendListedJobs(observation, ledger, from, {
    gates: [readyToSave],
    isLeft: (job) => isSkippedAsStuck(job, operation),
  });
}

function blockClients(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const work = findSaveJob(observation, operation);
  if (work?.phase === "Succeeded" || hasCopyBegun(observation))
    return abortStop(observation, ledger, copyBeganTooEarly);
  if (work?.phase !== "Ready") return waitOrBlocked(archiveJobNotReady(observation));
  if (!operation.clientsOut) {
    const next = recordClientsBlocked(ledger, observationTime(observation));
    return planEffect(observation, { kind: "WriteLedger", ledger: next }, "all jobs are suspended: blocking clients");
  }
  if (quiescedState(operation) !== "PASSIVE") return startSaving(observation, ledger, operation);
  const next = enterStep(ledger, "Quiescing", observationTime(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "all jobs are suspended and clients are blocked",
  );
}

/** The copy is unreliable, because clients could still modify the data that was already copied. */
const copyBeganTooEarly = "a user changed the cluster's state, and the copy began before clients were blocked";

function hasCopyBegun({ archiveProgress }: Observation): boolean {
  return archiveProgress?.known === true && archiveProgress.progress !== undefined;
}
