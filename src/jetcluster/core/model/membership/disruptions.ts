import { isRunningOrStarting, startingJobs, unfinishedJobs } from "../jobs/jobs.ts";
import { isLongUnchecked } from "../jobs/snapshot-completeness.ts";
import type { Observation } from "../observation.ts";
import { userAccepted } from "../spec/acceptance.ts";
import { majorityOf } from "./quorum.ts";

/**
 * Returns how many members may be evicted now. One may be evicted if the cluster is in steady state, a partition backup
 * covers the loss, a majority of `quorumBase` remains, and jobs would restart with all their state. A drain therefore
 * waits for a running operation instead of overlapping with it.
 * @param quiet True if no operation is running or waiting, and every member is settled and safe.
 */
export function allowedDisruptions(observation: Observation, quiet: boolean, quorumBase: number | undefined): 0 | 1 {
  const size = observation.statefulSet?.replicas ?? 0;
  if (!quiet || quorumBase === undefined || observation.cluster.spec.backupCount === 0) return 0;
  return size - 1 >= majorityOf(quorumBase) && jobsKeepTheirState(observation) ? 1 : 0;
}

/**
 * An eviction restarts jobs from their snapshots, as a rolling update does. The budget stays closed until the snapshots
 * have been checked, because the drain may have just restarted this operator.
 */
function jobsKeepTheirState(observation: Observation): boolean {
  if (userAccepted(observation, "lose-data")) return true;
  const snapshots = unfinishedJobs(observation)
    .filter(isRunningOrStarting)
    .map((job) => job.completeness);
  if (snapshots.some(({ kind }) => kind === "Incomplete")) return false;
  const beingCompared = snapshots.some((each) => each.kind === "Unchecked" && !isLongUnchecked(each, observation.now));
  // A job that is restarting may hang if another member leaves.
  const known = observation.jobs?.known === true && !beingCompared && startingJobs(observation).length === 0;
  return known || observation.budget?.maxUnavailable !== 0;
}
