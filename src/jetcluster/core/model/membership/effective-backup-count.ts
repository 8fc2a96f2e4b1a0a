import { hasUnresolvablePartitionGroups } from "../../../../api/jetcluster/engine-keys/reject-unsupported-settings.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { formatCount } from "../../../../lib/format-numbers.ts";
import type { Observation } from "../observation.ts";
import { observedLedger } from "../observed-ledger.ts";
import { currentClusterSize } from "../spec/desired-and-current-replicas.ts";
import { backupsAllowedByGroups, partitionGroupIndexes } from "./custom-partition-groups.ts";
import { zoneGroupIndexes } from "./group-members-by-zone.ts";

/**
 * Returns the number of partition backups that the engine actually keeps of job state. It is lower than `backupCount`
 * if there are too few partition groups.
 * @param groups The group of each member, if known.
 */
export function effectiveBackupCount(spec: JetClusterSpec, groups?: readonly number[]): number {
  if (hasUnresolvablePartitionGroups(spec)) return Math.min(1, spec.backupCount);
  return Math.min(spec.backupCount, backupsAllowedByGroups(spec, groups) ?? spec.backupCount);
}

/**
 * Returns `effectiveBackupCount` for the current members. While a member has no pod, it uses the groups that the ledger
 * recorded when all members were present.
 */
export function currentBackupCount(observation: Observation): number {
  const { cluster } = observation;
  const hosts = observation.pods.flatMap(({ address, terminating }) => (terminating ? [] : (address ?? [])));
  const allPodsPresent = hosts.length > 0 && hosts.length >= currentClusterSize(observation);
  const before = observedLedger(observation)?.groups;
  return effectiveBackupCount(
    cluster.spec,
    allPodsPresent ? (zoneGroupIndexes(observation, hosts) ?? partitionGroupIndexes(cluster.spec, hosts)) : before,
  );
}

/** Returns a phrase such as `with only 1 backup` or `without backups`. */
export function formatFewBackups(count: number): string {
  return count === 0 ? "without backups" : `with only ${formatCount(count, "backup")}`;
}
