import type { JetClusterStatus } from "../api/jet-cluster.ts";
import { silentSince, unfinishedJobs } from "../core/evidence/jobs.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { plan } from "../core/plan/plan.ts";
import { assess } from "../core/status/assessment.ts";
import { statusOf } from "../core/status/status.ts";
import { isAnyPending, pendingObjects } from "./pending-objects.ts";
import { sameJson } from "./same-json.ts";

const shortMillis = 30_000;
const longMillis = 600_000;

/**
 * How long a cluster with nothing to do needs no pass, as long as Kubernetes, its members and its jobs have no news. Planner and status
 * are asked what they would say later of the same facts, so that no rule with a deadline has to be known here.
 * @param observation with the status that the API server has by now
 * @param status what this observation gives
 * @returns undefined where each look has to be a pass
 */
export function quietTime(observation: Observation, status: JetClusterStatus): number | undefined {
  if (!isWhole(observation)) return undefined;
  // A write of status may have been refused.
  if (!sameJson(observation.cluster.status, status)) return shortMillis;
  const later = { ...observation, now: observation.now + longMillis };
  // The next snapshot of such a job changes status, and snapshots bring no pass.
  if (unfinishedJobs(later).some((job) => silentSince(job, later.now) !== undefined)) return shortMillis;
  // How far a copy is, and what the sides of a split say, is asked in passes alone.
  if (observation.archive?.work || (observation.pods.length > 0 && !observation.jobs)) return shortMillis;
  const step = plan(later);
  return step.kind === "done" && sameJson(status, statusOf(assess(later, step))) ? longMillis : shortMillis;
}

/** Nothing is missing of which only a pass would learn more: from events, by the time that it takes, or from a member that did not tell its jobs. */
function isWhole(observation: Observation): boolean {
  const { pods, jobs } = observation;
  return pods.every(({ ready }) => ready) && jobs?.known !== false && !isAnyPending(pendingObjects(observation));
}
