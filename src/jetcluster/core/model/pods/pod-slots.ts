import { memoize } from "../../../../lib/memoize.ts";
import { memberOfPod } from "../membership/member-of-pod.ts";
import { inSomeView, joinTimeoutMillis, membershipViews } from "../membership/views.ts";
import type { Millis, Observation, PodFacts } from "../observation.ts";
import { findWarningEvent } from "./warning-events.ts";

/** Longer than a pod normally takes to start, and longer than members take to notice that one of them is gone. */
const podStartMillis: Millis = 120_000;

/**
 * The state of the pod's process according to Kubernetes.
 * - `CannotStart`: the pod has had no address for a long time (no node has capacity, or the image is missing), or it
 * cannot be created (a quota).
 * - `Crashing`: its container exits or cannot be started.
 * - `Starting`: the pod is new and shows no problem.
 * - `Pending`: the pod is not running, and it is not yet known whether it will.
 */
export type SlotPhase = "Running" | "Starting" | "Pending" | "Crashing" | "CannotStart";

/**
 * Whether the pod is part of the cluster.
 * - `Member`: it responds, is ready, or is in a member's view.
 * - `None`: members respond, and none of them knows it.
 * - `Unknown`: there is no member to ask.
 */
type Membership = "Member" | "None" | "Unknown";

/**
 * An ordinal with its pod, if any. There is a slot for each replica of the StatefulSet and for each surplus pod that
 * still exists.
 */
export interface PodSlot {
  readonly ordinal: number;
  readonly pod: PodFacts | undefined;
  readonly phase: SlotPhase;
  readonly membership: Membership;
}

/** Returns all slots, sorted by ordinal. */
export const podSlots = memoize(computePodSlots);

function computePodSlots(observation: Observation): readonly PodSlot[] {
  const { pods, statefulSet } = observation;
  const views = membershipViews(observation);
  const membershipOf = (pod: PodFacts): Membership => {
    if (views.views.length === 0) return "Unknown";
    const responds = memberOfPod(observation, pod)?.known;
    return pod.ready || responds || inSomeView(pod, views) ? "Member" : "None";
  };
  const expected = Array.from({ length: statefulSet?.replicas ?? 0 }, (_, ordinal) => ordinal);
  const ordinals = new Set([...expected, ...pods.map(({ ordinal }) => ordinal)]);
  return [...ordinals]
    .sort((a, b) => a - b)
    .map((ordinal) => {
      const pod = pods.find((each) => each.ordinal === ordinal);
      if (!pod) return { ordinal, pod, phase: missingPodPhase(ordinal, observation), membership: "None" };
      const phase = lacksVolumeSource(pod, observation) ? "CannotStart" : podPhase(pod, observation.now);
      return { ordinal, pod, phase, membership: membershipOf(pod) };
    });
}

export function podPhase(pod: PodFacts, now: Millis): SlotPhase {
  const recent = now - pod.createdAt <= podStartMillis;
  if (pod.address === undefined && !pod.terminating && !recent) return "CannotStart";
  if (pod.down) return "Crashing";
  if (pod.trouble === undefined && !pod.ready && recent) return "Starting";
  return pod.address === undefined ? "Pending" : "Running";
}

/** The pod mounts a ConfigMap or a Secret that does not exist, so there is no reason to give it time to start. */
function lacksVolumeSource({ name, uid, address, terminating }: PodFacts, observation: Observation): boolean {
  const trouble = address === undefined && !terminating ? findWarningEvent(observation, `Pod/${name}`, uid) : undefined;
  return trouble !== undefined && /(secret|configmap) "[^"]*" not found/.test(trouble);
}

/** After one pod is rejected, Kubernetes does not try to create the other missing pods and emits no events for them. */
function missingPodPhase(ordinal: number, observation: Observation): SlotPhase {
  const { cluster, troubles } = observation;
  if (findWarningEvent(observation, `Pod/${cluster.metadata.name}-${ordinal}`) !== undefined) return "CannotStart";
  return troubles.some(({ object, uid }) => uid === undefined && object.startsWith("Pod/")) ? "Pending" : "Starting";
}

/** Returns whether the member is not running, either because it never started or because it is in a crash loop. */
function isDown({ phase }: PodSlot): boolean {
  return phase === "CannotStart" || phase === "Crashing";
}

/** Returns whether the pod is not a member and cannot become one without a change. */
export function cannotJoin({ phase, membership }: PodSlot): boolean {
  return phase === "CannotStart" && membership === "None";
}

/** Returns the pods that no member knows. */
export function nonMembers(observation: Observation): PodFacts[] {
  return podSlots(observation).flatMap(({ pod, membership }) => (pod && membership === "None" ? [pod] : []));
}

/**
 * Returns the pods that can be deleted without losing a member. These are the non-members and, if no member is left,
 * the pods that are not running.
 */
export function replaceablePods(observation: Observation): PodFacts[] {
  const isReplaceable = (slot: PodSlot) =>
    slot.membership === "None" || (slot.membership === "Unknown" && isDown(slot));
  return podSlots(observation).flatMap((slot) => (slot.pod && isReplaceable(slot) ? [slot.pod] : []));
}

/**
 * Returns whether an expected pod is not a member and will not become one without a change. Either Kubernetes reports
 * that it is not running, or it runs but has not joined for a long time. Kubernetes does not report the second case,
 * because the probe kills the container too late for a back-off to appear.
 */
export function anyPodStuck(observation: Observation): boolean {
  return expectedPodSlots(observation).some((slot) => {
    const { pod, membership } = slot;
    const since = pod?.startedAt ?? pod?.createdAt ?? observation.now;
    const hangs = membership === "None" && !pod?.terminating && observation.now - since > joinTimeoutMillis;
    return membership !== "Member" && (isDown(slot) || hangs);
  });
}

export function anyCannotStart(observation: Observation): boolean {
  return expectedPodSlots(observation).some(({ phase }) => phase === "CannotStart");
}

/** Returns whether an expected pod with an ordinal of at least `from` cannot join. */
export function anyCannotJoin(observation: Observation, from = 0): boolean {
  return expectedPodSlots(observation).some((slot) => slot.ordinal >= from && cannotJoin(slot));
}

/** Returns the lowest ordinal, starting at `from`, whose pod cannot join. */
export function firstThatCannotJoin(observation: Observation, from: number): number | undefined {
  return expectedPodSlots(observation).find((slot) => slot.ordinal >= from && cannotJoin(slot))?.ordinal;
}

/** Counts the consecutive pods with the highest ordinals that cannot join. */
export function countLastThatCannotJoin(observation: Observation): number {
  const slots = expectedPodSlots(observation);
  return slots.length - 1 - slots.findLastIndex((slot) => !cannotJoin(slot));
}

/**
 * Returns whether no pod runs or can start without a change. A pod on an unreachable node has an address and may still
 * be running.
 */
export function noPodRuns(observation: Observation): boolean {
  const expected = expectedPodSlots(observation);
  const noPodIsUp = observation.pods.every((pod) => pod.address === undefined || pod.down);
  const noMemberResponds = !observation.members.some((member) => member.known);
  return expected.length > 0 && noPodIsUp && noMemberResponds && expected.every(isDown);
}

export function expectedPodSlots(observation: Observation): readonly PodSlot[] {
  return podSlots(observation).filter(({ ordinal }) => ordinal < (observation.statefulSet?.replicas ?? 0));
}
