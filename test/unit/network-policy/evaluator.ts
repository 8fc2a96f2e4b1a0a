import type { NetworkPolicy, Peer, Pod, PolicyPort } from "../../cluster/network-policy-rules.ts";
import { type Labels, selects } from "../../cluster/selectors.ts";

/** One end of a connection: a pod, or an address outside the pod network. */
export type Party = { readonly pod: Pod } | { readonly address: string };

export interface PolicyEnvironment {
  readonly policies: readonly NetworkPolicy[];
  /** The labels of each namespace, by name. */
  readonly namespaces: Readonly<Record<string, Labels>>;
}

/**
 * Returns whether the NetworkPolicies allow `from` to open a TCP connection to `to`, as the API reference specifies. A
 * pod that no policy selects for a direction is unrestricted in that direction. Otherwise a rule of one of the
 * selecting policies must allow the connection.
 */
export function canConnect(world: PolicyEnvironment, from: Party, to: Party, port: number): boolean {
  return allowed(world, "Egress", from, to, to, port) && allowed(world, "Ingress", to, from, to, port);
}

/** @param target the party whose container ports are used to resolve a named port. */
function allowed(
  world: PolicyEnvironment,
  direction: "Ingress" | "Egress",
  subject: Party,
  other: Party,
  target: Party,
  port: number,
): boolean {
  if (!("pod" in subject)) return true;
  const policies = world.policies.filter((policy) => isolates(policy, subject.pod, direction));
  if (policies.length === 0) return true;
  return policies.some((policy) =>
    rulesForDirection(policy, direction).some(
      ({ peers, ports }) => matchesPeer(world, policy, peers, other) && matchesPort(ports, target, port),
    ),
  );
}

function isolates({ metadata, spec }: NetworkPolicy, pod: Pod, direction: "Ingress" | "Egress"): boolean {
  const types = spec.policyTypes ?? (spec.egress ? ["Ingress", "Egress"] : ["Ingress"]);
  const here = metadata.namespace === pod.metadata.namespace;
  return here && types.includes(direction) && selects(spec.podSelector ?? {}, pod.metadata.labels);
}

function rulesForDirection({ spec }: NetworkPolicy, direction: "Ingress" | "Egress") {
  if (direction === "Ingress") return (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }));
  return (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }));
}

/** An absent or empty list of peers matches every peer. */
function matchesPeer(
  world: PolicyEnvironment,
  policy: NetworkPolicy,
  peers: readonly Peer[] = [],
  other: Party,
): boolean {
  return peers.length === 0 || peers.some((peer) => isPeer(world, policy, peer, other));
}

function isPeer(world: PolicyEnvironment, policy: NetworkPolicy, peer: Peer, other: Party): boolean {
  if (peer.ipBlock) return inBlock(peer.ipBlock, "pod" in other ? (other.pod.status?.podIP ?? "") : other.address);
  if (!("pod" in other)) return false;
  const { namespace = "", labels } = other.pod.metadata;
  if (!selects(peer.podSelector ?? {}, labels)) return false;
  if (!peer.namespaceSelector) return namespace === policy.metadata.namespace;
  return selects(peer.namespaceSelector, world.namespaces[namespace]);
}

/** An absent or empty list of ports matches every port. */
function matchesPort(ports: readonly PolicyPort[] = [], target: Party, port: number): boolean {
  return ports.length === 0 || ports.some((allowedPort) => isPort(allowedPort, target, port));
}

function isPort({ protocol = "TCP", port, endPort }: PolicyPort, target: Party, targetPort: number): boolean {
  if (protocol !== "TCP") return false;
  if (port === undefined) return true;
  if (typeof port === "number") return port <= targetPort && targetPort <= (endPort ?? port);
  const containers = "pod" in target ? target.pod.spec.containers : [];
  return containers.some((container) =>
    (container.ports ?? []).some(({ name, containerPort }) => name === port && containerPort === targetPort),
  );
}

function inBlock({ cidr, except = [] }: NonNullable<Peer["ipBlock"]>, address: string): boolean {
  return cidrContains(cidr, address) && !except.some((block) => cidrContains(block, address));
}

function cidrContains(cidr: string, address: string): boolean {
  const [base = "", length = "32"] = cidr.split("/");
  const size = 2 ** (32 - Number(length));
  return Math.floor(ipv4ToNumber(base) / size) === Math.floor(ipv4ToNumber(address) / size);
}

function ipv4ToNumber(address: string): number {
  return address.split(".").reduce((sum, byte) => sum * 256 + Number(byte), 0);
}
