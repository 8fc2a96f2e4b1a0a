/** Chooses the member through which a command talks to the engine, and opens a port-forward to it. */

import type { Duplex } from "node:stream";
import type { V1Pod, V1Service } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames, label, port } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { desiredClusterName } from "../../jetcluster/core/desired/desired-state-inputs.ts";
import { admitsClients } from "../../jetcluster/core/desired/services.ts";
import { forwardPort } from "../../kube/client/port-forward.ts";
import { ForbiddenError } from "../../kube/errors.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import type { Member } from "../../tunnel/member-tunnel.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { namespacedName } from "../fetch-clusters.ts";
import { getIfExists } from "../plan/dry-run-kubectl-apply.ts";

/**
 * A port-forward bypasses the Service and the NetworkPolicy, which keep clients out while a save or a restore would lose
 * their writes. The plugin therefore stays out at the same times.
 * @throws Refused, or an error of the API server
 */
export async function findMember({ client, plugin }: Session, cluster: JetCluster): Promise<Member> {
  const { namespace, name } = cluster.metadata;
  const names = childNames(name);
  const [service, statefulSet, pods] = await Promise.all([
    getIfExists(
      client.get<V1Service & KubeObject>({ resource: resources.services, namespace, name: names.clientService }),
    ),
    getIfExists(client.get<KubeObject>({ resource: resources.statefulSets, namespace, name: names.statefulSet })),
    client.list<V1Pod & KubeObject>(resources.pods, { namespace, labelSelector: `${label.cluster}=${name}` }),
  ]);
  const refuse = (problem: string) =>
    new Refused(`${namespacedName(cluster)} ${problem}; see ${plugin(`status ${name} -n ${namespace}`)}`);
  if (!service || !admitsClients(service))
    throw refuse("accepts no clients, because it is starting, stopping or stopped");
  // In a split, writes to a smaller side may be lost when the sides merge.
  const largestSide = cluster.status?.views?.toSorted((a, b) => b.heldBy.length - a.heldBy.length)[0]?.heldBy;
  // Member 0 is listed first, and a scale-down never removes it.
  const pod = pods.items
    .filter(isServing)
    .map(({ metadata }) => metadata.name)
    .find((each) => largestSide?.includes(each) ?? true);
  if (pod === undefined) throw refuse("has no ready member");
  // The name that the members run with lags behind an edit of `spec.clusterName`.
  return {
    namespace,
    pod,
    clusterName: statefulSet?.metadata.annotations?.[annotation.clusterName] ?? desiredClusterName({ cluster }),
  };
}

function isServing({ metadata, status }: V1Pod): boolean {
  return !metadata?.deletionTimestamp && status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
}

/** @throws Refused if the user lacks the permission, or an error of the API server */
export async function forwardToMember(
  { config }: Session,
  { namespace, pod }: Member,
  signal: AbortSignal,
): Promise<Duplex> {
  try {
    return await forwardPort(config, { namespace, pod, port: port.member }, signal);
  } catch (error) {
    if (!(error instanceof ForbiddenError)) throw error;
    throw new Refused(
      `you may not port-forward to ${pod}: ask for the permission to get and create pods/portforward in namespace ${namespace}`,
    );
  }
}
