/** Finds the job that a page's address refers to, and the members that can report its load. */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { desiredClusterName } from "../../jetcluster/core/desired/desired-state-inputs.ts";
import type { OperationStep } from "../../jetcluster/core/ledger/current-operation.ts";
import type { KubeObject } from "../../kube/resource-types.ts";
import type { Part } from "../api-types.ts";
import { awaitCatalog, findClusterObjects } from "../sources/catalog.ts";
import type { Failure } from "../sources/explain-failure.ts";
import type { LoadTarget } from "../sources/load-monitors.ts";
import { type EngineJob, engineJobs } from "../views/overview-rows.ts";
import type { JobAddress } from "../views/page-paths.ts";
import type { ClusterObjects } from "../views/presenter.ts";
import { missingObject, type PageSources } from "./page-parts.ts";

/** `source` is the state of the list in which the job was found. */
export type LocatedJob = ClusterObjects & { readonly source: Part<null> } & (
    | { readonly jetJob: JetJob; readonly engineJob?: undefined }
    | { readonly jetJob?: undefined; readonly engineJob: EngineJob; readonly cluster: JetCluster }
  );

export function locateJob(sources: PageSources, address: JobAddress): LocatedJob | Part<never> {
  const scope = sources.catalog.current();
  const pending = awaitCatalog(scope);
  if (pending) return pending;
  const { namespace, name } = address;
  if (address.page === "jetJob") {
    const jetJob = scope.jetJobs.objects.get(namespace, name);
    const source = scope.jetJobs.state;
    if (!jetJob) return missingObject(sources, source, { ...address, kind: "JetJob" });
    return {
      ...findClusterObjects(scope, { namespace, name: jetJob.spec.cluster }),
      jetJob: scope.verified(jetJob),
      source,
    };
  }
  const { cluster, jetJobs } = findClusterObjects(scope, address);
  const source = scope.clusters.state;
  if (!cluster) return missingObject(sources, source, { ...address, kind: "JetCluster" });
  const engineJob = engineJobs(cluster).find(({ id }) => id === address.id);
  if (engineJob) return { cluster, jetJobs, engineJob, source };
  return {
    state: "unavailable",
    message: `The cluster ${name} has no active job with the ID ${address.id}.`,
    remedy: "The job may have ended. A job that is submitted again gets a new ID, which the cluster's page lists.",
    command: sources.api.commands.plugin(`jobs ${name} -n ${namespace}`),
  };
}

/** In these steps, the members are expected not to answer, or not to have the job yet. */
const stepsWithoutJobs: Readonly<Record<string, readonly string[]>> = {
  Stop: ["Quiescing", "Saving", "Halting"] satisfies OperationStep[],
  Start: ["Joining", "Loading", "Loaded", "Activating"] satisfies OperationStep[],
};

/** @param statefulSet records the name that the members run with, which lags behind an edit of `spec.clusterName` */
export function loadTarget({ cluster, jetJob, engineJob }: LocatedJob, statefulSet?: KubeObject): LoadTarget | Failure {
  const jobId = engineJob?.id ?? jetJob?.status?.jobId;
  if (jobId === undefined) {
    return { state: "unavailable", message: "No job has been submitted.", remedy: "The graph appears once it runs." };
  }
  const { members = [], views = [], operation } = cluster?.status ?? {};
  if (operation && stepsWithoutJobs[operation.kind]?.includes(operation.step)) {
    const message = `The job's cluster is ${operation.kind === "Stop" ? "stopping" : "starting"}.`;
    return { state: "unavailable", message, remedy: "The graph appears once the cluster runs again." };
  }
  // In a split, a protected job runs only on the largest side.
  const largestSide = views.toSorted((a, b) => b.heldBy.length - a.heldBy.length)[0]?.heldBy;
  // The name becomes part of a request with the user's credentials, so the status must not lead to any other pod.
  const ownPod = new RegExp(`^${cluster?.metadata.name}-\\d+$`);
  const joined = members
    .filter(({ pod, state }) => state === "Joined" && ownPod.test(pod))
    .filter(({ pod }) => largestSide?.includes(pod) ?? true);
  if (!cluster || joined.length === 0) {
    const remedy = "The graph appears once the cluster runs. Its page shows why it does not.";
    return { state: "unavailable", message: "No member of the job's cluster is known to be running.", remedy };
  }
  const { namespace } = cluster.metadata;
  const clusterName = statefulSet?.metadata.annotations?.[annotation.clusterName] ?? desiredClusterName({ cluster });
  return { jobId, owner: jetJob?.metadata.uid, members: joined.map(({ pod }) => ({ namespace, pod, clusterName })) };
}
