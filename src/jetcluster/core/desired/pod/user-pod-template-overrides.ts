import type { V1Container, V1PodSpec } from "@kubernetes/client-node";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { engineContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { mergeTrees, type Tree } from "../../../../hazelcast/config-tree.ts";

/**
 * Returns `spec.podTemplate.spec`. The schema has already rejected the fields that the operator manages, and the API
 * server validates the rest.
 */
export function podOverrides(spec: JetClusterSpec): Partial<V1PodSpec> {
  return (spec.podTemplate?.spec ?? {}) as Partial<V1PodSpec>;
}

/** Returns the additions that `spec.podTemplate` makes to the engine container. */
export function engineOverrides(spec: JetClusterSpec): Partial<V1Container> {
  return podOverrides(spec).containers?.find(({ name }) => name === engineContainerName) ?? {};
}

/**
 * Merges the user's additions into the engine container. Ports and volume mounts are appended. In a probe, only the
 * fields that the user sets are replaced.
 */
export function withEngineOverrides(base: V1Container, spec: JetClusterSpec): V1Container {
  const { ports = [], volumeMounts = [], securityContext, ...rest } = engineOverrides(spec);
  return {
    ...base,
    ...mergeTrees({ ...base }, rest as Tree),
    ports: [...(base.ports ?? []), ...ports],
    volumeMounts: [...(base.volumeMounts ?? []), ...volumeMounts],
    securityContext: { ...base.securityContext, ...securityContext, ...spec.containerSecurityContext },
  };
}

/**
 * Returns the user's own containers. A container without a security context gets a restricted one, so that the pod
 * still meets its Pod Security level.
 */
export function userContainers(containers: readonly V1Container[] = []): V1Container[] {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return containers.filter(({ name }) => name !== engineContainerName).map((each) => ({ securityContext, ...each }));
}
