/** Gives the user's encryption keys to the containers that write or open a copy. The operator never reads them. */

import type { V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import type { TaskInput } from "../../../../api/archive/task.ts";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";

export const keysMount: V1VolumeMount = {
  name: "encryption-keys",
  mountPath: "/etc/jet-operator/encryption-keys",
  readOnly: true,
};

const encryptionOf = ({ spec }: JetCluster) => spec.losslessRestart.archive.encryption;

/** Returns the field for a task that writes or opens a copy. */
export function encryptionFields(cluster: JetCluster): Pick<TaskInput<"check">, "encryption"> {
  const { keySecretRef, allowUnencrypted } = encryptionOf(cluster) ?? {};
  if (!keySecretRef) return {};
  const { name: secret, key } = keySecretRef;
  return { encryption: { directory: keysMount.mountPath, secret, key, allowUnencrypted } };
}

/** Returns the field for an upload, which needs no key. */
export function uploadEncryptionFields(cluster: JetCluster): Pick<TaskInput<"upload">, "onlyEncrypted"> {
  const encryption = encryptionOf(cluster);
  return encryption && !encryption.allowUnencrypted ? { onlyEncrypted: true } : {};
}

export const secretOf = (task: TaskInput): string | undefined =>
  "encryption" in task ? task.encryption?.secret : undefined;

/**
 * The Secret is optional, so that the pod starts without it. The program then says what is missing, and can still restore a copy
 * from before the encryption. It never writes a copy without the key.
 */
export function keysVolumes(tasks: readonly TaskInput[]): V1Volume[] {
  const secretName = tasks.map(secretOf).find(Boolean);
  return secretName ? [keysVolume(secretName)] : [];
}

export function keysVolume(secretName: string): V1Volume {
  return { name: keysMount.name, secret: { secretName, defaultMode: 0o440, optional: true } };
}
