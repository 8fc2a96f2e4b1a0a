import type { V1Service } from "@kubernetes/client-node";
import { annotation, memberServiceName } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { childMetadata } from "./labels-annotations-and-owner.ts";
import { clientService } from "./services.ts";

/** The StatefulSet controller sets this label on every pod. */
const podNameLabel = "statefulset.kubernetes.io/pod-name";

/**
 * Builds one Service per member for clients outside Kubernetes. Like the client Service, they select no pod while
 * client access is closed.
 */
export function memberServices(context: DesiredContext): V1Service[] {
  const { metadata, spec } = context.cluster;
  if (!spec.externalAccess) return [];
  const { type, loadBalancerClass, annotations = {} } = spec.externalAccess;
  const { selector, ports, ipFamilies, ipFamilyPolicy } = clientService(context).spec ?? {};
  return Array.from({ length: context.memberServices ?? 0 }, (_, ordinal) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      ...childMetadata(context, memberServiceName(metadata.name, ordinal)),
      annotations: { ...annotations, [annotation.givenAnnotations]: contentHash(annotations) },
    },
    spec: {
      type,
      ...(loadBalancerClass && { loadBalancerClass }),
      ...(ipFamilies && { ipFamilies }),
      ...(ipFamilyPolicy && { ipFamilyPolicy }),
      // Preserve the client's source address, which the NetworkPolicy matches.
      externalTrafficPolicy: "Local",
      // A member owns partitions before it becomes ready and while it is leaving.
      publishNotReadyAddresses: true,
      selector: { ...selector, [podNameLabel]: `${metadata.name}-${ordinal}` },
      ports: ports ?? [],
    },
  }));
}
