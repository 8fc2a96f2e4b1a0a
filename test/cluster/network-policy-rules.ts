/** Translates NetworkPolicies into an nftables ruleset for the test cluster. */

import type { KubeObject } from "./kube-watch.ts";
import { type LabelSelector, selects } from "./selectors.ts";

const tableName = "netpol";

export interface Pod extends KubeObject {
  readonly spec: {
    readonly hostNetwork?: boolean;
    readonly containers: readonly { readonly name?: string; readonly ports?: readonly ContainerPort[] }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly podIPs?: readonly { readonly ip: string }[];
  };
}

interface ContainerPort {
  readonly name?: string;
  readonly containerPort: number;
  readonly protocol?: string;
}

export interface PolicyPort {
  readonly protocol?: string;
  readonly port?: number | string;
  readonly endPort?: number;
}

export interface Peer {
  readonly podSelector?: LabelSelector;
  readonly namespaceSelector?: LabelSelector;
  readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] };
}

export interface NetworkPolicy extends KubeObject {
  readonly spec: {
    readonly podSelector?: LabelSelector;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly { readonly from?: readonly Peer[]; readonly ports?: readonly PolicyPort[] }[];
    readonly egress?: readonly { readonly to?: readonly Peer[]; readonly ports?: readonly PolicyPort[] }[];
  };
}

export interface PolicyInputs {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly KubeObject[];
  /**
   * The address of the cluster DNS. It is a process on the node, but policies treat it as the kube-dns pod of a normal
   * cluster.
   */
  readonly dnsAddress: string;
}

/** A pod or the DNS server, reduced to what the rules need. */
interface Endpoint {
  readonly address: string;
  readonly namespace: string;
  readonly pod: Pod;
  /** If set, only this port belongs to the endpoint. The node's other ports are not part of the DNS pod. */
  readonly onlyPort?: number;
}

type Direction = "ingress" | "egress";

/** The nftables names for IPv4 and IPv6. Each family has its own table. */
export const families = ["ip", "ip6"] as const;
type Family = (typeof families)[number];

const addressFamily = (address: string): Family => (address.includes(":") ? "ip6" : "ip");
const peerMatch = (family: Family, direction: Direction) => `${family} ${direction === "ingress" ? "saddr" : "daddr"}`;

export const deleteTableRuleset = (family: Family) =>
  `table ${family} ${tableName}\ndelete table ${family} ${tableName}\n`;

interface Cluster {
  readonly endpoints: readonly Endpoint[];
  readonly namespaces: readonly KubeObject[];
}

/**
 * Returns a ruleset for `nft -f -` that replaces the table in one transaction. If no pod is isolated, it only removes
 * the table. Both hooks check every packet in a connection's original direction, so a new policy also cuts open
 * connections.
 */
export function rulesetFor(inputs: PolicyInputs, family: Family = "ip"): string {
  const endpoints = listEndpoints(inputs).filter(({ address }) => addressFamily(address) === family);
  const cluster = { endpoints, namespaces: inputs.namespaces };
  const chains: string[] = [];
  const isolated: Record<Direction, string[]> = { ingress: [], egress: [] };
  for (const endpoint of cluster.endpoints.filter(({ onlyPort }) => onlyPort === undefined)) {
    for (const direction of ["ingress", "egress"] as const) {
      const policies = inputs.policies.filter((policy) => isolates(policy, endpoint, direction));
      if (policies.length === 0) continue;
      const chain = `${direction}_${endpoint.address.replaceAll(/[.:]/g, "_")}`;
      isolated[direction].push(`${endpoint.address} : jump ${chain}`);
      chains.push(podChain(chain, endpoint, direction, policies, cluster));
    }
  }
  const removal = deleteTableRuleset(family);
  if (chains.length === 0) return removal;
  return `${removal}table ${family} ${tableName} {\n${chains.join("")}${dispatchChain(isolated, family)}${hookChain("forward")}${hookChain("input")}}\n`;
}

/**
 * Connections from the node pass through the output hook, which is not filtered. Probes, logs, exec and port-forward
 * therefore always work.
 */
const hookChain = (name: string) => `  chain on_${name} {
    type filter hook ${name} priority -5; policy accept;
    ct direction reply return
    jump judge
  }
`;

function dispatchChain({ ingress, egress }: Record<Direction, string[]>, family: Family): string {
  const lines = [
    // Neighbor discovery is the IPv6 equivalent of ARP, which policies do not filter either.
    ...(family === "ip6" ? ["icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } return"] : []),
    ...(egress.length > 0 ? [`${family} saddr vmap { ${egress.join(", ")} }`] : []),
    ...(ingress.length > 0 ? [`${family} daddr vmap { ${ingress.join(", ")} }`] : []),
  ];
  return `  chain judge {\n${lines.map((line) => `    ${line}\n`).join("")}  }\n`;
}

function listEndpoints({ pods, dnsAddress }: PolicyInputs): Endpoint[] {
  const byAddress = new Map<string, Endpoint>();
  for (const pod of pods) {
    const address = pod.status?.podIP;
    const isTerminated = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
    if (!address || isTerminated || pod.spec.hostNetwork) continue;
    for (const { ip } of pod.status?.podIPs ?? [{ ip: address }])
      byAddress.set(ip, { address: ip, namespace: pod.metadata.namespace ?? "", pod });
  }
  const dns: Pod = {
    metadata: { name: "dns", uid: "dns", resourceVersion: "0", labels: { "k8s-app": "kube-dns" } },
    spec: {
      containers: [
        {
          ports: [
            { name: "dns", containerPort: 53, protocol: "UDP" },
            { name: "dns-tcp", containerPort: 53, protocol: "TCP" },
          ],
        },
      ],
    },
  };
  return [...byAddress.values(), { address: dnsAddress, namespace: "kube-system", pod: dns, onlyPort: 53 }];
}

function isolates({ metadata, spec }: NetworkPolicy, endpoint: Endpoint, direction: Direction): boolean {
  const types = spec.policyTypes ?? (spec.egress ? ["Ingress", "Egress"] : ["Ingress"]);
  const coversDirection = types.includes(direction === "ingress" ? "Ingress" : "Egress");
  const isSameNamespace = metadata.namespace === endpoint.namespace;
  return coversDirection && isSameNamespace && selects(spec.podSelector ?? {}, endpoint.pod.metadata.labels);
}

function podChain(
  name: string,
  subject: Endpoint,
  direction: Direction,
  policies: readonly NetworkPolicy[],
  cluster: Cluster,
): string {
  const other = peerMatch(addressFamily(subject.address), direction);
  const rules = policies.flatMap((policy) => [
    `# ${policy.metadata.namespace}/${policy.metadata.name}`,
    ...allowRules(policy, direction).flatMap(({ peers, ports }) => {
      if (!peers || peers.length === 0) return portMatches(ports, subject.pod).map((port) => `${port} return`);
      return peers.flatMap((peer) => peerRules(peer, ports, { policy, subject, direction, cluster }));
    }),
  ]);
  // A pod may always connect to itself, including through a Service.
  const lines = [`${other} ${subject.address} return`, ...rules, "drop"];
  return `  chain ${name} {\n${lines.map((line) => `    ${line.trim()}\n`).join("")}  }\n`;
}

function allowRules({ spec }: NetworkPolicy, direction: Direction) {
  if (direction === "ingress")
    return (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports: undefinedIfEmpty(ports) }));
  return (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports: undefinedIfEmpty(ports) }));
}

/** In a policy, an empty port list means all ports. This module represents that as undefined. */
const undefinedIfEmpty = (ports: readonly PolicyPort[] = []) => (ports.length > 0 ? ports : undefined);

interface Context {
  readonly policy: NetworkPolicy;
  readonly subject: Endpoint;
  readonly direction: Direction;
  readonly cluster: Cluster;
}

function peerRules(peer: Peer, ports: readonly PolicyPort[] | undefined, context: Context): string[] {
  const { direction, subject } = context;
  const other = peerMatch(addressFamily(subject.address), direction);
  if (peer.ipBlock) {
    const { cidr, except = [] } = peer.ipBlock;
    if (addressFamily(cidr) !== addressFamily(subject.address)) return [];
    const without = except.length > 0 ? ` ${other} != { ${except.join(", ")} }` : "";
    const target = direction === "ingress" ? subject.pod : undefined;
    return portMatches(ports, target).map((port) => `${other} ${cidr}${without} ${port} return`);
  }
  const peers = context.cluster.endpoints.filter((endpoint) => isPeer(peer, endpoint, context));
  if (direction === "ingress") {
    const sources = peers.filter(({ onlyPort }) => onlyPort === undefined).map(({ address }) => address);
    if (sources.length === 0) return [];
    return portMatches(ports, subject.pod).map((port) => `${other} { ${sources.join(", ")} } ${port} return`);
  }
  // A named port refers to the receiving pod, so it can have a different number for each peer.
  return peers.flatMap((endpoint) =>
    portMatches(restrictPorts(ports, endpoint), endpoint.pod).map(
      (port) => `${other} ${endpoint.address} ${port} return`,
    ),
  );
}

function isPeer(peer: Peer, endpoint: Endpoint, { policy, cluster }: Context): boolean {
  if (!selects(peer.podSelector ?? {}, endpoint.pod.metadata.labels)) return false;
  if (!peer.namespaceSelector) return endpoint.namespace === policy.metadata.namespace;
  const namespace = cluster.namespaces.find(({ metadata }) => metadata.name === endpoint.namespace);
  return namespace !== undefined && selects(peer.namespaceSelector, namespace.metadata.labels);
}

/** Restricts a rule's ports to the endpoint's `onlyPort`, if it has one. */
function restrictPorts(
  ports: readonly PolicyPort[] | undefined,
  { onlyPort }: Endpoint,
): readonly PolicyPort[] | undefined {
  if (onlyPort === undefined) return ports;
  if (!ports) return ["TCP", "UDP"].map((protocol) => ({ protocol, port: onlyPort }));
  return ports.flatMap((each) => {
    if (typeof each.port === "string") return [each];
    const { protocol = "TCP", port = 0, endPort = each.port === undefined ? 65_535 : port } = each;
    return port <= onlyPort && onlyPort <= endPort ? [{ protocol, port: onlyPort }] : [];
  });
}

/**
 * Returns one nftables match per port, or a single empty match for all ports. A named port that `target` does not
 * declare matches nothing.
 */
function portMatches(ports: readonly PolicyPort[] | undefined, target: Pod | undefined): string[] {
  if (!ports) return [""];
  return ports.flatMap(({ protocol = "TCP", port, endPort }) => {
    const transport = protocol.toLowerCase();
    if (port === undefined) return [`meta l4proto ${transport}`];
    if (typeof port === "number") return [`${transport} dport ${port}${endPort === undefined ? "" : `-${endPort}`}`];
    const named = target?.spec.containers
      .flatMap((container) => container.ports ?? [])
      .find((each) => each.name === port && (each.protocol ?? "TCP") === protocol);
    return named ? [`${transport} dport ${named.containerPort}`] : [];
  });
}
