/**
 * A JetJob can find the state of a deleted one that had another program. No manifest names that program any more, so it
 * is neither resumed nor submitted in a rollback. Its state stays for the new program, or for its own return.
 */

import { hasUsedCluster, type JobLedger } from "../ledger/ledger.ts";
import type { Revision } from "../ledger/revision-record.ts";
import type { JobContext } from "../model/job-context.ts";
import { programHash, programOf } from "../model/program.ts";
import { requestedRevision } from "../model/requested-revision.ts";
import { type JobStep, noting, record, waitsForUser } from "./step/step.ts";

type Recorded = Pick<JobContext, "jetJob" | "ledger">;

/** Must be a JetJob's first effect, because only its status shows whether it has used a ledger that names no JetJob. */
export function recordNewJetJob(context: Recorded): JobStep | undefined {
  const { jetJob, ledger } = context;
  const { uid } = jetJob.metadata;
  if (ledger.jetJobUid === uid) return undefined;
  const isNew = ledger.jetJobUid !== undefined || jetJob.status?.jobId === undefined;
  const found = isNew && hasUsedCluster(ledger) && ({ ...inherit(context), awaitsState: true } as const);
  return record(context, { jetJobUid: uid, ...found }, "recording the JetJob in its ledger");
}

/** The manifest of the deleted JetJob continues where that one was, also in an upgrade or after a rollback. */
export function inherit({ jetJob, ledger }: Recorded): Pick<JobLedger, "inherited"> {
  const { job, saved, rollout, rejected, sent = [], history = [] } = ledger;
  const { hash, isRejected } = requestedRevision(jetJob, ledger);
  const rolledBack = history.find(({ revision }) => revision.number === rejected?.revision);
  const isKnown = [job, saved, rollout, rolledBack, ...sent].some((each) => each?.revision?.hash === hash);
  if (isKnown || isRejected || !hasUsedCluster(ledger)) return {};
  return { inherited: { cluster: jetJob.spec.cluster, upTo: ledger.lastRevision } };
}

export function isDeletedProgram({ jetJob, ledger }: Recorded, revision: Revision | undefined): boolean {
  return isInherited(ledger, revision) && revision?.hash !== programHash(programOf(jetJob.spec));
}

/** Whether a revision was that of a deleted JetJob with another program. It answers also before this JetJob's first effect. */
export function isOfDeletedJetJob(context: Recorded, revision: number | undefined): boolean {
  const { jetJob, ledger } = context;
  const { inherited } = ledger.jetJobUid === jetJob.metadata.uid ? ledger : { ...ledger, ...inherit(context) };
  return inherited !== undefined && revision !== undefined && revision <= inherited.upTo;
}

function isInherited({ inherited }: JobLedger, revision: Revision | undefined): boolean {
  return inherited !== undefined && revision !== undefined && revision.number <= inherited.upTo;
}

/** The program is the JetJob's own once the spec names it. So is one that the user has left running, as `Orphan` does. */
export function claimInheritedProgram(context: JobContext): JobStep | undefined {
  const { ledger, owned } = context;
  const revision = (ledger.job ?? ledger.saved)?.revision;
  if (!isInherited(ledger, revision)) return undefined;
  if (isDeletedProgram(context, revision) && owned?.status !== "RUNNING") return undefined;
  return record(context, { inherited: undefined }, `revision ${revision?.number} belongs to this JetJob`);
}

/** A revision that is held up usually leaves the old job running, so the user must learn that nothing does. */
export function withPausedOutput(context: JobContext, step: JobStep): JobStep {
  const { job, saved } = context.ledger;
  if (!waitsForUser(step) || !isDeletedProgram(context, (job ?? saved)?.revision)) return step;
  if (!context.active && !saved?.snapshot) return step;
  return noting(
    step,
    "no job runs meanwhile, and the deleted JetJob's program continues only if you apply its manifest",
  );
}
