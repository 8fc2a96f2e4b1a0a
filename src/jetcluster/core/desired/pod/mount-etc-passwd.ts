/**
 * Mounts an `/etc/passwd` file in member pods. The public images have no entry in that file for the user that members
 * run as. Java then reports `?` as `user.name`, and the login of the Hadoop connectors fails. The file is mounted from
 * a pod annotation, which needs no init container.
 */

import { group } from "../../../../api/common/api-group-and-kind-names.ts";
import { operatorNamePrefix } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { PodPart } from "../../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { engineOverrides, podOverrides } from "./user-pod-template-overrides.ts";

/** The user and group ID of a member, unless the spec sets others. */
export const defaultMemberId = 1000;

const passwdPath = "/etc/passwd";
const passwdAnnotation = `${group}/passwd`;
const publicImageName = /(^|\/)hazelcast(-jet)?(-enterprise)?$/;

/** Returns undefined for a custom image, because its own `/etc/passwd` may list users that it needs. */
export function passwdPart({ cluster: { spec } }: DesiredContext): PodPart | undefined {
  const repository = spec.image?.repository;
  if (repository !== undefined && !publicImageName.test(repository)) return undefined;
  if (engineOverrides(spec).volumeMounts?.some(({ mountPath }) => providesPasswd(mountPath))) return undefined;
  const { runAsUser, runAsGroup } = effectiveIds(spec);
  if (runAsUser === 0) return undefined;
  const name = `${operatorNamePrefix}passwd`;
  const fieldRef = { apiVersion: "v1", fieldPath: `metadata.annotations['${passwdAnnotation}']` };
  return {
    annotations: {
      [passwdAnnotation]: `root:x:0:0:root:/root:/bin/sh\nhazelcast:x:${runAsUser}:${runAsGroup}::/tmp:/bin/sh\n`,
    },
    volumes: [{ name, downwardAPI: { items: [{ path: "passwd", fieldRef }] } }],
    mounts: [{ name, mountPath: passwdPath, subPath: "passwd", readOnly: true }],
  };
}

function providesPasswd(mountPath: string): boolean {
  return [passwdPath, "/etc"].includes(mountPath.replace(/\/+$/, ""));
}

/** The container's settings take precedence over the pod's, and the dedicated fields over `spec.podTemplate`. */
function effectiveIds(spec: DesiredContext["cluster"]["spec"]): { runAsUser: number; runAsGroup: number } {
  const podSecurity = { ...podOverrides(spec).securityContext, ...spec.podSecurityContext };
  const engineSecurity = { ...engineOverrides(spec).securityContext, ...spec.containerSecurityContext };
  return {
    runAsUser: engineSecurity.runAsUser ?? podSecurity.runAsUser ?? defaultMemberId,
    runAsGroup: engineSecurity.runAsGroup ?? podSecurity.runAsGroup ?? defaultMemberId,
  };
}
