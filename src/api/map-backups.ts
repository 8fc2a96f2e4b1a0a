import type { JetClusterSpec } from "./jet-cluster.ts";
import { mapConfigsOf } from "./map-configs.ts";

/** The number of partition backups of a map that does not configure it (`MapConfig.DEFAULT_BACKUP_COUNT`). */
const engineDefault = 1;

/** Returns the lowest number of partition backups among the user's map configurations, including the default one. */
export function fewestBackups(spec: Pick<JetClusterSpec, "config">): number {
  const { default: others = {}, ...named } = mapConfigsOf(spec);
  return Math.min(...[others, ...Object.values(named)].map(backupsBy));
}

function backupsBy(config: Readonly<Record<string, unknown>>): number {
  const count = Number(config["backup-count"] ?? engineDefault) + Number(config["async-backup-count"] ?? 0);
  return Number.isNaN(count) ? engineDefault : count;
}
