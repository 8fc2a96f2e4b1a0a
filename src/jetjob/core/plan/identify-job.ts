/** Works out whose job has the JetJob's name, and records it in the ledger. */

import { maxRevisions } from "../../../api/jetjob/status.ts";
import { stagingKey } from "../desired/helper-inputs.ts";
import type { OwnedJob } from "../ledger/job-records.ts";
import { isJobOf, type JobLedger } from "../ledger/ledger.ts";
import { unknownProgram } from "../ledger/revision-record.ts";
import type { JobContext } from "../model/job-context.ts";
import type { EngineJob } from "../model/observation.ts";
import { describeSource } from "../model/program.ts";
import { withDoubtfulStartFrom } from "./checks/start-from-is-new.ts";
import { atStep, withoutUnfinishedCopy } from "./rollout/transitions.ts";
import { withoutRejection } from "./rollout/verify.ts";
import { patchSpec } from "./step/kubectl-commands.ts";
import { type JobBlocker, type JobStep, normal, record, waitFor, warning } from "./step/step.ts";

/** Records the job of a submission once it is listed. Whichever submission has arrived is accepted. */
export function recordSubmittedJob(context: JobContext): JobStep | undefined {
  const { ledger, engine, active } = context;
  const candidates = active ? [active] : engine.jobs;
  const submission = ledger.sent?.findLast((sent) => candidates.some((job) => isJobOf(sent, job)));
  const listed = submission && candidates.find((job) => isJobOf(submission, job));
  if (!submission || !listed) return undefined;
  const { revision, snapshot: startedFrom, startFrom, clusterId } = submission;
  const job = { id: listed.id, revision, startedFrom, startFrom, clusterId };
  const isCurrent = ledger.rollout?.revision.number === revision.number;
  const rollout =
    ledger.rollout && isCurrent
      ? atStep({ ...context, rollout: ledger.rollout }, "Verifying", { lock: undefined })
      : undefined;
  const wasGivenUp = ledger.rejected?.revision === revision.number;
  const isOfRollout = rollout && submission.marker === stagingKey(context.jetJob, rollout.preparation);
  const change = {
    ...owning(context, job, listed, isOfRollout ? rollout.preparation : undefined),
    ...(wasGivenUp && withoutRejection(context)),
    rollout,
    sent: undefined,
  };
  return record(context, change, `revision ${revision.number} is job ${listed.id}`, normal("Submitted"));
}

/**
 * Handles a job that has the name but is not the one in the ledger. It is an earlier revision if a backup was restored,
 * and otherwise it was submitted in another way.
 */
export function identifyOtherJob(context: JobContext): JobStep | undefined {
  const { ledger, active, jetJob } = context;
  if (!active) return undefined;
  if (active.id === ledger.job?.id) {
    if (!ledger.job.completed) return undefined;
    const change = { job: { ...ledger.job, completed: undefined }, ...withoutRollout(context) };
    return record(context, change, `the completed job ${active.id} was restored`, warning("JobRestored"));
  }
  const earlier = ledger.history?.find(({ id }) => id === active.id);
  if (earlier) {
    const job = { id: active.id, revision: earlier.revision, startedFrom: earlier.startedFrom };
    const message = `the earlier revision ${job.revision.number} was restored as job ${job.id}`;
    return record(context, { job, saved: undefined, ...withoutRollout(context) }, message, warning("JobRestored"));
  }
  if (!jetJob.spec.adopt) return waitFor(nameInUse(context, `the job ${active.id} has this name`));
  const revision = { number: ledger.lastRevision + 1, hash: unknownProgram };
  const job = { id: active.id, revision, verified: true } as const;
  const change = {
    ...owning(context, job, active),
    ...withoutRollout(context),
    ...withDoubtfulStartFrom(context),
    rejected: undefined,
    lastRevision: revision.number,
  };
  return record(context, change, `adopting job ${job.id}`, normal("Adopted"));
}

/** The stable revision is forgotten too, because the state may no longer be one that it can start from. */
function withoutRollout(context: JobContext): Partial<JobLedger> {
  return { rollout: undefined, sent: undefined, stable: undefined, copies: withoutUnfinishedCopy(context) };
}

export function owning(
  { ledger }: JobContext,
  job: OwnedJob,
  { submittedAt }: EngineJob,
  preparation?: number,
): Partial<JobLedger> {
  const { vertices: _, shape: __, packages: ___, ...revision } = job.revision;
  const program = ledger.programs[revision.hash];
  const entry = {
    id: job.id,
    revision,
    source: program && describeSource(program),
    startedFrom: job.startedFrom,
    sinceMillis:
      job.startedFrom === undefined && revision.hash !== unknownProgram ? ledger.replay?.sinceMillis : undefined,
    startFrom: job.startFrom,
    submittedAt: new Date(submittedAt).toISOString(),
    preparation,
  };
  return { job, saved: undefined, history: shortened([entry, ...(ledger.history ?? [])], ledger) };
}

/** Failed attempts must not push out the revision that the user can return to, because its entry keeps its JAR. */
function shortened(history: NonNullable<JobLedger["history"]>, { replaced }: JobLedger): JobLedger["history"] {
  const previous = history.find(({ revision }) => revision.number === replaced?.number);
  const newest = history.slice(0, maxRevisions);
  return !previous || newest.includes(previous) ? newest : [...newest.slice(0, -1), previous];
}

export function nameInUse({ jetJob, active }: JobContext, what: string): JobBlocker {
  const wouldDropState = jetJob.spec.upgrade.mode === "FromScratch" && active?.details?.takesSnapshots !== false;
  return {
    check: "NameInUse",
    observed: `${what}, and nothing shows that a JetJob submitted it`,
    needed: "a name that no other job has, or spec.adopt",
    remedies: [
      patchSpec(jetJob, "adopt the job, which upgrades it to this spec from its last snapshot", {
        adopt: true,
        ...(wouldDropState && { upgrade: { mode: "KeepState" } }),
      }),
      { action: "if it is unrelated, use another name" },
    ],
  };
}

/** The JetJob would start empty beside the job that its predecessor has left. */
export function otherJobName(earlier: string): JobBlocker {
  return {
    check: "LedgerNameTaken",
    observed: `an earlier JetJob of this name has left its state in the job "${earlier}"`,
    needed: "the same job name as that JetJob had",
    remedies: [
      { action: `delete this JetJob, and create it with spec.jobName "${earlier}"` },
      { action: "if the two are unrelated, use another metadata.name" },
    ],
  };
}
