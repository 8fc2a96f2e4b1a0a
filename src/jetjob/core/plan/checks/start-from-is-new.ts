/**
 * A `spec.startFrom` may stay in a manifest for years. A new JetJob that finds existing state cannot tell an unknown
 * value from one that was used long ago, so it keeps the state and asks.
 */

import type { JobLedger } from "../../ledger/ledger.ts";
import { unknownProgram } from "../../ledger/revision-record.ts";
import type { JobContext } from "../../model/job-context.ts";
import { requestedRevision, startFromIdentity } from "../../model/requested-revision.ts";
import { withUsed } from "../rollout/verify.ts";
import { patchSpec } from "../step/kubectl-commands.ts";
import { type JobBlocker, type JobStep, record } from "../step/step.ts";

/** The value also counts as used, so that the same manifest does not apply it later. */
export function withDoubtfulStartFrom({ jetJob, ledger, active }: JobContext): Partial<JobLedger> {
  const { startFrom, isRejected } = requestedRevision(jetJob, ledger);
  const isNewJetJob = !ledger.history?.length;
  if (startFrom === undefined || isRejected || !isNewJetJob || active?.details?.takesSnapshots === false) return {};
  return { doubtfulStartFrom: startFrom, usedStartFrom: withUsed(ledger, startFrom) };
}

export function startFromIsNew({ jetJob, ledger }: JobContext): JobBlocker | undefined {
  const { startFrom } = jetJob.spec;
  if (!startFrom || startFromIdentity(startFrom) !== ledger.doubtfulStartFrom) return undefined;
  const question = {
    check: "StateWouldBeDropped",
    observed:
      "spec.startFrom would replace the state that this JetJob has found, " +
      `and an earlier JetJob may already have used its token ${JSON.stringify(startFrom.token)}`,
    needed: "your decision whether the job keeps its state",
  } as const;
  // Without startFrom, the upgrade to the spec's program would replace the copy that a rollback needs.
  const isAdopted = ledger.job?.revision.hash === unknownProgram;
  if (startFrom.snapshot !== undefined && !isAdopted && requestedRevision(jetJob, ledger).differs)
    return {
      ...question,
      remedies: [
        { action: "to discard the state and go back to spec.startFrom.snapshot again, change spec.startFrom.token" },
        { action: "to keep the state, remove spec.startFrom" },
      ],
      note: "that state belongs to another revision than the spec's, so it may be from before a rollback",
    };
  return {
    ...question,
    remedies: [
      patchSpec(jetJob, "to keep the state, remove spec.startFrom", { startFrom: null }),
      { action: "to replace it, change spec.startFrom.token" },
    ],
  };
}

export function recordStartFromDecision(context: JobContext): JobStep | undefined {
  if (context.ledger.doubtfulStartFrom === undefined || startFromIsNew(context)) return undefined;
  return record(context, { doubtfulStartFrom: undefined }, "spec.startFrom was removed or changed");
}
