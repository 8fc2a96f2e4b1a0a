import type { JetCluster } from "../api/jet-cluster.ts";
import { maxReplicas } from "../api/limits.ts";
import { isKilled } from "../core/evidence/container-end.ts";
import type { Millis, Observation } from "../core/evidence/observation.ts";

/** The names of a cluster's objects that are missing or not ready. Kubernetes reports the reason only in events. */
export interface PendingObjects {
  readonly namespace: string;
  /** The StatefulSet whose controller creates the pods. */
  readonly statefulSet: string;
  /** Pods that should exist but do not. */
  readonly pods: readonly string[];
  /** Pods that are scheduled but have no container yet. They may be waiting for a volume that cannot be mounted. */
  readonly unstarted: readonly UnstartedPod[];
  /** Pods whose member was killed externally and that are not ready again yet. */
  readonly ended: readonly UnstartedPod[];
  /** The save or restore Job, while it has no pod. */
  readonly job?: UnstartedPod;
  /** PVCs that are not bound. */
  readonly claims: readonly string[];
  /** The unbound PVC that no pod uses yet. A member's PVC is never unused, because it is created with its pod. */
  readonly unusedClaim?: string;
  /** The unbound PVC for which status reports that no volume can be provisioned. */
  readonly refusedClaim?: string;
  /**
   * How long status has already reported a blocker, so that a restarted operator does not wait out the grace period
   * again.
   */
  readonly saidFor: Millis;
}

export interface UnstartedPod {
  readonly name: string;
  readonly uid: string;
}

/**
 * How long events are read for a new archive PVC. By then the provisioner has either failed or is waiting for a pod.
 */
const youngMillis = 60_000;

type Seen = Pick<Observation, "now" | "cluster" | "statefulSet" | "pods" | "claims" | "archive">;

export function pendingObjects({ now, cluster, statefulSet, pods, claims, archive }: Seen): PendingObjects {
  const { name, namespace } = cluster.metadata;
  const replicas = statefulSet?.deleting ? 0 : (statefulSet?.replicas ?? 0);
  // A user may have scaled the StatefulSet manually beyond the maximum.
  const expected = Array.from({ length: Math.min(replicas, maxReplicas) }, (_, ordinal) => ordinal);
  const there = new Set(pods.map((pod) => pod.ordinal));
  const saved = archive?.claim;
  const job = jobWithoutPod(archive);
  const isAsked =
    saved &&
    !saved.bound &&
    !saved.deleting &&
    (now - (saved.createdAt ?? 0) < youngMillis || isRefused(cluster, saved));
  return {
    namespace,
    statefulSet: name,
    pods: expected.filter((ordinal) => !there.has(ordinal)).map((ordinal) => `${name}-${ordinal}`),
    ...(job && { job }),
    ended: pods.filter(isEndedFromOutside).map(({ name, uid }) => ({ name, uid })),
    unstarted: [...pods.filter(isUnstarted).map(({ name, uid }) => ({ name, uid })), ...unstartedWork(archive)],
    claims: [
      ...claims.filter((claim) => !claim.bound && !claim.deleting && expected.includes(claim.ordinal)),
      ...(isAsked ? [saved] : []),
    ].map((claim) => claim.name),
    ...(isAsked && !archive?.work && { unusedClaim: saved.name }),
    ...(isAsked && isRefused(cluster, saved) && { refusedClaim: saved.name }),
    saidFor: Math.max(0, ...(cluster.status?.blockedBy ?? []).map(({ since }) => now - Date.parse(since))) || 0,
  };
}

/** Returns whether any object is pending, in which case events are read. */
export function isAnyPending({ pods, unstarted, ended, claims, job }: PendingObjects): boolean {
  return job !== undefined || [pods, unstarted, ended, claims].some((each) => each.length > 0);
}

/**
 * Returns whether status reports that the archive volume cannot be provisioned. A PVC without a storage class is
 * excluded, because that is visible without events.
 */
function isRefused(
  { status }: JetCluster,
  { withoutClass }: NonNullable<NonNullable<Seen["archive"]>["claim"]>,
): boolean {
  return !withoutClass && status?.conditions?.some(({ reason }) => reason === "ArchiveVolumeUnavailable") === true;
}

/** Returns whether a pod has not started and its own status does not explain why. */
function isUnstarted({ address, trouble, terminating }: Seen["pods"][number]): boolean {
  return address === undefined && trouble === undefined && !terminating;
}

/**
 * Returns whether a pod's member was killed and has not recovered. Only events show whether a failed probe was the
 * cause.
 */
function isEndedFromOutside({ ended, ready, terminating }: Seen["pods"][number]): boolean {
  return ended !== undefined && !ended.recovered && !ready && !terminating && isKilled(ended);
}

function jobWithoutPod(archive: Seen["archive"]): UnstartedPod | undefined {
  const { work } = archive ?? {};
  const waits = work?.phase === "Starting" && !work.pod && !work.deleting;
  return waits ? { name: work.name, uid: work.uid } : undefined;
}

function unstartedWork(archive: Seen["archive"]): UnstartedPod[] {
  const { pod, phase, address, trouble, deleting } = archive?.work ?? {};
  return pod && phase === "Starting" && address === undefined && trouble === undefined && !deleting ? [pod] : [];
}
