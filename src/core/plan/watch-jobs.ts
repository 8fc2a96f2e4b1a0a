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

/** What is done about jobs whatever else is under way: a split does not wait for the end of an operation that it holds up. */
export function watchJobs(observation: Observation, ledger: Ledger): Step | undefined {
  const { operation, formedSize, stopped, stateLost } = ledger;
  if (stopped && !operation && !stateLost) return acknowledgeWhileSuspended(observation, ledger);
  if (formedSize === undefined || stopped || stateLost) return undefined;
  const smaller = operation && nobodyWorks(operation) ? undefined : suspendSmallerSides(observation, ledger);
  // In an operation the whole cluster stops, or has not worked yet.
  if (smaller || operation) return smaller;
  const taken = takeNote(observation, ledger) ?? forgetSubmitAgain(observation, ledger);
  return (
    taken ??
    watchSubmitted(observation, ledger) ??
    keepJobMemory(observation, ledger) ??
    dropToSubmit(observation, ledger)
  );
}

/** A start that is pending may need the acceptance for itself, so only a suspended cluster uses it here. */
function acknowledgeWhileSuspended(observation: Observation, ledger: Ledger): Step | undefined {
  const acknowledged = ledger.earlierLoss && observation.cluster.spec.suspend && lossAcknowledged(observation, true);
  if (!acknowledged) return undefined;
  const { earlierLoss: _, ...next } = useUp(ledger, acknowledged);
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, "the loss before the stop is acknowledged");
}

/** Only by a word that nothing else has asked for: one that confirms another loss says nothing of these jobs. */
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

/** The edit that it was accepted for was taken back: it must not count for a later one. */
function forgetSubmitAgain(observation: Observation, ledger: Ledger): Step | undefined {
  const { submitAgain: version } = ledger;
  if (version === undefined || !isOfOtherLine(observation, { version })) return undefined;
  const says = `the change to ${version} is not asked for any more`;
  return planEffect(observation, { kind: "WriteLedger", ledger: acceptSubmitAgain(ledger, undefined) }, says);
}

/** It may still fail at once, with a jar that was built for the old version say. */
const notYet: readonly string[] = ["NOT_RUNNING", "STARTING", "COMPLETING", "FAILED"];

/** Jobs that another line of the engine could not take over are known by their names when their users submit them again. */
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

/** All members go, or are filled and no job of theirs was let go on yet. */
function nobodyWorks({ kind, step, archive }: LedgerOperation): boolean {
  return step === "Halting" || (kind === "Start" && archive !== undefined && step !== "Releasing");
}

/**
 * That data may be lost is said for a stop that is asked for, unless this is what the stop waits for. Members that are still
 * missing would be noted again at once.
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
