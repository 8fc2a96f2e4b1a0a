/** Interprets the Kubernetes Jobs and pods of a JetJob's helpers. */

import type { V1ContainerStatus, V1Job, V1Pod } from "@kubernetes/client-node";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import {
  helperContainerName,
  helperTasks,
  jarContainerName,
  jobLabel,
} from "../../../api/jetjob/labels-annotations-and-names.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import type { Millis } from "../../../lib/millis.ts";
import { withoutColorCodes } from "../../../lib/strip-ansi-colors.ts";
import { launcherResult } from "./launcher-result.ts";
import type { HelperFacts } from "./observation.ts";

export interface HelperObjects {
  readonly job: V1Job;
  readonly pod: V1Pod | undefined;
  /** The event that explains why the pod has not been created or has not started. */
  readonly warning: string | undefined;
}

/** A pod that is not scheduled or created counts as failed after this long, which gives an autoscaler time to react. */
const pendingGraceMillis: Millis = 120_000;

/** The reasons for which a container waits that do not go away without a change. */
const failedWaitingReasons = /^(ErrImage|ImagePullBackOff|InvalidImageName|CreateContainer\w*Error|RunContainerError)/;

const maxMessageLength = 1_500;

export function helperFacts(jetJob: JetJob, objects: HelperObjects, now: Millis): HelperFacts {
  const { metadata = {} } = objects.job;
  const { name = "", uid = "" } = metadata;
  const isOwn = metadata.ownerReferences?.some((owner) => owner.uid === jetJob.metadata.uid) ?? false;
  const createdAt = new Date(metadata.creationTimestamp ?? now).getTime();
  const main = objects.pod?.status?.containerStatuses?.find((status) => status.name === helperContainerName);
  const succeeded = main?.state?.terminated?.exitCode === 0 || (objects.job.status?.succeeded ?? 0) > 0;
  const failure = succeeded ? undefined : findFailure(objects, now - createdAt);
  return {
    name,
    uid,
    task: helperTasks.find((task) => task === metadata.labels?.[jobLabel.task]) ?? "prepare",
    attempt: isOwn ? Number(name.slice(name.lastIndexOf("-") + 1)) : undefined,
    deleting: metadata.deletionTimestamp !== undefined,
    createdAt,
    succeeded,
    failure: failure && withoutSecrets(withoutColorCodes(failure)).trim().slice(0, maxMessageLength),
    pinnedImage: pinnedImage(objects),
    launcherResult: launcherResult(main?.state?.terminated),
    ...(lingers(objects.pod, main, now) && { lingers: true }),
  };
}

const sidecarExitMillis: Millis = 60_000;

function lingers(pod: V1Pod | undefined, main: V1ContainerStatus | undefined, now: Millis): boolean {
  const endedAt = new Date(main?.state?.terminated?.finishedAt ?? now).getTime();
  return pod?.status?.phase === "Running" && now - endedAt > sidecarExitMillis;
}

function findFailure({ job, pod, warning }: HelperObjects, ageMillis: Millis): string | undefined {
  const statuses = [...(pod?.status?.initContainerStatuses ?? []), ...(pod?.status?.containerStatuses ?? [])];
  const ofContainer = statuses.map(containerFailure).find((failure) => failure !== undefined);
  if (ofContainer !== undefined) return ofContainer;
  if (pod?.status?.phase === "Failed") return `the pod failed: ${pod.status.message ?? pod.status.reason ?? "unknown"}`;
  const failed = job.status?.conditions?.find(({ type, status }) => type === "Failed" && status === "True");
  // The Job's status can arrive before the pod's, which has the cause.
  if (failed && (!pod || failed.reason !== "BackoffLimitExceeded" || ageMillis > pendingGraceMillis)) {
    return `the Job failed: ${failed.message ?? failed.reason}`;
  }
  if (warning !== undefined) return warning;
  const unscheduled = pod?.status?.conditions?.find(
    ({ type, status }) => type === "PodScheduled" && status === "False",
  );
  return unscheduled && ageMillis > pendingGraceMillis
    ? `the pod cannot be scheduled: ${unscheduled.message}`
    : undefined;
}

function containerFailure({ name, image, state }: V1ContainerStatus): string | undefined {
  const { waiting, terminated } = state ?? {};
  if (waiting?.reason !== undefined && failedWaitingReasons.test(waiting.reason)) {
    const subject = waiting.reason.includes("Image") ? `the image ${image} cannot be pulled` : "the pod cannot start";
    return `${subject}: ${waiting.message ?? waiting.reason}`;
  }
  if (!terminated || terminated.exitCode === 0) return undefined;
  if (terminated.reason === "OOMKilled") return "the pod ran out of memory (OOMKilled)";
  const cause = terminated.message?.trim() || `the container ${name} ended with exit code ${terminated.exitCode}`;
  return name === jarContainerName ? `the jar could not be fetched: ${cause}` : cause;
}

/**
 * The digest is used only if the node reports it for the same repository. An image that was loaded into the node
 * without a registry has none, or one that cannot be pulled.
 */
function pinnedImage({ job, pod }: HelperObjects): string | undefined {
  const requested = job.spec?.template.spec?.initContainers?.find(({ name }) => name === jarContainerName)?.image;
  const pulled = pod?.status?.initContainerStatuses?.find(({ name }) => name === jarContainerName)?.imageID;
  const [, pulledRepository, digest] = /^(.+)@(sha256:[0-9a-f]{64})$/.exec(pulled ?? "") ?? [];
  const repository = requested?.replace(/@.*$/, "").replace(/:[^:/]*$/, "");
  if (repository === undefined || pulledRepository === undefined) return undefined;
  return `/${pulledRepository}`.endsWith(`/${repository}`) ? `${repository}@${digest}` : undefined;
}
