import { structures } from "../../api/structures.ts";
import { isInternal, lookupIn, sectionOf } from "../../hazelcast/structure-config.ts";
import { filledStructures, type HeldState } from "./not-kept.ts";

/** A data structure that has fewer partition backups than job state has. */
export interface FewBackups {
  readonly kind: string;
  readonly name: string;
  readonly backups: number;
  /** The configuration that applies to it, such as `map.default`. */
  readonly configuredBy: string;
}

/** Hazelcast's default for every partitioned data structure. */
const defaultBackups = 1;
const partitioned = Object.values(structures).flatMap(({ kind, archived }) =>
  archived && kind !== "replicated map" ? [kind] : [],
);

/** `spec.backupCount` applies only to job state. Each data structure has the count of its own configuration. */
export function withFewerBackups(held: HeldState, backupCount: number): FewBackups[] {
  const configOf = lookupIn(held.configs);
  return filledStructures(held)
    .filter(({ kind, name }) => (partitioned.includes(kind) || kind === "cache") && !isInternal(name))
    .flatMap(({ kind, name }) => {
      // The ringbuffer of a reliable topic uses the configuration with the topic's name.
      const config = configOf(sectionOf(kind), name.replace(/^_hz_rb_/, ""));
      const { "backup-count": sync = defaultBackups, "async-backup-count": async = 0 } = config?.settings ?? {};
      const backups = Number(sync) + Number(async);
      const configuredBy = `${sectionOf(kind)}.${config?.name ?? "default"}`;
      return backups < backupCount ? [{ kind, name, backups, configuredBy }] : [];
    })
    .sort((a, b) => (`${a.kind}/${a.name}` < `${b.kind}/${b.name}` ? -1 : 1));
}
