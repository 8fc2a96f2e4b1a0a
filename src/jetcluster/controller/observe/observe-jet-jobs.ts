import type { V1ConfigMap } from "@kubernetes/client-node";
import * as z from "zod";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { jobLabel } from "../../../api/jetjob/labels-annotations-and-names.ts";
import type { IndexFunction, Lister } from "../../../kube/cache/store.ts";
import { type KubeObject, keyOf, objectKey } from "../../../kube/resource-types.ts";
import { type JetJobsFacts, jetJobFacts } from "../../core/model/jobs/jet-job-facts.ts";
import { maxLoadingMillis } from "../timing.ts";
import { type JetJobCache, jetJobsOfCluster } from "../watch-jet-jobs.ts";

export interface JetJobsState {
  /** The monotonic time at which a reconcile first found that the JetJobs had not been listed. */
  jetJobsUnknownSince?: number | undefined;
}

/**
 * Reads the cluster's JetJobs, and the ledgers of deleted ones, from the informer caches.
 * @param elapsed the monotonic time in milliseconds.
 * @returns undefined if the cluster does not allow JetJobs.
 */
export function observeJetJobs(
  {
    jetJobs: cache,
    configMaps,
  }: { readonly jetJobs: JetJobCache; readonly configMaps: Pick<Lister<V1ConfigMap>, "byIndex"> },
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
  const jobs = jetJobsOfCluster(cache, metadata.namespace, metadata.name).map(jetJobFacts);
  // A JetJob that has just returned does not name its job yet, and may ask for it to stay suspended.
  const inUse = jobs.filter(({ jobId }) => jobId !== undefined).map(({ name }) => name);
  const retainedJobIds = configMaps
    .byIndex(byRetainingCluster, keyOf({ metadata }))
    .filter((ledger) => !inUse.includes(ledger.metadata.labels?.[jobLabel.job] ?? ""))
    .flatMap((ledger) => readRetainedJobs(ledger)?.ids ?? []);
  return { known: true, jobs, ...(retainedJobIds.length > 0 && { retainedJobIds }) };
}

const byRetainingCluster: IndexFunction = (object) => {
  const cluster = readRetainedJobs(object)?.cluster;
  return cluster === undefined ? undefined : objectKey(object.metadata.namespace, cluster);
};

const listedJob = z.object({ id: z.string() });
/** The part of a JetJob's ledger that concerns the cluster. A restore can bring back a job of its history. */
const retainedLedger = z.object({
  retainedIn: z.string(),
  job: listedJob.optional(),
  history: z.array(listedJob).default([]),
});

function readRetainedJobs({ metadata, data }: KubeObject & Pick<V1ConfigMap, "data">) {
  if (metadata.labels?.[jobLabel.job] === undefined || data?.["ledger"] === undefined) return undefined;
  try {
    const { retainedIn, job, history } = retainedLedger.parse(JSON.parse(data["ledger"]));
    return { cluster: retainedIn, ids: [...(job ? [job] : []), ...history].map(({ id }) => id) };
  } catch {
    return undefined;
  }
}
