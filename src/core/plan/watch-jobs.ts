import { lossAcknowledged, requiredAcceptValue, userAccepted } from "../evidence/accept.ts";
import type { Observation } from "../evidence/observation.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import type { Ledger, LedgerOperation } from "../ledger.ts";
import { acceptSubmitAgain, noteSubmitted, takeNoteOfJobs, useUp } from "../ledger-transitions.ts";
import { isOfOtherLine } from "./archive-restore.ts";
import { planEffect } from "./evidence.ts";
import { keepJobMemory } from "./job-memory.ts";
import { lostAtOnce } from "./missing-members.ts";
import { partLossOf } from "./part-lost.ts";
import { suspendSmallerSides } from "./smaller-side.ts";
import type { Step } from "./step.ts";

/**
 * Handles jobs regardless of other work in progress. A split must be handled without waiting for an operation that the
 * split itself blocks.
 */
export function watchJobs(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation, formedSize, stopped, stateLost } = ledger;
  if (stopped && !operation && !stateLost) return acknowledgeWhileSuspended(observation, ledger);
  if (formedSize === undefined || stopped || stateLost) return undefined;
  const smaller = operation && nobodyWorks(operation) ? undefined : suspendSmallerSides(observation, ledger);
  // During an operation, the whole cluster is stopping or has not run jobs yet.
  if (smaller || operation) return smaller;
  const taken = takeNote(observation, ledger) ?? forgetSubmitAgain(observation, ledger);
  return (
    taken ??
    watchSubmitted(observation, ledger) ??
    keepJobMemory(observation, ledger) ??
    dropToSubmit(observation, ledger)
  );
}

/** A pending start may need the acceptance itself, so only a suspended cluster consumes it here. */
function acknowledgeWhileSuspended(observation: Observation, ledger: Ledger): Step | undefined {
  const acknowledged = ledger.earlierLoss && observation.cluster.spec.suspend && lossAcknowledged(observation, true);
  if (!acknowledged) return undefined;
  const { earlierLoss: _, ...next } = useUp(ledger, acknowledged);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "the loss before the stop is acknowledged");
}

/**
 * Clears the list of jobs to resubmit, but only with an acceptance that nothing else needs. An acknowledgment of
 * another loss does not apply to these jobs.
 */
function dropToSubmit(observation: Observation, ledger: Ledger): Step | undefined {
  const { toSubmit } = ledger;
  if (!toSubmit || !userAccepted(observation, "acknowledge-loss") || lostAtOnce(observation, ledger)) return undefined;
  const next = noteSubmitted(ledger, [], requiredAcceptValue(observation, "acknowledge-loss"));
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: next },
    `not needed any more, as accepted: ${toSubmit.join(", ")}`,
  );
}

/**
 * Drops the submit-again acceptance if the version change was reverted, so that it does not apply to a later change.
 */
function forgetSubmitAgain(observation: Observation, ledger: Ledger): Step | undefined {
  const { submitAgain: version } = ledger;
  if (version === undefined || !isOfOtherLine(observation, { version })) return undefined;
  const says = `the change to ${version} is not asked for any more`;
  return planEffect(observation, { kind: "WriteLedger", ledger: acceptSubmitAgain(ledger, undefined) }, says);
}

/**
 * A job in one of these states does not count as resubmitted. It may still fail immediately, for example with a JAR
 * that was built for the old version.
 */
const notYet: readonly string[] = ["NOT_RUNNING", "STARTING", "COMPLETING", "FAILED"];

/**
 * Tracks the jobs that another minor version could not take over. They are recognized by name when the user resubmits
 * them.
 */
function watchSubmitted(observation: Observation, ledger: Ledger): Step | undefined {
  const { toSubmit = [] } = ledger;
  const { jobs } = observation;
  const submitted = jobs?.known ? jobs.jobs.filter(({ status }) => !notYet.includes(status)) : [];
  const listed = new Set(submitted.map(({ name }) => name));
  const left = toSubmit.filter((name) => !listed.has(name));
  if (left.length === toSubmit.length) return undefined;
  const says = `submitted again: ${toSubmit.filter((name) => listed.has(name)).join(", ")}`;
  return planEffect(observation, { kind: "WriteLedger", ledger: noteSubmitted(ledger, left) }, says);
}

/** Whether no job can be running, because all members are stopping or a restore has not resumed any job yet. */
function nobodyWorks({ kind, step, archive }: LedgerOperation): boolean {
  return step === "Halting" || (kind === "Start" && archive !== undefined && step !== "Releasing");
}

/**
 * Records the user's acknowledgment of lost jobs. If a stop is requested, a lose-data acceptance belongs to the stop,
 * unless the stop is waiting for this acknowledgment. Nothing is recorded while members are still missing, because the
 * loss would be detected again immediately.
 */
function takeNote(observation: Observation, ledger: Ledger): Step | undefined {
  const { waiting = [], vanished = [] } = ledger.jobs ?? {};
  const isKnown = vanished.length === 0 && waiting.every((job) => job.snapshots.length > 0);
  const nothing = isKnown && !ledger.partLost && !ledger.earlierLoss;
  if (nothing || lostAtOnce(observation, ledger)) return undefined;
  const stops = isStopRequested(observation) || needsFullRestart(observation);
  const acknowledged = lossAcknowledged(observation, stops && !partLossOf(observation, ledger));
  if (acknowledged === undefined) return undefined;
  const next = takeNoteOfJobs(ledger, acknowledged);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "the loss of jobs is confirmed");
}
