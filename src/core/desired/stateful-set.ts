import type { V1PodTemplateSpec, V1StatefulSet } from "@kubernetes/client-node";
import { mapStoresOf } from "../../api/map-stores.ts";
import { annotation, childNames } from "../../api/names.ts";
import { clusterNameOf, type DesiredContext } from "./context.ts";
import { childMetadata, selectorLabels } from "./metadata.ts";
import { podTemplate } from "./pod-template.ts";
import { restartHash, specHash } from "./spec-hash.ts";
import { claimTemplates } from "./volumes.ts";

/** The initial values of a new StatefulSet, which the planner decides. */
export interface Start {
  readonly replicas: number;
  /** The serialized ledger. It is created in the same write as the replica count that it describes. */
  readonly ledger: string;
}

/**
 * Returns the StatefulSet annotations that describe its pod template. They are always written together with the
 * template.
 */
function templateAnnotations(context: DesiredContext, template: V1PodTemplateSpec): Record<string, string> {
  return {
    [annotation.specHash]: specHash(context),
    [annotation.restartHash]: restartHash(context),
    [annotation.clusterName]: clusterNameOf(context),
    [annotation.mapStores]: JSON.stringify(mapStoresOf(context.cluster.spec)),
    [annotation.templateHash]: template.metadata?.annotations?.[annotation.templateHash] ?? "",
  };
}

/**
 * Builds the complete StatefulSet, which is used only to create it. Every later change is a patch with preconditions.
 */
export function statefulSet(context: DesiredContext, { replicas, ledger }: Start): V1StatefulSet {
  const names = childNames(context.cluster.metadata.name);
  const metadata = childMetadata(context, names.statefulSet);
  const template = podTemplate(context);
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {
      ...metadata,
      annotations: {
        [annotation.ledger]: ledger,
        ...templateAnnotations(context, template),
      },
    },
    spec: {
      replicas,
      serviceName: names.headlessService,
      selector: { matchLabels: selectorLabels(context) },
      // Start all pods at once, because a member of a stopped cluster becomes ready only when the others are present.
      podManagementPolicy: "Parallel",
      // The StatefulSet controller must not roll out changes itself, because it is unaware of partitions.
      updateStrategy: { type: "OnDelete" },
      // The StatefulSet must never delete PVCs. When a stop scales it to zero, that would destroy the saved data.
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
      volumeClaimTemplates: claimTemplates(context),
      template,
    },
  };
}
