/**
 * Compares the spec with the running cluster to determine whether a stop, a rolling update or a full restart is needed.
 */

import { canceledRestoreValue } from "../archive/restore-request-annotation.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { Observation } from "../observation.ts";
import { noPodRuns } from "../pods/find-stuck-and-non-member-pods.ts";
import { heldPods } from "../pods/held-pods.ts";
import { desiredReplicas } from "./desired-and-current-replicas.ts";

/**
 * Returns whether the whole cluster must stop, because of `suspend`, `replicas: 0`, the deletion of the JetCluster, or
 * that of pods whose members cannot hand their data over.
 */
export function isStopRequested({
  cluster,
  deleting,
  pods,
}: Pick<ClusterContext, "cluster" | "deleting" | "pods">): boolean {
  return cluster.spec.suspend || desiredReplicas(cluster.spec) === 0 || deleting || heldPods({ pods }).length > 0;
}

/**
 * Returns whether the user changed the part of the spec that determines the pods. A template that differs only because
 * the operator was upgraded does not count, and remains pending. Nor does an edit of settings that the members have refused.
 */
export function podSpecChanged({ statefulSet, specHash }: Observation): boolean {
  if (statefulSet?.specHash === undefined) return false;
  return statefulSet.specHash !== specHash && statefulSet.settings?.refused?.specHash !== specHash;
}

/**
 * Returns whether a spec change cannot be applied by a rolling update, because it affects a setting that all members
 * must share or because the only member is running. An edit that only spells out a default produces identical pods and
 * restarts nothing. For a single member, the pod's own template hash decides, because a scale-up that found no capacity
 * may have left another template in the StatefulSet.
 */
export function needsFullRestart(context: ClusterContext): boolean {
  const { statefulSet, templateHash, pods } = context;
  if (!statefulSet || !podSpecChanged(context)) return false;
  if (revertsSerializationChange(context)) return false;
  const mustRestartTogether = sharedSettingsChanged(context) || usesCpSubsystem(context);
  if (mustRestartTogether && statefulSet.templateHash !== templateHash) return true;
  const hasOutdatedPods = pods.some((pod) => pod.templateHash !== templateHash);
  return statefulSet.replicas === 1 && hasOutdatedPods && !noPodRuns(context);
}

/**
 * Returns whether the spec reverts a serialization change that was applied by a rolling update. After such a change,
 * members can neither read older data nor start jobs, and nothing can be saved. Reverting it by another rolling update
 * repairs them, because data migrates between members in its serialized form (observed on real engines).
 */
export function revertsSerializationChange(context: ClusterContext): boolean {
  const { statefulSet, restartHash, sharedChanges } = context;
  const onlyRevertsSerialization = sharedChanges.every(
    ({ key, replaces }) => replaces && key.startsWith("hazelcast.serialization."),
  );
  const canRollOut = statefulSet?.restartHash === restartHash && context.replicas > 1;
  return cannotReadJobs(context) && onlyRevertsSerialization && canRollOut && sharedChanges.length > 0;
}

export function cannotReadJobs({ jobs }: Observation): boolean {
  return jobs?.known === false && jobs.otherSerialization === true;
}

function sharedSettingsChanged({ statefulSet, restartHash, sharedChanges }: Observation): boolean {
  const other = statefulSet?.restartHash !== undefined && statefulSet.restartHash !== restartHash;
  return other || sharedChanges.length > 0;
}

/**
 * Returns whether the CP subsystem is enabled, which rules out rolling updates. A restarted member counts as new and
 * does not rejoin the CP subsystem. When the last original member leaves, the subsystem is gone and its data structures
 * never respond again (observed on real engines). Members that start together form a new one.
 */
export function usesCpSubsystem({ cluster }: Observation): boolean {
  const consensus = cluster.spec.config?.hazelcast?.["cp-subsystem"];
  const count = typeof consensus === "object" && consensus !== null && "cp-member-count" in consensus;
  return count && Number(consensus["cp-member-count"]) > 0;
}

/**
 * Returns the cluster name of the running members. A name that was edited in the spec applies only to the next members.
 */
export function runningClusterName({ cluster, statefulSet }: Pick<Observation, "cluster" | "statefulSet">): string {
  return statefulSet?.clusterName ?? cluster.spec.clusterName ?? cluster.metadata.name;
}

export function isStopWithdrawn(context: ClusterContext): boolean {
  return isStopForCanceledRestore(context) || (!isStopRequested(context) && !needsFullRestart(context));
}

/** Whether the only reason to stop is a `spec.suspend` that was set for a restore, which an edit has canceled since. */
export function isStopForCanceledRestore(context: ClusterContext): boolean {
  const { cluster, ledger } = context;
  const { uid, generation = 0 } = cluster.metadata;
  const value = canceledRestoreValue(cluster.metadata, ledger);
  if (!cluster.spec.suspend || value === undefined) return false;
  // Two edits that no operator has recorded may have been a start and a new stop.
  if (!value.startsWith(`${uid}/${generation - 1}/`) && value !== ledger?.canceledRestore) return false;
  return !isStopRequested({ ...context, cluster: { ...cluster, spec: { ...cluster.spec, suspend: false } } });
}
