import { engineContainerName, label } from "../api/jetcluster/labels-annotations-and-names.ts";
import { type KubeObject, resources } from "../kube/resource-types.ts";
import type { Session } from "./api-server-session.ts";

export interface Pod extends KubeObject {
  readonly spec: { readonly containers: readonly { readonly name: string }[] };
  readonly status?: {
    readonly containerStatuses?: readonly { readonly name: string; readonly restartCount: number }[];
    readonly initContainerStatuses?: readonly {
      readonly name: string;
      readonly state?: { readonly terminated?: { readonly exitCode: number } };
    }[];
  };
}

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

const ownContainers = [engineContainerName, "archive", "operator"];

/**
 * Finds the main container by name, because other containers may have been added to the pod, even ahead of the main one
 * in the list.
 */
export function mainContainer({ spec: { containers } }: Pod): string | undefined {
  return (containers.find(({ name }) => ownContainers.includes(name)) ?? containers[0])?.name;
}

export function containerRestartCount({ status }: Pod, container: string | undefined): number {
  return status?.containerStatuses?.find(({ name }) => name === container)?.restartCount ?? 0;
}
