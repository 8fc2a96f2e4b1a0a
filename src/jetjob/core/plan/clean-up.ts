/** Deletes the helpers and snapshot copies that are no longer needed. */

import type { Millis } from "../../../lib/millis.ts";
import { type JobLedger, nextLedger, requestedCopy } from "../ledger/ledger.ts";
import { isImportedSnapshot } from "../model/imported-state.ts";
import type { JobContext } from "../model/job-context.ts";
import type { HelperFacts, JobObservation } from "../model/observation.ts";
import { predatesRestart, requestedRevision } from "../model/requested-revision.ts";
import { revisionOfCopy } from "../model/snapshot-copies.ts";
import { isUsableStandbyHelper } from "./rollout/standby-preparation.ts";
import { act, type JobStep, record } from "./step/step.ts";

/** A copy is kept for at most this long, so that the user can return to it with `startFrom`. */
const copyRetentionMillis: Millis = 24 * 3_600_000;

/**
 * A failed preparation stays until the next attempt, so that its log can be read. A failed copy does not, because its
 * pod may still be writing. The preparations of the newest job and of a rolled-back one stay too, with the output of
 * `main`.
 */
export function deleteUnusedHelper(
  { helpers, engine, now }: Pick<JobObservation, "helpers" | "engine" | "now">,
  ledger: Partial<JobLedger>,
): JobStep | undefined {
  const { rollout, heldPreparation, rejected, history = [] } = ledger;
  const logged = [history[0], history.find(({ revision }) => revision.number === rejected?.revision)];
  const keepsLog = ({ attempt, lingers }: HelperFacts) =>
    !lingers && logged.some((job) => job?.preparation === attempt);
  const importing = rollout?.import?.members ? undefined : rollout?.import?.attempt;
  const used: readonly (number | undefined)[] = [
    rollout?.preparation,
    rollout?.copy,
    importing,
    requestedCopy(ledger)?.attempt,
  ];
  const mayBeHanging = !engine.known || engine.jobs.some(({ status }) => status === "COMPLETING");
  const isNeeded = (helper: HelperFacts) =>
    helper.task === "force"
      ? mayBeHanging
      : used.includes(helper.attempt) || keepsLog(helper) || isUsableStandbyHelper(helper, heldPreparation, now);
  const unused = helpers.find((helper) => !helper.deleting && (helper.attempt === undefined || !isNeeded(helper)));
  if (!unused) return undefined;
  const { name, uid, attempt } = unused;
  return act({ kind: "DeleteHelper", name, uid, attempt }, `deleting the Job ${name}`);
}

export function deleteUnusedCopy(context: JobContext): JobStep | undefined {
  const { ledger, jetJob, helpers } = context;
  const { copies = [], rollout } = ledger;
  // A pod that is still terminating could write to a copy after its deletion.
  if (helpers.some(({ task }) => task === "copy" || task === "import")) return undefined;
  const { start } = requestedRevision(jetJob, ledger);
  const starts = [start, rollout?.start].map((one) => (one?.kind === "Snapshot" ? one.name : undefined));
  const unused = copies.find((copy) => copy.discarded || (!starts.includes(copy.name) && hasExpired(context, copy)));
  if (!unused) return undefined;
  const next = nextLedger(ledger, { copies: copies.filter((copy) => copy !== unused) });
  return act({ kind: "DeleteSnapshot", name: unused.name, ledger: next }, `deleting the snapshot copy ${unused.name}`);
}

/** No copy expires until the job has its own snapshot, because the job restarts from the copy until then. */
function hasExpired(context: JobContext, copy: NonNullable<JobLedger["copies"]>[number]): boolean {
  const { active, now } = context;
  const { job } = context.ledger;
  const isStateless = job?.verified && active?.details?.takesSnapshots === false;
  const needsNoCopy = job?.completed || (job?.verified && active?.details?.snapshot !== undefined) || isStateless;
  if (!needsNoCopy) return false;
  return !keptCopies(context).includes(copy) || now - Date.parse(copy.at) > copyRetentionMillis;
}

/**
 * The copy from before the last successful upgrade is kept, however many revisions have failed since. So is the copy of
 * the last failed one, until the next rollout needs its room in the members' memory. An imported snapshot is still in its backup.
 */
function keptCopies({ jetJob, ledger: { job, rollout, copies = [] } }: JobContext) {
  const complete = copies.filter(({ name, discarded }) => !discarded && !isImportedSnapshot(jetJob, name));
  const beforeJob = complete.findLast(
    ({ name }) => (revisionOfCopy(jetJob.metadata.name, name) ?? 0) <= (job?.revision.number ?? 0),
  );
  return beforeJob && rollout ? [beforeJob] : [beforeJob, complete.at(-1)];
}

/** Forgets a rollback once the spec has changed, so that the same revision can be requested again later. */
export function clearRejection(context: JobContext): JobStep | undefined {
  const { ledger, jetJob } = context;
  if (!ledger.rejected || requestedRevision(jetJob, ledger).isRejected) return undefined;
  // The rollback has read the current Secrets, so it has fulfilled an earlier request for a restart.
  const { restart } = ledger;
  const isFulfilled = restart.kind === "Requested" && !predatesRestart(ledger, ledger.rejected.revision);
  return record(
    context,
    { rejected: undefined, restart: isFulfilled ? { kind: "Settled", seen: restart.seen } : restart },
    `revision ${ledger.rejected.revision} is no longer requested`,
  );
}
