/**
 * Carries the time of `spec.startFrom` to the agent. A job without a snapshot has no state but that time, so it hands the
 * time on to its successor, as another job hands on the snapshot that it started from.
 */

import { sameJson } from "../../../lib/same-json.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { Start } from "../ledger/rollout-record.ts";
import type { JobContext } from "../model/job-context.ts";
import type { Preparation } from "../model/observation.ts";
import { type JobStep, record } from "./step/step.ts";
import { withoutBackOff } from "./suspend-and-resume.ts";

type Requested = Pick<JobContext, "jetJob" | "ledger">;

/** Returns the time at which the Kafka sources begin with this start, if it has one or takes one over. */
export function startTime({ ledger, active }: JobContext, start: Start): number | undefined {
  if (start.kind !== "Current") return start.kind === "Empty" ? start.sinceMillis : undefined;
  const { job, saved, replay } = ledger;
  const hasNoState = active
    ? !active.details?.snapshot && job?.startedFrom === undefined
    : saved !== undefined && saved.snapshot === undefined;
  return hasNoState ? replay?.sinceMillis : undefined;
}

/** Returns the ledger's `replay` for a submission. */
export function replayOf(context: JobContext, start: Start, { guarantee }: Preparation): JobLedger["replay"] {
  const sinceMillis = guarantee === "NONE" ? undefined : startTime(context, start);
  return sinceMillis === undefined ? context.ledger.replay && {} : withAcceptance(context, sinceMillis);
}

/** A first revision that has failed on deleted records is not rolled back, so the acceptance must reach that job. */
export function recordReplayAcceptance(context: Requested): JobStep | undefined {
  const { replay, job } = context.ledger;
  if (replay?.sinceMillis === undefined || job?.verified) return undefined;
  const accepted = withAcceptance(context, replay.sinceMillis);
  if (sameJson(accepted, replay)) return undefined;
  const change = { replay: accepted, ...withoutBackOff(context.ledger) };
  return record(context, change, "recording whether the job may begin after deleted records");
}

function withAcceptance({ jetJob }: Requested, sinceMillis: number): JobLedger["replay"] {
  const accepts = jetJob.spec.acceptFindings?.includes("DeletedRecords");
  return { sinceMillis, ...(accepts && { acceptsDeletedRecords: true }) };
}
