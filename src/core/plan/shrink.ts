import { usesArchive } from "../../api/lossless-restart.ts";
import { countText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import { countLastThatCannotJoin, firstThatCannotJoin } from "../evidence/seats.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { isStopRequested } from "../evidence/wishes.ts";
import { type Ledger, suspendedJobs } from "../ledger.ts";
import { changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { evictionsBlocked, firstUnmet, isHealthy, jobsKnown, jobsStarted, othersHealthy } from "./gates.ts";
import { leavingGates } from "./idle-pods.ts";
import { runningProtectionMet } from "./protection.ts";
import { acceptedLoss, disruption, unacceptedLoss } from "./snapshots.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { jobsToSuspend, jobsWouldStrand, suspendFirst } from "./suspend-jobs.ts";

/**
 * Removes the member with the highest ordinal, then waits until all partition backups are restored. Removing members in
 * quick succession can exhaust memory or lose data.
 * @returns undefined if some members have already left and a job needs all remaining ones. Only the user can resolve
 * that, which may take long, so the jobs that were suspended for the scale-down are resumed in the meantime.
 */
export function shrink(observation: Observation, ledger: Ledger, wanted: number): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const idle = countLastThatCannotJoin(observation);
  if (idle > 0) return letIdleGo(observation, ledger, Math.max(wanted, size - idle));
  // Check again before each member leaves. A member that crashes and rejoins while its predecessor is still listed
  // raises the job quorums.
  const jobs = jobsToSuspend(observation, wanted);
  const survives = (seen: Observation) => jobsWouldStrand(seen, wanted, jobs);
  const relies = disruption(observation, wanted);
  const staysUsable = [jobsKnown, survives, runningProtectionMet(wanted)];
  const gates = [...leavingGates(observation, wanted), ...staysUsable, unacceptedLoss(relies), evictionsBlocked];
  const unmet = firstUnmet(observation, gates);
  if (unmet?.check === "JobsWouldStrand" && ledger.changing && isHealthy(observation)) return undefined;
  if (unmet) return waitOrBlocked(unmet);
  const accepted = acceptedLoss(observation, relies);
  const suspension = suspendFirst(observation, ledger, { jobs, size: wanted, accepted });
  if (suspension) return suspension;
  const starting = firstUnmet(observation, [jobsStarted]);
  if (starting) return waitOrBlocked(starting);
  const next = changeMembers(ledger, { replicas: size - 1, to: wanted }, timeOf(observation), accepted);
  const says = `scaling down from ${size} to ${countText(wanted, "member")}: member ${size - 1} leaves`;
  return planEffect(observation, { kind: "Scale", from: size, to: size - 1, ledger: next }, says);
}

/**
 * Removes pods that are not members, such as unschedulable ones. They hold no data, so this skips the gates that only
 * they could satisfy.
 */
function letIdleGo(observation: Observation, ledger: Ledger, to: number): Step {
  const survives = (seen: Observation) => jobsWouldStrand(seen, to, suspendedJobs(ledger));
  const unmet = firstUnmet(observation, [othersHealthy, jobsKnown, survives, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const size = observation.statefulSet?.replicas ?? 0;
  // If a scale-down is in progress, the other members leave afterward, with the same jobs suspended.
  const left = Math.min(to, ledger.changing?.to ?? to);
  const next = changeMembers(ledger, { replicas: size - 1, to: left }, timeOf(observation));
  const says = `scaling down from ${size} to ${countText(to, "pod")}: pod ${size - 1} never joined`;
  return planEffect(observation, { kind: "Scale", from: size, to: size - 1, ledger: next }, says);
}

/**
 * Returns how many members should remain. A stop queries every member for its data, and a pod that cannot run never
 * responds. The stop would wait for capacity that never comes, and a deletion would end with nothing saved, so such
 * pods are removed first. No member is removed before a stop for any other reason.
 */
export function sizeToKeep(observation: Observation, { changing, formedSize }: Ledger): number {
  const wanted = desiredReplicas(observation.cluster.spec);
  if (!isStopRequested(observation)) return wanted;
  const size = observation.statefulSet?.replicas ?? 0;
  // Members that were about to leave, or that have only just joined, may also be removed if a pod with a lower ordinal
  // cannot run.
  const staying = changing ? Math.min(wanted || size, formedSize ?? size) : size;
  const withoutIdle = usesArchive(observation) ? size - countLastThatCannotJoin(observation) : size;
  return firstThatCannotJoin(observation, staying) ?? withoutIdle;
}
