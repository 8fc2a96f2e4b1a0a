import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { usesArchive } from "../../api/lossless-restart.ts";
import { childNames } from "../../api/names.ts";
import type { DesiredContext } from "./context.ts";
import { claimLabels } from "./metadata.ts";

/**
 * Builds the PVC that stores archives, or returns undefined if the mode does not need one. The PVC has no owner, so it
 * outlives the JetCluster unless `whenDeleted: Delete` adds an owner later. Only one pod uses it at a time, so any
 * storage class works.
 */
export function archiveClaim(context: DesiredContext): V1PersistentVolumeClaim | undefined {
  if (!usesArchive(context)) return undefined;
  const { metadata, spec } = context.cluster;
  const { size, storageClassName } = spec.losslessRestart.archive.storage;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: childNames(metadata.name).archiveClaim,
      namespace: metadata.namespace,
      labels: claimLabels(context),
    },
    spec: {
      accessModes: ["ReadWriteOnce"],
      volumeMode: "Filesystem",
      ...(storageClassName !== undefined && { storageClassName }),
      resources: { requests: { storage: String(size) } },
    },
  };
}
