/**
 * Reconstructs the contents of a lost ledger from the StatefulSet, the pods, the status and the stamps. A stamp is an
 * annotation on a PVC that copies part of the ledger.
 */

import { keepsStateOnMemberVolumes, usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { Archive } from "../ledger/archive-record-schema.ts";
import type { LedgerJobRecords, SuspendedJob, WaitingJob } from "../ledger/job-record-schemas.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { LossRecord } from "../ledger/loss-record.ts";
import type { ClaimRecord } from "../ledger/pvc-recovery-annotation.ts";
import { vanishedStatus } from "./loss/detect-vanished-jobs.ts";
import { type Observation, observationTime } from "./observation.ts";
import { desiredReplicas, sizeToKeepPods } from "./spec/desired-and-current-replicas.ts";

/** What can be recovered about a cluster whose ledger is lost. */
export interface RecoveredState {
  /**
   * The number of members that the cluster had. If the state comes from an earlier JetCluster that has no members left,
   * this is the size in the spec.
   */
  readonly size: number;
  /** True if the state comes from an earlier JetCluster of the same name. */
  readonly ofPredecessor: boolean;
  readonly quorumBase: number;
  /** The highest epoch in any PVC stamp, or 0 if there is none. */
  readonly epoch: number;
  readonly version: string;
  readonly defaultResources?: ClaimRecord["defaultResources"];
  readonly hasTls?: ClaimRecord["hasTls"];
  /**
   * The engine's cluster ID when the cluster was last seen complete. It is set if the cluster was running and a
   * different ID would mean that its in-memory state is lost.
   */
  readonly clusterId?: string | undefined;
  /** What was lost when the earlier JetCluster was deleted. */
  readonly unsaved: ClaimRecord["unsaved"];
  readonly loss?: LossRecord | undefined;
  readonly splits?: ClaimRecord["splits"];
  readonly mapRestores?: ClaimRecord["mapRestores"];
  readonly jobsOnHold?: ClaimRecord["jobsOnHold"];
  readonly trialOf?: ClaimRecord["trialOf"];
  readonly uploadDue?: ClaimRecord["uploadDue"];
  readonly inBucket?: ClaimRecord["inBucket"];
  readonly inherited?: Ledger["inherited"];
  /** The newest verified archive. */
  readonly archive: Archive | undefined;
  /**
   * True if the cluster was stopped with this archive and no job has resumed since, so the archive holds all its state.
   */
  readonly stopped: boolean;
  /** The jobs that the operator suspended and must resume. */
  readonly suspended: readonly SuspendedJob[];
  /** The jobs that wait to be resumed, as the stamp has them. */
  readonly waiting: readonly WaitingJob[];
  /** The lost jobs that the user has not acknowledged. */
  readonly vanished?: LedgerJobRecords["vanished"];
}

/**
 * Recovers the cluster's state after the ledger was removed or was deleted with its StatefulSet. Live objects take
 * precedence: the StatefulSet's replicas and orphaned pods. Next comes the status, and then the newest PVC stamp.
 * `quorumBase` is the highest value from any source, because losing the ledger must not let a minority pass as a
 * majority.
 * @returns Undefined if the cluster has never existed.
 */
export function recoverState(observation: Observation): RecoveredState | undefined {
  const { status } = observation.cluster;
  const claims = [...observation.claims, ...(observation.archive?.claim ? [observation.archive.claim] : [])];
  const stamps = claims.flatMap((claim) =>
    claim.stamp && isStampedByThisCluster(claim, observation) ? [claim.stamp] : [],
  );
  const newest = stamps.sort((a, b) => b.epoch - a.epoch)[0];
  const base = status?.quorum?.base;
  const known = lastKnownSize(observation);
  const ofPredecessor = known === 0 && newest !== undefined && newest.uid !== observation.cluster.metadata.uid;
  const freshSize = ofPredecessor ? sizeForFreshRestore(observation) : 0;
  const size = known || freshSize || newest?.formedSize || base;
  if (!size) return undefined;
  return {
    size,
    ofPredecessor,
    quorumBase: Math.max(size, base ?? 0, freshSize > 0 ? 0 : (newest?.quorumBase ?? 0)),
    epoch: newest?.epoch ?? 0,
    version: newest?.version ?? status?.version ?? observation.engine.version,
    clusterId: lastClusterId(newest, observation),
    defaultResources: newest?.defaultResources,
    hasTls: newest?.hasTls,
    unsaved: newest?.unsaved,
    loss: newest?.loss,
    splits: newest?.splits,
    mapRestores: newest?.mapRestores,
    jobsOnHold: newest?.jobsOnHold,
    trialOf: newest?.trialOf,
    uploadDue: newest?.uploadDue,
    inBucket: newest?.inBucket,
    inherited: inheritedFrom(newest, observation),
    archive: newest?.archive,
    stopped: newest?.stopped ?? false,
    suspended: newest?.suspended ?? [],
    waiting: newest?.waiting ?? [],
    vanished: vanishedJobsInStatus(observation),
  };
}

/** A stamp with a copy but no cluster ID shows a total loss. The status then has the ID of the empty members, which would hide it. */
function lastClusterId(stamp: ClaimRecord | undefined, observation: Observation): string | undefined {
  const { metadata, status } = observation.cluster;
  const showsLoss = stamp?.archive && stamp.uid === metadata.uid && !stamp.stopped && stamp.clusterId === undefined;
  return showsLoss || keepsStateOnMemberVolumes(observation) ? undefined : (status?.clusterId ?? stamp?.clusterId);
}

/** The ledger can be rebuilt before the status has turned these into jobs that are yet to be checked. */
function vanishedJobsInStatus(observation: Observation): LedgerJobRecords["vanished"] {
  return (observation.cluster.status?.jobs ?? [])
    .filter(({ status }) => status === vanishedStatus)
    .map(({ id, name }) => ({ id, ...(name !== undefined && { name }), at: observationTime(observation) }));
}

/** A stamp is as old as the content of its volume, so only a bucket can have newer copies. */
function inheritedFrom(stamp: ClaimRecord | undefined, { cluster }: Observation): Ledger["inherited"] {
  if (!stamp || stamp.uid === cluster.metadata.uid || !cluster.spec.backup?.to) return undefined;
  return { uids: [stamp.uid], passedOverUntil: stamp.passedOverUntil };
}

interface StampedPvc {
  readonly stamp: ClaimRecord | undefined;
  /** The ordinal of the member that uses the PVC. The archive PVC has none. */
  readonly ordinal?: number;
}

/**
 * Returns whether the PVC was stamped by this JetCluster, or by an earlier one with the same name, cluster name and
 * mode. A PVC of such an earlier JetCluster counts as a stopped cluster that is to be started again. The operator never
 * mounts another cluster's data on a guess.
 */
export function isStampedByThisCluster({ stamp, ordinal }: StampedPvc, observation: Observation): boolean {
  const { metadata, spec } = observation.cluster;
  if (!stamp) return false;
  if (stamp.uid === metadata.uid) return true;
  const isUsed = ordinal === undefined ? usesArchive(observation) : keepsStateOnMemberVolumes(observation);
  return isUsed && stamp.clusterName === (spec.clusterName ?? metadata.name);
}

/**
 * Returns the size in the spec if an earlier JetCluster left only its archive PVC, because an archive can be restored
 * into any number of members. Returns 0 if it left pods or member volumes, which must all come back.
 */
function sizeForFreshRestore(observation: Observation): number {
  const { pods, earlierPods, cluster } = observation;
  return keepsStateOnMemberVolumes(observation) || pods.length + earlierPods.length > 0
    ? 0
    : desiredReplicas(cluster.spec);
}

/**
 * Returns the last known size. If the StatefulSet is gone, there may be pods that the operator does not see, because a
 * cache lags or a pod is being recreated. The status then supplies the size: `replicas` until a reconcile has noticed
 * the deletion, and the quorum base afterwards.
 */
function lastKnownSize(observation: Observation): number {
  const { statefulSet, cluster } = observation;
  const size = Math.max(statefulSet?.replicas ?? 0, sizeToKeepPods(observation));
  return statefulSet && size > 0 ? size : Math.max(size, cluster.status?.replicas || cluster.status?.quorum?.base || 0);
}

/** Pods that are about to go with their deleted JetCluster count only if its PVC was kept. */
export function mayHaveState(
  context: Pick<Observation, "cluster" | "pods" | "earlierPods">,
  recovered: RecoveredState | undefined,
): boolean {
  if (!recovered) return false;
  if (context.pods.length + context.earlierPods.length > 0) return true;
  return !recovered.ofPredecessor || recovered.archive !== undefined || keepsStateOnMemberVolumes(context);
}
