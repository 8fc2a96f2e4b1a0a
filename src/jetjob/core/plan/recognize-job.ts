/** Continues from the stamp in the cluster when it knows more than the ledger, as it does for a recreated JetJob. */

import { isSnapshotCopyOf, jobNameOf } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { labelOfSnapshot } from "../../../api/jetjob/snapshot-request.ts";
import type { JobStamp } from "../ledger/job-stamp.ts";
import { hasUsedCluster, type JobLedger, knowsJob, type TooNew } from "../ledger/ledger.ts";
import { isImportedSnapshot } from "../model/imported-state.ts";
import type { JobContext } from "../model/job-context.ts";
import { requestedRevision } from "../model/requested-revision.ts";
import { withDoubtfulStartFrom } from "./checks/start-from-is-new.ts";
import { otherJobName, owning } from "./identify-job.ts";
import { inherit } from "./inherited-state.ts";
import { type JobBlocker, type JobStep, normal, record, waitFor } from "./step/step.ts";

export function recognizeStampedJob(context: JobContext): JobStep | undefined {
  const { ledger, active, engine } = context;
  if (!engine.stamp) return undefined;
  if (engine.stamp.kind === "tooNew") return waitFor(stampTooNew(engine.stamp));
  const { stamp } = engine.stamp;
  const stampedName = stamp.jobName ?? context.jetJob.metadata.name;
  if (stampedName !== jobNameOf(context.jetJob))
    return hasUsedCluster(ledger) ? undefined : waitFor(otherJobName(stampedName));
  const knowsMore = active
    ? knowsJob(stamp, active) && !knowsJob(ledger, active)
    : !hasUsedCluster(ledger) && hasUsedCluster(stamp) && hasLeftState(context, stamp);
  if (!knowsMore) return undefined;
  const merged = { ...context, ledger: withStamp(context, stamp) };
  const listed = engine.jobs.find(({ id }) => id === stamp.job?.id);
  const change = {
    ...withDoubtfulStartFrom(merged),
    ...(!ledger.history?.length && inherit(merged)),
    ...(stamp.job && listed && owning(merged, stamp.job, listed)),
  };
  const message = `continuing with ${active ? `job ${active.id}` : "the state"} of an earlier JetJob of this name`;
  return record(merged, change, message, normal("Adopted"));
}

function stampTooNew({ version }: TooNew): JobBlocker {
  return {
    check: "LedgerTooNew",
    observed: `a newer operator has written version ${version} of the JetJob's record in the cluster`,
    needed: "an operator that can read that record",
    remedies: [{ action: "upgrade the operator" }],
    note: "an existing job is left as it is meanwhile",
  };
}

/** Without a job, a stamp matters only if a new deployment would ignore some state or repeat a completed job. */
function hasLeftState({ jetJob, cluster, engine }: JobContext, { job, saved, copies = [] }: JobStamp): boolean {
  const snapshots = [saved?.snapshot, ...copies.map(({ name }) => name)];
  return (
    job?.completed === true ||
    cluster.awaitingResubmission.some(({ name }) => name === jobNameOf(jetJob)) ||
    (engine.snapshots ?? []).some((name) => snapshots.includes(name))
  );
}

function withStamp(context: JobContext, stamp: JobStamp): JobLedger {
  const { ledger, jetJob } = context;
  const { job, saved, sent, rejected, doubtfulStartFrom } = stamp;
  const { hash, program } = requestedRevision(jetJob, ledger);
  const applied = [job, ...(sent ?? [])].flatMap((one) => one?.startFrom ?? []);
  return {
    ...ledger,
    ...{ job, saved, sent, rejected, doubtfulStartFrom },
    replay: stamp.replay ?? ledger.replay,
    rollout: undefined,
    stable: job?.verified && !job.completed ? job.revision : undefined,
    programs: { ...ledger.programs, [hash]: program },
    lastRevision: Math.max(ledger.lastRevision, stamp.lastRevision),
    usedStartFrom: [...new Set([...applied, ...(stamp.usedStartFrom ?? []), ...(ledger.usedStartFrom ?? [])])],
    copies: mergedCopies(context, stamp),
    namedSnapshots: stamp.namedSnapshots?.filter((name) => labelOfSnapshot(jetJob.metadata.name, name)),
  };
}

/** The JetJob deletes its copies in the end, so it takes over none that another JetJob or a user has named. */
function mergedCopies({ ledger, jetJob }: JobContext, { copies = [] }: JobStamp): JobLedger["copies"] {
  const stamped = copies.filter(
    ({ name }) =>
      name === jobNameOf(jetJob) || isSnapshotCopyOf(jetJob.metadata.name, name) || isImportedSnapshot(jetJob, name),
  );
  return [...(ledger.copies ?? []).filter(({ name }) => !stamped.some((copy) => copy.name === name)), ...stamped];
}
