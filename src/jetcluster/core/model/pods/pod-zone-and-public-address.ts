import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { inspect } from "../../../../api/common/obstacle.ts";
import { annotation, label, memberServiceName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Cause } from "../../messages/common-remedies.ts";
import { describeCommand } from "../../messages/kubectl-commands.ts";
import type { MemberService } from "../child-object-facts.ts";
import type { Observation } from "../observation.ts";
import { observedLedger } from "../observed-ledger.ts";
import { targetReplicas } from "../spec/desired-and-current-replicas.ts";
import type { Placement, PodFacts, PodPlacement } from "./pod-facts.ts";

/**
 * A member's placement is its zone and its address for external clients. Both are known only after its pod has been
 * scheduled.
 */

const placements: readonly Placement[] = ["zone", "public-address"];

export function readPlacement({ metadata, spec }: V1Pod): PodPlacement {
  const awaited = metadata?.annotations?.[annotation.waitsFor]?.split(",");
  return {
    nodeName: spec?.nodeName,
    uses: awaited ? placements.filter((what) => awaited.includes(what)) : [],
    zone: metadata?.labels?.[label.zone] || undefined,
    "public-address": metadata?.annotations?.[annotation.publicAddress] || undefined,
  };
}

/**
 * Returns the values in `wanted` that a scheduled pod has not been assigned yet. By default, it checks the values that
 * the member waits for.
 */
export function missingPlacement(place: PodPlacement | undefined, wanted = place?.uses ?? []): Placement[] {
  return place?.nodeName === undefined ? [] : wanted.filter((what) => place[what] === undefined);
}

/** Returns the value that the member was started with. A pod may have a zone label that the engine does not use. */
export function placementInUse({ place }: PodFacts, what: Placement): string | undefined {
  return place?.uses.includes(what) ? place[what] : undefined;
}

/** @param services All Services that the cluster owns. */
export function memberServiceFacts(cluster: string, services: readonly V1Service[]): MemberService[] {
  return services.flatMap(({ metadata, spec, status }) => {
    const name = metadata?.name ?? "";
    const ordinal = Number.parseInt(name.slice(cluster.length + 1), 10);
    if (name !== memberServiceName(cluster, ordinal)) return [];
    const [port] = spec?.ports ?? [];
    const [ingress] = status?.loadBalancer?.ingress ?? [];
    const host = ingress?.ip ?? ingress?.hostname;
    const isBalanced = spec?.type === "LoadBalancer";
    const reached = isBalanced ? host && port && { host, port: port.port } : port?.nodePort && { port: port.nodePort };
    return [{ name, ordinal, type: spec?.type, externalAddress: reached || undefined }];
  });
}

/**
 * Returns the member's external address, or undefined if it has none yet. The address of a Service whose type is about
 * to change does not count.
 */
export function reachedAt({ cluster, placement }: Observation, ordinal: number): MemberService["externalAddress"] {
  const service = placement?.services.find((each) => each.ordinal === ordinal);
  const { type = service?.type } = cluster.spec.externalAccess ?? {};
  return service?.type === type ? service?.externalAddress : undefined;
}

export function formatAddress(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/**
 * Returns how many per-member Services are needed for existing and upcoming members. A stopped cluster keeps its
 * addresses.
 */
export function desiredMemberServiceCount({ cluster, statefulSet, pods }: Observation): number {
  if (!cluster.spec.externalAccess) return 0;
  const ledger = observedLedger({ statefulSet });
  const made = (ledger?.operation ?? ledger?.changing)?.replicas ?? 0;
  const members = pods.filter((pod) => placementInUse(pod, "public-address")).map(({ ordinal }) => ordinal + 1);
  return Math.max(targetReplicas({ cluster, statefulSet }), ledger?.formedSize ?? 0, made, ...members);
}

/**
 * Returns the per-member Services to delete. After `externalAccess` is removed, they remain until the last member that
 * advertises a public address has been replaced.
 */
export function surplusServices(observation: Observation): MemberService[] {
  const { cluster, pods, placement } = observation;
  if (!cluster.spec.externalAccess && pods.some(({ place }) => place?.uses.includes("public-address"))) return [];
  return (placement?.services ?? []).filter(({ ordinal }) => ordinal >= desiredMemberServiceCount(observation));
}

/** Returns the key (`RejectedRequest.object`) that identifies a failure to assign a zone or public address to a pod. */
export const placementRejectionKey = (pod: string, what: Placement) => `Placement/${pod}/${what}`;

const remedies: Record<Placement, string> = {
  zone: `give nodes the label ${label.zone}, and before Kubernetes 1.35 set rbac.nodes to true in the operator's Helm values; or remove spec.zoneAware`,
  "public-address":
    "let the operator patch pods, and for nodeAddress ExternalIP set rbac.nodes to true in its Helm values, " +
    "with nodes that have such an address; or change spec.externalAccess",
};

/** The result has no remedy if the operator is about to assign the value. */
export function placementError(observation: Observation, pod: PodFacts, what: Placement): Cause {
  if (what === "public-address" && !reachedAt(observation, pod.ordinal))
    return explainMissingAddress(observation, [pod.ordinal]);
  const rejectionMessage = observation.rejectedRequests.find(
    ({ object }) => object === placementRejectionKey(pod.name, what),
  )?.message;
  const placementName = what.replace("-", " ");
  if (rejectionMessage === undefined) return { observed: `is about to receive its ${placementName}`, remedies: [] };
  return {
    observed: `cannot be given its ${placementName}: ${rejectionMessage}`,
    remedies: [{ action: remedies[what] }],
  };
}

export function explainMissingAddress({ cluster: { metadata } }: Observation, ordinals: readonly number[]): Cause {
  const names = ordinals.map((ordinal) => memberServiceName(metadata.name, ordinal));
  return {
    observed: `no address has been assigned to Service ${names.join(", ")}`,
    remedies: [
      { action: "wait: a load balancer may take minutes" },
      inspect(
        describeCommand("service", { namespace: metadata.namespace, name: names[0] ?? "" }),
        "if this persists, read the Service's events",
      ),
      { action: "choose spec.externalAccess.type NodePort, or remove spec.externalAccess" },
    ],
  };
}
