import { hasUntoldGroups } from "../../api/engine-keys/refusals.ts";
import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { countText } from "./amounts.ts";
import { backupsOfGroups, groupsOf } from "./member-groups.ts";
import { oncePerObservation } from "./once.ts";
import { presentSize } from "./sizes.ts";
import { zoneGroupsOf } from "./zones.ts";

/**
 * Returns the number of partition backups that the engine actually keeps of job state. It is lower than `backupCount`
 * if there are too few partition groups.
 * @param groups The group of each member, if known.
 */
export function backupsKept(spec: JetClusterSpec, groups?: readonly number[]): number {
  if (hasUntoldGroups(spec)) return Math.min(1, spec.backupCount);
  return Math.min(spec.backupCount, backupsOfGroups(spec, groups) ?? spec.backupCount);
}

/**
 * Returns `effectiveBackupCount` for the current members. While a member has no pod, it uses the groups that the ledger
 * recorded when all members were present.
 */
export const backupsNow = oncePerObservation((observation) => {
  const { cluster, statefulSet } = observation;
  const hosts = observation.pods.flatMap(({ address, terminating }) => (terminating ? [] : (address ?? [])));
  const isWhole = hosts.length > 0 && hosts.length >= presentSize(observation);
  const reading = statefulSet?.ledger;
  const before = reading?.kind === "ledger" ? reading.ledger.groups : undefined;
  return backupsKept(
    cluster.spec,
    isWhole ? (zoneGroupsOf(observation, hosts) ?? groupsOf(cluster.spec, hosts)) : before,
  );
});

/** Returns a phrase such as `with only 1 backup` or `without backups`. */
export function fewBackupsText(count: number): string {
  return count === 0 ? "without backups" : `with only ${countText(count, "backup")}`;
}
