import type { V1NetworkPolicy, V1NetworkPolicyPeer, V1NetworkPolicyPort } from "@kubernetes/client-node";
import { childNames, label, port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { jobLabel } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { type DesiredContext, needsArchiveVolume } from "./desired-state-inputs.ts";
import { childMetadata, selectorLabels } from "./labels-annotations-and-owner.ts";

/**
 * Replaces the client library's type, which names the `from` field `_from`. Only the library's serializer reverses
 * that, and the operator sends raw JSON.
 */
interface IngressRule {
  readonly ports: readonly V1NetworkPolicyPort[];
  readonly from: readonly V1NetworkPolicyPeer[];
}

export interface NetworkPolicy extends Pick<V1NetworkPolicy, "apiVersion" | "kind" | "metadata"> {
  readonly spec: {
    readonly podSelector: NonNullable<V1NetworkPolicyPeer["podSelector"]>;
    readonly policyTypes: readonly string[];
    readonly ingress: readonly IngressRule[];
  };
}

/** Kubernetes sets this label on every namespace. */
export const namespaceNameLabel = "kubernetes.io/metadata.name";

/**
 * In Istio's ambient mesh, every connection reaches a pod through this port. Outside the mesh, nothing listens on it.
 */
export const ambientMeshPort: V1NetworkPolicyPort = { protocol: "TCP", port: 15_008 };

/**
 * Builds the NetworkPolicy that restricts who may connect to members. It is essential, because the engine only checks
 * the cluster name, so any client that reaches port 5701 can shut the cluster down. Egress is not restricted, because a
 * job may need to connect to any system.
 */
export function networkPolicy(context: DesiredContext): NetworkPolicy {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: childMetadata(context, childNames(context.cluster.metadata.name).networkPolicy),
    spec: {
      podSelector: { matchLabels: selectorLabels(context) },
      policyTypes: ["Ingress"],
      ingress: [memberRule(context), ...metricsRules(context), pingRule(context)],
    },
  };
}

/**
 * Builds the NetworkPolicy that lets only the operator query the progress of archive pods. The kubelet's probes need no
 * rule.
 */
export function archivePolicy(context: DesiredContext): NetworkPolicy {
  const { name } = context.cluster.metadata;
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: childMetadata(context, childNames(name).archivePolicy),
    spec: {
      podSelector: { matchLabels: { [label.archiveOf]: name } },
      policyTypes: ["Ingress"],
      ingress: [
        { ports: [{ protocol: "TCP", port: port.archiveHealth }, ambientMeshPort], from: [operatorPods(context)] },
      ],
    },
  };
}

function memberRule(context: DesiredContext): IngressRule {
  const members = { podSelector: { matchLabels: selectorLabels(context) } };
  const archive = { podSelector: { matchLabels: { [label.archiveOf]: context.cluster.metadata.name } } };
  return {
    ports: [{ protocol: "TCP", port: port.member }, ambientMeshPort],
    from: [
      members,
      operatorPods(context),
      ...(needsArchiveVolume(context) ? [archive] : []),
      ...(context.clientAccess === "open" ? [...jetJobHelpers(context), ...clientPeers(context)] : []),
    ],
  };
}

/** This does not depend on the spec, because members keep pinging until their pods are replaced. Nothing listens on the port. */
function pingRule(context: DesiredContext): IngressRule {
  return {
    ports: [{ protocol: "TCP", port: port.ping }],
    from: [{ podSelector: { matchLabels: selectorLabels(context) } }],
  };
}

/**
 * Admits the helper pods of JetJobs. They count as clients and are shut out with them, because they write to maps and
 * create jobs, which would disturb a save or a restore.
 */
function jetJobHelpers({ cluster: { metadata, spec } }: DesiredContext): V1NetworkPolicyPeer[] {
  return spec.jobs.allowJetJobs ? [{ podSelector: { matchLabels: { [jobLabel.helperOf]: metadata.name } } }] : [];
}

export function operatorPods({ operator }: DesiredContext): V1NetworkPolicyPeer {
  return {
    namespaceSelector: { matchLabels: { [namespaceNameLabel]: operator.namespace } },
    podSelector: { matchLabels: { ...operator.podLabels } },
  };
}

/** Drops entries that select nothing. The schema rejects them, but one that got through must not allow all clients. */
function clientPeers({ cluster }: DesiredContext): V1NetworkPolicyPeer[] {
  return cluster.spec.network.clients
    .filter(({ podSelector, namespaceSelector, ipBlock }) => podSelector || namespaceSelector || ipBlock)
    .map(({ podSelector, namespaceSelector, ipBlock }) =>
      JSON.parse(JSON.stringify({ podSelector, namespaceSelector, ipBlock })),
    );
}

/** Returns no rule if there are no metrics clients, because an empty `from` list allows every peer. */
function metricsRules({ cluster, metricsClients }: DesiredContext): IngressRule[] {
  if (metricsClients.length === 0) return [];
  // Do not add the ambient mesh port, because it gives access to every port of the pod.
  return [{ ports: [{ protocol: "TCP", port: cluster.spec.monitoring.engineMetricsPort }], from: metricsClients }];
}
