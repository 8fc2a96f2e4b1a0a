import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { childMetadata, selectorLabels } from "./labels-annotations-and-owner.ts";
import { podOverrides, userContainers } from "./pod/user-pod-template-overrides.ts";

/**
 * Builds the PodDisruptionBudget. It allows as many evictions as the cluster can currently tolerate, and none during an
 * operation. An unready pod can always be evicted if that implies an unready member, so that a member in a crash loop
 * does not block a node drain.
 */
export function podDisruptionBudget(context: DesiredContext): V1PodDisruptionBudget {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: childMetadata(context, childNames(context.cluster.metadata.name).podDisruptionBudget),
    spec: {
      maxUnavailable: context.disruptionsAllowed,
      selector: { matchLabels: selectorLabels(context) },
      unhealthyPodEvictionPolicy: unreadyMayHoldData(context) ? "IfHealthyBudget" : "AlwaysAllow",
    },
  };
}

/**
 * Whether an unready pod may contain a working member. A sidecar can make all pods unready at once while their members
 * keep working. The operator learns of an injected sidecar only when that happens.
 */
function unreadyMayHoldData({ cluster: { spec }, hasUnreadySidecar }: DesiredContext): boolean {
  const { containers, initContainers = [], readinessGates = [] } = podOverrides(spec);
  const nativeSidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === "Always");
  const otherReadinessSources = [
    userContainers(containers),
    nativeSidecars,
    readinessGates,
    spec.config?.secrets ?? [],
  ];
  return hasUnreadySidecar === true || otherReadinessSources.some((each) => each.length > 0);
}
