/** What a JetJob's helper pod needs to read the copies in a bucket or on a cluster's volume. It can change neither. */

import type { V1EnvVar, V1PodSpec, V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import type { TaskInput } from "../../../../api/archive/task.ts";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { type ObjectStorage, storageOf } from "../../../../api/jetcluster/spec/object-storage.ts";
import type { StartFromCopy } from "../../../../api/jetjob/start-from-copy.ts";
import { proxyVariables } from "../pod/mount-user-class-path.ts";
import { archiveDirectory, archivePodIdentity } from "./archive-pod.ts";
import { bucketSettings, storageFiles, storageLabels } from "./bucket-settings-and-mounts.ts";
import { encryptionFields, keysMount, keysVolume } from "./encryption-keys.ts";

interface CopyAccess extends Pick<TaskInput<"import">, "place" | "encryption"> {
  readonly volumes: readonly V1Volume[];
  readonly volumeMounts: V1VolumeMount[];
  readonly env: readonly V1EnvVar[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly securityContext?: V1PodSpec["securityContext"];
}

/** @param owner the JetCluster that `source.cluster` names */
export function copyAccess(target: JetCluster, source: StartFromCopy, owner: JetCluster | undefined): CopyAccess {
  const storage = storageOf(source);
  const access = storage ? bucketAccess(target, storage) : volumeAccess(owner);
  const { encryption: usual } = encryptionFields(owner ?? target);
  const secret = source.keySecretRef?.name ?? usual?.secret;
  if (secret === undefined) return access;
  const allowUnencrypted = source.allowUnencrypted ?? (source.keySecretRef ? undefined : usual?.allowUnencrypted);
  return {
    ...access,
    encryption: { directory: keysMount.mountPath, secret, allowUnencrypted },
    volumes: [...access.volumes, keysVolume(secret)],
    volumeMounts: [...access.volumeMounts, keysMount],
  };
}

function bucketAccess(target: JetCluster, storage: ObjectStorage): CopyAccess {
  const { volumes, volumeMounts } = storageFiles(storage);
  const env = proxyVariables(target.spec);
  const place = { ...bucketSettings(target, storage, "spec.startFrom.copy"), envProxy: env.length > 0 };
  return { place, volumes, volumeMounts: [...volumeMounts], env, labels: storageLabels(storage) };
}

/** The pod has the owner's user and groups. The claim itself is read-only, because the kubelet would otherwise apply `fsGroup` to it. */
function volumeAccess(owner: JetCluster | undefined): CopyAccess {
  if (!owner) throw new RangeError("an import was planned without the cluster that has the copy");
  const claimName = childNames(owner.metadata.name).archiveClaim;
  return {
    place: archiveDirectory,
    volumes: [{ name: "archive", persistentVolumeClaim: { claimName, readOnly: true } }],
    volumeMounts: [{ name: "archive", mountPath: archiveDirectory, readOnly: true }],
    env: [],
    securityContext: archivePodIdentity({ cluster: owner }).pod.securityContext,
  };
}
