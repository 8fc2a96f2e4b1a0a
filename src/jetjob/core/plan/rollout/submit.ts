/**
 * Submits the prepared revision. The engine allows one unfinished job of a name, so two versions never run together,
 * even if an earlier submission arrives late.
 */

import type { Millis } from "../../../../lib/millis.ts";
import { stagingKey } from "../../desired/helper-inputs.ts";
import type { Submission } from "../../ledger/job-records.ts";
import { nextLedger } from "../../ledger/ledger.ts";
import type { RolloutFailure, Start } from "../../ledger/rollout-record.ts";
import { availableMillisSince, type JobContext, type RolloutContext, timeOf } from "../../model/job-context.ts";
import { formatStartTime } from "../../model/requested-revision.ts";
import { agentsSupportStart } from "../checks/start-is-safe.ts";
import { startSnapshotExists } from "../checks/state-fits-revision.ts";
import { replayOf, startTime } from "../replay.ts";
import { act, inProgress, type JobStep, normal, record, warning } from "../step/step.ts";
import { loadMaps } from "./import-copy.ts";
import { acquireLock } from "./lock.ts";
import { unusedPreparation } from "./prepare.ts";
import { backToPreparing, newFailure, rollBack } from "./transitions.ts";

/** A submission that is not listed after this long is given up. If it arrives later, its job is still accepted. */
const arrivalMillis: Millis = 20_000;

/** After this many submissions that have not arrived, the operator backs off and reports a failure. */
const maxSilentSubmissions = 3;

export function submit(context: RolloutContext): JobStep {
  const { rollout, ledger, jetJob, engine } = context;
  const pending = pendingSubmission(context);
  if (pending) {
    const refusal = context.refusal?.marker === pending.marker ? context.refusal : undefined;
    if (refusal?.wasNameTaken) return abandon(context, pending, undefined);
    return awaitArrival(context, pending) ?? abandon(context, pending, refusal?.message);
  }
  const preparation = unusedPreparation(context);
  if (!preparation || startSnapshotExists(context)) {
    return record(context, backToPreparing(context), "the revision must be prepared again");
  }
  const outdatedAgents = agentsSupportStart(context, rollout.start);
  if (outdatedAgents) return record(context, backToPreparing(context), outdatedAgents.observed);
  const waiting = acquireLock(context) ?? loadMaps(context);
  if (waiting) return waiting;
  // A rejected submission would use up the preparation.
  if (engine.isNameTaken) {
    return inProgress("Canceling", "the old job has ended and still holds its name", "the release of the job's name");
  }
  const { start, revision } = rollout;
  const snapshot =
    start.kind === "Current" ? ledger.saved?.snapshot : start.kind === "Snapshot" ? start.name : undefined;
  const marker = stagingKey(jetJob, rollout.preparation);
  const submission = {
    marker,
    jobId: preparation.jobId,
    revision,
    snapshot,
    startFrom: rollout.startFrom,
    clusterId: engine.clusterId,
    at: timeOf(context),
  };
  const sent = [...(ledger.sent ?? []).slice(-9), submission];
  const replay = replayOf(context, start, preparation);
  const next = nextLedger(ledger, { sent, replay, rollout: { ...rollout, fallback: fallback(context) } });
  const message = `submitting revision ${revision.number} ${describeOrigin(snapshot, replay?.sinceMillis)}`;
  return act({ kind: "Submit", ledger: next, submission, preparation }, message, normal("Submitting"));
}

function describeOrigin(snapshot: string | undefined, sinceMillis: number | undefined): string {
  if (snapshot !== undefined) return `from ${snapshot}`;
  return `without state${sinceMillis === undefined ? "" : `, to read Kafka from ${formatStartTime(sinceMillis)} on`}`;
}

/** Without the old job's state, the stable revision starts as the user asked the new one to. */
function fallback(context: RolloutContext): Start | undefined {
  const { saved } = context.ledger;
  const { start } = context.rollout;
  if (!saved) return undefined;
  if (saved.snapshot !== undefined) return { kind: "Snapshot", name: saved.snapshot };
  return start.kind === "Snapshot" ? start : { kind: "Empty", sinceMillis: startTime(context, start) };
}

/** Returns the submission whose outcome is still unknown. */
export function pendingSubmission({ ledger }: Pick<JobContext, "ledger">): Submission | undefined {
  return ledger.sent?.find(({ abandoned }) => !abandoned);
}

/** @returns undefined once the submission has been missing for long enough. */
export function awaitArrival(context: JobContext, { at, revision }: Submission): JobStep | undefined {
  if (availableMillisSince(context, at) >= arrivalMillis) return undefined;
  const observed = `revision ${revision.number} was submitted and is not listed yet`;
  return inProgress("Submitting", observed, "the new job in Hazelcast's list of jobs");
}

/**
 * The next attempt needs a new job ID, and thus a new preparation.
 * @param refusal The engine's objection to the program, if it had one.
 */
function abandon(context: RolloutContext, pending: Submission, refusal: string | undefined): JobStep {
  const sent = (context.ledger.sent ?? []).map((one) => ({ ...one, abandoned: true as const }));
  if (refusal === undefined && sent.length < maxSilentSubmissions) {
    return record(context, { ...backToPreparing(context), sent }, "the submission has not arrived");
  }
  const isNameHeld = context.refusal?.marker === pending.marker && context.refusal.wasNameTaken;
  const cause = isNameHeld
    ? "the master holds its name for a job that it does not list"
    : "Hazelcast lists no job for it; the operator's log has the responses";
  const message =
    refusal === undefined
      ? `revision ${pending.revision.number} was submitted repeatedly, but ${cause}`
      : `Hazelcast rejected revision ${pending.revision.number}: ${refusal}`;
  const failure: RolloutFailure = {
    ...newFailure(context, "SubmissionFailed", message),
    ...(isNameHeld && { cause: { code: "NameHeld" } }),
  };
  return (
    (refusal === undefined ? undefined : rollBack(context, context.rollout.fallback, message, { sent })) ??
    record(context, { ...backToPreparing(context, { failure }), sent }, message, warning("SubmissionFailed"))
  );
}
