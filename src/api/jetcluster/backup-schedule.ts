/** Resolves `spec.backup.schedule`. Its default depends on the cluster's name, so the CRD cannot hold it. */

import { contentHash } from "../../lib/hash.ts";
import { noSchedule } from "../common/cron-schedule-schema.ts";
import type { JetCluster } from "./jet-cluster.ts";
import { usesArchive } from "./spec/lossless-restart.ts";

export function usesDefaultSchedule(cluster: JetCluster): boolean {
  return usesArchive({ cluster }) && cluster.spec.backup?.schedule === undefined;
}

/**
 * Returns the schedule in effect, or undefined if no backups are scheduled. The default minute also depends on the
 * namespace, because many namespaces can have a cluster of the same name.
 */
export function backupSchedule(cluster: JetCluster): string | undefined {
  const { metadata, spec } = cluster;
  if (!usesDefaultSchedule(cluster)) return spec.backup?.schedule === noSchedule ? undefined : spec.backup?.schedule;
  const digits = contentHash([metadata.namespace, metadata.name]).slice(0, 8);
  return `${Number.parseInt(digits, 16) % 60} * * * *`;
}
