import type { V1PersistentVolumeClaim, V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { pvcLabels } from "../labels-annotations-and-owner.ts";

/** Where the engine's configuration files are mounted. */
export const configDirectory = "/etc/hazelcast";

/**
 * The mount path of the member's data volume. The recovery directory on it is the path that the engine's documentation
 * uses.
 */
const dataDirectory = "/var/hazelcast";
export const recoveryDirectory = `${dataDirectory}/recovery`;

const engineHome = { platform: "/opt/hazelcast", jet: "/opt/hazelcast-jet" };

/**
 * Returns the PVC template that gives each member its own volume in HotRestart mode. The engine uses the first member
 * directory that is not locked, so on a shared volume a member could start with another member's identity and data.
 */
export function pvcTemplates(context: DesiredContext): V1PersistentVolumeClaim[] {
  const storage = context.cluster.spec.losslessRestart.hotRestart?.storage;
  if (!keepsStateOnMemberVolumes(context) || !storage) return [];
  return [
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: dataVolumeName(context), labels: pvcLabels(context) },
      spec: {
        accessModes: ["ReadWriteOnce"],
        volumeMode: "Filesystem",
        ...(storage.storageClassName !== undefined && { storageClassName: storage.storageClassName }),
        resources: { requests: { storage: String(storage.size) } },
      },
    },
  ];
}

/** These volumes are on the node and are deleted with the pod. They hold nothing that the cluster needs. */
const scratchVolumes = ["tmp", "logs"];

export function volumes(configMap: string, files: readonly string[]): V1Volume[] {
  return [
    // List each file, so that keys that a user adds to the ConfigMap do not reach the members.
    { name: "config", configMap: { name: configMap, items: files.map((file) => ({ key: file, path: file })) } },
    ...scratchVolumes.map((name) => ({ name, emptyDir: {} })),
  ];
}

/**
 * The root file system is read-only, so writable volumes are mounted. The JVM and job uploads write to `/tmp`, and some
 * images log to `logs` in the engine's home directory.
 */
export function volumeMounts(context: DesiredContext): V1VolumeMount[] {
  return [
    { name: "config", mountPath: configDirectory, readOnly: true },
    { name: "tmp", mountPath: "/tmp" },
    { name: "logs", mountPath: `${engineHome[context.engine.line]}/logs` },
    ...(keepsStateOnMemberVolumes(context) ? [{ name: dataVolumeName(context), mountPath: dataDirectory }] : []),
  ];
}

function dataVolumeName({ cluster }: DesiredContext): string {
  return childNames(cluster.metadata.name).dataClaimTemplate;
}
