import { memberOfPod } from "./member-of-pod.ts";
import type { Millis, Observation, PodFacts } from "./observation.ts";
import { oncePerObservation } from "./once.ts";
import { troubleOf } from "./troubles.ts";
import { inSomeView, joiningBudget, membershipViews } from "./views.ts";

/** Longer than a pod normally takes to run, and than members take to notice that one of them is gone. */
const startsWithin: Millis = 120_000;

/**
 * How far the pod's process is, as Kubernetes tells it. `CannotStart`: long without an address (no node has room for it, its image is
 * not there), or it cannot be made at all (a quota). `Crashing`: its container ends or cannot be started. `Starting`: recent, and
 * nothing says that it cannot run. `Pending`: it does not run, and whether it will is not known yet.
 */
export type Phase = "Running" | "Starting" | "Pending" | "Crashing" | "CannotStart";

/**
 * Whether the cluster counts it. `Member`: it answers, is ready, or is in the view of a member. `None`: members answer, and none of
 * them knows it. `Unknown`: there is no member that could tell.
 */
type Membership = "Member" | "None" | "Unknown";

/** One for each ordinal that the StatefulSet asks for, and for each pod beyond them that has not gone yet. */
export interface Seat {
  readonly ordinal: number;
  readonly pod: PodFacts | undefined;
  readonly phase: Phase;
  readonly membership: Membership;
}

/** By ordinal. */
export const seatsOf = oncePerObservation(computeSeats);

function computeSeats(observation: Observation): readonly Seat[] {
  const { pods, statefulSet } = observation;
  const views = membershipViews(observation);
  const membershipOf = (pod: PodFacts): Membership => {
    if (views.views.length === 0) return "Unknown";
    const answers = memberOfPod(observation, pod)?.known;
    return pod.ready || answers || inSomeView(pod, views) ? "Member" : "None";
  };
  const expected = Array.from({ length: statefulSet?.replicas ?? 0 }, (_, ordinal) => ordinal);
  const ordinals = new Set([...expected, ...pods.map(({ ordinal }) => ordinal)]);
  return [...ordinals]
    .sort((a, b) => a - b)
    .map((ordinal) => {
      const pod = pods.find((each) => each.ordinal === ordinal);
      if (!pod) return { ordinal, pod, phase: phaseOfMissing(ordinal, observation), membership: "None" };
      const phase = lacksVolumeSource(pod, observation) ? "CannotStart" : phaseOf(pod, observation.now);
      return { ordinal, pod, phase, membership: membershipOf(pod) };
    });
}

export function phaseOf(pod: PodFacts, now: Millis): Phase {
  const recent = now - pod.createdAt <= startsWithin;
  if (pod.address === undefined && !pod.terminating && !recent) return "CannotStart";
  if (pod.down) return "Crashing";
  if (pod.trouble === undefined && !pod.ready && recent) return "Starting";
  return pod.address === undefined ? "Pending" : "Running";
}

/** The pod mounts a ConfigMap or a Secret that does not exist, so there is no reason to give it time to start. */
function lacksVolumeSource({ name, uid, address, terminating }: PodFacts, observation: Observation): boolean {
  const trouble = address === undefined && !terminating ? troubleOf(observation, `Pod/${name}`, uid) : undefined;
  return trouble !== undefined && /(secret|configmap) "[^"]*" not found/.test(trouble);
}

/** Where one pod is refused Kubernetes does not try the others that are missing, and says nothing of them. */
function phaseOfMissing(ordinal: number, observation: Observation): Phase {
  const { cluster, troubles } = observation;
  if (troubleOf(observation, `Pod/${cluster.metadata.name}-${ordinal}`) !== undefined) return "CannotStart";
  return troubles.some(({ object, uid }) => uid === undefined && object.startsWith("Pod/")) ? "Pending" : "Starting";
}

/** Its member does not run, whether it ever did (a crash loop) or not. */
function isDown({ phase }: Seat): boolean {
  return phase === "CannotStart" || phase === "Crashing";
}

/** It is no member, and will not be one as it is. */
export function cannotJoin({ phase, membership }: Seat): boolean {
  return phase === "CannotStart" && membership === "None";
}

/** Pods that are no members, as all members say. */
export function nonMembers(observation: Observation): PodFacts[] {
  return seatsOf(observation).flatMap(({ pod, membership }) => (pod && membership === "None" ? [pod] : []));
}

/** Pods that take no member with them when they are deleted: non-members, and where no member is left those that do not run. */
export function replaceablePods(observation: Observation): PodFacts[] {
  const isReplaceable = (seat: Seat) => seat.membership === "None" || (seat.membership === "Unknown" && isDown(seat));
  return seatsOf(observation).flatMap((seat) => (seat.pod && isReplaceable(seat) ? [seat.pod] : []));
}

/**
 * Is there a pod that is no member, and will be none as it is? Kubernetes says that it does not run; or it runs and has long not joined,
 * of which Kubernetes says nothing: its probe ends it so late that no back-off is seen.
 */
export function anyStuck(observation: Observation): boolean {
  return expectedSeats(observation).some((seat) => {
    const { pod, membership } = seat;
    const since = pod?.startedAt ?? pod?.createdAt ?? observation.now;
    const hangs = membership === "None" && !pod?.terminating && observation.now - since > joiningBudget;
    return membership !== "Member" && (isDown(seat) || hangs);
  });
}

export function anyCannotStart(observation: Observation): boolean {
  return expectedSeats(observation).some(({ phase }) => phase === "CannotStart");
}

/** Is a pod that is asked for, with this ordinal or a higher one, unable to join? */
export function anyCannotJoin(observation: Observation, from = 0): boolean {
  return expectedSeats(observation).some((seat) => seat.ordinal >= from && cannotJoin(seat));
}

/** The lowest ordinal from this one on whose pod cannot join. */
export function firstThatCannotJoin(observation: Observation, from: number): number | undefined {
  return expectedSeats(observation).find((seat) => seat.ordinal >= from && cannotJoin(seat))?.ordinal;
}

/** How many pods at the end of the StatefulSet, one after the other, cannot join. */
export function countLastThatCannotJoin(observation: Observation): number {
  const seats = expectedSeats(observation);
  return seats.length - 1 - seats.findLastIndex((seat) => !cannotJoin(seat));
}

/** Not one pod of the cluster runs, or can as it is. A pod on a node that does not report has an address, and may run. */
export function noPodRuns(observation: Observation): boolean {
  const expected = expectedSeats(observation);
  const silent = observation.pods.every((pod) => pod.address === undefined || pod.down);
  const unheard = !observation.members.some((member) => member.known);
  return expected.length > 0 && silent && unheard && expected.every(isDown);
}

export function expectedSeats(observation: Observation): readonly Seat[] {
  return seatsOf(observation).filter(({ ordinal }) => ordinal < (observation.statefulSet?.replicas ?? 0));
}
