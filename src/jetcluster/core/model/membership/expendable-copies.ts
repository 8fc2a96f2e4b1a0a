import { minMapBackupCount } from "../../../../api/jetcluster/maps/min-partition-backup-count.ts";
import type { Observation } from "../observation.ts";
import { currentBackupCount } from "./effective-backup-count.ts";

/**
 * Returns how many copies of each partition a group may hold, so that nothing is lost if the whole group is killed. A
 * structure that has no synchronous backup, or an unknown number, allows what a single member holds.
 */
export function expendableCopies(observation: Observation): number {
  const { stateSize, cluster, assumesConfiguredBackups } = observation;
  const found =
    stateSize?.known && stateSize.notKept && !stateSize.carriedOver ? (stateSize.fewBackups ?? []) : undefined;
  const observed = found?.map(({ backups, isAsynchronous }) => (isAsynchronous ? 0 : backups));
  const counts = observed ?? (assumesConfiguredBackups ? [] : [1]);
  return Math.min(currentBackupCount(observation), Math.max(1, Math.min(minMapBackupCount(cluster.spec), ...counts)));
}
