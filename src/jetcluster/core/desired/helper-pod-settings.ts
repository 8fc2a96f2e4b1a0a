/**
 * What the helper pods of a JetJob inherit from their cluster. Apart from helper-pod.ts and read-copy-for-jet-job.ts, JetJobs
 * use none of the cluster's other builders, so a change to those reaches a helper pod only through these files.
 */

import type { V1Container, V1EnvVar } from "@kubernetes/client-node";
import type { TaskInput } from "../../../api/archive/task.ts";
import type { PodPart } from "../../../lib/pod-template-fragment.ts";
import { archiveProgramContainer } from "./archive/archive-pod.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { ipFamilyJvmOptions } from "./engine-config/ip-family-settings.ts";
import { discoveryDnsName } from "./engine-config/member-discovery-config.ts";
import { engineImageReference } from "./pod/engine-container.ts";
import { defaultMemberId, passwdPart } from "./pod/mount-etc-passwd.ts";
import { classPathParts, downloadContainer, proxyVariables } from "./pod/mount-user-class-path.ts";
import { type PodAdmission, podAdmission } from "./pod/shared-scheduling-and-security.ts";
import { type HelperTls, helperTls } from "./tls/mount-tls-files.ts";

/** What any helper pod needs to be admitted and scheduled, and to reach the members. */
interface HelperPodSettings extends Omit<PodAdmission, "annotations"> {
  /** The DNS name that resolves to the members' addresses. */
  readonly membersHost: string;
  readonly tls: HelperTls;
  /** The members' proxy settings. */
  readonly proxyVariables: readonly V1EnvVar[];
  /** Runs the archive program with the resources of the cluster's archive pods. */
  archiveContainer(name: string, task: TaskInput): V1Container;
}

export function helperPodSettings(context: DesiredContext): HelperPodSettings {
  const { spec } = context.cluster;
  return {
    ...podAdmission(spec),
    membersHost: discoveryDnsName(context),
    tls: helperTls(context),
    proxyVariables: proxyVariables(spec),
    archiveContainer: (name, task) => archiveProgramContainer(context, { name, task }),
  };
}

/** What a Java program needs to run as it would in a member. */
interface MemberEnvironment {
  readonly engineImage: { readonly image: string; readonly imagePullPolicy: string };
  readonly userId: number;
  readonly jvmOptions: readonly string[];
  /** The user's classes, and the entry of the user in `/etc/passwd`. */
  readonly parts: readonly PodPart[];
  /** Downloads a file through the members' proxy. */
  downloadContainer(source: Readonly<Record<"url" | "sha256" | "file", string>>): Partial<V1Container>;
}

export function memberEnvironment(context: DesiredContext): MemberEnvironment {
  const { spec } = context.cluster;
  return {
    engineImage: { image: engineImageReference(context), imagePullPolicy: spec.image?.pullPolicy ?? "IfNotPresent" },
    userId: defaultMemberId,
    jvmOptions: ipFamilyJvmOptions(context),
    parts: [...classPathParts(context), passwdPart(context)].filter((part) => part !== undefined),
    downloadContainer: (source) => downloadContainer(source, spec),
  };
}
