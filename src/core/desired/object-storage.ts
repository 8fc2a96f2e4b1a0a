import type { V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import type { ObjectStorage } from "../../api/object-storage.ts";
import type { DesiredContext } from "./context.ts";

const credentials = "/etc/jet-operator/credentials";
const authorities = "/etc/jet-operator/authorities";

/** What the archive's program is told of a bucket, for `upload` and `download`. */
export function storageArguments({ cluster }: DesiredContext, storage: ObjectStorage): string[] {
  const { bucket, endpoint, region, pathStyle, credentialsSecretRef, authorityConfigMapRef } = storage;
  const { namespace, name } = cluster.metadata;
  return [
    `s3://${bucket}/${storage.prefix ?? `${namespace}/${name}`}`,
    ...(endpoint === undefined ? [] : [`--endpoint=${endpoint}`]),
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(pathStyle ? ["--path-style"] : []),
    ...(credentialsSecretRef ? [`--credentials=${credentials}`] : []),
    ...(authorityConfigMapRef ? [`--ca=${authorities}/${authorityConfigMapRef.key}`] : []),
  ];
}

interface StorageFiles {
  readonly volumes: readonly V1Volume[];
  readonly volumeMounts: readonly V1VolumeMount[];
}

/** Changed credentials reach a pod that is at work: the program reads the files again. */
export function storageFiles({ credentialsSecretRef, authorityConfigMapRef }: ObjectStorage): StorageFiles {
  const volumes: V1Volume[] = [];
  const volumeMounts: V1VolumeMount[] = [];
  if (credentialsSecretRef) {
    volumes.push({ name: "credentials", secret: { secretName: credentialsSecretRef.name, defaultMode: 0o440 } });
    volumeMounts.push({ name: "credentials", mountPath: credentials, readOnly: true });
  }
  if (authorityConfigMapRef) {
    volumes.push({ name: "authorities", configMap: { name: authorityConfigMapRef.name } });
    volumeMounts.push({ name: "authorities", mountPath: authorities, readOnly: true });
  }
  return { volumes, volumeMounts };
}
