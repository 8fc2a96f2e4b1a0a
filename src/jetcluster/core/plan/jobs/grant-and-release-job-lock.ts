/**
 * A JetJob suspends, copies, cancels and submits its job while it holds the cluster's lock, so that no operation and no
 * backup sees the job half replaced. It asks for the lock in its status, and only this planner writes the lock.
 */

import { usesDefaultSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { withJobLock, withoutJobLock } from "../../ledger/job-lock-transitions.ts";
import type { ArchiveJobFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { jobsStrandedAtSize } from "../../model/jobs/job-status-queries.ts";
import { areJetJobsUnknown, knownJetJobs } from "../../model/jobs/managed-jobs.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { observationTime } from "../../model/observation.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import { podStartMillis } from "../../model/pods/pod-state-per-ordinal.ts";
import { cannotReadJobs } from "../../model/spec/stop-or-restart-needed.ts";
import {
  canReplaceJobs,
  jobLockHeld,
  lockHolderKnown,
  nextLockRequest,
  runningBackups,
} from "../checks/jet-jobs-and-lock.ts";
import { withLoadRecorded } from "../loss/track-map-restores.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor } from "../step/step.ts";
import { resumeNextWaitingJob } from "./resume-jobs-after-member-loss.ts";

export function grantJobLock(context: LedgerContext): Step | undefined {
  const lock = nextLockRequest(context);
  // A finished backup is recorded only once the jobs are known, and can no longer be recorded after the grant.
  if (!lock || !context.jobs?.known) return undefined;
  const backups = runningBackups(context);
  if (!backups.every((backup) => isStuck(context, backup) || givesWay(context, backup))) return undefined;
  // A backup that began under the lock could lack the job. Its deletion is not awaited, because it never ends on a dead node.
  const stuck = backups.find(({ deleting }) => !deleting);
  if (stuck) {
    const { name, uid, unstarted, silentSince } = stuck;
    const whileRunning =
      silentSince === undefined ? "it is a default backup, and takes long" : "its node does not answer";
    const cause = unstarted ? (unstarted.why ?? "its pod has not started") : whileRunning;
    const message = `canceling backup ${name}, which holds up JetJob ${lock.name}: ${cause}`;
    return planEffect(context, { kind: "DeleteArchiveJob", name, uid }, message, "BackupFailed");
  }
  const ledger = withJobLock(withLoadRecorded(context, lock), lock);
  return planEffect(context, { kind: "WriteLedger", ledger }, `granting the lock to JetJob ${lock.name}`);
}

/** A backup that still copies on a silent node fails by itself if a job is replaced (see `requireNoJobReplaced`). */
function isStuck({ now }: LedgerContext, { unstarted, silentSince }: ArchiveJobFacts): boolean {
  return now - (unstarted?.since ?? silentSince ?? now) > podStartMillis;
}

/** A small backup ends within this time. A canceled one is not repeated until the next hour. */
const defaultBackupMillis = 30_000;

/** Nobody has asked for a default backup, so a rollout waits for it only briefly. */
function givesWay({ now, cluster }: LedgerContext, { scheduledAt = now }: ArchiveJobFacts): boolean {
  return usesDefaultSchedule(cluster) && now - scheduledAt > defaultBackupMillis;
}

/** Releases the lock in any state of the cluster. It is kept while the JetJobs are unknown. */
export function releaseJobLock(context: LedgerContext): Step | undefined {
  const { jobLock } = context.ledger;
  if (!jobLock || areJetJobsUnknown(context)) return undefined;
  const holder = knownJetJobs(context).find(({ uid }) => uid === jobLock.uid);
  if (holder?.lockRequest?.token === jobLock.token) return undefined;
  const ledger = withoutJobLock(context.ledger, observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger }, `releasing the lock of JetJob ${jobLock.name}`);
}

/**
 * Wraps a rule that begins operations. An operation waits while the lock is held, and otherwise goes before any request
 * for the lock. An operation that waits for the user or for a pod does not hold up the JetJobs.
 */
export function withJobLockRespected(rule: (context: LedgerContext) => Step | undefined) {
  return (context: LedgerContext): Step | undefined => {
    const step = rule(context);
    const waitsForPod = step?.kind === "wait" && step.for.check === "PodsNotReady";
    if (step?.kind === "blocked" || waitsForPod) return grantJobLock(context) ?? step;
    const { jobLock } = context.ledger;
    if (!step || !jobLock || overridesLock(context, step)) return step;
    return resumeNextWaitingJob(context) ?? waitFor(lockHolderKnown(context) ?? jobLockHeld(context, jobLock));
  };
}

/**
 * The holder makes progress only in a cluster in which its job can be replaced and run, so the lock must not hold back a change
 * that may bring this about. The gates of each operation decide whether it is safe in an unhealthy cluster.
 */
export function overridesLock(context: LedgerContext, step: Step): boolean {
  if (context.deleting || heldPods(context).length > 0) return true;
  if (hasLoss(context, "Total") || !canReplaceJobs(context) || cannotReadJobs(context)) return true;
  const addsMembers = step.kind === "effect" && step.effect.kind === "Scale" && step.effect.to > step.effect.from;
  return addsMembers && jobsNeedMoreMembers(context);
}

function jobsNeedMoreMembers(context: LedgerContext): boolean {
  const { replicas, ledger } = context;
  const lacksMajority = ledger.jobs?.waiting.some(({ size }) => replicas < majorityOf(size)) ?? false;
  return lacksMajority || jobsStrandedAtSize(context, replicas).length > 0;
}
