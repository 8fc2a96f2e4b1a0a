import type { V1ServiceAccount } from "@kubernetes/client-node";
import { annotation, childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { contentHash } from "../../../lib/hash.ts";
import type { PodPart } from "../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { childMetadata } from "./labels-annotations-and-owner.ts";

/**
 * Builds the members' ServiceAccount. It has no permissions, because members discover each other through DNS and never
 * call the API server.
 */
export function serviceAccount(context: DesiredContext): V1ServiceAccount {
  const { annotations = {} } = context.cluster.spec.serviceAccount ?? {};
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: {
      ...childMetadata(context, childNames(context.cluster.metadata.name).serviceAccount),
      annotations: { ...annotations, [annotation.givenAnnotations]: contentHash(annotations) },
    },
    automountServiceAccountToken: false,
  };
}

/**
 * Adds a hash of the ServiceAccount's annotations to the pod template, so that a change replaces the pods. A cloud
 * provider assigns the identity in these annotations only when a pod is created.
 */
export function identityPart({ cluster }: DesiredContext): PodPart | undefined {
  const annotations = cluster.spec.serviceAccount?.annotations;
  return annotations && { annotations: { [annotation.identityHash]: contentHash(annotations) } };
}
