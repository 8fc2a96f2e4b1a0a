/** Converts the StatefulSet, pods, data PVCs and PodDisruptionBudget into the facts of an observation. */

import type {
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodCondition,
  V1PodDisruptionBudget,
  V1StatefulSet,
} from "@kubernetes/client-node";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { annotation, engineContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { readMapStores } from "../../../../api/jetcluster/maps/detect-map-stores.ts";
import { readLedger } from "../../ledger/ledger-annotation.ts";
import { readStamp, type StampFacts } from "../../ledger/pvc-recovery-annotation.ts";
import { extractTerminationCause } from "../../messages/extract-termination-cause.ts";
import type { BudgetFacts, ClaimFacts, StatefulSetFacts } from "../child-object-facts.ts";
import { readSettingsRecord } from "../settings/settings-record.ts";
import { changedSecrets, hasSidecar, normalWaitingReasons, unreadyContainer } from "./init-and-sidecar-status.ts";
import { memberAddress, memberFamily, podFamilies } from "./ip-families.ts";
import type { ContainerTermination, PodFacts } from "./pod-facts.ts";
import { missingPlacement, readPlacement } from "./pod-zone-and-public-address.ts";

/** Marks raw JSON from the API server. Its times are strings, although the client's types declare them as Date. */
type Raw<T> = T;

export function statefulSetFacts(statefulSet: Raw<V1StatefulSet>): StatefulSetFacts {
  const annotations = statefulSet.metadata?.annotations ?? {};
  const ledgerText = annotations[annotation.ledger];
  const engine = statefulSet.spec?.template?.spec?.containers.find(({ name }) => name === engineContainerName);
  const { requests, limits } = engine?.resources ?? {};
  return {
    uid: statefulSet.metadata?.uid ?? "",
    replicas: statefulSet.spec?.replicas ?? 1,
    deleting: statefulSet.metadata?.deletionTimestamp !== undefined,
    ledger: readLedger(ledgerText),
    ledgerText,
    specHash: annotations[annotation.specHash],
    restartHash: annotations[annotation.restartHash],
    restartAt: statefulSet.spec?.template?.metadata?.annotations?.[annotation.restartAt],
    ipFamily: memberFamily(statefulSet.spec?.template?.metadata),
    ...tlsFact(statefulSet.spec?.template?.metadata),
    clusterName: annotations[annotation.clusterName],
    engineImage: engine?.image,
    resources: (requests ?? limits) && { ...(requests && { requests }), ...(limits && { limits }) },
    mapStores: readMapStores(annotations[annotation.mapStores]),
    templateHash: annotations[annotation.templateHash],
    settings: readSettingsRecord(annotations[annotation.settings]),
  };
}

function tlsFact(metadata: V1Pod["metadata"]): Pick<PodFacts, "hasTls"> {
  return metadata?.annotations?.[annotation.tls] === undefined ? {} : { hasTls: true };
}

/** Returns the facts about the cluster's pods, sorted by ordinal. */
export function podFacts(cluster: JetCluster, pods: readonly Raw<V1Pod>[]): PodFacts[] {
  return pods
    .flatMap((pod) => {
      const ordinal = parseOrdinal(pod.metadata?.name ?? "", cluster.metadata.name);
      if (ordinal === undefined) return [];
      const facts = podFactsCache.get(pod) ?? computePodFacts(pod, ordinal);
      podFactsCache.set(pod, facts);
      return facts;
    })
    .sort((a, b) => a.ordinal - b.ordinal);
}

/**
 * Each reconcile reads the pods several times. Caching by object identity is safe, because objects are never mutated.
 */
const podFactsCache = new WeakMap<object, PodFacts>();

function computePodFacts(pod: Raw<V1Pod>, ordinal: number): PodFacts {
  const terminating = pod.metadata?.deletionTimestamp !== undefined;
  // A pod stays Pending if a sidecar's image is missing, even though its member has joined and holds data.
  const running =
    pod.status?.phase === "Running" || (pod.status?.phase === "Pending" && engineStartTime(pod) !== undefined);
  const other = unreadyContainer(pod);
  const place = readPlacement(pod);
  const startedAt = engineStartTime(pod);
  const failsBeforeEngine = pod.status?.phase === "Pending" && other?.failure !== undefined && startedAt === undefined;
  const waitsFor = running ? [] : missingPlacement(place);
  const beforeEngine = failsBeforeEngine
    ? `${other.name}: ${other.failure}`
    : waitsFor.map((what) => `waits for its ${what}`)[0];
  return {
    name: pod.metadata?.name ?? "",
    ordinal,
    uid: pod.metadata?.uid ?? "",
    address: running ? memberAddress(pod) : undefined,
    ipFamilies: podFamilies(pod),
    ready: running && pod.status?.conditions?.find((c) => c.type === "Ready")?.status === "True",
    terminating,
    hasOwner: Boolean(pod.metadata?.ownerReferences?.length),
    ...(terminating && { graceMillis: 1_000 * (pod.metadata?.deletionGracePeriodSeconds ?? 0) }),
    deletionDeadline: terminating ? Date.parse(String(pod.metadata?.deletionTimestamp)) : undefined,
    node: pod.status?.hostIP,
    nodeLost: isNodeLost(pod),
    down: isEngineDown(pod) || failsBeforeEngine,
    ...(awaitsRestart(pod) && { awaitsRestart: true }),
    createdAt: Date.parse(String(pod.metadata?.creationTimestamp ?? "")),
    startedAt,
    templateHash: pod.metadata?.annotations?.[annotation.templateHash],
    ...tlsFact(pod.metadata),
    waitingReason: terminating ? undefined : (podWaitingReason(pod) ?? beforeEngine),
    limitedElsewhere: hasMemoryLimit(pod),
    ended: lastTermination(pod),
    otherContainer: other,
    ...(running && hasSidecar(pod) && { hasSidecar: true }),
    readyButForSidecar:
      running && (other !== undefined || waitsForReadinessGate(pod)) && engineContainerStatus(pod)?.ready === true,
    changedSecrets: changedSecrets(pod, startedAt),
    place,
  };
}

/**
 * Returns whether the pod's node has stopped reporting. Kubernetes then marks the pod as not ready, but keeps the
 * container readiness that the kubelet last reported. An unmet readiness gate looks the same, so it is excluded.
 */
export function isNodeLost(pod: PodConditions): boolean {
  const condition = (type: string) => pod.status?.conditions?.find((c) => c.type === type);
  const ready = condition("Ready");
  if (pod.status?.phase !== "Running" || waitsForReadinessGate(pod)) return false;
  return ready?.status === "False" && condition("ContainersReady")?.status === "True";
}

interface PodConditions {
  readonly status?:
    | { readonly phase?: string; readonly conditions?: readonly Pick<V1PodCondition, "type" | "status" | "reason">[] }
    | undefined;
}

function waitsForReadinessGate({ status }: PodConditions): boolean {
  return status?.conditions?.find((c) => c.type === "Ready")?.reason === "ReadinessGatesNotReady";
}

/** Returns the PodDisruptionBudget's limit, and whether the disruption controller has observed it. */
export function budgetFacts(budget: Raw<V1PodDisruptionBudget> | undefined): BudgetFacts | undefined {
  if (!budget) return undefined;
  const { maxUnavailable } = budget.spec ?? {};
  return {
    maxUnavailable: typeof maxUnavailable === "number" ? maxUnavailable : Number.POSITIVE_INFINITY,
    observedByController:
      budget.metadata?.generation !== undefined && budget.status?.observedGeneration === budget.metadata.generation,
  };
}

const messageLimit = 300;

/** Finds the container by name, because an admission webhook may insert another container before it. */
function engineContainerStatus(pod: Raw<V1Pod>) {
  return pod.status?.containerStatuses?.find((container) => container.name === engineContainerName);
}

/**
 * A container takes seconds to become ready. A change of the Ready condition within this time after the container's
 * start does not indicate recovery, because the kubelet may record that the previous container was unready only after
 * the new one runs.
 */
const readyAfterMillis = 5_000;

function lastTermination(pod: Raw<V1Pod>): ContainerTermination | undefined {
  const engine = engineContainerStatus(pod);
  const end = engine?.state?.terminated ?? engine?.lastState?.terminated;
  if (!engine || !end) return undefined;
  const ready = pod.status?.conditions?.find((c) => c.type === "Ready");
  const changedAt = Date.parse(String(ready?.lastTransitionTime));
  // @foreign JVM
  return {
    reason: end.reason,
    exitCode: end.exitCode,
    terminationMessage: extractTerminationCause(end.message),
    ...(end.message?.includes("java.lang.OutOfMemoryError") && { outOfMemory: true }),
    recovered: engine.ready || changedAt > (engineStartTime(pod) ?? Number.NaN) + readyAfterMillis,
  };
}

const limitRangerPattern = new RegExp(`memory[^;]* limit for container ${engineContainerName}(;|$)`);

/**
 * The kubelet reports the limits since Kubernetes 1.33. A LimitRange leaves an annotation in every version.
 * @foreign Kubernetes
 */
function hasMemoryLimit(pod: Raw<V1Pod>): boolean {
  const mark = pod.metadata?.annotations?.["kubernetes.io/limit-ranger"] ?? "";
  return limitRangerPattern.test(mark) || engineContainerStatus(pod)?.resources?.limits?.["memory"] !== undefined;
}

/** Checks only the engine container, because another container may be waiting while the member runs. */
function isEngineDown(pod: Raw<V1Pod>): boolean {
  const reason = engineContainerStatus(pod)?.state?.waiting?.reason;
  return reason !== undefined && !normalWaitingReasons.has(reason);
}

/** The kubelet may report a part of the back-off as `terminated`. */
function awaitsRestart(pod: Raw<V1Pod>): boolean {
  const { state, lastState } = engineContainerStatus(pod) ?? {};
  const isBackingOff = state?.waiting?.reason === "CrashLoopBackOff" || state?.terminated !== undefined;
  return isBackingOff && lastState?.terminated !== undefined && pod.metadata?.deletionTimestamp === undefined;
}

function engineStartTime(pod: Raw<V1Pod>): number | undefined {
  const startedAt = engineContainerStatus(pod)?.state?.running?.startedAt;
  return startedAt === undefined ? undefined : Date.parse(String(startedAt));
}

/** Returns the reason why the pod does not run, as reported by the scheduler or the kubelet. */
function podWaitingReason(pod: Raw<V1Pod>): string | undefined {
  const unscheduled = pod.status?.conditions?.find((c) => c.type === "PodScheduled" && c.status === "False");
  if (unscheduled) return formatReason(unscheduled.reason ?? "Unschedulable", unscheduled.message);
  for (const container of pod.status?.containerStatuses ?? []) {
    const waiting = container.state?.waiting;
    if (waiting?.reason && !normalWaitingReasons.has(waiting.reason))
      return formatReason(waiting.reason, waiting.message);
  }
  return pod.status?.phase === "Failed" ? formatReason(pod.status.reason ?? "Failed", pod.status.message) : undefined;
}

function formatReason(reason: string, message: string | undefined): string {
  return message ? `${reason}: ${message.slice(0, messageLimit)}` : reason;
}

export function claimFacts(cluster: JetCluster, claims: readonly Raw<V1PersistentVolumeClaim>[]): ClaimFacts[] {
  return claims
    .flatMap((claim) => {
      const ordinal = parseOrdinal(claim.metadata?.name ?? "", `data-${cluster.metadata.name}`);
      if (ordinal === undefined) return [];
      return [
        {
          name: claim.metadata?.name ?? "",
          uid: claim.metadata?.uid ?? "",
          ordinal,
          bound: claim.status?.phase === "Bound",
          restored: claim.spec?.dataSource !== undefined || claim.spec?.dataSourceRef !== undefined,
          deleting: claim.metadata?.deletionTimestamp !== undefined,
          requested: claim.spec?.resources?.requests?.["storage"],
          ...stampFacts(claim),
          deletedWithCluster: (claim.metadata?.ownerReferences ?? []).some(
            (owner) => owner.uid === cluster.metadata.uid,
          ),
        },
      ];
    })
    .sort((a, b) => a.ordinal - b.ordinal);
}

const stampFactsCache = new WeakMap<object, StampFacts>();

export function stampFacts(claim: Raw<V1PersistentVolumeClaim>): StampFacts {
  const facts = stampFactsCache.get(claim) ?? readStamp(claim.metadata?.annotations?.[annotation.stamp]);
  stampFactsCache.set(claim, facts);
  return facts;
}

/** Returns 2 for the name `orders-2` and the prefix `orders`. Returns undefined if the name does not have that form. */
function parseOrdinal(name: string, prefix: string): number | undefined {
  if (!name.startsWith(`${prefix}-`)) return undefined;
  const rest = name.slice(prefix.length + 1);
  return /^(0|[1-9]\d{0,5})$/.test(rest) ? Number(rest) : undefined;
}
