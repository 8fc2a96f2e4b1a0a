/** A retained ledger outlives its cluster, because a backup may bring the job back. It therefore does not show that the state exists. */

import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import { statusLimit } from "../../api/common/validation-limits.ts";
import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { ForbiddenError } from "../../kube/errors.ts";
import { resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import { getIfExists } from "../plan/dry-run-kubectl-apply.ts";

export type StateLocation = "InCluster" | "OnVolume" | "Gone" | "Unknown";

interface Retained {
  readonly namespace: string;
  readonly cluster: string;
  /** The job that holds the state. It is undefined if an exported snapshot does, or if the job has completed. */
  readonly suspendedJobId: string | undefined;
}

export async function locateRetainedState({ client }: Session, retained: Retained): Promise<StateLocation> {
  const { namespace, cluster: name } = retained;
  try {
    const cluster = await getIfExists(client.get<JetCluster>({ resource: jetClusterResource, namespace, name }));
    if (cluster) return locateIn(cluster, retained.suspendedJobId);
    const labelSelector = `${label.cluster}=${name}`;
    const { items } = await client.list(resources.persistentVolumeClaims, { namespace, labelSelector });
    return items.length > 0 ? "OnVolume" : "Gone";
  } catch (error) {
    if (error instanceof ForbiddenError) return "Unknown";
    throw error;
  }
}

function locateIn(cluster: JetCluster, jobId: string | undefined): StateLocation {
  const { jobs = [], savedJobs = [], jobsToSubmit = [], jobsListedAt } = cluster.status ?? {};
  if (jobs.some(({ id }) => id === jobId)) return "InCluster";
  if (savedJobs.some(({ id }) => id === jobId)) return "OnVolume";
  const isListComplete = jobsListedAt !== undefined && jobs.length < statusLimit.jobs && jobsToSubmit.length === 0;
  return jobId !== undefined && isListComplete && findCondition(cluster, "Ready")?.status === "True"
    ? "Gone"
    : "Unknown";
}
