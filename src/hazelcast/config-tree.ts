/** Functions for trees of plain objects, such as a parsed configuration file. */

import { isPlainObject } from "../lib/hash.ts";

/** The path of a key, starting at the root of a configuration file. An owned path includes everything below it. */
export type Path = readonly string[];

export type Tree = Record<string, unknown>;

/** Deep-merges `overrides` into `base`. Lists are replaced as a whole. Neither argument is modified. */
export function mergeTrees(base: Tree, overrides: Tree): Tree {
  const result = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(overrides)) {
    const baseValue = result.get(key);
    result.set(key, isPlainObject(value) && isPlainObject(baseValue) ? mergeTrees(baseValue, value) : value);
  }
  return Object.fromEntries(result);
}

/** Returns a copy of `tree` without the values at or below `paths`. Dashes and case in keys are ignored. */
export function omitPaths(tree: Tree, paths: readonly Path[]): Tree {
  return Object.fromEntries(
    Object.entries(tree).flatMap(([key, value]) => {
      const nestedPaths = paths
        .filter(([first]) => first !== undefined && sameKey(first, key))
        .map((path) => path.slice(1));
      if (nestedPaths.some((path) => path.length === 0)) return [];
      return [[key, isPlainObject(value) && nestedPaths.length > 0 ? omitPaths(value, nestedPaths) : value]];
    }),
  );
}

export interface Leaf {
  readonly path: Path;
  readonly value: unknown;
}

/** Returns all values of a tree with their paths. A list counts as one value, and an empty map is omitted. */
export function leaves(tree: unknown, path: Path = []): Leaf[] {
  const found: Leaf[] = [];
  const visit = (value: unknown, at: Path) => {
    if (isPlainObject(value)) for (const key of Object.keys(value)) visit(value[key], [...at, key]);
    else if (value !== undefined) found.push({ path: at, value });
  };
  visit(tree, path);
  return found;
}

/** Whether `path` is at or below one of `prefixes`. Dashes and case in keys are ignored. */
export function isAtOrBelow(path: Path, prefixes: readonly Path[]): boolean {
  return prefixes.some(
    (prefix) => prefix.length <= path.length && prefix.every((key, i) => sameKey(key, path[i] ?? "")),
  );
}

export function at(tree: unknown, path: Path): unknown {
  return path.reduce<unknown>((node, key) => (isPlainObject(node) ? node[key] : undefined), tree);
}

/** Ignores dashes and case, because the engine ignores them too in some of the places where it reads keys. */
function sameKey(a: string, b: string): boolean {
  return normalizeKey(a) === normalizeKey(b);
}

function normalizeKey(key: string): string {
  return key.replaceAll("-", "").toLowerCase();
}
