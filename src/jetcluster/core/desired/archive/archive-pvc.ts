import type { V1PersistentVolumeClaim, V1PersistentVolumeClaimSpec } from "@kubernetes/client-node";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { pvcLabels } from "../labels-annotations-and-owner.ts";

/**
 * Builds the PVC that stores archives, or returns undefined if the lossless restart mode does not need one. The PVC has
 * no owner, so it outlives the JetCluster unless the retention policy `whenDeleted: Delete` adds an owner later. Only
 * one pod uses it at a time, so any storage class works.
 */
export function archivePvc(context: DesiredContext): V1PersistentVolumeClaim | undefined {
  if (!usesArchive(context)) return undefined;
  const { metadata, spec } = context.cluster;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: childNames(metadata.name).archiveClaim,
      namespace: metadata.namespace,
      labels: pvcLabels(context),
    },
    spec: archivePvcSpec(spec),
  };
}

export function archivePvcSpec(spec: DesiredContext["cluster"]["spec"]): V1PersistentVolumeClaimSpec {
  const { size, storageClassName } = spec.losslessRestart.archive.storage;
  return {
    accessModes: ["ReadWriteOnce"],
    volumeMode: "Filesystem",
    ...(storageClassName !== undefined && { storageClassName }),
    resources: { requests: { storage: String(size) } },
  };
}
