/**
 * Maintains the ledger's job records: the jobs that await a resume (`waiting`), the running jobs without auto-scaling
 * (`unscaled`), the jobs that the engine has lost (`vanished`), the jobs that are expected back after a stop
 * (`stopped`), and since when the member list has been unchanged (`settled`).
 */

import { hasEnded, knownJobs } from "../../../../hazelcast/job-status.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import type { LedgerJobRecords, WaitingJob } from "../../ledger/job-record-schemas.ts";
import { type Ledger, suspendedJobs } from "../../ledger/ledger.ts";
import { withJobRecords } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import type { JobFacts } from "../../model/jobs/engine-job-facts.ts";
import {
  hasNoSnapshotSinceActive,
  isAtRecordedSnapshot,
  lastSnapshotKey,
  wasSuspendedByMemberLoss,
} from "../../model/jobs/infer-suspension-cause.ts";
import { jobById, nameAndId } from "../../model/jobs/job-status-queries.ts";
import { isSuspendedByJetJob } from "../../model/jobs/managed-jobs.ts";
import {
  currentVanishedJobs,
  isJobListFromRecordedCluster,
  jobsExpectedAfterStart,
} from "../../model/loss/detect-vanished-jobs.ts";
import { membersMissingFrom, undividedView, type View } from "../../model/membership/group-members-by-view.ts";
import { observationTime } from "../../model/observation.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/stop-or-restart-needed.ts";
import { membersAccountedFor } from "../checks/cluster-health.ts";
import { passes } from "../checks/gates.ts";
import { consumeEarlierAcceptance, withdrawNoticeAcknowledgment } from "../loss/detect-partial-loss.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

export const emptyJobRecords: LedgerJobRecords = { waiting: [], vanished: [] };

/**
 * Keeps the job records in the ledger up to date, with one write whenever the observation differs from them. It never
 * blocks an operation, and it neither suspends nor resumes any job.
 */
export function syncJobRecords(context: LedgerContext): Step | undefined {
  const before = context.ledger.jobs ?? emptyJobRecords;
  const now = currentJobRecords(context, before);
  if (sameJson(normalizeRecords(now), normalizeRecords(before))) return undefined;
  const jobs = isEmpty(now) ? undefined : normalizeRecords(now);
  const stops = isStopRequested(context) || needsFullRestart(context);
  const hasNewLoss = unacknowledgedJobIds(now).some((id) => !unacknowledgedJobIds(before).includes(id));
  // An acceptance that was given together with a stop request belongs to the stop.
  const next = {
    ...withJobRecords({ ...context.ledger, ...backupWithWaitingJobs(context.ledger, now.waiting) }, jobs),
    ...(hasNewLoss && (stops ? withdrawNoticeAcknowledgment(context) : consumeEarlierAcceptance(context))),
  };
  return planEffect(context, { kind: "WriteLedger", ledger: next }, describeChange(before, now));
}

/**
 * Adds the waiting jobs to the last backup's record. The backup may have copied a job after the engine suspended it but
 * before the operator noticed, and a restore would then leave the job suspended. If the backup is older than the
 * suspension, the snapshots differ and the added record has no effect.
 */
function backupWithWaitingJobs({ archive }: Ledger, waiting: readonly WaitingJob[]): Pick<Ledger, "archive"> {
  const recorded = archive?.live?.waiting ?? [];
  const added = waiting.filter((job) => job.snapshots.length > 0 && !recorded.some(({ id }) => id === job.id));
  if (!archive?.live || added.length === 0) return {};
  return { archive: { ...archive, live: { ...archive.live, waiting: [...recorded, ...added] } } };
}

/** Returns the IDs of the jobs that the user must acknowledge. `acknowledgeLostJobs` removes these records. */
function unacknowledgedJobIds({ waiting, vanished }: LedgerJobRecords): string[] {
  return [...waiting.filter(({ snapshots }) => snapshots.length === 0), ...vanished].map(({ id }) => id);
}

function currentJobRecords(context: LedgerContext, before: LedgerJobRecords): LedgerJobRecords {
  const { views } = context;
  const view = undividedView(views);
  // A split cluster is not settled, whatever was observed before. The job lists of its sides do not describe the whole
  // cluster.
  if (!view) return views.views.length > 1 ? withSettled(before, undefined) : before;
  if (!isJobListFromRecordedCluster(context)) return before;
  const isClusterHealthy = passes(context, membersAccountedFor);
  const known = [...before.waiting, ...before.vanished.flatMap(({ waited }) => waited ?? [])];
  const again = known.map((job) =>
    suspendedAgain(job, context, isAnyMemberMissing(context.ledger.members ?? [], view)),
  );
  const stillWaiting = isClusterHealthy
    ? again.filter((job) => isStillWaiting(job, context))
    : again.slice(0, before.waiting.length);
  const waiting = [...stillWaiting, ...suspendedByLoss(context, { ...before, waiting: known }, view)].filter(
    ({ id }) => !isSuspendedByJetJob(context, id),
  );
  const moved = interruptedByLoss(context, context.ledger.members ?? [], view);
  const unscaled = currentUnscaledJobs(context, before.unscaled ?? moved, view, isClusterHealthy);
  const next: LedgerJobRecords = {
    waiting,
    ...(unscaled && { unscaled }),
    ...(before.stopped && !isClusterHealthy && { stopped: before.stopped }),
    vanished: isClusterHealthy ? currentVanishedJobs(context, before) : before.vanished,
  };
  return withSettled(
    next,
    waiting.length === 0 ? undefined : currentSettledView(context, before.settled, view, isClusterHealthy),
  );
}

/**
 * Handles a job that resumed, took a snapshot, and lost another member before all members were observed together. The
 * job keeps waiting. If it is unclear whether the user suspended it, it waits for the user's decision.
 */
function suspendedAgain(waiting: WaitingJob, context: ClusterContext, missing: boolean): WaitingJob {
  const job = jobById(context, waiting.id);
  if (!missing || waiting.asked || job?.status !== "SUSPENDED" || isAtRecordedSnapshot(job, waiting)) return waiting;
  if (job.suspension || job.autoScaling !== false) return waiting;
  return { ...waiting, snapshots: wasSuspendedByMemberLoss(job) ? [lastSnapshotKey(job) ?? "none"] : [] };
}

/**
 * Whether the job is still waiting to be resumed. This is evaluated only when all running members form one view, because an
 * unresponsive part of the cluster may have a copy of the job. A record is dropped if the job is running, has ended, is
 * gone or is damaged, or if it has run since and the user suspended it.
 */
function isStillWaiting(waiting: WaitingJob, context: ClusterContext): boolean {
  const job = jobById(context, waiting.id);
  if (!job || job.status === "RUNNING" || hasEnded(job)) return false;
  if (job.status !== "SUSPENDED") return true;
  if (job.suspension) return false;
  // The operator asked one side of a split to suspend the job but never saw the resulting snapshot, so the suspended
  // job may be that side's copy.
  const hasUnconfirmedSide = (waiting.asked?.length ?? 0) > waiting.snapshots.length;
  return waiting.snapshots.length === 0 || hasUnconfirmedSide || isAtRecordedSnapshot(job, waiting);
}

/**
 * Returns the jobs that the engine suspended because of a member loss. Such a job has no auto-scaling, a member that it
 * ran on is missing, and the operator did not suspend it.
 */
function suspendedByLoss(context: LedgerContext, before: LedgerJobRecords, view: View): WaitingJob[] {
  const others = [...before.waiting, ...suspendedJobs(context.ledger)].map((job) => job.id);
  const jobs = knownJobs(context.jobs);
  return jobs.flatMap((job) => {
    if (job.status !== "SUSPENDED" || job.suspension || job.autoScaling !== false || others.includes(job.id)) return [];
    const listed = before.unscaled?.jobs.includes(job.id) ?? false;
    const ranOn = (listed ? before.unscaled?.members : context.ledger.members) ?? [];
    if (!isAnyMemberMissing(ranOn, view) || !(listed || isRecentLoss(job, context))) return [];
    const certain = listed ? wasSuspendedByMemberLoss(job) : hasNoSnapshotSinceActive(job);
    const snapshots = certain ? [lastSnapshotKey(job) ?? "none"] : [];
    const name = job.name === undefined ? {} : { name: job.name };
    return [{ id: job.id, ...name, by: "MemberLoss" as const, size: ranOn.length, snapshots }];
  });
}

/**
 * Returns the job records to keep when the whole cluster stops. They list all jobs that are expected to come back. They
 * also list the running jobs without auto-scaling, because the engine leaves those suspended after the restart
 * (observed on real engines). The snapshot taken for the stop later proves that the user did not suspend them.
 */
export function jobsAfterStop(context: LedgerContext): LedgerJobRecords | undefined {
  const before = context.ledger.jobs ?? emptyJobRecords;
  const { unscaled = { members: [], jobs: [] } } = before;
  const waiting = unscaled.jobs.flatMap((id): WaitingJob[] => {
    const job = jobById(context, id);
    if (job && (job.status === "SUSPENDED" || hasEnded(job))) return [];
    const name = job?.name === undefined ? {} : { name: job.name };
    const stamp = job?.status === "NOT_RUNNING" ? lastSnapshotKey(job) : undefined;
    return [{ id, ...name, by: "Stop", size: unscaled.members.length, snapshots: stamp === undefined ? [] : [stamp] }];
  });
  const stopped = jobsExpectedAfterStart(context);
  const after = { ...withoutMemberRecords(before), waiting: [...before.waiting, ...waiting], stopped };
  return isEmpty(after) ? undefined : normalizeRecords(after);
}

/**
 * Drops the records that refer to members, which do not outlive a stop of the whole cluster. Otherwise all old members
 * would count as lost, and a job that the user had just suspended would count as suspended by that loss.
 */
export function withoutMemberRecords({ unscaled: _, settled: __, ...memory }: LedgerJobRecords): LedgerJobRecords {
  return memory;
}

/**
 * The maximum age of a suspension that is attributed to a member loss if the job has no record. That happens if the job
 * started just before the loss, or if the operator was down.
 */
const recentLossMillis: Millis = 300_000;

function isRecentLoss(job: JobFacts, { now }: ClusterContext): boolean {
  return wasSuspendedByMemberLoss(job) && now - (job.recordedAt ?? 0) < recentLossMillis;
}

/**
 * Returns the jobs that started just before a member was lost and are now being suspended because of it. They have no
 * record yet.
 */
function interruptedByLoss(
  context: ClusterContext,
  members: readonly string[],
  view: View,
): LedgerJobRecords["unscaled"] {
  const jobs = knownJobs(context.jobs);
  const moving = jobs.filter(
    (job) => job.autoScaling === false && job.keepsState === true && job.status === "NOT_RUNNING",
  );
  if (moving.length === 0 || !isAnyMemberMissing(members, view)) return undefined;
  return { members: [...members].sort(), jobs: sortedIds(moving) };
}

/**
 * Updates the record of jobs without auto-scaling. After a member loss the engine takes some seconds to restart or
 * suspend a job, and during that time the job stays recorded with the members that it ran on. A job that was suspended
 * a while ago, with all of these members present, was suspended by the user.
 */
function currentUnscaledJobs(
  context: ClusterContext,
  before: LedgerJobRecords["unscaled"],
  view: View,
  isClusterHealthy: boolean,
): LedgerJobRecords["unscaled"] {
  const jobs = knownJobs(context.jobs);
  const withoutAutoScaling = jobs.filter((job) => job.autoScaling === false && job.keepsState === true);
  const hasLostMember = before && isAnyMemberMissing(before.members, view);
  const decided = (job: JobFacts) =>
    hasEnded(job) || (job.status === "SUSPENDED" && (hasLostMember || isSuspensionFinal(job, context)));
  const kept = withoutAutoScaling.filter((job) => before?.jobs.includes(job.id) && !decided(job));
  if (!isClusterHealthy || kept.some((job) => job.status !== "RUNNING")) {
    return before && kept.length > 0 ? { members: before.members, jobs: sortedIds(kept) } : undefined;
  }
  const running = withoutAutoScaling.filter((job) => job.status === "RUNNING");
  if (running.length === 0) return undefined;
  return { members: view.members.map((member) => member.uuid).sort(), jobs: sortedIds(running) };
}

/**
 * Members are polled before jobs, so a suspension can show before the member loss that caused it. Wait this long before
 * attributing it to the user.
 */
const lossDetectionMillis: Millis = 60_000;

function isSuspensionFinal({ recordedAt, suspension }: JobFacts, { now }: ClusterContext): boolean {
  return suspension !== "" || (recordedAt !== undefined && now - recordedAt > lossDetectionMillis);
}

function currentSettledView(
  context: ClusterContext,
  before: LedgerJobRecords["settled"],
  view: View,
  isClusterHealthy: boolean,
): LedgerJobRecords["settled"] {
  // Keep the join order. A member with a volume that left and came back has its old UUID, but it is now the last in the
  // list.
  const members = view.members.map((member) => member.uuid);
  const same = before !== undefined && before.members.join() === members.join();
  // A timestamp in the future means that the clock has been set back since.
  if (same && Date.parse(before.since) <= context.now) return before;
  return isClusterHealthy ? { since: observationTime(context), members } : undefined;
}

function withSettled({ settled: _, ...memory }: LedgerJobRecords, now: LedgerJobRecords["settled"]): LedgerJobRecords {
  return { ...memory, ...(now && { settled: now }) };
}

function isAnyMemberMissing(members: readonly string[], view: View): boolean {
  return membersMissingFrom(view.members, members).length > 0;
}

function sortedIds(jobs: readonly JobFacts[]): string[] {
  return jobs.map((job) => job.id).sort();
}

function isEmpty({ waiting, unscaled, vanished, stopped = [] }: LedgerJobRecords): boolean {
  return waiting.length === 0 && vanished.length === 0 && unscaled === undefined && stopped.length === 0;
}

/** Sorts the records, so that equal records serialize to the same text. */
function normalizeRecords({
  waiting,
  unscaled,
  vanished,
  stopped = [],
  settled: since,
}: LedgerJobRecords): LedgerJobRecords {
  return {
    waiting: [...waiting].sort(byId),
    ...(unscaled && { unscaled }),
    vanished: [...vanished].sort(byId),
    ...(stopped.length > 0 && { stopped: [...stopped].sort(byId) }),
    ...(since && { settled: since }),
  };
}

function byId(a: { readonly id: string }, b: { readonly id: string }): number {
  return a.id < b.id ? -1 : 1;
}

/** Describes the change for the user. */
function describeChange(before: LedgerJobRecords, now: LedgerJobRecords): string {
  const gone = now.vanished.filter((job) => !before.vanished.some((each) => each.id === job.id));
  if (gone.length > 0) return `the engine no longer knows these jobs: ${gone.map(nameAndId).join(", ")}`;
  const fresh = now.waiting.filter((job) => !before.waiting.some((each) => each.id === job.id));
  if (fresh.length > 0) return `suspended when a member was lost: ${fresh.map(nameAndId).join(", ")}`;
  const noLongerWaiting = before.waiting.filter((job) => !now.waiting.some((each) => each.id === job.id));
  if (noLongerWaiting.length > 0)
    return `no longer waiting to be resumed: ${noLongerWaiting.map(nameAndId).join(", ")}`;
  return "recording which jobs run, and where";
}
