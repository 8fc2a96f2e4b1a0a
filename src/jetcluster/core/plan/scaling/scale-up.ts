import { formatCount } from "../../../../lib/format-numbers.ts";
import { suspendedJobs } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { memberIp, splitSides } from "../../model/membership/group-members-by-view.ts";
import { memberOfPod } from "../../model/membership/member-of-pod.ts";
import { observationTime } from "../../model/observation.ts";
import { heldPods, isGraceSpent } from "../../model/pods/held-pods.ts";
import { targetReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { isStopRequested } from "../../model/spec/stop-or-restart-needed.ts";
import { healthy } from "../checks/cluster-health.ts";
import { fitsDuringScaleUp } from "../checks/data-fits-in-memory.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown, jobsWouldStrand } from "../checks/job-status-and-quorum.ts";
import { noUnsavedJobState } from "../checks/jobs/unsaved-job-state.ts";
import { allNodesReachable } from "../checks/pods-ready-or-terminated.ts";
import { placementKnown } from "../checks/zone-and-address-assigned.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Adds all new members in one write, so that each job restarts only once. The cluster must not be split when members
 * are added, because both sides could otherwise grow to more than half of the former size.
 */
export function scaleUp(context: LedgerContext, target: number): Step {
  const blocker =
    healthy(context) ??
    placementKnown(context, target) ??
    fitsDuringScaleUp(context, target) ??
    noUnsavedJobState(context);
  if (blocker) return waitOrBlocked(blocker);
  const from = context.replicas;
  const next = recordMembershipChange(context.ledger, { replicas: target, to: target }, observationTime(context));
  return planEffect(
    context,
    { kind: "Scale", from, to: target, ledger: next },
    `scaling up from ${from} to ${formatCount(target, "member")}`,
  );
}

/**
 * Removes new pods that never joined, if the user no longer wants them or if the existing members have split in the
 * meantime. Pods are removed one at a time, so that a member that joins at the moment of the write causes one graceful
 * leave instead of several at once.
 * @returns undefined if no pod is to be removed, or if the pod may have joined
 */
export function revertScaleUp(context: LedgerContext): Step | undefined {
  const { ledger } = context;
  const size = context.replicas;
  const { formedSize: before = size } = ledger;
  const isWanted = targetReplicas(context) >= size && (!isStopRequested(context) || holdAwaitsNewMembers(context));
  if ((isWanted && !areOriginalMembersSplit(context, before)) || !isLastPodOutsideCluster(context, before))
    return undefined;
  // The pod may have been a member briefly, and a job that saw the larger cluster would never start with fewer members.
  // This does not matter if the scale-up is only postponed until the sides have merged.
  const finalSize = isStopRequested(context) ? before : Math.max(targetReplicas(context), before);
  const jobsCanRestart = (seen: ClusterContext) => jobsWouldStrand(seen, finalSize, suspendedJobs(ledger));
  const blocker = firstBlocker(context, [allNodesReachable, ...(isWanted ? [] : [jobsKnown, jobsCanRestart])]);
  if (blocker) return waitOrBlocked(blocker);
  const keep = size - 1;
  const next = recordMembershipChange(ledger, { replicas: keep, to: keep }, observationTime(context));
  return planEffect(
    context,
    { kind: "Scale", from: size, to: keep, ledger: next },
    `removing a pod that never joined: ${formatCount(keep, "pod")} left`,
  );
}

/**
 * Whether only one held pod asks for a stop, and the pods of a scale-up are about to join. They let it hand its data over instead.
 * If they were removed while they join, they would leave quorums that the remaining members cannot meet.
 */
export function holdAwaitsNewMembers(context: LedgerContext): boolean {
  const { changing, formedSize = context.replicas } = context.ledger;
  const held = heldPods(context);
  if (!changing || held.length !== 1 || isStopRequested({ ...context, pods: [] })) return false;
  const added = context.podSlots.filter(({ ordinal }) => ordinal >= formedSize);
  const areJoining = added.length > 0 && added.every(({ phase }) => phase === "Starting" || phase === "Running");
  return areJoining && !isGraceSpent(held, context.now, 1 / 10);
}

/** Whether the original members have split. A member that joins now could give either side a majority. */
function areOriginalMembersSplit(context: ClusterContext, before: number): boolean {
  const old = context.pods.filter((pod) => pod.ordinal < before).map((pod) => pod.name);
  return splitSides(context.views).filter(({ heldBy }) => heldBy.some((pod) => old.includes(pod))).length > 1;
}

/**
 * Whether every original member confirms that the last pod is not in its view. The views may contain only pods with a
 * lower ordinal, because an unknown address could belong to the last pod if the pod cache lags.
 */
function isLastPodOutsideCluster(context: ClusterContext, before: number): boolean {
  const { pods, replicas } = context;
  const ordinal = replicas - 1;
  const old = pods.filter((pod) => pod.ordinal < before);
  const oldAllKnown = old.length === before && old.every((pod) => memberOfPod(context, pod)?.known);
  const last = pods.filter((pod) => pod.ordinal >= ordinal);
  const kept = new Set(pods.filter((pod) => pod.ordinal < ordinal).map((pod) => pod.address));
  const seen = context.views.views.flatMap((view) => view.members);
  return oldAllKnown && last.every((pod) => !pod.ready) && seen.every((member) => kept.has(memberIp(member.address)));
}
