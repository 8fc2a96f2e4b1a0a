import { countText } from "../evidence/amounts.ts";
import { memberOfPod } from "../evidence/member-of-pod.ts";
import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { ipOf, membershipViews, sidesOf } from "../evidence/views.ts";
import { isStopRequested } from "../evidence/wishes.ts";
import { type Ledger, suspendedJobs } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { everybodyReachable, firstUnmet, healthy, jobsKnown } from "./gates.ts";
import { placesKnown } from "./placement.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { jobsWouldStrand } from "./suspend-jobs.ts";

/**
 * Adds all new members in one write, so that each job restarts only once. The cluster must not be split when members
 * are added, because both sides could otherwise grow to more than half of the former size.
 */
export function grow(observation: Observation, ledger: Ledger, target: number): Step {
  const unmet = healthy(observation) ?? placesKnown(observation, target);
  if (unmet) return waitOrBlocked(unmet);
  const from = observation.statefulSet?.replicas ?? 0;
  const next = changeMembers(ledger, { replicas: target, to: target }, timeOf(observation));
  return planEffect(
    observation,
    { kind: "Scale", from, to: target, ledger: next },
    `scaling up from ${from} to ${countText(target, "member")}`,
  );
}

/**
 * Removes new pods that never joined, if the user no longer wants them or if the existing members have split in the
 * meantime. Pods are removed one at a time, so that a member that joins at the moment of the write causes one graceful
 * leave instead of several at once.
 * @returns undefined if no pod is to be removed, or if the pod may have joined
 */
export function withdraw(observation: Observation, ledger: Ledger): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const { formedSize: before = size } = ledger;
  const isWanted = desiredReplicas(observation.cluster.spec) >= size && !isStopRequested(observation);
  if ((isWanted && !isDivided(observation, before)) || !isNoMember(observation, before)) return undefined;
  // The pod may have been a member briefly, and a job that saw the larger cluster would never start with fewer members.
  // This does not matter if the scale-up is only postponed until the sides have merged.
  const left = isStopRequested(observation) ? before : Math.max(desiredReplicas(observation.cluster.spec), before);
  const survives = (seen: Observation) => jobsWouldStrand(seen, left, suspendedJobs(ledger));
  const unmet = firstUnmet(observation, [everybodyReachable, ...(isWanted ? [] : [jobsKnown, survives])]);
  if (unmet) return waitOrBlocked(unmet);
  const keep = size - 1;
  const next = changeMembers(ledger, { replicas: keep, to: keep }, timeOf(observation));
  return planEffect(
    observation,
    { kind: "Scale", from: size, to: keep, ledger: next },
    `removing a pod that never joined: ${countText(keep, "pod")} left`,
  );
}

/** Whether the original members have split. A member that joins now could give either side a majority. */
function isDivided(observation: Observation, before: number): boolean {
  const old = observation.pods.filter((pod) => pod.ordinal < before).map((pod) => pod.name);
  return (
    sidesOf(membershipViews(observation)).filter(({ heldBy }) => heldBy.some((pod) => old.includes(pod))).length > 1
  );
}

/**
 * Whether every original member confirms that the last pod is not in its view. The views may contain only pods with a
 * lower ordinal, because an unknown address could belong to the last pod if the pod cache lags.
 */
function isNoMember(observation: Observation, before: number): boolean {
  const { pods, statefulSet } = observation;
  const ordinal = (statefulSet?.replicas ?? 0) - 1;
  const old = pods.filter((pod) => pod.ordinal < before);
  const oldAllKnown = old.length === before && old.every((pod) => memberOfPod(observation, pod)?.known);
  const last = pods.filter((pod) => pod.ordinal >= ordinal);
  const kept = new Set(pods.filter((pod) => pod.ordinal < ordinal).map((pod) => pod.address));
  const seen = membershipViews(observation).views.flatMap((view) => view.members);
  return oldAllKnown && last.every((pod) => !pod.ready) && seen.every((member) => kept.has(ipOf(member.address)));
}
