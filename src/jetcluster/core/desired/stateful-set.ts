import type { V1PodTemplateSpec, V1StatefulSet } from "@kubernetes/client-node";
import { annotation, childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { mapStoresFromSpec } from "../../../api/jetcluster/maps/detect-map-stores.ts";
import { type DesiredContext, desiredClusterName } from "./desired-state-inputs.ts";
import { childMetadata, selectorLabels } from "./labels-annotations-and-owner.ts";
import { podTemplate } from "./pod/pod-template.ts";
import { pvcTemplates } from "./pod/volumes.ts";
import { desiredSettingsRecord } from "./settings/settings-file.ts";
import { restartHash, specHash } from "./spec-and-restart-hashes.ts";

/** The initial values of a new StatefulSet, which the planner decides. */
export interface StatefulSetInitialState {
  readonly replicas: number;
  /** The serialized ledger. It is created in the same write as the replica count that it describes. */
  readonly ledger: string;
}

/**
 * Returns the StatefulSet annotations that describe its pod template. They are always written together with the
 * template.
 */
function templateAnnotations(context: DesiredContext, template: V1PodTemplateSpec): Record<string, string> {
  const settings = desiredSettingsRecord(context);
  return {
    ...(settings && { [annotation.settings]: JSON.stringify(settings) }),
    [annotation.specHash]: specHash(context),
    [annotation.restartHash]: restartHash(context),
    [annotation.clusterName]: desiredClusterName(context),
    [annotation.mapStores]: JSON.stringify(mapStoresFromSpec(context.cluster.spec)),
    [annotation.templateHash]: template.metadata?.annotations?.[annotation.templateHash] ?? "",
  };
}

/**
 * Builds the complete StatefulSet, which is used only to create it. Every later change is a patch with preconditions.
 */
export function statefulSet(context: DesiredContext, { replicas, ledger }: StatefulSetInitialState): V1StatefulSet {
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
      volumeClaimTemplates: pvcTemplates(context),
      template,
    },
  };
}
