/** Says which clients the NetworkPolicy admits. It drops the packets of all others, so they see only a timeout. */

import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { clientSecretName } from "../api/jetcluster/labels-annotations-and-names.ts";
import { patchCommand } from "../jetcluster/core/messages/kubectl-commands.ts";

type Client = JetCluster["spec"]["network"]["clients"][number];

/** @returns undefined if the operator manages no NetworkPolicy */
export function describeAdmittedClients({
  metadata,
  spec,
  status,
}: JetCluster): { text: string; command?: string } | undefined {
  const { policy, clients } = spec.network;
  if (policy === "None") return undefined;
  // Only a cluster with TLS is Ready on a network that ignores policies.
  const timeOut = status?.tls ? "time out, if the network enforces policies" : "time out";
  if (clients.length > 0) {
    const admitted = clients.map(describeClient).join("; ");
    return { text: `connections that spec.network.clients does not admit ${timeOut}; it admits: ${admitted}` };
  }
  const matchLabels = { "client-of": metadata.name };
  return {
    text:
      `spec.network.clients is empty, so the connections of all clients ${timeOut}; ` +
      `the command admits the pods of this namespace that have the label client-of=${metadata.name}`,
    command: patchCommand(metadata, { network: { clients: [{ podSelector: { matchLabels } }] } }),
  };
}

/** @returns undefined if clients need no certificate */
export function describeNeededCertificates({ metadata, spec, status }: JetCluster): string | undefined {
  if (status?.tls?.stage !== "Required") return undefined;
  const secrets = (spec.tls?.clients ?? []).map(({ name }) => clientSecretName(metadata.name, name));
  return secrets.length === 0
    ? "clients need a certificate: set spec.tls.mode to Required and name them in spec.tls.clients, and each gets a Secret"
    : `clients need the certificate in one of these Secrets: ${secrets.join(", ")}`;
}

function describeClient({ podSelector, namespaceSelector, ipBlock }: Client): string {
  if (ipBlock) return `${ipBlock.cidr}${ipBlock.except?.length ? ` except ${ipBlock.except.join(", ")}` : ""}`;
  const namespaces = namespaceSelector ? describeSelected("namespaces", namespaceSelector) : "this namespace";
  return `${describeSelected("pods", podSelector)} in ${namespaces}`;
}

function describeSelected(
  noun: string,
  { matchLabels = {}, matchExpressions = [] }: Client["podSelector"] = {},
): string {
  const terms = [
    ...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`),
    ...matchExpressions.map(
      ({ key, operator, values }) => `${key} ${operator}${values ? ` (${values.join(", ")})` : ""}`,
    ),
  ];
  return terms.length === 0 ? `all ${noun}` : `${noun} with ${terms.join(" and ")}`;
}
