import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format.ts";
import { type Ledger, suspendedJobs } from "../../ledger/ledger.ts";
import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { Observation } from "../../model/observation.ts";
import { countLastThatCannotJoin, firstThatCannotJoin } from "../../model/pods/pod-slots.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { isStopRequested } from "../../model/spec/spec-diff.ts";
import {
  evictionsBlocked,
  firstBlocker,
  isHealthy,
  jobsKnown,
  jobsStarted,
  remainingMembersHealthy,
} from "../checks/gates.ts";
import { membershipChangeReliance, noUnacceptedSnapshotLoss, snapshotLossAcceptance } from "../checks/snapshots.ts";
import { runningProtectionMet } from "../checks/split-brain-protection.ts";
import { jobsToSuspend, jobsWouldStrand, suspendBeforeMemberLeaves } from "../jobs/suspend-jobs.ts";
import { scaleDownGates } from "../loss/save-checks.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

/**
 * Removes the member with the highest ordinal, then waits until all partition backups are restored. Removing members in
 * quick succession can exhaust memory or lose data.
 * @returns undefined if some members have already left and a job needs all remaining ones. Only the user can resolve
 * that, which may take long, so the jobs that were suspended for the scale-down are resumed in the meantime.
 */
export function scaleDown(observation: Observation, ledger: Ledger, desiredSize: number): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const nonMemberCount = countLastThatCannotJoin(observation);
  if (nonMemberCount > 0) return removeNonMemberPod(observation, ledger, Math.max(desiredSize, size - nonMemberCount));
  // Check again before each member leaves. A member that crashes and rejoins while its predecessor is still listed
  // raises the job quorums.
  const jobs = jobsToSuspend(observation, desiredSize);
  const jobsCanRestart = (seen: Observation) => jobsWouldStrand(seen, desiredSize, jobs);
  const reliance = membershipChangeReliance(observation, desiredSize);
  const staysUsable = [jobsKnown, jobsCanRestart, runningProtectionMet(desiredSize)];
  const gates = [
    ...scaleDownGates(observation, desiredSize),
    ...staysUsable,
    noUnacceptedSnapshotLoss(reliance),
    evictionsBlocked,
  ];
  const blocker = firstBlocker(observation, gates);
  if (blocker?.check === "JobsWouldStrand" && ledger.changing && isHealthy(observation)) return undefined;
  if (blocker) return waitOrBlocked(blocker);
  const accepted = snapshotLossAcceptance(observation, reliance);
  const suspension = suspendBeforeMemberLeaves(observation, ledger, { jobs, size: desiredSize, accepted });
  if (suspension) return suspension;
  const starting = firstBlocker(observation, [jobsStarted]);
  if (starting) return waitOrBlocked(starting);
  const next = recordMembershipChange(
    ledger,
    { replicas: size - 1, to: desiredSize },
    observationTime(observation),
    accepted,
  );
  const message = `scaling down from ${size} to ${formatCount(desiredSize, "member")}: member ${size - 1} leaves`;
  return planEffect(observation, { kind: "Scale", from: size, to: size - 1, ledger: next }, message);
}

/**
 * Removes pods that are not members, such as unschedulable ones. They hold no data, so this skips the gates that only
 * they could satisfy.
 */
function removeNonMemberPod(observation: Observation, ledger: Ledger, to: number): Step {
  const jobsCanRestart = (seen: Observation) => jobsWouldStrand(seen, to, suspendedJobs(ledger));
  const blocker = firstBlocker(observation, [remainingMembersHealthy, jobsKnown, jobsCanRestart, evictionsBlocked]);
  if (blocker) return waitOrBlocked(blocker);
  const size = observation.statefulSet?.replicas ?? 0;
  // If a scale-down is in progress, the other members leave afterward, with the same jobs suspended.
  const targetSize = Math.min(to, ledger.changing?.to ?? to);
  const next = recordMembershipChange(ledger, { replicas: size - 1, to: targetSize }, observationTime(observation));
  const message = `scaling down from ${size} to ${formatCount(to, "pod")}: pod ${size - 1} never joined`;
  return planEffect(observation, { kind: "Scale", from: size, to: size - 1, ledger: next }, message);
}

/**
 * Returns how many members should remain. A stop queries every member for its data, and a pod that cannot run never
 * responds. The stop would wait for capacity that never comes, and a deletion would end with nothing saved, so such
 * pods are removed first. No member is removed before a stop for any other reason.
 */
export function sizeToKeep(observation: Observation, { changing, formedSize }: Ledger): number {
  const desiredSize = desiredReplicas(observation.cluster.spec);
  if (!isStopRequested(observation)) return desiredSize;
  const size = observation.statefulSet?.replicas ?? 0;
  // Members that were about to leave, or that have only just joined, may also be removed if a pod with a lower ordinal
  // cannot run.
  const staying = changing ? Math.min(desiredSize || size, formedSize ?? size) : size;
  const sizeWithoutNonMembers = usesArchive(observation) ? size - countLastThatCannotJoin(observation) : size;
  return firstThatCannotJoin(observation, staying) ?? sizeWithoutNonMembers;
}
