/** Answers the planner's questions about pods that are not members, based on the pod slots. */

import type { ClusterContext } from "../cluster-context.ts";
import { joinTimeoutMillis } from "../membership/group-members-by-view.ts";
import type { PodFacts } from "./pod-facts.ts";
import type { PodSlot } from "./pod-state-per-ordinal.ts";

/** Returns whether the member is not running, either because it never started or because it is in a crash loop. */
function isDown({ phase }: PodSlot): boolean {
  return phase === "CannotStart" || phase === "Crashing";
}

/** Returns whether the pod is not a member and cannot become one without a change. */
export function cannotJoin({ phase, membership }: PodSlot): boolean {
  return phase === "CannotStart" && membership === "None";
}

/** Returns the pods that no member knows. */
export function nonMembers(context: ClusterContext): PodFacts[] {
  return context.podSlots.flatMap(({ pod, membership }) => (pod && membership === "None" ? [pod] : []));
}

/**
 * Returns the pods that can be deleted without losing a member. These are the non-members and, if no member is left,
 * the pods that are not running.
 */
export function replaceablePods(context: ClusterContext): PodFacts[] {
  const isReplaceable = (slot: PodSlot) =>
    slot.membership === "None" || (slot.membership === "Unknown" && isDown(slot));
  return context.podSlots.flatMap((slot) => (slot.pod && isReplaceable(slot) ? [slot.pod] : []));
}

/**
 * Returns whether an expected pod is not a member and will not become one without a change. Either Kubernetes reports
 * that it is not running, or it runs but has not joined for a long time. Kubernetes does not report the second case,
 * because the probe kills the container too late for a back-off to appear.
 */
export function anyPodStuck(context: ClusterContext): boolean {
  return expectedPodSlots(context).some((slot) => {
    const { pod, membership } = slot;
    const since = pod?.startedAt ?? pod?.createdAt ?? context.now;
    const hangs = membership === "None" && !pod?.terminating && context.now - since > joinTimeoutMillis;
    return membership !== "Member" && (isDown(slot) || hangs);
  });
}

export function anyCannotStart(context: ClusterContext): boolean {
  return expectedPodSlots(context).some(({ phase }) => phase === "CannotStart");
}

/** Returns whether an expected pod with an ordinal of at least `from` cannot join. */
export function anyCannotJoin(context: ClusterContext, from = 0): boolean {
  return expectedPodSlots(context).some((slot) => slot.ordinal >= from && cannotJoin(slot));
}

/** Returns the lowest ordinal, starting at `from`, whose pod cannot join. */
export function firstThatCannotJoin(context: ClusterContext, from: number): number | undefined {
  return expectedPodSlots(context).find((slot) => slot.ordinal >= from && cannotJoin(slot))?.ordinal;
}

/** Counts the consecutive pods with the highest ordinals that cannot join. */
export function countLastThatCannotJoin(context: ClusterContext): number {
  const slots = expectedPodSlots(context);
  return slots.length - 1 - slots.findLastIndex((slot) => !cannotJoin(slot));
}

/**
 * Returns whether no pod runs or can start without a change. A pod on an unreachable node has an address and may still
 * be running.
 */
export function noPodRuns(context: ClusterContext): boolean {
  const expected = expectedPodSlots(context);
  const noPodIsUp = context.pods.every((pod) => pod.address === undefined || pod.down);
  const noMemberResponds = !context.members.some((member) => member.known);
  return expected.length > 0 && noPodIsUp && noMemberResponds && expected.every(isDown);
}

export function expectedPodSlots(context: ClusterContext): readonly PodSlot[] {
  return context.podSlots.filter(({ ordinal }) => ordinal < context.replicas);
}
