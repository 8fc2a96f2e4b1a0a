import type { V1ConfigMap, V1Job, V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import {
  childNames,
  engineContainerName,
  jetClusterKind,
  label,
  managedBySelector,
} from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { OperatorSettings } from "../../jetcluster/core/desired/desired-state-inputs.ts";
import type { ClusterObjects } from "../../jetcluster/core/forecast/build-initial-observation.ts";
import { belongsTo } from "../../jetcluster/core/model/pods/belongs-to-jetcluster.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import { ForbiddenError, NotFoundError } from "../../kube/errors.ts";
import { controllerOf, type KubeObject, type Resource, resources } from "../../kube/resource-types.ts";
import { getIfExists } from "./dry-run-kubectl-apply.ts";

/** Reads the Kubernetes objects that belong to the JetCluster. */
export async function readClusterObjects(client: KubeClient, cluster: JetCluster): Promise<ClusterObjects> {
  const { metadata, spec } = cluster;
  const { namespace, name } = metadata;
  const names = childNames(name);
  const nameConflicts: string[] = [];
  const child = async <T>(resource: Resource, childName: string): Promise<(T & KubeObject) | undefined> => {
    const object = await getIfExists(client.get<T & KubeObject>({ resource, namespace, name: childName }));
    if (!object || belongsTo(metadata, object)) return object;
    // Children of a deleted JetCluster with the same name are garbage-collected, so they are not a name conflict.
    const owner = controllerOf(object);
    if (owner?.kind !== jetClusterKind.kind || owner.name !== name) nameConflicts.push(`${resource.kind}/${childName}`);
    return undefined;
  };
  const listOwnedPods = async (owner: KubeObject | undefined, key: string) => {
    const selected = { namespace, labelSelector: `${key}=${name}` };
    const { items } = await client.list<V1Pod & KubeObject>(resources.pods, selected);
    // Pods that were orphaned when their StatefulSet was deleted have no controller until the next StatefulSet adopts
    // them.
    return items.filter((pod) => controllerOf(pod)?.uid === owner?.metadata.uid);
  };
  const [statefulSet, configMap, job, claims] = await Promise.all([
    child<V1StatefulSet>(resources.statefulSets, names.statefulSet),
    child<V1ConfigMap>(resources.configMaps, names.config),
    child<V1Job>(resources.jobs, names.archiveJob),
    client.list<V1PersistentVolumeClaim>(resources.persistentVolumeClaims, {
      ...{ namespace, labelSelector: managedBySelector },
    }),
    child(resources.services, names.clientService),
    child(resources.services, names.headlessService),
    child(resources.serviceAccounts, names.serviceAccount),
    child(resources.podDisruptionBudgets, names.podDisruptionBudget),
    spec.network.policy === "Restricted" && child(resources.networkPolicies, names.networkPolicy),
  ]);
  const [pods, archivePods] = await Promise.all([
    listOwnedPods(statefulSet, label.cluster),
    job ? listOwnedPods(job, label.archiveOf) : [],
  ]);
  const archiveJob = job && { job, pods: archivePods };
  const children = { statefulSet, configMap, pods, claims: claims.items, archiveJob };
  return { ...children, nameConflicts: nameConflicts.sort(), jetJobs: await readJetJobs(client, cluster) };
}

/** Without the CRD or the permission to list JetJobs, the forecast treats every job as unmanaged. */
async function readJetJobs(client: KubeClient, { metadata, spec }: JetCluster): Promise<JetJob[]> {
  if (!spec.jobs.allowJetJobs) return [];
  try {
    const { items } = await client.list<JetJob>(jetJobResource, { namespace: metadata.namespace });
    return items.filter((jetJob) => jetJob.spec.cluster === metadata.name);
  } catch (error) {
    if (error instanceof ForbiddenError || error instanceof NotFoundError) return [];
    throw error;
  }
}

/**
 * Reconstructs the operator's settings. The member pods depend on the spec and on the image repository that the
 * operator is configured with, so this function assumes the repository that the pods have now.
 * @param live the JetCluster that the pods were created from
 */
export function inferOperatorSettings(live: JetCluster | undefined, { statefulSet }: ClusterObjects): OperatorSettings {
  const image = statefulSet?.spec?.template.spec?.containers.find(({ name }) => name === engineContainerName)?.image;
  const usesDefaultRepository = live?.spec.image?.repository === undefined;
  const repository = (usesDefaultRepository && image?.replace(/@.*$/, "").replace(/:[^:/]*$/, "")) || "hazelcast";
  return {
    operator: { namespace: "", podLabels: {} },
    metricsClients: [],
    images: { platform: repository, platformEnterprise: repository, jet: repository, jetEnterprise: repository },
    archiveImage: undefined,
    archiveImagePullPolicy: "IfNotPresent",
  };
}
