import type { V1EnvVar, V1VolumeProjection } from "@kubernetes/client-node";
import { annotation, childNames, operatorNamePrefix } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import { tlsVariables } from "../../../../hazelcast/agent/tls-variables.ts";
import { type PodPart, partsDirectory } from "../../../../lib/pod-template-fragment.ts";
import { helperSecret, identity, memberSecret, serverName } from "../../model/tls/certificate-holders.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

export const tlsDirectory = `${partsDirectory}/tls`;

const name = `${operatorNamePrefix}tls`;
const mounts = [{ name, mountPath: tlsDirectory, readOnly: true }];
const items = (...keys: readonly string[]) => keys.map((key) => ({ key, path: key }));

/** The kubelet updates these files in a running pod, so neither a renewal nor a new client changes the template. */
export function memberTlsPart({ cluster }: DesiredContext): PodPart | undefined {
  if (!wantsTls(cluster.spec)) return undefined;
  const sources = [
    { secret: { name: memberSecret(cluster), items: items("tls.crt", "tls.key") } },
    { configMap: { name: childNames(cluster.metadata.name).tlsConfig, items: items("ca.crt", "tls.properties") } },
    ...userSources(cluster),
  ];
  return { annotations: { [annotation.tls]: "true" }, volumes: [{ name, projected: { sources } }], mounts };
}

/** Both are optional, so that a member starts with the operator's certificate if the user's Secret is missing. */
function userSources({ metadata, spec }: DesiredContext["cluster"]): V1VolumeProjection[] {
  if (spec.tls?.secretName === undefined) return [];
  const pair = ["crt", "key"].map((suffix) => ({ key: `tls.${suffix}`, path: `user.${suffix}` }));
  return [
    { secret: { name: spec.tls.secretName, items: pair, optional: true } },
    { configMap: { name: childNames(metadata.name).tlsConfig, items: items("user-ca.crt"), optional: true } },
  ];
}

/** What a helper pod needs to connect to members that have TLS. */
export interface HelperTls extends Required<Pick<PodPart, "volumes" | "mounts">> {
  /** For the archive program. */
  readonly env: readonly V1EnvVar[];
  /** For the launcher. */
  readonly options: Readonly<Record<string, string>>;
}

export function helperTls({ cluster, helpersUseTls }: Pick<DesiredContext, "cluster" | "helpersUseTls">): HelperTls {
  if (!helpersUseTls) return { volumes: [], mounts: [], env: [], options: {} };
  return {
    volumes: [{ name, secret: { secretName: helperSecret(cluster) } }],
    mounts,
    env: [
      { name: tlsVariables.directory, value: tlsDirectory },
      { name: tlsVariables.serverName, value: serverName(cluster) },
    ],
    options: { "tls-directory": tlsDirectory, "tls-member": identity(cluster, "member") },
  };
}
