/** Finds the data structures with `DiscardMergePolicy`, of which a merge keeps only one side's copy. */

import { at, leaves, type Path } from "../../../hazelcast/config-tree.ts";

const discardingPolicy = /^(com\.hazelcast\.spi\.merge\.)?DiscardMergePolicy$/;

/** A configuration inherits nothing from `default` or from a pattern, so each one is judged by itself. */
export function discardingStructures(config: unknown): Path[] {
  return leaves(config)
    .filter(({ path }) => path.slice(2).join(".") === "merge-policy.class-name")
    .filter(({ value }) => discardingPolicy.test(String(value).trim()))
    .map(({ path }) => path.slice(0, 2));
}

/** Every member has a copy of a replicated map. */
export const isPartitioned = ([section]: Path) => section !== "replicatedmap";

export function backupCountPath(structure: Path): Path {
  return [...structure, structure[0] === "scheduled-executor-service" ? "durability" : "backup-count"];
}

/** The side that wins a merge can be a single member, which then needs a copy of every entry. */
export function mergeCanDiscardEntries(config: unknown, members: number): boolean {
  return discardingStructures(config)
    .filter(isPartitioned)
    .some((structure) => Number(at(config, backupCountPath(structure)) ?? 1) < members - 1);
}
