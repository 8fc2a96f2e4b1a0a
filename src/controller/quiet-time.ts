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
 * Returns how long an idle cluster can go without a reconcile, provided that its objects, members and jobs do not
 * change. It runs the planner and the status computation on the same facts at a later time, so it does not need to know
 * which rules have deadlines.
 * @param observation the observation, with the status that the API server currently has.
 * @param status the status computed from this observation.
 * @returns undefined if health polls are not enough and every check must be a full reconcile.
 */
export function quietTime(observation: Observation, status: JetClusterStatus): number | undefined {
  if (!isWhole(observation)) return undefined;
  // The status write may have been rejected.
  if (!sameJson(observation.cluster.status, status)) return shortMillis;
  const later = { ...observation, now: observation.now + longMillis };
  // The next snapshot of such a job changes status, but a snapshot does not trigger a reconcile.
  if (unfinishedJobs(later).some((job) => silentSince(job, later.now) !== undefined)) return shortMillis;
  // Only a reconcile queries the progress of an archive Job and the sides of a split.
  if (observation.archive?.work || (observation.pods.length > 0 && !observation.jobs)) return shortMillis;
  const step = plan(later);
  return step.kind === "done" && sameJson(status, statusOf(assess(later, step))) ? longMillis : shortMillis;
}

/**
 * Returns whether nothing is outstanding that only a reconcile would learn more about, whether from events, from
 * elapsed time or from a member that did not report its jobs.
 */
function isWhole(observation: Observation): boolean {
  const { pods, jobs } = observation;
  return pods.every(({ ready }) => ready) && jobs?.known !== false && !isAnyPending(pendingObjects(observation));
}
