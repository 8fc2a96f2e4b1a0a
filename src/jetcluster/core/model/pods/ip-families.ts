import type { V1ObjectMeta, V1Pod, V1Service } from "@kubernetes/client-node";
import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { IpFamily } from "../../../../api/jetcluster/spec/network-service-and-metrics.ts";
import type { Observation } from "../observation.ts";

const addressFamily = (address: string): IpFamily => (address.includes(":") ? "IPv6" : "IPv4");

/** Returns the IP family that the member uses, given the metadata of a pod or pod template. */
export function memberFamily(metadata: V1ObjectMeta | undefined): IpFamily {
  return metadata?.annotations?.[annotation.ipFamily] === "IPv6" ? "IPv6" : "IPv4";
}

/**
 * Returns the pod's address in the member's IP family. In a dual-stack cluster, `podIP` may belong to the other family.
 */
export function memberAddress({ metadata, status }: V1Pod): string | undefined {
  const family = memberFamily(metadata);
  return status?.podIPs?.find(({ ip }) => addressFamily(ip) === family)?.ip ?? status?.podIP;
}

export const podFamilies = ({ status }: V1Pod) => status?.podIPs?.map(({ ip }) => addressFamily(ip));

/**
 * Returns the IP families that Kubernetes supports. Only a Service with PreferDualStack reveals them, because it gets
 * all of them.
 */
export function serviceFamilies(service: V1Service | undefined): readonly string[] | undefined {
  return service?.spec?.ipFamilyPolicy === "PreferDualStack" ? service.spec.ipFamilies : undefined;
}

/**
 * Returns the IP family that members keep, even across restarts, until all of them have stopped. Undefined means that
 * the next members follow the spec.
 */
export function runningFamily({ statefulSet }: Pick<Observation, "statefulSet">): IpFamily | undefined {
  return statefulSet?.replicas ? statefulSet.ipFamily : undefined;
}

/**
 * Converts an address to the form that Kubernetes and URLs use (RFC 5952). Java writes `fd00:0:0:0:0:0:0:5` for
 * `fd00::5`.
 */
export function canonicalAddress(address: string): string {
  if (addressFamily(address) === "IPv4") return address;
  const url = `http://[${address.replace(/%.*/, "")}]`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : address;
}
