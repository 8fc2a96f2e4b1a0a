/**
 * Decides whether the members of terminating pods hand their data over, or keep running until the cluster is saved
 * (docs/guide/changing-a-cluster.md). Held members make the planner run its ordinary stop, and the start follows by itself.
 */

import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { expectedReplicas, remainingMemberCount } from "../../ledger/ledger.ts";
import { totalLoss } from "../../ledger/loss-record.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { hasLedger } from "../../model/cluster-context.ts";
import { startingJobs } from "../../model/jobs/job-status-queries.ts";
import { isInStopState } from "../../model/membership/cluster-state-set-by-operator.ts";
import { mergingPods } from "../../model/membership/splits-and-merges.ts";
import { afterMemberLoss, fitsInHeap, relaxedHeapShare } from "../../model/memory/predict-heap-use.ts";
import { deletionTime, isGraceSpent } from "../../model/pods/held-pods.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import type { PodSlot } from "../../model/pods/pod-state-per-ordinal.ts";
import { connectedMemberCount, isLastMajority, runsNoProcess } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown } from "../checks/job-status-and-quorum.ts";
import { remainingMembersSafeDespiteMerge } from "../checks/members-connected-and-safe.ts";
import { isInUsersState } from "./override-cluster-state.ts";

/** With `allow`, a member first waits a second, in which the deletion of further pods can change the instruction. */
export type TerminationInstruction = "hold" | "allow" | "leave";

/** A handover is left at least this much of the grace period, and at least a quarter of it. */
const minHandoverMillis = 90_000;
const lastHandoverMillis = 60_000;

/**
 * @param context must show all deleted pods as terminating
 * @param held the UIDs of the pods that have been held so far
 */
export function terminationInstruction(
  context: ClusterContext,
  pod: PodFacts,
  held: readonly string[],
): TerminationInstruction {
  if (!hasLedger(context) || !hasStateToSave(context) || isGraceSpent([pod], context.now, 1)) return "leave";
  if (pod.ordinal >= (expectedReplicas(context.ledger) ?? 0) || !isMember(context, pod)) return "leave";
  const members = context.pods.filter((each) => isMember(context, each));
  const deleted = members.filter(({ terminating }) => terminating);
  const staying = members.length - deleted.length;
  if (isQuiesced(context)) return "hold";
  // No data moves in the user's cluster state, so the members wait until `overrideClusterState` has ended it.
  if (isInUsersState(context) && context.replicas - staying > context.cluster.spec.backupCount) return "hold";
  if (mustHandOver(context)) return "allow";
  if (held.includes(pod.uid) && awaitsOwnMerge(context, pod)) return "hold";
  // Even during a rolling update, this may be the first of several pods that a user deletes.
  if (canHandOver(context, deleted, staying, held)) return "allow";
  const next = deleted.find((each) => !awaitsOwnMerge(context, each));
  const isNextInTurn = pod === next && deleted.every(({ uid }) => held.includes(uid));
  return isNextInTurn && isSaveFailing(context, deleted) && canSpareOneMember(context, pod) ? "leave" : "hold";
}

/** A member cannot hand over the entries that it has yet to merge. The others do not wait, because a merge has no time limit. */
function awaitsOwnMerge(context: ClusterContext, pod: PodFacts): boolean {
  return mergingPods(context).includes(pod.name) && !isGraceSpent([pod], context.now, 1 / 2);
}

function hasStateToSave(context: LedgerContext): boolean {
  const { cluster, ledger, statefulSet, deleting, namespaceTerminating } = context;
  const { kind, step } = ledger.operation ?? {};
  if (!usesArchive(context) || namespaceTerminating || statefulSet?.deleting) return false;
  if (deleting && !cluster.spec.deletion.graceful) return false;
  // After a total loss, a save would take the place of the copy that has the lost state.
  if (totalLoss(ledger) || ledger.formedSize === undefined) return false;
  return kind !== "Start" || step === "Releasing";
}

function isMember({ podSlots }: ClusterContext, pod: PodFacts): boolean {
  const isRunning = pod.address !== undefined && !pod.nodeLost;
  return isRunning && podSlots.some((slot) => slot.pod === pod && slot.membership !== "None");
}

/** Whether the save must be given up, because what is left of the grace period is needed to hand the data to those that stay. */
export function mustHandOver(context: ClusterContext): boolean {
  const members = context.pods.filter((pod) => isMember(context, pod));
  const deleted = members.filter(({ deletionDeadline }) => deletionDeadline !== undefined);
  const staying = members.length - deleted.length;
  return staying > 0 && deleted.some((pod) => context.now > handoverTime(pod)) && fitsOn(context, staying);
}

/** Returns when the part of the grace period begins that is reserved for a handover. */
export function handoverTime({ deletionDeadline = 0, graceMillis = 0 }: PodFacts): number {
  return deletionDeadline - Math.max(minHandoverMillis, graceMillis / 4);
}

/** Returns when a held member must act by itself. This is after `handoverTime`, so it matters only if the operator fails. */
export function millisUntilLastHandover(
  { now }: ClusterContext,
  { deletionDeadline = 0, graceMillis = 0 }: PodFacts,
): number {
  return Math.max(0, deletionDeadline - now - Math.min(lastHandoverMillis, graceMillis / 2));
}

/** A member that leaves a quiesced cluster takes its data with it. After a split, deleting a pod can be the only remedy. */
function isQuiesced({ ledger: { operation }, members, views }: LedgerContext): boolean {
  if (operation?.kind !== "Stop" || views.views.length > 1) return false;
  return operation.step === "Quiescing" || operation.step === "Saving" || members.some(isInStopState);
}

/** Members that have just left count too, so that the data does not pile up when pods are deleted one after another. */
function canHandOver(
  context: LedgerContext,
  deleted: readonly PodFacts[],
  staying: number,
  held: readonly string[],
): boolean {
  const { ledger } = context;
  const size = remainingMemberCount(ledger) ?? context.replicas;
  const longAbsent = context.podSlots.filter(
    (slot) => slot.ordinal < size && (slot.pod?.nodeLost || runsNoProcess(slot, context)),
  );
  const isOnlyOne = deleted.length === 1 && staying > 0 && staying + longAbsent.length >= size - 1;
  // A member that is out of heap cannot be saved.
  if (isOnlyOne && (context.memory?.outOfMemory || isSaveFailing(context, deleted))) return true;
  // A minority cannot be saved, and the replacement may have no more room than the absent pods.
  // A hold lasts even if the operator removes those pods to prepare the save.
  const needsMajority =
    !isOnlyOne || isLastMajority(context, staying + 1) || deleted.some(({ uid }) => held.includes(uid));
  if (needsMajority && staying < majorityOf(ledger.quorumBase)) return false;
  // A change has had its own memory check.
  return (isOnlyOne && ledger.changing !== undefined) || fitsOn(context, staying);
}

export function fitsOn(context: ClusterContext, members: number): boolean {
  const usage = context.memory?.usage;
  return !usage || fitsInHeap(context, usage, afterMemberLoss(usage, members + 1), relaxedHeapShare);
}

/** Whether an attempt has failed since the deletion, or none has got its volume within a quarter of the grace period. */
function isSaveFailing(
  { ledger: { operation, lastOperation: last }, now }: LedgerContext,
  deleted: readonly PodFacts[],
): boolean {
  if (operation?.kind === "Stop" && operation.step !== "Preparing") return false;
  const hasFailed =
    last?.kind === "Stop" &&
    last.result === "Abandoned" &&
    deleted.some((pod) => deletionTime(pod) <= Date.parse(last.finishedAt));
  return hasFailed || isGraceSpent(deleted, now, 1 / 4);
}

/** Without a save, the members can still keep the state by leaving one at a time, as in a rolling update. */
function canSpareOneMember(context: LedgerContext, leaving: PodFacts): boolean {
  const members = connectedMemberCount(context);
  const isReturning = (slot: PodSlot) => slot.membership === "None" && !runsNoProcess(slot, context);
  if (members < 2 || context.podSlots.some(isReturning) || startingJobs(context).length > 0) return false;
  // If the replacements cannot start, a later save is the only hope, and it needs a majority.
  const hasReplacement = context.pods.some(
    (pod) => !pod.terminating && isMember(context, pod) && pod.createdAt >= deletionTime(leaving),
  );
  if (!hasReplacement && members - 1 < majorityOf(context.ledger.quorumBase)) return false;
  return !firstBlocker(context, [remainingMembersSafeDespiteMerge, jobsKnown]) && fitsOn(context, members - 1);
}
