/** Converts the archive PVC and the archive and backup Jobs into the facts of an observation. */

import type { V1ContainerStatus, V1Job, V1PersistentVolumeClaim, V1Pod } from "@kubernetes/client-node";
import { annotation, archiveContainerName, uploadContainerName } from "../../api/names.ts";
import { type ArchiveFacts, type ArchiveWork, readArchiveResult, readRefusal, reportsNoBackup } from "./archive.ts";
import { isNodeLost, stampOn } from "./objects.ts";

/** Returns the facts about the PVC that stores the archives. */
export function archiveClaimFacts(claim: V1PersistentVolumeClaim, clusterUid: string): ArchiveFacts["claim"] {
  const stamp = stampOn(claim);
  const sharesIdentity = claim.metadata?.annotations?.[annotation.sharedIdentity] !== undefined;
  return {
    name: claim.metadata?.name ?? "",
    uid: claim.metadata?.uid ?? "",
    bound: claim.status?.phase === "Bound",
    // The API server writes the default StorageClass into the PVC, even if the default is defined later.
    createdAt: timeOf(claim.metadata?.creationTimestamp),
    withoutClass: !claim.spec?.storageClassName && !claim.spec?.volumeName,
    deleting: claim.metadata?.deletionTimestamp !== undefined,
    capacity: claim.status?.capacity?.["storage"],
    requested: claim.spec?.resources?.requests?.["storage"],
    stamp,
    ...(stamp?.archive && !sharesIdentity && { hasLegacyOwner: true }),
    tied: (claim.metadata?.ownerReferences ?? []).some((owner) => owner.uid === clusterUid),
  };
}

/**
 * Kubernetes sets FailureTarget as soon as it gives up on a pod, five minutes after the pod's node last reported. Since
 * 1.31 it sets Failed only after the pod is gone, which does not happen on a lost node.
 */
const hasFailed = ["FailureTarget", "Failed"];

/** Returns the facts about the Job that saves, restores or checks an archive. */
export function archiveWorkFacts(job: V1Job, pods: readonly V1Pod[]): ArchiveWork {
  const pod = pods[0];
  const ended = containerOf(pod)?.state?.terminated;
  const failed = job.status?.conditions?.find(({ type, status }) => status === "True" && hasFailed.includes(type));
  const result = ended?.exitCode === 0 ? readArchiveResult(ended.message) : undefined;
  const deleting = job.metadata?.deletionTimestamp !== undefined;
  return {
    name: job.metadata?.name ?? "",
    uid: job.metadata?.uid ?? "",
    run: job.metadata?.annotations?.[annotation.archiveRun],
    admissionHash: job.metadata?.annotations?.[annotation.admissionHash],
    // The pod may have disappeared with its node before the operator read its termination message.
    phase: !pod && isComplete(job) ? "Succeeded" : phaseOf(pod, failed !== undefined),
    deleting,
    ...(pod && { pod: { name: pod.metadata?.name ?? "", uid: pod.metadata?.uid ?? "" } }),
    address: pod?.status?.podIP,
    endedAt: timeOf(failed?.lastTransitionTime) ?? timeOf(ended?.finishedAt) ?? timeOf(job.status?.completionTime),
    trouble:
      ended && ended.exitCode !== 0 ? told(ended.reason, ended.message) : (failed?.message ?? keptBack(job, pod)),
    ...(ended && ended.exitCode !== 0 && readRefusal(ended.message)),
    ...(ended?.exitCode === 0 && reportsNoBackup(ended.message) && { noBackup: true }),
    result,
  };
}

/**
 * Returns the facts about a backup Job. The Job copies the running cluster and, if a bucket is configured, uploads the
 * copy from the same pod. It retries with a new pod each time. Until the Job ends, `trouble` explains the most recent
 * failure.
 */
export function backupFacts(job: V1Job, pods: readonly V1Pod[]): ArchiveWork {
  const newestFirst = pods.toSorted((a, b) => createdAt(b) - createdAt(a));
  const work = archiveWorkFacts(job, newestFirst.slice(0, 1));
  const ends = newestFirst.map(endsOf);
  const [{ copied, sent, isOnItsWay } = {}] = ends;
  const hasFailedForGood = job.status?.conditions?.some((c) => hasFailed.includes(c.type) && c.status === "True");
  const { failure, failedIn } = ends.find((each) => each.failure) ?? {};
  // The copy on the volume is valid even if the upload to the bucket fails.
  const result = copied?.exitCode === 0 ? readArchiveResult(copied.message) : undefined;
  const location = sent?.exitCode === 0 ? readArchiveResult(sent.message)?.location : undefined;
  const isDone = !isOnItsWay && (copied?.exitCode === 0 || (pods.length === 0 && isComplete(job)));
  return {
    ...work,
    phase: hasFailedForGood ? "Failed" : isDone ? "Succeeded" : "Starting",
    endedAt: work.endedAt ?? timeOf(sent?.finishedAt),
    // Every pod waits briefly for its node and volume, so waiting is not reported as a problem with the backup.
    trouble: isDone
      ? undefined
      : failure
        ? told(failure.reason, failure.message)
        : hasFailedForGood
          ? work.trouble
          : undefined,
    ...(failedIn && !isDone && { failedIn }),
    result: result && { ...result, ...(location !== undefined && { location }) },
    ...unstartedOf(job, newestFirst[0]),
  };
}

function unstartedOf(job: V1Job, pod: V1Pod | undefined): Pick<ArchiveWork, "unstarted"> {
  const { initContainerStatuses = [], containerStatuses = [] } = pod?.status ?? {};
  const { state } =
    [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === archiveContainerName) ?? {};
  const since = timeOf((pod ?? job).metadata?.creationTimestamp);
  const hasRun = pod?.status?.phase === "Running" || state?.running || state?.terminated;
  if (hasRun || since === undefined) return {};
  return { unstarted: { since, why: keptBack(job, pod) ?? state?.waiting?.message?.slice(0, messageLimit) } };
}

function endsOf({ metadata, status }: V1Pod) {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  const endOf = (container: string) =>
    [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === container)?.state?.terminated;
  const [copied, sent] = [endOf(archiveContainerName), endOf(uploadContainerName)];
  const isToGo = containerStatuses.some(({ name }) => name === uploadContainerName);
  const failure = [copied, sent].find((step) => step && step.exitCode !== 0);
  const failedIn = {
    pod: metadata?.name ?? "",
    container: failure === copied ? archiveContainerName : uploadContainerName,
  };
  return { copied, sent, failure, failedIn, isOnItsWay: isToGo && sent?.exitCode !== 0 };
}

const createdAt = ({ metadata }: V1Pod) => timeOf(metadata?.creationTimestamp) ?? 0;

/** Finds the container by name, because a service mesh or log shipper may have injected other containers. */
function containerOf(pod: V1Pod | undefined): V1ContainerStatus | undefined {
  return pod?.status?.containerStatuses?.find(({ name }) => name === archiveContainerName);
}

function isComplete({ status }: V1Job): boolean {
  return status?.conditions?.some((c) => c.type === "Complete" && c.status === "True") ?? false;
}

/**
 * Derives the phase from the pod, because the Job controller reports the end later and only the pod has the termination
 * message.
 */
function phaseOf(pod: V1Pod | undefined, failed: boolean): ArchiveWork["phase"] {
  const ended = containerOf(pod)?.state?.terminated;
  if (ended?.exitCode === 0) return "Succeeded";
  if (ended || failed || pod?.status?.phase === "Failed") return "Failed";
  const ready = pod?.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True");
  return ready ? "Ready" : "Starting";
}

const messageLimit = 1_000;

function keptBack(job: V1Job, pod: V1Pod | undefined): string | undefined {
  if (pod && isNodeLost(pod)) return `the node of ${pod.metadata?.name} does not answer`;
  const suspended = !pod && job.spec?.suspend === true;
  return suspended
    ? "the Job is suspended (spec.suspend), by a queue for Jobs that has not let it start, for instance"
    : waitingOf(pod);
}

function waitingOf(pod: V1Pod | undefined): string | undefined {
  const unscheduled = pod?.status?.conditions?.find((c) => c.type === "PodScheduled" && c.status === "False");
  if (unscheduled) return told(unscheduled.reason, unscheduled.message);
  const waiting = containerOf(pod)?.state?.waiting;
  return waiting && waiting.reason !== "ContainerCreating" ? told(waiting.reason, waiting.message) : undefined;
}

function told(reason: string | undefined, message: string | undefined): string {
  return message ? message.trim().slice(0, messageLimit) : (reason ?? "it ended without a message");
}

function timeOf(time: Date | undefined): number | undefined {
  const millis = Date.parse(String(time ?? ""));
  return Number.isNaN(millis) ? undefined : millis;
}
