/** Finds the container of a pod whose log and restarts matter to the user. */

import { engineContainerName } from "../api/jetcluster/labels-annotations-and-names.ts";
import { helperContainerName, jarContainerName } from "../api/jetjob/labels-annotations-and-names.ts";

interface Container {
  readonly name: string;
  readonly env?: readonly { readonly name: string }[];
}

export interface PodContainers {
  readonly spec: { readonly containers: readonly Container[] };
  readonly status?: {
    readonly phase?: string;
    readonly containerStatuses?: readonly { readonly name: string; readonly restartCount: number }[];
    readonly initContainerStatuses?: readonly {
      readonly name: string;
      readonly state?: { readonly terminated?: { readonly exitCode: number } };
    }[];
  };
}

const ownContainers = [engineContainerName, "archive", "operator"];

/**
 * Finds the main container by name, because other containers may have been added to the pod, even ahead of the main one
 * in the list.
 */
export function mainContainer({ spec: { containers } }: PodContainers): string | undefined {
  return (containers.find(({ name }) => ownContainers.includes(name)) ?? containers[0])?.name;
}

export function containerRestartCount({ status }: PodContainers, container: string | undefined): number {
  return status?.containerStatuses?.find(({ name }) => name === container)?.restartCount ?? 0;
}

/** Returns the container whose log explains the pod's state. The main container never starts without the jar. */
export function helperLogContainer({ status }: PodContainers): string {
  const jar = status?.initContainerStatuses?.find(({ name }) => name === jarContainerName);
  return jar && jar.state?.terminated?.exitCode !== 0 ? jarContainerName : helperContainerName;
}
