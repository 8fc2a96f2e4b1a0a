import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { type JetJobsFacts, jetJobFacts } from "../../core/model/jobs/jet-job-facts.ts";
import { maxLoadingMillis } from "../timing.ts";
import { type JetJobCache, jetJobsOfCluster } from "../watch-jet-jobs.ts";

export interface JetJobsState {
  /** The monotonic time at which a reconcile first found that the JetJobs had not been listed. */
  jetJobsUnknownSince?: number | undefined;
}

/**
 * Reads the cluster's JetJobs from the informer cache.
 * @param elapsed the monotonic time in milliseconds.
 * @returns undefined if the cluster does not allow JetJobs.
 */
export function observeJetJobs(
  cache: JetJobCache,
  state: JetJobsState,
  { metadata, spec }: JetCluster,
  elapsed: number,
): JetJobsFacts | undefined {
  if (!spec.jobs.allowJetJobs) return undefined;
  if (cache.reachedVersion(metadata.namespace) === undefined) {
    state.jetJobsUnknownSince ??= elapsed;
    return { known: false, loading: elapsed - state.jetJobsUnknownSince < maxLoadingMillis };
  }
  state.jetJobsUnknownSince = undefined;
  return { known: true, jobs: jetJobsOfCluster(cache, metadata.namespace, metadata.name).map(jetJobFacts) };
}
