import type { JetCluster } from "../api/jet-cluster.ts";
import { maxReplicas } from "../api/limits.ts";
import { isKilled } from "../core/evidence/container-end.ts";
import type { Millis, Observation } from "../core/evidence/observation.ts";

/** Objects of a cluster that are missing or not ready, by name: Kubernetes says why in events alone. */
export interface PendingObjects {
  readonly namespace: string;
  /** The StatefulSet whose controller makes the pods. */
  readonly statefulSet: string;
  /** Pods that should be there and are not. */
  readonly pods: readonly string[];
  /** Pods that have a node and no container yet: they may wait for a volume that cannot be mounted. */
  readonly unstarted: readonly UnstartedPod[];
  /** Pods whose member something outside has ended, and which is not ready again. */
  readonly ended: readonly UnstartedPod[];
  /** The Job that saves or restores, while it has no pod. */
  readonly job?: UnstartedPod;
  /** Claims without a volume. */
  readonly claims: readonly string[];
  /** The one of them that no pod uses yet. A member's claim is made with its pod. */
  readonly unusedClaim?: string;
  /** The one of which status says that it gets no volume. */
  readonly refusedClaim?: string;
  /** For how long status has named something that is waited for: an operator that has just started need not be patient once more. */
  readonly saidFor: Millis;
}

export interface UnstartedPod {
  readonly name: string;
  readonly uid: string;
}

/** How long the volume of a new archive claim is asked after: the provisioner has refused by then, or waits for a pod. */
const youngMillis = 60_000;

type Seen = Pick<Observation, "now" | "cluster" | "statefulSet" | "pods" | "claims" | "archive">;

export function pendingObjects({ now, cluster, statefulSet, pods, claims, archive }: Seen): PendingObjects {
  const { name, namespace } = cluster.metadata;
  const replicas = statefulSet?.deleting ? 0 : (statefulSet?.replicas ?? 0);
  // A user may have scaled the StatefulSet by hand beyond all bounds.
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

/** Whether there is any: events are read then. */
export function isAnyPending({ pods, unstarted, ended, claims, job }: PendingObjects): boolean {
  return job !== undefined || [pods, unstarted, ended, claims].some((each) => each.length > 0);
}

/** Status says that nothing makes its volume. Where the claim names no class, that is seen without events. */
function isRefused(
  { status }: JetCluster,
  { withoutClass }: NonNullable<NonNullable<Seen["archive"]>["claim"]>,
): boolean {
  return !withoutClass && status?.conditions?.some(({ reason }) => reason === "ArchiveVolumeUnavailable") === true;
}

/** Nothing that Kubernetes has written into the pod itself says what it waits for. */
function isUnstarted({ address, trouble, terminating }: Seen["pods"][number]): boolean {
  return address === undefined && trouble === undefined && !terminating;
}

/** That a probe has failed is in events alone. */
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
