import type { V1Container, V1PodSpec } from "@kubernetes/client-node";
import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { engineContainerName } from "../../api/names.ts";
import { merged, type Tree } from "./merge.ts";

/**
 * Returns `spec.podTemplate.spec`. The schema has already rejected the fields that the operator manages, and the API
 * server validates the rest.
 */
export function givenPod(spec: JetClusterSpec): Partial<V1PodSpec> {
  return (spec.podTemplate?.spec ?? {}) as Partial<V1PodSpec>;
}

/** Returns the additions that `spec.podTemplate` makes to the engine container. */
export function givenEngine(spec: JetClusterSpec): Partial<V1Container> {
  return givenPod(spec).containers?.find(({ name }) => name === engineContainerName) ?? {};
}

/**
 * Merges the user's additions into the engine container. Ports and volume mounts are appended. In a probe, only the
 * fields that the user sets are replaced.
 */
export function withGivenEngine(ours: V1Container, spec: JetClusterSpec): V1Container {
  const { ports = [], volumeMounts = [], securityContext, ...rest } = givenEngine(spec);
  return {
    ...ours,
    ...merged({ ...ours }, rest as Tree),
    ports: [...(ours.ports ?? []), ...ports],
    volumeMounts: [...(ours.volumeMounts ?? []), ...volumeMounts],
    securityContext: { ...ours.securityContext, ...securityContext, ...spec.containerSecurityContext },
  };
}

/**
 * Returns the user's own containers. A container without a security context gets a restricted one, so that the pod
 * still meets its Pod Security level.
 */
export function givenContainers(containers: readonly V1Container[] = []): V1Container[] {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return containers.filter(({ name }) => name !== engineContainerName).map((each) => ({ securityContext, ...each }));
}
