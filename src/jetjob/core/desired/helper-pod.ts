/** Builds what the helper pods of a JetJob have in common: their Job, their labels and a writable `/tmp`. */

import type { V1Container, V1Job, V1ObjectMeta, V1PodSpec, V1Volume } from "@kubernetes/client-node";
import { label, managedBy } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import {
  type HelperTask,
  jetJobKind,
  jobChildNames,
  jobLabel,
} from "../../../api/jetjob/labels-annotations-and-names.ts";
import { hardened, helperPodAnnotations, helperPodSpec } from "../../../jetcluster/core/desired/helper-pod.ts";
import { helperPodSettings } from "../../../jetcluster/core/desired/helper-pod-settings.ts";
import type { HelperContext } from "./helper-inputs.ts";

type Strings = Readonly<Record<string, string>>;

/** What distinguishes one kind of helper pod from another. */
export interface HelperPodParts {
  /** It gets a writable `/tmp`, the cluster's certificate for helpers, and default resources unless it has its own. */
  readonly container: V1Container;
  /** They get `/tmp` too, and the resources of the main container. */
  readonly initContainers?: readonly V1Container[];
  readonly volumes?: readonly V1Volume[];
  readonly labels?: Strings;
  readonly annotations?: Strings;
  /** It replaces the cluster's. */
  readonly securityContext?: V1PodSpec["securityContext"];
  /** They are used in addition to the cluster's. */
  readonly imagePullSecrets?: readonly { readonly name: string }[];
  /** The user and group ID, unless the cluster sets others. Defaults to the user of the operator's image. */
  readonly userId?: number;
  readonly activeDeadlineSeconds?: number;
}

const defaultResources = { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "512Mi" } };

/**
 * Returns the name, labels and owner reference of a JetJob's child. The cluster label is left out, because every
 * selector treats a pod with that label as a member.
 */
export function jobChildMetadata({ metadata }: JetJob, name: string, extraLabels: Strings = {}): V1ObjectMeta {
  const { apiVersion, kind } = jetJobKind;
  return {
    name,
    namespace: metadata.namespace,
    labels: { ...extraLabels, [label.managedBy]: managedBy, [jobLabel.job]: metadata.name },
    ownerReferences: [
      { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true, blockOwnerDeletion: true },
    ],
  };
}

/** Builds the Job of one attempt. Kubernetes does not retry it, because the planner decides what follows a failure. */
export function helperJob(context: HelperContext, task: HelperTask, attempt: number, parts: HelperPodParts): V1Job {
  const { job } = context;
  const { metadata: cluster } = context.cluster.cluster;
  const inherited = helperPodSettings(context.cluster);
  // The Job has the user's pod labels too, because a Job queueing system selects its Jobs by label.
  const metadata = jobChildMetadata(job, jobChildNames(job.metadata.name).helperJob(task, attempt), {
    ...inherited.labels,
    ...parts.labels,
    [label.name]: "hazelcast-jet",
    [label.component]: "job-helper",
    [jobLabel.task]: task,
    [jobLabel.helperOf]: cluster.name,
  });
  const annotations = { ...helperPodAnnotations(context.cluster.cluster.spec), ...parts.annotations };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      backoffLimit: 0,
      completions: 1,
      parallelism: 1,
      ...(parts.activeDeadlineSeconds !== undefined && { activeDeadlineSeconds: parts.activeDeadlineSeconds }),
      template: { metadata: { labels: { ...metadata.labels }, annotations }, spec: podSpec(context, parts) },
    },
  };
}

/** Escapes `$` in an argument or a variable's value, in which Kubernetes would otherwise expand `$(NAME)`. */
export function withoutExpansion(text: string): string {
  return text.replaceAll("$", () => "$$");
}

function podSpec(context: HelperContext, parts: HelperPodParts): V1PodSpec {
  const { podSpec: shared, identity, tls } = helperPodSettings(context.cluster);
  const { userId, securityContext, initContainers = [], volumes = [] } = parts;
  const pullSecrets = [...(shared.imagePullSecrets ?? []), ...(parts.imagePullSecrets ?? [])].flatMap(
    ({ name }) => name ?? [],
  );
  const complete = (container: V1Container): V1Container => ({
    resources: parts.container.resources ?? defaultResources,
    terminationMessagePolicy: "FallbackToLogsOnError",
    ...container,
    volumeMounts: [{ name: "tmp", mountPath: "/tmp" }, ...(container.volumeMounts ?? [])],
  });
  const main = { ...parts.container, volumeMounts: [...(parts.container.volumeMounts ?? []), ...tls.mounts] };
  const usual = hardened(identity, userId);
  return helperPodSpec(context.cluster.cluster.spec, {
    identity: securityContext ? { ...usual, pod: { ...usual.pod, securityContext } } : usual,
    terminationGracePeriodSeconds: 5,
    ...(pullSecrets.length > 0 && { imagePullSecrets: [...new Set(pullSecrets)].map((name) => ({ name })) }),
    containers: [...initContainers, main].map(complete),
    volumes: [{ name: "tmp", emptyDir: {} }, ...volumes, ...tls.volumes],
  });
}
