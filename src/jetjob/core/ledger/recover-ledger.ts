import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import { snapshotCopyName } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { labelOfSnapshot } from "../../../api/jetjob/snapshot-request.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { Millis } from "../../../lib/millis.ts";
import { programHash, programOf } from "../model/program.ts";
import { restartHash, startFromIdentity } from "../model/requested-revision.ts";
import { type JobLedger, jobLedgerVersion } from "./ledger.ts";
import { unknownProgram } from "./revision-record.ts";

/**
 * Returns the first ledger of a JetJob. If an earlier one was deleted or damaged, it is rebuilt from the status, so that
 * the job is still recognized and a lost job is not taken for a new one. A rollout in progress is not recovered.
 */
export function recoverLedger(jetJob: JetJob, now: Millis): JobLedger {
  const { spec, status = {} } = jetJob;
  const { jobId: id, revision: number = 0, revisions = [], rollout } = status;
  // The attempts of the lost ledger must not be used again, and its epoch was far below the time in seconds.
  const epoch = id === undefined && !rollout ? 1 : Math.floor(now / 1_000);
  const lastRevision = Math.max(number, rollout?.revision ?? 0, ...revisions.map(({ revision }) => revision));
  const restart = { kind: "Settled", seen: restartHash(jetJob) } as const;
  const empty: JobLedger = {
    v: jobLedgerVersion,
    epoch,
    lastRevision,
    restart,
    jetJobUid: jetJob.metadata.uid,
    programs: {},
    ...recoverSeek(jetJob),
    ...(spec.jobName !== undefined && { jobName: spec.jobName }),
  };
  if (id === undefined) return empty;
  const program = programOf(spec);
  const revision = { number, hash: status.programHash ?? unknownProgram };
  const { startedFrom, replayedFrom } = revisions.find(({ jobId }) => jobId === id) ?? {};
  const programs = revision.hash === programHash(program) ? { [revision.hash]: program } : {};
  return {
    ...empty,
    programs,
    job: { id, revision, startedFrom, ...(status.phase === "Completed" && { completed: true }) },
    // Applying `startFrom` a second time would discard state, whereas a new token is easy to set.
    usedStartFrom: spec.startFrom && [startFromIdentity(spec.startFrom)],
    ...(replayedFrom !== undefined && { replay: { sinceMillis: Date.parse(replayedFrom) } }),
    copies: recoverCopies(jetJob, now),
    namedSnapshots: status.snapshotCopies?.filter((name) => labelOfSnapshot(jetJob.metadata.name, name)),
    history: revisions.map((entry) => ({
      id: entry.jobId,
      revision: entry.jobId === id ? revision : { number: entry.revision, hash: unknownProgram },
      source: entry.source,
      startedFrom: entry.startedFrom,
      sinceMillis: entry.replayedFrom === undefined ? undefined : Date.parse(entry.replayedFrom),
      submittedAt: entry.submittedAt,
    })),
  };
}

/** A seek that is already in the spec may be old, and moving a job by surprise costs more than a new token. */
function recoverSeek({ spec, status }: JetJob): Pick<JobLedger, "seek" | "usedSeeks"> {
  const seek = spec.kafka?.seek;
  if (!seek) return {};
  const { token } = seek;
  const usedSeeks = [contentHash(seek)];
  if (status?.seek?.token === token && status.seek.result === "Succeeded")
    return { usedSeeks, seek: { token, result: "Succeeded", message: status.seek.message } };
  const message =
    "it was in the spec before the operator knew the job, so it may be old; to apply it, change the token";
  return { usedSeeks, seek: { token, result: "Failed", message } };
}

/**
 * The status does not list a copy that is being made, so its name is derived. That copy is not marked as discarded,
 * because the status may be outdated and the copy may be all that is left of the state. It expires like any other.
 */
function recoverCopies({ metadata, status = {} }: JetJob, now: Millis): JobLedger["copies"] {
  const { snapshotCopies = [], rollout } = status;
  const listed = snapshotCopies
    .filter((name) => !labelOfSnapshot(metadata.name, name))
    .map((name) => ({ name, at: new Date(now).toISOString() }));
  if (rollout?.step !== "Copying" || rollout.kind === "Rollback") return listed;
  const name = snapshotCopyName(metadata.name, rollout.revision);
  return snapshotCopies.includes(name) ? listed : [...listed, { name, at: rollout.stepStartedAt }];
}
