import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { placementFile, requiredPlacements } from "../pod/wait-for-zone-and-address.ts";

/**
 * Configures how members discover each other (docs/design/members.md#discovery). They resolve the name of the headless
 * Service, which does not change when the cluster scales and needs no API server permissions.
 *
 * The DNS timeout is raised from its default of 5 s. A lookup that times out counts as finding no members, and a member
 * that finds none forms its own cluster. A busy node must not be enough to cause that.
 */
export function joinConfig(context: DesiredContext) {
  return {
    "auto-detection": { enabled: false },
    multicast: { enabled: false },
    // Do not shorten `connection-timeout-seconds`, which applies to any discovery. If it ends during a join, a member of
    // 5.7.0 forgets its master and drops out for minutes.
    "tcp-ip": { enabled: false },
    ...discovery(context),
  };
}

/**
 * If a member must also know its zone or public address, the operator's own discovery strategy (src/member) is used. It
 * resolves the same DNS name.
 */
function discovery(context: DesiredContext) {
  const service = { "service-dns": discoveryDnsName(context) };
  const files = requiredPlacements(context.cluster.spec).map((placement) => [
    `${placement}-file`,
    placementFile(placement),
  ]);
  if (files.length === 0) return { kubernetes: { enabled: true, ...service, "service-dns-timeout": 30 } };
  const podDiscovery = {
    class: "jetoperator.PodDiscovery",
    enabled: true,
    properties: { ...service, ...Object.fromEntries(files) },
  };
  return { "discovery-strategies": { "discovery-strategies": [podDiscovery] } };
}

/**
 * Returns the DNS name that resolves to the addresses of all members. The name has no dot, so every resolver completes
 * it from the pod's search list, which starts with the pod's namespace. When `ndots` is 1, musl treats a name with dots
 * as fully qualified and finds nothing. A fully qualified name would need the Kubernetes cluster domain, which the API
 * server does not expose.
 */
export function discoveryDnsName({ cluster }: DesiredContext): string {
  return childNames(cluster.metadata.name).headlessService;
}
