import type { V1ConfigMap, V1Job, V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jet-cluster.ts";
import { childNames, engineContainerName, kind, label, managedBy } from "../../api/names.ts";
import type { OperatorsPart } from "../../core/desired/context.ts";
import { belongsTo } from "../../core/evidence/belongs-to.ts";
import type { Objects } from "../../core/forecast/present.ts";
import type { KubeClient } from "../../kube/client.ts";
import { controllerOf, type KubeObject, type Resource, resources } from "../../kube/objects.ts";
import { found } from "./edited.ts";

/** Reads the Kubernetes objects that belong to the JetCluster. */
export async function objectsOf(client: KubeClient, cluster: JetCluster): Promise<Objects> {
  const { metadata, spec } = cluster;
  const { namespace, name } = metadata;
  const names = childNames(name);
  const namesTaken: string[] = [];
  const child = async <T>(resource: Resource, childName: string): Promise<(T & KubeObject) | undefined> => {
    const object = await found(client.get<T & KubeObject>({ resource, namespace, name: childName }));
    if (!object || belongsTo(metadata, object)) return object;
    // Children of a deleted JetCluster with the same name are garbage-collected, so they are not a name conflict.
    const owner = controllerOf(object);
    if (owner?.kind !== kind || owner.name !== name) namesTaken.push(`${resource.kind}/${childName}`);
    return undefined;
  };
  const podsOf = async (owner: KubeObject | undefined, key: string) => {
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
      ...{ namespace, labelSelector: `${label.managedBy}=${managedBy}` },
    }),
    child(resources.services, names.clientService),
    child(resources.services, names.headlessService),
    child(resources.serviceAccounts, names.serviceAccount),
    child(resources.podDisruptionBudgets, names.podDisruptionBudget),
    spec.network.policy === "Restricted" && child(resources.networkPolicies, names.networkPolicy),
  ]);
  const [pods, archivePods] = await Promise.all([
    podsOf(statefulSet, label.cluster),
    job ? podsOf(job, label.archiveOf) : [],
  ]);
  const archiveJob = job && { job, pods: archivePods };
  return { statefulSet, configMap, pods, claims: claims.items, archiveJob, namesTaken: namesTaken.sort() };
}

/**
 * Reconstructs the operator's settings. Apart from the spec, the operator contributes the image repository to the
 * member pods, so this uses the repository that the pods have now.
 * @param live the JetCluster that the pods were created from
 */
export function operatorsPart(live: JetCluster | undefined, { statefulSet }: Objects): OperatorsPart {
  const image = statefulSet?.spec?.template.spec?.containers.find(({ name }) => name === engineContainerName)?.image;
  const isOperators = live?.spec.image?.repository === undefined;
  const repository = (isOperators && image?.replace(/@.*$/, "").replace(/:[^:/]*$/, "")) || "hazelcast";
  return {
    operator: { namespace: "", podLabels: {} },
    metricsClients: [],
    images: { platform: repository, platformEnterprise: repository, jet: repository, jetEnterprise: repository },
    archiveImage: undefined,
    archiveImagePullPolicy: "IfNotPresent",
  };
}
