import { maxReplicas } from "../../../api/common/validation-limits.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { Millis } from "../../../lib/millis.ts";
import { wasKilledBySignal } from "../../core/messages/explain-container-termination.ts";
import type { Observation } from "../../core/model/observation.ts";
import { newPvcGraceMillis } from "../timing.ts";

/** The names of a cluster's objects that are missing or not ready. Kubernetes reports the reason only in events. */
export interface PendingObjects {
  readonly namespace: string;
  /** The StatefulSet whose controller creates the pods. Its UID excludes the events of a deleted one with the same name. */
  readonly statefulSet: { readonly name: string; readonly uid?: string };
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
  readonly unprovisionedClaim?: string;
  /**
   * How long status has already reported a blocker. With it, a restarted operator does not repeat the grace period that
   * it waits before reading events.
   */
  readonly blockedForMillis: Millis;
}

interface UnstartedPod {
  readonly name: string;
  readonly uid: string;
}

type PendingObjectsInput = Pick<Observation, "now" | "cluster" | "statefulSet" | "pods" | "claims" | "archive">;

export function pendingObjects({
  now,
  cluster,
  statefulSet,
  pods,
  claims,
  archive,
}: PendingObjectsInput): PendingObjects {
  const { name, namespace } = cluster.metadata;
  const replicas = statefulSet?.deleting ? 0 : (statefulSet?.replicas ?? 0);
  // A user may have scaled the StatefulSet manually beyond the maximum.
  const expected = Array.from({ length: Math.min(replicas, maxReplicas) }, (_, ordinal) => ordinal);
  const existingOrdinals = new Set(pods.map((pod) => pod.ordinal));
  const archivePvc = archive?.claim;
  const job = jobWithoutPod(archive);
  const isArchivePvcPending =
    archivePvc &&
    !archivePvc.bound &&
    !archivePvc.deleting &&
    (now - (archivePvc.createdAt ?? 0) < newPvcGraceMillis || isProvisioningRejected(cluster, archivePvc));
  return {
    namespace,
    statefulSet: { name, ...(statefulSet && { uid: statefulSet.uid }) },
    pods: expected.filter((ordinal) => !existingOrdinals.has(ordinal)).map((ordinal) => `${name}-${ordinal}`),
    ...(job && { job }),
    ended: pods.filter(wasKilledExternally).map(({ name, uid }) => ({ name, uid })),
    unstarted: [...pods.filter(isUnstarted).map(({ name, uid }) => ({ name, uid })), ...unstartedArchivePods(archive)],
    claims: [
      ...claims.filter((claim) => !claim.bound && !claim.deleting && expected.includes(claim.ordinal)),
      ...(isArchivePvcPending ? [archivePvc] : []),
    ].map((claim) => claim.name),
    ...(isArchivePvcPending && !archive?.work && { unusedClaim: archivePvc.name }),
    ...(isArchivePvcPending && isProvisioningRejected(cluster, archivePvc) && { unprovisionedClaim: archivePvc.name }),
    blockedForMillis:
      Math.max(0, ...(cluster.status?.blockedBy ?? []).map(({ since }) => now - Date.parse(since))) || 0,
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
function isProvisioningRejected(
  { status }: JetCluster,
  { withoutClass }: NonNullable<NonNullable<PendingObjectsInput["archive"]>["claim"]>,
): boolean {
  return !withoutClass && status?.conditions?.some(({ reason }) => reason === "ArchiveVolumeUnavailable") === true;
}

/** Returns whether a pod has not started and its own status does not explain why. */
function isUnstarted({ address, waitingReason, terminating }: PendingObjectsInput["pods"][number]): boolean {
  return address === undefined && waitingReason === undefined && !terminating;
}

/**
 * Returns whether a pod's member was killed and has not recovered. Only events show whether a failed probe was the
 * cause.
 */
function wasKilledExternally({ ended, ready, terminating }: PendingObjectsInput["pods"][number]): boolean {
  return ended !== undefined && !ended.recovered && !ready && !terminating && wasKilledBySignal(ended);
}

function jobWithoutPod(archive: PendingObjectsInput["archive"]): UnstartedPod | undefined {
  const { work } = archive ?? {};
  const waits = work?.phase === "Starting" && !work.pod && !work.deleting;
  return waits ? { name: work.name, uid: work.uid } : undefined;
}

function unstartedArchivePods(archive: PendingObjectsInput["archive"]): UnstartedPod[] {
  const { pod, phase, address, problem: waitingReason, deleting } = archive?.work ?? {};
  return pod && phase === "Starting" && address === undefined && waitingReason === undefined && !deleting ? [pod] : [];
}
