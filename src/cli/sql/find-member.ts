/** Chooses the member through which a command talks to the engine, and opens a port-forward to it. */

import type { Duplex } from "node:stream";
import type { V1Pod, V1Service } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames, label, port } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { ProtocolSession } from "../../engine/protocol/authenticated-session.ts";
import { EngineError, MalformedError, NoAnswerError } from "../../engine/protocol/errors.ts";
import { desiredClusterName } from "../../jetcluster/core/desired/desired-state-inputs.ts";
import { admitsClients } from "../../jetcluster/core/desired/services.ts";
import { forwardPort } from "../../kube/client/port-forward.ts";
import { ForbiddenError } from "../../kube/errors.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import { createMemberTunnel, type Member } from "../../tunnel/member-tunnel.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { namespacedName } from "../fetch-clusters.ts";
import { getIfExists } from "../plan/dry-run-kubectl-apply.ts";

/**
 * A port-forward bypasses the Service and the NetworkPolicy, which keep clients out while a save or a restore would lose
 * their writes. The plugin therefore stays out at the same times.
 * @throws Refused, or an error of the API server
 */
export async function findMember(session: Session, cluster: JetCluster): Promise<Member> {
  const { namespace, name } = cluster.metadata;
  const ref = { resource: resources.services, namespace, name: childNames(name).clientService };
  const [service, member] = await Promise.all([
    getIfExists(session.client.get<V1Service & KubeObject>(ref)),
    chooseMember(session, cluster),
  ]);
  if (!service || !admitsClients(service))
    throw refusal(session, cluster, "accepts no clients, because it is starting, stopping or stopped");
  if (!member) throw refusal(session, cluster, "has no ready member");
  return member;
}

/**
 * Only for requests that write no data.
 * @throws Refused, or an error of the API server
 */
export async function findMemberDespiteOperation(session: Session, cluster: JetCluster): Promise<Member> {
  const member = await chooseMember(session, cluster);
  if (!member) throw refusal(session, cluster, "has no ready member");
  return member;
}

function refusal({ plugin }: Session, cluster: JetCluster, problem: string): Refused {
  const { namespace, name } = cluster.metadata;
  return new Refused(`${namespacedName(cluster)} ${problem}; see ${plugin(`status ${name} -n ${namespace}`)}`);
}

async function chooseMember({ client }: Session, cluster: JetCluster): Promise<Member | undefined> {
  const { namespace, name } = cluster.metadata;
  const [statefulSet, pods] = await Promise.all([
    getIfExists(
      client.get<KubeObject>({ resource: resources.statefulSets, namespace, name: childNames(name).statefulSet }),
    ),
    client.list<V1Pod & KubeObject>(resources.pods, { namespace, labelSelector: `${label.cluster}=${name}` }),
  ]);
  // In a split, writes to a smaller side may be lost when the sides merge.
  const largestSide = cluster.status?.views?.toSorted((a, b) => b.heldBy.length - a.heldBy.length)[0]?.heldBy;
  // Member 0 is listed first, and a scale-down never removes it.
  const pod = pods.items
    .filter(isServing)
    .map(({ metadata }) => metadata.name)
    .find((each) => largestSide?.includes(each) ?? true);
  if (pod === undefined) return undefined;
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

/** Runs requests within the tunnel's deadline. */
export type Ask = <T>(action: (engine: ProtocolSession) => Promise<T>) => Promise<T>;

/** @throws Refused, or an error of the API server */
export async function withTunnel<T>(
  session: Session,
  member: Member,
  action: (ask: Ask) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const done = new AbortController();
  const tunnel = createMemberTunnel(
    (_, until) => forwardToMember(session, member, until),
    AbortSignal.any([done.signal, ...(signal ? [signal] : [])]),
  );
  try {
    return await action((request) => tunnel.use(member, request));
  } catch (error) {
    const isFromMember =
      error instanceof EngineError || error instanceof NoAnswerError || error instanceof MalformedError;
    throw isFromMember ? new Refused(`member ${member.pod}: ${error.message}`) : error;
  } finally {
    done.abort();
  }
}
