/**
 * The informer on JetJobs, which the JetCluster controller shares with the JetJob controller. The JetCluster controller
 * never waits for it at startup, because the CRD or the permission to read JetJobs may be missing.
 */

import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { Informer } from "../../kube/cache/informer.ts";
import type { IndexFunction, StoreChange } from "../../kube/cache/store.ts";
import { objectKey } from "../../kube/resource-types.ts";
import { sameJson } from "../../lib/same-json.ts";
import type { SharedInformers } from "../../runtime/shared-informers.ts";
import { jetJobFacts } from "../core/model/jobs/jet-job-facts.ts";

export type JetJobCache = Pick<Informer<JetJob>, "byIndex" | "reachedVersion">;

export function watchJetJobs(
  informers: Pick<SharedInformers, "watch">,
  onChange: (change: StoreChange<JetJob>) => void,
): Informer<JetJob> {
  return informers.watch<JetJob>({ resource: jetJobResource, onChange });
}

const clusterKey = ({ metadata, spec }: JetJob) => objectKey(metadata.namespace, spec.cluster);

const byCluster: IndexFunction = (object) => clusterKey(object as JetJob);

/** Returns the JetJobs that name this cluster, sorted by name. */
export function jetJobsOfCluster(cache: JetJobCache, namespace: string, name: string): JetJob[] {
  return cache
    .byIndex(byCluster, objectKey(namespace, name))
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

/**
 * Returns the keys of the clusters whose planner reads something that has changed. After a relist, a JetJob that was
 * recreated for another cluster appears as one change, which affects both clusters.
 */
export function clustersAffectedBy({ previous, object }: StoreChange<JetJob>): string[] {
  if (previous && object && sameJson(jetJobFacts(previous), jetJobFacts(object))) return [];
  return [...new Set([previous, object].flatMap((jetJob) => (jetJob ? [clusterKey(jetJob)] : [])))];
}
