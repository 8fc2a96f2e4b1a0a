import type { V1ContainerStatus, V1Job, V1PersistentVolumeClaim, V1Pod } from "@kubernetes/client-node";
import { annotation, archiveContainerName, uploadContainerName } from "../../api/names.ts";
import { type ArchiveFacts, type ArchiveWork, readArchiveResult, readRefusal, reportsNoBackup } from "./archive.ts";
import { isNodeLost, stampOn } from "./objects.ts";

/** The claim that archives lie on. */
export function archiveClaimFacts(claim: V1PersistentVolumeClaim, clusterUid: string): ArchiveFacts["claim"] {
  const stamp = stampOn(claim);
  const sharesIdentity = claim.metadata?.annotations?.[annotation.sharedIdentity] !== undefined;
  return {
    name: claim.metadata?.name ?? "",
    uid: claim.metadata?.uid ?? "",
    bound: claim.status?.phase === "Bound",
    // A default class is written into the claim by the API server, also when there is one only later.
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
 * The first is said as soon as Kubernetes gives a pod up, five minutes after its node was last heard of; the other one waits, since 1.31,
 * until the pod is gone, and on a lost node it does not go.
 */
const hasFailed = ["FailureTarget", "Failed"];

/** The Job that saves, restores or checks. */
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
    // Its pod may have gone with its node before the operator read its last words.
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
 * A Job that copies the running cluster, and where a bucket is given brings the copy there in the same pod. It tries again by itself, each time
 * with another pod; until it has ended `trouble` is why the last one failed.
 */
export function backupFacts(job: V1Job, pods: readonly V1Pod[]): ArchiveWork {
  const newestFirst = pods.toSorted((a, b) => createdAt(b) - createdAt(a));
  const work = archiveWorkFacts(job, newestFirst.slice(0, 1));
  const ends = newestFirst.map(endsOf);
  const [{ copied, sent, isOnItsWay } = {}] = ends;
  const hasFailedForGood = job.status?.conditions?.some((c) => hasFailed.includes(c.type) && c.status === "True");
  const { failure, failedIn } = ends.find((each) => each.failure) ?? {};
  // It is good on the volume, whatever becomes of its way to the bucket.
  const result = copied?.exitCode === 0 ? readArchiveResult(copied.message) : undefined;
  const location = sent?.exitCode === 0 ? readArchiveResult(sent.message)?.location : undefined;
  const isDone = !isOnItsWay && (copied?.exitCode === 0 || (pods.length === 0 && isComplete(job)));
  return {
    ...work,
    phase: hasFailedForGood ? "Failed" : isDone ? "Succeeded" : "Starting",
    endedAt: work.endedAt ?? timeOf(sent?.finishedAt),
    // Each pod waits a moment for its node and its volume: that is no news of a backup.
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

/** By its name: a mesh or a log shipper may have put containers of its own into the pod. */
function containerOf(pod: V1Pod | undefined): V1ContainerStatus | undefined {
  return pod?.status?.containerStatuses?.find(({ name }) => name === archiveContainerName);
}

function isComplete({ status }: V1Job): boolean {
  return status?.conditions?.some((c) => c.type === "Complete" && c.status === "True") ?? false;
}

/** By the pod's own end: the Job's controller tells of it later, and its last words are the pod's. */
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
