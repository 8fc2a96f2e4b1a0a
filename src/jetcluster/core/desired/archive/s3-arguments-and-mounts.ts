/** Builds the arguments, environment variables and volumes with which an archive pod accesses an S3 bucket. */

import type { V1EnvVar, V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import type { ObjectStorage } from "../../../../api/jetcluster/spec/object-storage.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

const credentialsDirectory = "/etc/jet-operator/credentials";
const caDirectory = "/etc/jet-operator/authorities";

/**
 * Returns the bucket arguments of the `upload` and `download` commands.
 * @param field The path of `storage` in the JetCluster, so that error messages can name its fields.
 */
export function storageArguments(
  { cluster }: Pick<DesiredContext, "cluster">,
  storage: ObjectStorage,
  field: string,
): string[] {
  const { endpoint, region, pathStyle, credentialsSecretRef, authorityConfigMapRef } = storage;
  const { namespace, name } = cluster.metadata;
  const hasProxy = storage.env?.some((variable) => /^https?_proxy$/i.test(variable.name));
  return [
    `s3://${bucketName(storage)}/${storage.prefix ?? `${namespace}/${name}`}`,
    ...(endpoint === undefined ? [] : [`--endpoint=${endpoint}`]),
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(pathStyle ? ["--path-style"] : []),
    ...(credentialsSecretRef ? [`--credentials=${credentialsDirectory}`] : []),
    ...(authorityConfigMapRef ? [`--ca=${caDirectory}/${authorityConfigMapRef.key}`] : []),
    ...(hasProxy ? ["--env-proxy"] : []),
    `--spec-field=${field}`,
  ];
}

/** Returns the plain bucket name. The schema also accepts the name as a URL, such as `s3://backups`. */
export function bucketName({ bucket }: ObjectStorage): string {
  return bucket.replace(/^s3:\/\//, "").replace(/\/$/, "");
}

/**
 * The user's variables replace the operator's variables of the same name, because server-side apply rejects duplicates.
 */
export function withStorageEnv(operatorEnv: readonly V1EnvVar[], storage: ObjectStorage | undefined): V1EnvVar[] {
  const userEnv = storage?.env ?? [];
  return [...operatorEnv.filter(({ name }) => !userEnv.some((variable) => variable.name === name)), ...userEnv];
}

interface StorageFiles {
  readonly volumes: readonly V1Volume[];
  readonly volumeMounts: readonly V1VolumeMount[];
}

/**
 * Mounts the credentials and CA certificates as files. The archive program rereads the credentials, so a running pod
 * picks up changes to them.
 */
export function storageFiles({ credentialsSecretRef, authorityConfigMapRef }: ObjectStorage): StorageFiles {
  const volumes: V1Volume[] = [];
  const volumeMounts: V1VolumeMount[] = [];
  if (credentialsSecretRef) {
    volumes.push({ name: "credentials", secret: { secretName: credentialsSecretRef.name, defaultMode: 0o440 } });
    volumeMounts.push({ name: "credentials", mountPath: credentialsDirectory, readOnly: true });
  }
  if (authorityConfigMapRef) {
    volumes.push({ name: "authorities", configMap: { name: authorityConfigMapRef.name } });
    volumeMounts.push({ name: "authorities", mountPath: caDirectory, readOnly: true });
  }
  return { volumes, volumeMounts };
}
