import { structures } from "../../../../api/jetcluster/archivable-data-structures.ts";
import { configSectionForKind, createConfigLookup, isInternal } from "../../../../hazelcast/data-structure-config.ts";
import { type ClusterContents, nonEmptyStructures } from "../archive/list-state-lost-by-stop.ts";
import type { UnderReplicatedStructure } from "../archive/state-size-types.ts";

/** Hazelcast's default for every partitioned data structure. */
const defaultBackups = 1;
const partitionedKinds = Object.values(structures).flatMap(({ kind, archived }) =>
  archived && kind !== "replicated map" ? [kind] : [],
);

/** `spec.backupCount` applies only to job state. Each data structure has the count of its own configuration. */
export function underReplicatedStructures(contents: ClusterContents, backupCount: number): UnderReplicatedStructure[] {
  const configOf = createConfigLookup(contents.configs);
  return nonEmptyStructures(contents)
    .filter(({ kind, name }) => (partitionedKinds.includes(kind) || kind === "cache") && !isInternal(name))
    .flatMap(({ kind, name }) => {
      // The ringbuffer of a reliable topic uses the configuration with the topic's name.
      const config = configOf(configSectionForKind(kind), name.replace(/^_hz_rb_/, ""));
      const { "backup-count": sync = defaultBackups, "async-backup-count": async = 0 } = config?.settings ?? {};
      const backups = Number(sync) + Number(async);
      const configuredBy = `${configSectionForKind(kind)}.${config?.name ?? "default"}`;
      if (backups > 0 && Number(sync) === 0) return [{ kind, name, backups, configuredBy, isAsynchronous: true }];
      return backups < Math.max(1, backupCount) ? [{ kind, name, backups, configuredBy }] : [];
    })
    .sort((a, b) => (`${a.kind}/${a.name}` < `${b.kind}/${b.name}` ? -1 : 1));
}
