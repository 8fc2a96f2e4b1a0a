/** Functions for trees of plain objects, such as a parsed configuration file. */

import { isPlainObject } from "./hash.ts";
import type { Path } from "./owned-config.ts";

export type Tree = Record<string, unknown>;

/** Deep-merges `overrides` into `base`. Lists are replaced as a whole. Neither argument is modified. */
export function merged(under: Tree, over: Tree): Tree {
  const result = new Map(Object.entries(under));
  for (const [key, value] of Object.entries(over)) {
    const below = result.get(key);
    result.set(key, isPlainObject(value) && isPlainObject(below) ? merged(below, value) : value);
  }
  return Object.fromEntries(result);
}

/** Returns a copy of `tree` without the values at or below `paths`. Dashes and case in keys are ignored. */
export function without(tree: Tree, paths: readonly Path[]): Tree {
  return Object.fromEntries(
    Object.entries(tree).flatMap(([key, value]) => {
      const inside = paths.filter(([first]) => first !== undefined && sameKey(first, key)).map((path) => path.slice(1));
      if (inside.some((path) => path.length === 0)) return [];
      return [[key, isPlainObject(value) && inside.length > 0 ? without(value, inside) : value]];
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
export function isBelow(path: Path, owners: readonly Path[]): boolean {
  return owners.some((owner) => owner.length <= path.length && owner.every((key, i) => sameKey(key, path[i] ?? "")));
}

export function at(tree: unknown, path: Path): unknown {
  return path.reduce<unknown>((node, key) => (isPlainObject(node) ? node[key] : undefined), tree);
}

/** Ignores dashes and case, because the engine also does in some of the places where it reads keys. */
function sameKey(a: string, b: string): boolean {
  return plain(a) === plain(b);
}

function plain(key: string): string {
  return key.replaceAll("-", "").toLowerCase();
}
