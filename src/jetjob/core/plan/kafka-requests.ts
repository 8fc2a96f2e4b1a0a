/**
 * Carries out `spec.kafka`. The ledger's copy reaches the agent in the stamp, which is written before each start of the job.
 * A seek is bound to the snapshot of the suspended job, so that it applies exactly once (docs/design/kafka.md#seeks).
 */

import type { Seek, SkippedRange } from "../../../api/jetjob/kafka.ts";
import { canSuspendForcefully } from "../../../hazelcast/blocked-jobs.ts";
import { findRecordName, findReported, summarizeLines } from "../../../hazelcast/kafka/kafka-records.ts";
import { contentHash } from "../../../lib/hash.ts";
import { sameJson } from "../../../lib/same-json.ts";
import type { JobLedger } from "../ledger/ledger.ts";
import type { SeekRecord } from "../ledger/request-records.ts";
import { type JobContext, timeOf } from "../model/job-context.ts";
import type { EngineJob } from "../model/observation.ts";
import { requestedRevision } from "../model/requested-revision.ts";
import { snapshotsComplete } from "./checks/snapshots-complete.ts";
import { type JobStep, normal, noting, record, waitFor, waitsForUser, warning } from "./step/step.ts";
import { suspendJob } from "./stop-job.ts";
import { withoutBackOff } from "./suspend-and-resume.ts";

type Requested = Pick<JobContext, "jetJob" | "ledger">;

/** An older manifest can come back through a revert, and must not move the job again. */
const rememberedSeeks = 50;

export function recordSkippedRecords({
  jetJob,
  ledger,
  now,
}: Requested & Pick<JobContext, "now">): JobStep | undefined {
  const recorded = ledger.skips?.ranges ?? [];
  const ranges = (jetJob.spec.kafka?.skip ?? []).map(
    (range) => recorded.find(({ topicId: _, ...each }) => sameJson(each, range)) ?? range,
  );
  if (sameJson(ranges, recorded)) return undefined;
  const isAdded = ranges.some((range) => !recorded.includes(range));
  const skips = { ...ledger.skips, ranges, ...(isAdded && ledger.job && { addedAt: new Date(now).toISOString() }) };
  // Without a job to fall back to, nothing would run until the failed revision is tried again.
  const retry = isAdded && !ledger.job && { rejected: undefined };
  return record({ ledger }, { skips, ...retry, ...withoutBackOff(ledger) }, "recording the Kafka records to skip");
}

/**
 * The sources read the list only when they start, and a blocked job never starts again by itself. A job that completes
 * a snapshot after the request is not blocked, and is left alone.
 */
export function restartForSkippedRecords(context: JobContext): JobStep | undefined {
  const { ledger, cluster, active, owned } = context;
  const { ranges = [], addedAt } = ledger.skips ?? {};
  if (addedAt === undefined || !active || active !== owned) return undefined;
  const hasContinued = (active.details?.snapshot?.stats?.startedAt ?? 0) > Date.parse(addedAt);
  if (active.status === "SUSPENDED" || hasContinued)
    return record(context, { skips: { ranges } }, "the Kafka records are skipped from the job's next start on");
  if (active.snapshotDelay !== "Blocked" || !canSuspendForcefully(cluster.version)) return undefined;
  const blocker = snapshotsComplete(context, active);
  return blocker ? waitFor(blocker) : suspendJob(context, active, `suspending job ${active.id} to skip records`);
}

/**
 * Binds each new entry to the topic that the job has last seen, and binds it again if the job fails on that very record in
 * another topic, such as a mirror. Must precede every step that starts or replaces the job.
 */
export function recordTopicsOfSkippedRecords(context: JobContext): JobStep | undefined {
  const { skips } = context.ledger;
  if (!skips) return undefined;
  const reported = context.owned?.details?.kafka?.topicIds;
  const ranges = skips.ranges.map((range) => {
    const current = findReported(reported, range.topic);
    const topicId = hasFailedOn(context.owned, range) ? (current ?? range.topicId) : (range.topicId ?? current);
    return topicId === undefined ? range : { ...range, topicId };
  });
  if (sameJson(ranges, skips.ranges)) return undefined;
  return record(context, { skips: { ...skips, ranges } }, "recording the topics of the Kafka records to skip");
}

/** A longer range does not count, because its other records may be good ones. */
function hasFailedOn(job: EngineJob | undefined, { topic, partition, offset, lastOffset }: SkippedRange): boolean {
  return (lastOffset ?? offset) === offset && sameJson(findRecordName(job?.error ?? ""), { topic, partition, offset });
}

/** Returns the seek in the spec, unless it has begun. */
export function pendingSeek({ jetJob, ledger }: Requested): Seek | undefined {
  const seek = jetJob.spec.kafka?.seek;
  return seek && !ledger.usedSeeks?.includes(contentHash(seek)) ? seek : undefined;
}

/** A new revision goes first, because it is often the correction with which the records are to be read again. */
export function beginSeek(context: JobContext): JobStep | undefined {
  const { jetJob, ledger, cluster, active, owned } = context;
  const seek = pendingSeek(context);
  if (!seek || !active || active !== owned || ledger.seek?.result === "InProgress" || ledger.rollout) return undefined;
  if (jetJob.spec.suspend || requestedRevision(jetJob, ledger).differs) return undefined;
  const id = contentHash(seek);
  const { token, time, ...target } = seek;
  const usedSeeks = [id, ...(ledger.usedSeeks ?? [])].slice(0, rememberedSeeks);
  const refusal = whyNotPossible(context, active);
  if (refusal) return failSeek(context, token, refusal, { usedSeeks });
  if (active.status !== "SUSPENDED") {
    const blocker = snapshotsComplete(context, active);
    return blocker ? waitFor(blocker) : suspendJob(context, active, `suspending job ${active.id} to move its position`);
  }
  if (cluster.clusterResumedJobs.includes(active.id)) return undefined;
  const start = { clusterId: context.engine.clusterId, jobId: active.id, snapshotId: snapshotIdOf(active) };
  const move = { id, ...start, ...target, ...(time !== undefined && { timeMillis: Date.parse(time) }) };
  const message = "the job moves when it is resumed, and keeps the new position with its next snapshot";
  const begun: SeekRecord = { token, result: "InProgress", message, move };
  return record(context, { seek: begun, usedSeeks, ...withoutBackOff(ledger) }, message);
}

function whyNotPossible({ cluster }: JobContext, { details }: EngineJob): string | undefined {
  if (!details?.takesSnapshots) return "the job has no processing guarantee, so it keeps no position";
  return cluster.lacksKafkaPatch
    ? "members lack the operator's current agent; restart the JetCluster, and then change the token"
    : undefined;
}

/** Must precede every step that can replace the job, because the result is read from the job. */
export function recordSeekResult(context: JobContext): JobStep | undefined {
  const { jetJob, ledger, active } = context;
  if (ledger.seek?.result !== "InProgress") return undefined;
  const { token, move } = ledger.seek;
  const fail = (message: string) => failSeek(context, token, message);
  if (active?.id !== move.jobId) return fail("the job has ended before it was seen to keep its new position");
  if (snapshotIdOf(active) === move.snapshotId) {
    const isWithdrawn = active.status === "SUSPENDED" && contentHash(jetJob.spec.kafka?.seek ?? {}) !== move.id;
    return isWithdrawn ? fail("it was withdrawn before it took effect") : undefined;
  }
  if (snapshotIdOf(active) < move.snapshotId) return fail("a restore has set the job back before it took effect");
  // The report may be unreadable for a moment.
  if (!active.details?.kafka) return undefined;
  const { seek: report } = active.details.kafka;
  const moved = { jobId: active.id, at: timeOf(context) };
  const succeed = (message: string) =>
    record(context, { seek: { token, result: "Succeeded", message, moved } }, message, normal("PositionMoved"));
  if (report?.occasion === move.id) return succeed(`the job has ${summarizeLines(report.lines, 8)}`);
  return context.engine.clusterId === move.clusterId
    ? fail("no Kafka source has reported a move; check that the job reads this topic and partition")
    : succeed(
        "the job has continued with the request, but a stop of the cluster has discarded the report of its offsets",
      );
}

/** A position is part of the job's state, so a seek's result no longer holds once another state has replaced that. */
export function recordSupersededSeek(context: JobContext): JobStep | undefined {
  const { seek, job } = context.ledger;
  if (seek?.result !== "Succeeded" || !seek.moved || !job) return undefined;
  const { jobId, at } = seek.moved;
  const { restored, startFrom, startedFrom, revision } = job;
  const wasSetBack =
    restored && Date.parse(restored.stateAt) < Date.parse(at) && Date.parse(at) < Date.parse(restored.at);
  const hasOtherState = job.verified && job.id !== jobId && (startFrom !== undefined || startedFrom === undefined);
  if (!wasSetBack && !hasOtherState) return undefined;
  const cause = wasSetBack
    ? `the job was restored from ${restored.copy}`
    : `revision ${revision.number} has started ${startedFrom === undefined ? "without state" : `from ${startedFrom}`}`;
  const message = `${cause}, which has replaced the position; to apply the seek again, change its token`;
  return record(context, { seek: { token: seek.token, result: "Superseded", message } }, message);
}

/** A seek that waits for a revision which only the user can get running would otherwise wait unnoticed. */
export function withWaitingSeek(context: JobContext, step: JobStep): JobStep {
  if (!waitsForUser(step) || !pendingSeek(context) || !context.active) return step;
  if (!requestedRevision(context.jetJob, context.ledger).differs) return step;
  return noting(
    step,
    "the seek in spec.kafka.seek waits for the spec's program, and applies to the old one if you set the program back",
  );
}

function failSeek(context: JobContext, token: string, message: string, change: Partial<JobLedger> = {}): JobStep {
  const seek: SeekRecord = { token, result: "Failed", message };
  return record(context, { ...change, seek }, `the seek has failed: ${message}`, warning("SeekFailed"));
}

const snapshotIdOf = ({ details }: EngineJob) => details?.snapshot?.id ?? -1;
