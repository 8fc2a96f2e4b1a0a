/** Converts the archive PVC and the archive and backup Jobs into the facts of an observation. */

import type { V1Job, V1PersistentVolumeClaim, V1Pod } from "@kubernetes/client-node";
import {
  annotation,
  archiveContainerName,
  uploadContainerName,
} from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import {
  type ContainerOutcome,
  containerOutcome,
  containerOutcomes,
  describeTaskProblem,
  hasStarted,
  jobCondition,
  schedulingFailure,
  taskResultOf,
  toMillis,
} from "../pods/helper-pod-outcome.ts";
import { isNodeLost, stampFacts } from "../pods/kubernetes-objects-to-facts.ts";
import type { ArchiveFacts, ArchiveJobFacts } from "./archive-pvc-and-job-types.ts";
import { standbySuffix } from "./build-archive-record.ts";

/** Returns the facts about the PVC that stores the archives. */
export function archiveClaimFacts(claim: V1PersistentVolumeClaim, clusterUid: string): ArchiveFacts["claim"] {
  const stamped = stampFacts(claim);
  const sharesIdentity = claim.metadata?.annotations?.[annotation.sharedIdentity] !== undefined;
  return {
    name: claim.metadata?.name ?? "",
    uid: claim.metadata?.uid ?? "",
    bound: claim.status?.phase === "Bound",
    createdForNode: claim.metadata?.annotations?.["volume.kubernetes.io/selected-node"],
    createdAt: toMillis(claim.metadata?.creationTimestamp),
    // The API server writes the default StorageClass into the PVC, even if the default is defined later.
    withoutClass: !claim.spec?.storageClassName && !claim.spec?.volumeName,
    ...(claim.spec?.storageClassName && { storageClass: claim.spec.storageClassName }),
    deleting: claim.metadata?.deletionTimestamp !== undefined,
    capacity: claim.status?.capacity?.["storage"],
    requested: claim.spec?.resources?.requests?.["storage"],
    ...stamped,
    ...(stamped.stamp?.archive && !sharesIdentity && { hasLegacyOwner: true }),
    deletedWithCluster: (claim.metadata?.ownerReferences ?? []).some((owner) => owner.uid === clusterUid),
  };
}

/**
 * Kubernetes sets FailureTarget as soon as it gives up on a pod, five minutes after the pod's node last reported. Since
 * 1.31 it sets Failed only after the pod is gone, which does not happen on a lost node.
 */
const jobFailure = (job: V1Job) => jobCondition(job, "FailureTarget", "Failed");

/** Returns the facts about the Job that saves, restores or checks an archive. */
export function archiveJobFacts(job: V1Job, pods: readonly V1Pod[]): ArchiveJobFacts {
  const pod = pods[0];
  const container = containerOutcome(pod, archiveContainerName);
  const failed = jobFailure(job);
  const run = job.metadata?.annotations?.[annotation.archiveRun];
  const deleting = job.metadata?.deletionTimestamp !== undefined;
  return {
    name: job.metadata?.name ?? "",
    uid: job.metadata?.uid ?? "",
    run,
    ...(run?.endsWith(standbySuffix) && { isStandby: true }),
    admissionHash: job.metadata?.annotations?.[annotation.admissionHash],
    // The pod may have disappeared with its node before the operator read its termination message.
    phase: !pod && jobCondition(job, "Complete") ? "Succeeded" : archiveJobPhase(job, pod, container),
    deleting,
    ...(pod && { pod: { name: pod.metadata?.name ?? "", uid: pod.metadata?.uid ?? "" } }),
    ...(schedulingFailure(pod) && { isUnschedulable: true }),
    address: pod?.status?.podIP,
    endedAt: toMillis(failed?.lastTransitionTime) ?? container.endedAt ?? toMillis(job.status?.completionTime),
    problem: failed?.message ?? jobWaitingReason(job, pod),
    result: undefined,
    ...reportOf(container),
    ...(run?.startsWith("upload/") && pendingStart(job, pod)),
  };
}

type Report = Partial<
  Pick<ArchiveJobFacts, "result" | "noBackup" | "skipped" | "problem" | "refusal" | "refusedJob" | "observed">
>;

/** Returns the facts that a container has left when it ended. */
function reportOf(container: ContainerOutcome): Report {
  const result = taskResultOf(container);
  if (result?.outcome === "Copy") return { result };
  if (result?.outcome === "NoCopy") return { noBackup: true, skipped: result.skipped };
  if (container.state !== "Failed") return {};
  const problem = describeTaskProblem(container).slice(0, messageLimit);
  if (result?.outcome !== "Failed" || result.refusal === undefined) return { problem };
  const { refusal, refusedJob, observed } = result;
  return { problem, refusal, refusedJob, observed: observed.slice(0, messageLimit) };
}

/**
 * Returns the facts about a backup Job. The Job copies the running cluster and, if a bucket is configured, uploads the
 * copy from the same pod. It retries with a new pod each time. Until the Job ends, `problem` explains the most recent
 * failure.
 */
export function backupFacts(job: V1Job, pods: readonly V1Pod[]): ArchiveJobFacts {
  const newestFirst = pods.toSorted((a, b) => createdAt(b) - createdAt(a));
  const [newest] = newestFirst;
  const work = archiveJobFacts(job, newestFirst.slice(0, 1));
  const copied = containerOutcome(newest, archiveContainerName);
  const sent = containerOutcomes(newest).find(({ name }) => name === uploadContainerName);
  const hasFailedForGood = jobFailure(job) !== undefined;
  // The copy on the volume is valid even if the upload to the bucket fails.
  const { result } = reportOf(copied);
  const { location, notRemoved, otherWriter, locked } = (sent && reportOf(sent).result) ?? {};
  const isDone = newest
    ? [copied, sent ?? copied].every(({ state }) => state === "Succeeded")
    : jobCondition(job, "Complete");
  return {
    ...work,
    phase: hasFailedForGood ? "Failed" : isDone ? "Succeeded" : "Starting",
    endedAt: sent ? (jobEnd(job) ?? sent.endedAt) : work.endedAt,
    // Every pod waits briefly for its node and volume, so waiting is not reported as a problem with the backup.
    problem: hasFailedForGood && !isDone ? work.problem : undefined,
    ...(!isDone && newestFirst.map(failedStep).find(Boolean)),
    result: result && { ...result, ...(location !== undefined && { location, notRemoved, otherWriter, locked }) },
    ...pendingStart(job, newest),
    ...silence(newest),
    ...scheduling(job),
  };
}

const jobEnd = (job: V1Job) => toMillis(jobFailure(job)?.lastTransitionTime ?? job.status?.completionTime);

function failedStep(pod: V1Pod): (Report & Pick<ArchiveJobFacts, "failedIn">) | undefined {
  const steps = [archiveContainerName, uploadContainerName].map((name) => containerOutcome(pod, name));
  const failed = steps.find(({ state }) => state === "Failed");
  return failed && { ...reportOf(failed), failedIn: { pod: pod.metadata?.name ?? "", container: failed.name } };
}

/** Both `kubectl create job --from` and the plugin set this annotation. */
function scheduling({ metadata }: V1Job): Pick<ArchiveJobFacts, "scheduledAt"> {
  const isRequested = metadata?.annotations?.["cronjob.kubernetes.io/instantiate"] === "manual";
  return isRequested ? {} : { scheduledAt: toMillis(metadata?.creationTimestamp) };
}

/**
 * A pod with an upload is never ready while it copies. The loss of its node shows only when Kubernetes has deleted it, and
 * it outlasts its grace period.
 */
function silence(pod: V1Pod | undefined): Pick<ArchiveJobFacts, "silentSince"> {
  const lost = pod && isNodeLost(pod) ? pod.status?.conditions?.find(({ type }) => type === "Ready") : undefined;
  const silentSince = toMillis(lost?.lastTransitionTime ?? pod?.metadata?.deletionTimestamp);
  return silentSince === undefined ? {} : { silentSince };
}

function pendingStart(job: V1Job, pod: V1Pod | undefined): Pick<ArchiveJobFacts, "unstarted"> {
  const container = containerOutcome(pod, archiveContainerName);
  const since = toMillis((pod ?? job).metadata?.creationTimestamp);
  if (pod?.status?.phase === "Running" || hasStarted(container) || since === undefined) return {};
  return { unstarted: { since, why: jobWaitingReason(job, pod) ?? container.message?.slice(0, messageLimit) } };
}

const createdAt = ({ metadata }: V1Pod) => toMillis(metadata?.creationTimestamp) ?? 0;

/**
 * Derives the phase from the pod, because the Job controller reports the end later and only the pod has the termination
 * message.
 */
function archiveJobPhase(job: V1Job, pod: V1Pod | undefined, { state }: ContainerOutcome): ArchiveJobFacts["phase"] {
  if (state === "Succeeded" || state === "Failed") return state;
  if (jobFailure(job) || pod?.status?.phase === "Failed") return "Failed";
  const ready = pod?.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True");
  return ready ? "Ready" : "Starting";
}

const messageLimit = 1_000;

function jobWaitingReason(job: V1Job, pod: V1Pod | undefined): string | undefined {
  if (pod && isNodeLost(pod)) return `the node of ${pod.metadata?.name} does not answer`;
  const suspended = !pod && job.spec?.suspend === true;
  return suspended
    ? "the Job is suspended (spec.suspend), for example by a Job queue that has not admitted it"
    : podWaitingReason(pod);
}

function podWaitingReason(pod: V1Pod | undefined): string | undefined {
  const container = containerOutcome(pod, archiveContainerName);
  const isHeldUp = container.state !== "Starting" && !hasStarted(container);
  const { reason, message } = schedulingFailure(pod) ?? (isHeldUp ? container : {});
  return message?.trim().slice(0, messageLimit) || reason;
}
