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
 * Takes the highest ordinal away, one member at a time, and waits until every backup is there again. Seed: members shut
 * down "one by one in a rapid succession … may result in out-of-memory errors or data loss".
 * @returns undefined where members have left already, and a job needs all of the others: only a person can help, and that may take long, so
 * that the jobs that were suspended for it go on meanwhile.
 */
export function shrink(observation: Observation, ledger: Ledger, wanted: number): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const idle = countLastThatCannotJoin(observation);
  if (idle > 0) return letIdleGo(observation, ledger, Math.max(wanted, size - idle));
  // Asked again before each member: one that crashes and comes back while the dead one still counts raises quorums.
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

/** Pods that are no members (no node has room for them) take nothing with them: nothing is waited for that only they could end. */
function letIdleGo(observation: Observation, ledger: Ledger, to: number): Step {
  const survives = (seen: Observation) => jobsWouldStrand(seen, to, suspendedJobs(ledger));
  const unmet = firstUnmet(observation, [othersHealthy, jobsKnown, survives, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const size = observation.statefulSet?.replicas ?? 0;
  // Of a shrink under way the others go after it, with the same jobs suspended.
  const left = Math.min(to, ledger.changing?.to ?? to);
  const next = changeMembers(ledger, { replicas: size - 1, to: left }, timeOf(observation));
  const says = `scaling down from ${size} to ${countText(to, "pod")}: pod ${size - 1} never joined`;
  return planEffect(observation, { kind: "Scale", from: size, to: size - 1, ledger: next }, says);
}

/**
 * How many members are to stay by now. Before a stop all are asked for what they hold, and a pod that cannot run never answers: a stop
 * would wait for room that nobody makes any more, and a deletion would end with nothing saved. But nobody leaves for any other reason.
 */
export function sizeToKeep(observation: Observation, { changing, formedSize }: Ledger): number {
  const wanted = desiredReplicas(observation.cluster.spec);
  if (!isStopRequested(observation)) return wanted;
  const size = observation.statefulSet?.replicas ?? 0;
  // Those who were to go, or have only just come, may also go where one below them cannot run.
  const staying = changing ? Math.min(wanted || size, formedSize ?? size) : size;
  const withoutIdle = usesArchive(observation) ? size - countLastThatCannotJoin(observation) : size;
  return firstThatCannotJoin(observation, staying) ?? withoutIdle;
}
