import { label } from "../api/jetcluster/labels-annotations-and-names.ts";
import { type KubeObject, resources } from "../kube/resource-types.ts";
import type { PodContainers } from "../views/pod-containers.ts";
import type { Session } from "./api-server-session.ts";

export type Pod = KubeObject & PodContainers;

/**
 * Lists the cluster's pods: first the members, then the pods that save or restore an archive, each group sorted by
 * ordinal.
 */
export async function listClusterPods({ client }: Session, namespace: string, cluster: string): Promise<Pod[]> {
  const selectors = [`${label.cluster}=${cluster}`, `${label.archiveOf}=${cluster}`];
  const lists = await Promise.all(
    selectors.map((labelSelector) => client.list<Pod>(resources.pods, { namespace, labelSelector })),
  );
  return lists.flatMap(({ items }) => items.toSorted((a, b) => podOrdinal(a) - podOrdinal(b)));
}

const podOrdinal = ({ metadata }: Pod) => Number(/-(\d+)$/.exec(metadata.name)?.[1] ?? 0);
