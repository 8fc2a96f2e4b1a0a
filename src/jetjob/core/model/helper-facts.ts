/** Interprets the Kubernetes Jobs and pods of a JetJob's helpers. */

import type { V1Job, V1Pod } from "@kubernetes/client-node";
import { unchangedExitCode } from "../../../api/archive/restored-part.ts";
import { archiveProgramPath } from "../../../api/archive/task.ts";
import type { JetJob } from "../../../api/jetjob/jet-job.ts";
import {
  helperContainerName,
  helperTasks,
  jarContainerName,
  jobLabel,
} from "../../../api/jetjob/labels-annotations-and-names.ts";
import {
  type ContainerOutcome,
  containerOutcome,
  containerOutcomes,
  describeTaskProblem,
  jobCondition,
  podDisruption,
  schedulingFailure,
  taskResultOf,
} from "../../../jetcluster/core/model/pods/helper-pod-outcome.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import type { Millis } from "../../../lib/millis.ts";
import { withoutColorCodes } from "../../../lib/strip-ansi-colors.ts";
import { launcherExitCode, launcherResult } from "./launcher-result.ts";
import type { HelperFacts } from "./observation.ts";

export interface HelperObjects {
  readonly job: V1Job;
  readonly pod: V1Pod | undefined;
  /** The event that explains why the pod has not been created or has not started. */
  readonly warning: string | undefined;
}

interface Failure {
  readonly message: string;
  readonly isTransient: boolean;
}

/** A pod that is not scheduled or created counts as failed after this long, which gives an autoscaler time to react. */
const pendingGraceMillis: Millis = 120_000;

/** How containerd and CRI-O report the answer of a registry that does not have the image. */
const unknownImage = /not found$|manifest unknown|name unknown/i;

/** How the kubelet and the download tools report a server that is unreachable or overloaded. */
const outage =
  /timed out|deadline exceeded|connection re(fused|set)|(failed|unable) to (connect|resolve)|not resolve|bad address|UnknownHost|\s(429|50[0234])\b/i;

/** The last two are the exit codes after SIGKILL and SIGTERM. */
const transientExitCodes = [launcherExitCode.clusterUnavailable, 137, 143];

const maxMessageLength = 1_500;

export function helperFacts(jetJob: JetJob, objects: HelperObjects, now: Millis): HelperFacts {
  const { metadata = {} } = objects.job;
  const { name = "", uid = "" } = metadata;
  const isOwn = metadata.ownerReferences?.some((owner) => owner.uid === jetJob.metadata.uid) ?? false;
  const createdAt = new Date(metadata.creationTimestamp ?? now).getTime();
  const main = containerOutcome(objects.pod, helperContainerName);
  const succeeded = main.state === "Succeeded" || (objects.job.status?.succeeded ?? 0) > 0;
  const failure = succeeded ? undefined : findFailure(objects, now - createdAt);
  const task = helperTasks.find((each) => each === metadata.labels?.[jobLabel.task]) ?? "prepare";
  return {
    name,
    uid,
    task,
    attempt: isOwn ? Number(name.slice(name.lastIndexOf("-") + 1)) : undefined,
    deleting: metadata.deletionTimestamp !== undefined,
    createdAt,
    succeeded,
    failure: failure && withoutSecrets(withoutColorCodes(failure.message)).trim().slice(0, maxMessageLength),
    ...(failure?.isTransient && { isTransient: true }),
    ...(task === "load" && main.exitCode === unchangedExitCode && { wroteNothing: true }),
    pinnedImage: pinnedImage(objects),
    launcherResult: launcherResult(main),
    ...(lingers(objects.pod, main, now) && { lingers: true }),
  };
}

const sidecarExitMillis: Millis = 60_000;

function lingers(pod: V1Pod | undefined, { endedAt }: ContainerOutcome, now: Millis): boolean {
  return pod?.status?.phase === "Running" && now - (endedAt ?? now) > sidecarExitMillis;
}

function findFailure(objects: HelperObjects, ageMillis: Millis): Failure | undefined {
  const { pod } = objects;
  // A disruption also makes the containers fail, so it is checked first.
  const disruption = pod && podDisruption(pod);
  if (disruption !== undefined) return { message: disruption, isTransient: true };
  const ofContainer = containerOutcomes(pod)
    .map((outcome) => startFailure(outcome) ?? exitFailure(objects.job, outcome))
    .find(Boolean);
  if (ofContainer) return ofContainer;
  const message = podOrJobFailure(objects, ageMillis);
  return message === undefined ? undefined : { message, isTransient: true };
}

function podOrJobFailure({ job, pod, warning }: HelperObjects, ageMillis: Millis): string | undefined {
  if (pod?.status?.phase === "Failed") return `the pod failed: ${pod.status.message ?? "unknown"}`;
  const failed = jobCondition(job, "Failed");
  // The Job's status can arrive before the pod's, which has the cause.
  if (failed && (!pod || failed.reason !== "BackoffLimitExceeded" || ageMillis > pendingGraceMillis)) {
    return `the Job failed: ${failed.message ?? failed.reason}`;
  }
  if (warning !== undefined) return warning;
  const unscheduled = schedulingFailure(pod);
  return unscheduled && ageMillis > pendingGraceMillis
    ? `the pod cannot be scheduled: ${unscheduled.message}`
    : undefined;
}

/** @foreign Kubernetes */
function startFailure({ name, image, state, reason = "", message = reason }: ContainerOutcome): Failure | undefined {
  if (state === "StartFailed")
    return { message: `the pod cannot start: ${message}`, isTransient: outage.test(message) };
  if (state !== "PullFailed") return undefined;
  // The other images belong to the cluster, so every revision needs them.
  const isWrongImage = name === jarContainerName && (reason === "InvalidImageName" || unknownImage.test(message));
  return { message: `the image ${image} cannot be pulled: ${message}`, isTransient: !isWrongImage };
}

function exitFailure(job: V1Job, outcome: ContainerOutcome): Failure | undefined {
  const { name, exitCode = 0, reason } = outcome;
  if (exitCode === 0) return undefined;
  if (reason === "OOMKilled") return { message: "the pod ran out of memory (OOMKilled)", isTransient: false };
  const cause = runsArchiveProgram(job, name) ? taskFailure(outcome) : otherFailure(outcome);
  return {
    message: name === jarContainerName ? `the jar could not be fetched: ${cause.message}` : cause.message,
    isTransient: cause.isTransient || transientExitCodes.includes(exitCode),
  };
}

/** @foreign Kubernetes */
function runsArchiveProgram({ spec }: V1Job, name: string): boolean {
  const { initContainers = [], containers = [] } = spec?.template.spec ?? {};
  return [...initContainers, ...containers].some(
    (each) => each.name === name && each.command?.at(-1) === archiveProgramPath,
  );
}

function taskFailure(outcome: ContainerOutcome): Failure {
  const result = taskResultOf(outcome);
  if (result?.outcome !== "Failed") return otherFailure(outcome);
  return { message: describeTaskProblem(outcome), isTransient: result.isTransient === true };
}

/**
 * The init containers run download tools, whose text is all that they report.
 * @foreign library
 */
function otherFailure({ name, exitCode, message = "" }: ContainerOutcome): Failure {
  return {
    message: message.trim() || `the container ${name} ended with exit code ${exitCode}`,
    isTransient: name !== helperContainerName && outage.test(message),
  };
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
