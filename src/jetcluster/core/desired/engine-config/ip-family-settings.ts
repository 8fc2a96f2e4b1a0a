/** The member settings that implement `spec.network.ipFamily`. Nothing is added if the field is absent. */

import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Tree } from "../../../../hazelcast/config-tree.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

export const usesIpv6 = ({ cluster }: DesiredContext) => cluster.spec.network.ipFamily === "IPv6";

/**
 * The engine images restrict the JVM to IPv4. These options lift the restriction, so that a member listens on both
 * families whatever its own address is. The kubelet probes a pod's first address, and clients may use either family.
 */
export function ipFamilyJvmOptions({ cluster }: DesiredContext): string[] {
  const { ipFamily } = cluster.spec.network;
  if (ipFamily === undefined) return [];
  return ["-Djava.net.preferIPv4Stack=false", `-Djava.net.preferIPv6Addresses=${ipFamily === "IPv6"}`];
}

/** Selects the IP family from which a member chooses its own address. */
export function ipFamilyProperties({ cluster }: DesiredContext): Tree {
  const { ipFamily } = cluster.spec.network;
  return ipFamily === undefined ? {} : { "hazelcast.prefer.ipv4.stack": String(ipFamily === "IPv4") };
}

/**
 * Excludes link-local addresses (fe80::/10). By default, the engine uses the first IPv6 address that it finds, which
 * may be link-local.
 */
export function ipFamilyInterfaces(context: DesiredContext): Tree {
  return usesIpv6(context) ? { interfaces: { enabled: true, interfaces: ["1-fdff:*:*:*:*:*:*:*"] } } : {};
}

/**
 * Records which of the pod's addresses the member uses, so that the operator can find it even after the spec has
 * changed.
 */
export function ipFamilyAnnotations(context: DesiredContext): Record<string, string> {
  return usesIpv6(context) ? { [annotation.ipFamily]: "IPv6" } : {};
}
