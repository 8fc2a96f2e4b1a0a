import { knownJobs } from "../../../../hazelcast/job-status.ts";
import { acknowledgeLostJobs } from "../../ledger/loss-transitions.ts";
import type { LedgerOperation } from "../../ledger/operation.ts";
import { acceptSubmitAgain, recordResubmitted } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import { areJetJobsLoading, jobsForUserToSubmit } from "../../model/jobs/managed-jobs.ts";
import { lostAtOnce } from "../../model/loss/detect-simultaneous-member-loss.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { partialLossSinceArchive } from "../../model/loss/partial-loss-since-archive.ts";
import { isOtherMinorVersion } from "../../model/spec/compare-minor-versions.ts";
import { lossAcknowledgement, requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/stop-or-restart-needed.ts";
import { suspendMinorityJobs } from "../jobs/suspend-minority-side-jobs.ts";
import { syncJobRecords } from "../jobs/sync-ledger-job-records.ts";
import { withRepairSource } from "../loss/keep-repair-source.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Keeps the ledger's records of lost, waiting and resubmitted jobs up to date, and records the user's acknowledgments
 * of losses. It also suspends jobs on the minority side of a network split. That happens even during an operation,
 * because the split itself may keep the operation from finishing.
 */
export function trackJobs(context: LedgerContext): Step | undefined {
  if (hasLoss(context, "Total")) return undefined;
  const { operation, formedSize, stopped } = context.ledger;
  if (stopped && !operation) return acknowledgeWhileSuspended(context);
  if (formedSize === undefined || stopped) return undefined;
  const minorityStep = operation && noJobCanRun(operation) ? undefined : suspendMinorityJobs(context);
  // During an operation, the whole cluster is stopping or has not run jobs yet.
  if (minorityStep || operation) return minorityStep;
  const acceptanceStep = acknowledgeJobLoss(context) ?? clearResubmitAcceptance(context);
  return acceptanceStep ?? trackResubmittedJobs(context) ?? syncJobRecords(context) ?? clearJobsToResubmit(context);
}

/**
 * Records that the user has acknowledged a loss from before the stop. It does so only while `spec.suspend` is set,
 * because a pending start may need the same acceptance.
 */
function acknowledgeWhileSuspended(context: LedgerContext): Step | undefined {
  const acknowledged =
    hasLoss(context, "BeforeStop") && context.cluster.spec.suspend && lossAcknowledgement(context, true);
  if (!acknowledged) return undefined;
  const next = acknowledgeLostJobs(context.ledger, acknowledged);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the loss before the stop is acknowledged");
}

/**
 * Clears the list of jobs to resubmit, once the user has accepted `acknowledge-loss`. The list is kept if the
 * acceptance is needed for another loss, because it then does not apply to these jobs. Jobs that JetJobs will resubmit
 * stay in the list.
 */
function clearJobsToResubmit(context: LedgerContext): Step | undefined {
  const givenUp = areJetJobsLoading(context) ? [] : jobsForUserToSubmit(context);
  if (givenUp.length === 0 || !userAccepted(context, "acknowledge-loss") || lostAtOnce(context)) return undefined;
  const left = (context.ledger.toSubmit ?? []).filter((name) => !givenUp.includes(name));
  const next = recordResubmitted(context.ledger, left, requiredAcceptValue(context, "acknowledge-loss"));
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: next },
    `jobs that no longer need to be submitted again, as accepted: ${givenUp.join(", ")}`,
  );
}

/**
 * Drops the submit-again acceptance if the version change was reverted, so that it does not apply to a later change.
 */
function clearResubmitAcceptance(context: LedgerContext): Step | undefined {
  const { submitAgain: version } = context.ledger;
  if (version === undefined || !isOtherMinorVersion(context, { version })) return undefined;
  const message = `the change to ${version} is no longer requested`;
  return planEffect(context, { kind: "WriteLedger", ledger: acceptSubmitAgain(context.ledger, undefined) }, message);
}

/**
 * A job in one of these states does not count as resubmitted. It may still fail immediately, for example with a JAR
 * that was built for the old version.
 */
const unconfirmedStatuses: readonly string[] = ["NOT_RUNNING", "STARTING", "COMPLETING", "FAILED"];

/** A JetJob's job is suspended when it fails, so a suspended one counts only if it has taken a snapshot. */
function isResubmitted(context: LedgerContext, { name, status, snapshot }: JobFacts): boolean {
  const isManaged = context.ledger.resubmittedBy?.some((jetJob) => jetJob.name === name) ?? false;
  return isManaged && status === "SUSPENDED" ? snapshot !== undefined : !unconfirmedStatuses.includes(status);
}

/**
 * Removes the jobs that the user has resubmitted from the ledger's `toSubmit` list, matching them by name. The list
 * holds the jobs that could not be carried over to another minor version of the engine.
 */
function trackResubmittedJobs(context: LedgerContext): Step | undefined {
  const { toSubmit = [] } = context.ledger;
  const { jobs } = context;
  const submitted = knownJobs(jobs).filter((job) => isResubmitted(context, job));
  const listed = new Set(submitted.map(({ name }) => name));
  const left = toSubmit.filter((name) => !listed.has(name));
  if (left.length === toSubmit.length) return undefined;
  const message = `submitted again: ${toSubmit.filter((name) => listed.has(name)).join(", ")}`;
  return planEffect(context, { kind: "WriteLedger", ledger: recordResubmitted(context.ledger, left) }, message);
}

/** Whether no job can be running, because all members are stopping or a restore has not resumed any job yet. */
function noJobCanRun({ kind, step, archive }: LedgerOperation): boolean {
  return step === "Halting" || (kind === "Start" && archive !== undefined && step !== "Releasing");
}

/**
 * Records the user's acknowledgment of lost jobs. If a stop is requested, a lose-data acceptance belongs to the stop,
 * unless the stop is waiting for this acknowledgment. Nothing is recorded while members are still missing, because the
 * loss would be detected again immediately.
 */
function acknowledgeJobLoss(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  const { waiting = [] } = ledger.jobs ?? {};
  const isKnown = waiting.every((job) => job.snapshots.length > 0);
  const nothingToAcknowledge = isKnown && !hasLoss(context, "Partial", "VanishedJobs", "BeforeStop");
  if (nothingToAcknowledge || lostAtOnce(context)) return undefined;
  const stops = isStopRequested(context) || needsFullRestart(context);
  // A stop also waits for the holder of the job lock, which in turn waits for the acknowledgment.
  const isStopWaiting = partialLossSinceArchive(context) !== undefined || ledger.jobLock !== undefined;
  const acknowledged = lossAcknowledgement(context, stops && !isStopWaiting);
  if (acknowledged === undefined) return undefined;
  const next = acknowledgeLostJobs(withRepairSource(context), acknowledged);
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "the loss of jobs is confirmed");
}
