import { unfinishedJobs } from "../evidence/jobs.ts";
import type { JobFacts, Observation } from "../evidence/observation.ts";
import type { Ledger, LedgerOperation } from "../ledger.ts";
import { keepClientsOut, suspendForArchive } from "../ledger-stop-transitions.ts";
import { enterStep } from "../ledger-transitions.ts";
import {
  giveUpLossy,
  noLongerSaved,
  notSuspended,
  savingWork,
  startSaving,
  startSavingWork,
  stopNothing,
} from "./archive-save.ts";
import { preparing } from "./archive-work.ts";
import { isLeft, leaveBusy, stillAs, withWayOut } from "./busy-jobs.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { savable } from "./idle-pods.ts";
import { type Step, waitFor, waitOrBlocked } from "./step.ts";
import { suspendListed } from "./suspend-jobs.ts";

/**
 * Suspends the jobs one at a time, so that each ends with a complete snapshot of its own. Clients stay connected
 * meanwhile, because a snapshot may take hours or never finish. Once all jobs are suspended, clients are blocked, and
 * jobs that were submitted in the meantime are suspended too.
 */
export function suspendAll(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const changed = giveUpLossy(observation, ledger, "ResumingJobs") ?? leaveBusy(observation, ledger, operation);
  if (changed) return changed;
  const isStarted = savingWork(observation, operation) !== undefined;
  // `leaveBusy` has requested a new save Job.
  if (!isStarted && operation.busy && !operation.clientsOut) return startSavingWork(observation, ledger, operation);
  const unsaved = noLongerSaved(observation, operation);
  if (unsaved) return stopNothing(observation, ledger, unsaved.observed);
  const late = suspendLate(observation, ledger, operation);
  return late ? withWayOut(observation, late) : closeToClients(observation, ledger, operation);
}

/** @returns undefined when every job is suspended or has been skipped as stuck */
function suspendLate(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step | undefined {
  const { jobs = [], from } = operation;
  const isOurs = ({ id }: JobFacts) => jobs.some((job) => job.id === id);
  const others = unfinishedJobs(observation).filter((job) => job.status !== "SUSPENDED" && !isOurs(job));
  const late = others.filter((job) => job.status === "RUNNING").map(({ id }) => ({ id, refresh: false }));
  if (late.length > 0) {
    const next = suspendForArchive(ledger, [...jobs, ...late], timeOf(observation));
    return planEffect(observation, { kind: "WriteLedger", ledger: next }, "suspending jobs that have started since");
  }
  const moving = others.filter((job) => !isLeft(job, operation));
  if (moving.length > 0) return waitFor(notSuspended(moving));
  return suspendListed(observation, ledger, from, { gates: [savable], isLeft: (job) => isLeft(job, operation) });
}

function closeToClients(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const work = savingWork(observation, operation);
  if (work?.phase === "Succeeded" || copiesAlready(observation)) return stopNothing(observation, ledger, tooEarly);
  if (work?.phase !== "Ready") return waitOrBlocked(preparing(observation));
  if (!operation.clientsOut) {
    const next = keepClientsOut(ledger, timeOf(observation));
    return planEffect(observation, { kind: "WriteLedger", ledger: next }, "all jobs are suspended: blocking clients");
  }
  if (stillAs(operation) !== "PASSIVE") return startSaving(observation, ledger, operation);
  const next = enterStep(ledger, "Quiescing", timeOf(observation));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    "all jobs are suspended and clients are blocked",
  );
}

/** The copy is unreliable, because clients could still modify the data that was already copied. */
const tooEarly = "a user changed the cluster's state, and the copy began before clients were blocked";

function copiesAlready({ archiveProgress }: Observation): boolean {
  return archiveProgress?.known === true && archiveProgress.progress !== undefined;
}
