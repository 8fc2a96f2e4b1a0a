import { join } from "node:path";
import type { KubeObject } from "./kube-watch.ts";

export const className = "standard";
const provisioner = "jet.local/directory";
const provisionedBy = "pv.kubernetes.io/provisioned-by";
const requestedProvisioner = "volume.kubernetes.io/storage-provisioner";
const selectedNode = "volume.kubernetes.io/selected-node";

export type StorageClass = KubeObject;

export interface PersistentVolumeClaim extends KubeObject {
  readonly spec: {
    readonly storageClassName?: string;
    readonly volumeName?: string;
    readonly volumeMode?: string;
    readonly accessModes: readonly string[];
    readonly resources: { readonly requests: { readonly storage: string } };
  };
  readonly status?: { readonly phase?: string; readonly capacity?: { readonly storage?: string } };
}

export interface PersistentVolume extends KubeObject {
  readonly spec: {
    readonly capacity: { readonly storage: string };
    readonly local?: { readonly path: string };
    readonly persistentVolumeReclaimPolicy?: string;
  };
  readonly status?: { readonly phase?: string };
}

export const standardClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: className, annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner,
  reclaimPolicy: "Delete",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
};

/**
 * Returns the volume for a pending PVC on the node that the scheduler selected, or undefined if the PVC does not need
 * one now.
 */
export function volumeFor(claim: PersistentVolumeClaim, directory: string) {
  const node = claim.metadata.annotations?.[selectedNode];
  const { storageClassName, volumeName, volumeMode, accessModes, resources } = claim.spec;
  const isPending = !volumeName && !claim.metadata.deletionTimestamp && volumeMode !== "Block";
  const isOwnClass =
    storageClassName === className || claim.metadata.annotations?.[requestedProvisioner] === provisioner;
  if (!isOwnClass || node === undefined || !isPending) return undefined;
  const { namespace = "", name: claimName, uid } = claim.metadata;
  const name = `pvc-${uid}`;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    // Without this annotation, the controller manager would look for a built-in plugin to delete the volume.
    metadata: { name, annotations: { [provisionedBy]: provisioner } },
    spec: {
      storageClassName,
      accessModes,
      capacity: { storage: resources.requests.storage },
      volumeMode: "Filesystem",
      persistentVolumeReclaimPolicy: "Delete",
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name: claimName, uid },
      local: { path: join(directory, name) },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] },
          ],
        },
      },
    },
  };
}

const isOurs = (volume: PersistentVolume) => volume.metadata.annotations?.[provisionedBy] === provisioner;

/** Whether this provisioner should delete the volume, because its PVC is gone and its reclaim policy is Delete. */
export function isReleased(volume: PersistentVolume): boolean {
  const { persistentVolumeReclaimPolicy } = volume.spec;
  const gone = volume.status?.phase === "Released" && !volume.metadata.deletionTimestamp;
  return isOurs(volume) && gone && persistentVolumeReclaimPolicy === "Delete";
}

/** Returns the volume's data directory. It is always inside `directory`, regardless of the path in the object. */
export const volumeDirectory = (volume: PersistentVolume, directory: string) => join(directory, volume.metadata.name);

/**
 * Returns the size that a bound PVC requests if its volume or its status still reports less, and undefined otherwise.
 */
export function pendingExpansion(
  claim: PersistentVolumeClaim,
  volume: PersistentVolume | undefined,
): string | undefined {
  if (!volume || !isOurs(volume) || claim.status?.phase !== "Bound") return undefined;
  const wanted = claim.spec.resources.requests.storage;
  const smallest = Math.min(
    quantityToBytes(volume.spec.capacity.storage),
    quantityToBytes(claim.status.capacity?.storage ?? "0"),
  );
  return quantityToBytes(wanted) > smallest ? wanted : undefined;
}

const units: Readonly<Record<string, number>> = {
  "": 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

/**
 * Converts a Kubernetes quantity to bytes.
 * @throws RangeError for a unit that is not used for volumes
 */
export function quantityToBytes(quantity: string): number {
  const [, amount = "", unit = ""] = /^(\d+(?:\.\d+)?)([A-Za-z]*)$/.exec(quantity) ?? [];
  const factor = units[unit];
  if (amount === "" || factor === undefined) {
    throw new RangeError(`volume size "${quantity}": a number with one of ${Object.keys(units).join(" ")} is accepted`);
  }
  return Number(amount) * factor;
}
