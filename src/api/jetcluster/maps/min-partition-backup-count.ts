import type { JetClusterSpec } from "../jet-cluster.ts";
import { userMapConfigs } from "./read-map-configs.ts";

/** The number of partition backups of a map that does not configure it (`MapConfig.DEFAULT_BACKUP_COUNT`). */
const defaultMapBackupCount = 1;

/** Returns the lowest number of partition backups among the user's map configurations, including the default one. */
export function minMapBackupCount(spec: Pick<JetClusterSpec, "config">): number {
  const { default: others = {}, ...named } = userMapConfigs(spec);
  return Math.min(...[others, ...Object.values(named)].map(totalBackupCount));
}

function totalBackupCount(config: Readonly<Record<string, unknown>>): number {
  const count = Number(config["backup-count"] ?? defaultMapBackupCount) + Number(config["async-backup-count"] ?? 0);
  return Number.isNaN(count) ? defaultMapBackupCount : count;
}
