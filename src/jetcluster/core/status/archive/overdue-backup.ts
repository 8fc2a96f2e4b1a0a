/**
 * Compares the age of the newest good copy with the schedule, which also finds the causes that leave no failed Job.
 * An overdue backup makes BackedUp Unknown first and False only later, because Kubernetes makes up for a missed run as
 * soon as the schedule is edited or the operator resumes it.
 */

import { findCondition } from "../../../../api/common/condition-and-blocker-entries.ts";
import { backupSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { nextRun } from "../../../../lib/cron.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { toApiTimestamp } from "../../../../lib/truncate-text-and-format-time.ts";
import { isLedgerIdle } from "../../ledger/ledger.ts";
import { describeCommand } from "../../messages/kubectl-commands.ts";
import { isRestoringPart } from "../../model/archive/partial-restore.ts";
import { nextLockRequest } from "../../plan/checks/jet-jobs-and-lock.ts";
import type { Assessment } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

const reason = "BackupOverdue";
const graceMillis: Millis = 120_000;
/** For how long the operator's own work can excuse an overdue backup. */
const maxPauseMillis: Millis = 900_000;
/** A copy has the time of its node, so it can seem to be older than the run that made it. */
const clockSkewMillis: Millis = 30_000;

export function overdueBackup(assessment: Assessment): Omit<ConditionResult, "type"> | undefined {
  const { cluster, context } = assessment;
  const { now, archive } = context;
  const schedule = backupSchedule(cluster);
  const { timeZone = "UTC" } = cluster.spec.backup ?? {};
  if (schedule === undefined) return undefined;
  const runAfter = (time: Millis) => nextRun(schedule, timeZone, time) ?? Number.POSITIVE_INFINITY;
  const previous = findCondition(cluster, "BackedUp");
  const reported = previous?.reason === reason ? previous : undefined;
  // Recreating the CronJob does not end a report.
  const scheduledSince = reported ? toMillis(cluster.metadata.creationTimestamp) : (archive?.scheduledSince ?? now);
  const dueAt = runAfter(Math.max(coveredUntil(assessment) + clockSkewMillis, scheduledSince));
  if (now <= dueAt + graceMillis) return undefined;
  // A running backup has time until the next one is due.
  const isLate = (time: Millis) => now > (isCopying(assessment) ? runAfter(time) : time) + graceMillis;
  if (!reported && !isLate(dueAt)) return undefined;
  const since = reported?.lastTransitionTime ?? toApiTimestamp(now);
  const excusedUntil = Math.min(pausedUntil(assessment), toMillis(since) + maxPauseMillis);
  if (reported?.status !== "False" && !isLate(Math.max(toMillis(since), excusedUntil)))
    return { status: "Unknown", reason, since, message: `A scheduled backup is late. ${advice(assessment)}` };
  return { status: "False", reason, message: `A scheduled backup was missed. ${advice(assessment)}` };
}

/** Returns the time until which the cluster has had no state that the newest copy lacks. */
function coveredUntil({ step, context }: Assessment): Millis {
  // The status is written before the step that records a finished backup.
  const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : context.ledger;
  if (!ledger || ledger.stopped) return context.now;
  const { operation, lastOperation, archive, restored } = ledger;
  if (operation && operation.kind !== "Stop")
    return operation.step === "Releasing" ? toMillis(operation.startedAt) : context.now;
  const hasJustStarted = lastOperation?.kind === "Start" || lastOperation?.kind === "Form";
  return Math.max(
    toMillis(archive?.at),
    toMillis(restored?.at),
    hasJustStarted ? toMillis(lastOperation.finishedAt) : 0,
  );
}

function isCopying({ context }: Assessment): boolean {
  return (context.archive?.backups ?? []).some(({ phase, deleting }) => phase === "Starting" && !deleting);
}

function isPaused({ ledger, context }: Assessment): boolean {
  if (isRestoringPart(context)) return true;
  return Boolean((ledger && !isLedgerIdle(ledger)) || ledger?.jobLock || nextLockRequest(context));
}

function pausedUntil(assessment: Assessment): Millis {
  if (isPaused(assessment)) return assessment.context.now;
  const { lastOperation, jobLockReleasedAt } = assessment.ledger ?? {};
  return Math.max(toMillis(lastOperation?.finishedAt), toMillis(jobLockReleasedAt));
}

function advice(assessment: Assessment): string {
  if (isCopying(assessment))
    return "One is running now. If backups outlast their interval, raise spec.backup.bytesPerSecond or schedule fewer.";
  if (isPaused(assessment)) return "Backups wait for the current operation or JetJob rollout.";
  const { name, namespace } = assessment.cluster.metadata;
  const events = describeCommand("cronjob", { namespace, name: childNames(name).backupCronJob });
  return (
    `Kubernetes may have refused its Job (${events}), or it overlapped with a change of the cluster. ` +
    `To back up now: kubectl jet backup create ${name} -n ${namespace}`
  );
}

const toMillis = (time: string | undefined): Millis => (time === undefined ? 0 : Date.parse(time));
