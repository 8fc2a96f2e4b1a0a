/** Finds the data structures with `DiscardMergePolicy`, of which a merge keeps only one side's copy. */

import { leaves, type Path } from "../../../hazelcast/config-tree.ts";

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
