/**
 * Makes interim backups of a held minority, which loses everything unless a replacement joins in time. A stop would rule
 * out that handover, which keeps more than any copy. These rules therefore change nothing in the members, and never wait
 * (docs/design/failures.md#held-minority).
 */

import type { ArchiveResult } from "../../../../api/archive/result.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { ArchiveAttempt } from "../../desired/archive/archive-job.ts";
import { retained } from "../../ledger/archive-record-schema.ts";
import { suspendedJobs } from "../../ledger/ledger.ts";
import { partialLoss } from "../../ledger/loss-record.ts";
import { isInterimBackup } from "../../model/archive/find-archive-job.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { doubtAboutCopy } from "../../model/loss/partial-loss-since-archive.ts";
import { areMarkersMissing } from "../../model/loss/partition-marker-facts.ts";
import { isHeldMinority } from "../../model/membership/held-minority.ts";
import { expectedPodSlots } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import { recordBackup } from "../archive/configure-and-record-backups.ts";
import { attemptNonce, deleteArchiveJob, runningCluster, startArchiveJob } from "../archive/manage-archive-job.ts";
import { archiveVolumeExists } from "../checks/archive/archive-volume-usable.ts";
import { remainingMembersHealthy } from "../checks/cluster-health.ts";
import { passes } from "../checks/gates.ts";
import { jobsWouldStrand } from "../checks/job-status-and-quorum.ts";
import type { Step } from "../step/step.ts";
import { fitsOn, handoverTime } from "./decide-on-deleted-pods.ts";

/** Clients keep writing, so the backup is repeated. */
const pauseMillis: Millis = 15_000;

/** Applies only if no other rule has an effect, so that a rejected Job holds up nothing. */
export function startInterimBackup(context: LedgerContext): Step | undefined {
  if (!isHeldMinority(context) || !hindersNothing(context) || awaitsScaleDown(context)) return undefined;
  const { ledger, config } = context;
  const size = heldPods(context).length;
  if (!isVolumeIdle(context) || !hasAllState(context) || !hasSpareHeap(context, size) || !ledger.clusterId)
    return undefined;
  const attempt: ArchiveAttempt = {
    run: { kind: "backup", nonce: attemptNonce(ledger) },
    // The backup chooses its own nonce, because its attempts are not recorded in the ledger.
    task: {
      kind: "backup",
      interim: true,
      size,
      clusterId: ledger.clusterId,
      ...runningCluster(context),
      ...retained(ledger.archive),
      held: ledger.jobsOnHold,
      declared: config?.running?.declared,
    },
    deadlineSeconds: Math.ceil(millisUntilHandover(context) / 1_000),
  };
  const step = startArchiveJob(
    context,
    attempt,
    "backing up the deleted members, in case no replacement joins in time",
  );
  return step.kind === "effect" ? step : undefined;
}

/** Records the backup, and deletes its Job when it is in the way or the next one is due. */
export function finishInterimBackup(context: LedgerContext): Step | undefined {
  const { work } = context.archive ?? {};
  if (!work || !isInterimBackup(work)) return undefined;
  // The members had all state at the start, and the Job fails if they change.
  if (work.result && isNewestCopy(context, work.result)) return recordBackup(context, work.result, undefined);
  if (hindersNothing(context) && context.now < (work.endedAt ?? context.now) + pauseMillis) return undefined;
  return deleteArchiveJob(context, "deleting the Job that backs up the deleted members");
}

function isNewestCopy(context: LedgerContext, { clusterId, since = "" }: ArchiveResult): boolean {
  const { ledger } = context;
  if (clusterId !== ledger.clusterId || ledger.operation || ledger.stopped || ledger.loss?.lastGood) return false;
  const beganAt = Date.parse(since);
  const last = ledger.archive?.insteadOf ?? ledger.archive;
  return (!last || beganAt > Date.parse(last.at)) && !restoresPartSince(context, beganAt);
}

function restoresPartSince({ archive }: LedgerContext, since: Millis): boolean {
  const restore = archive?.partialRestore;
  return restore !== undefined && (restore.endedAt ?? since) >= since;
}

/**
 * A replacement that starts can lead to a stop, which needs the volume. One that does not exist may need the quota that
 * the Job's pod would take. That pod also takes room on a node, so it must be gone when the time for a handover begins.
 */
function hindersNothing(context: LedgerContext): boolean {
  if (heldPods(context).length === 0 || millisUntilHandover(context) <= 0) return false;
  if (context.ledger.operation || restoresPartSince(context, context.now)) return false;
  return expectedPodSlots(context).every(({ pod }) => pod && (pod.isHeld || cannotRun(pod)));
}

function cannotRun({ down, node, waitingReason }: PodFacts): boolean {
  return down || (node === undefined && waitingReason !== undefined);
}

function millisUntilHandover(context: LedgerContext): Millis {
  return Math.min(...heldPods(context).map(handoverTime)) - context.now;
}

/** Members with the lowest ordinals become a complete cluster when the other pods are removed, and are then stopped. */
function awaitsScaleDown(context: LedgerContext): boolean {
  const size = heldPods(context).length;
  const areOthersRemovable = context.pods.every(
    ({ isHeld, ordinal, address }) => isHeld || (ordinal >= size && address === undefined),
  );
  return areOthersRemovable && jobsWouldStrand(context, size, [])?.check !== "JobsWouldStrand";
}

function isVolumeIdle(context: LedgerContext): boolean {
  const { work, backups = [] } = context.archive ?? {};
  if (isInterimBackup(work) || archiveVolumeExists(context) !== undefined) return false;
  return [...(work ? [work] : []), ...backups].every(({ phase }) => phase === "Succeeded" || phase === "Failed");
}

/** The backup becomes the copy that a restore offers, so it must lack nothing that an older one has. */
function hasAllState(context: LedgerContext): boolean {
  const { ledger, markers } = context;
  // A side of a split can have an outdated replica of every partition.
  if (ledger.splits?.notice || ledger.loss?.lastGood || ledger.jobLock || suspendedJobs(ledger).length > 0)
    return false;
  if (markers?.kind !== "Counted" || areMarkersMissing(markers)) return false;
  // The loss that is inferred from the missing members stays in the ledger until a majority is back.
  const isRefuted = partialLoss(ledger)?.refutable === true && markers.missingInMultiMap === 0;
  const doubt = doubtAboutCopy(context);
  return (!doubt || (isRefuted && !doubt.certain)) && passes(context, remainingMembersHealthy);
}

/** The reads must not exhaust the heap of a member that could still hand its data over. */
function hasSpareHeap(context: LedgerContext, members: number): boolean {
  return context.memory?.usage !== undefined && !context.memory.outOfMemory && fitsOn(context, members);
}
