import { parseQuantity } from "../../lib/quantity.ts";

/**
 * Paths, such as `["spec", "selector"]`, of maps and lists that the operator owns entirely. An extra entry there counts
 * as a difference.
 */
export type FullyOwnedPaths = readonly (readonly string[])[];

/**
 * Returns whether applying `desired` would change `live`. Only the fields in `desired` are compared, so fields added by
 * defaulting or by other managers are ignored. Below the paths in `whole` they do count, so `desired` must spell out
 * the defaults there.
 * Lists whose entries have a name or a port are matched by that key, and other lists by position and length. Quantities
 * are compared by value, because the API server normalizes them. An empty map or list equals an absent one, because the
 * API server drops it.
 */
export function ownedFieldsDiffer(desired: object, live: object, whole: FullyOwnedPaths = []): boolean {
  return differ(desired, live, [], whole);
}

type Path = readonly string[];

function differ(desired: unknown, live: unknown, path: Path, whole: FullyOwnedPaths): boolean {
  if (desired === undefined) return false;
  if (desired === null) return live !== undefined && live !== null;
  if (Array.isArray(desired)) return listsDiffer(desired, live, path, whole);
  if (typeof desired === "object") return mapsDiffer(desired as Fields, live, path, whole);
  if (desired === live) return false;
  return !(isQuantity(path) && sameQuantity(desired, live));
}

type Fields = Readonly<Record<string, unknown>>;

function mapsDiffer(desired: Fields, live: unknown, path: Path, whole: FullyOwnedPaths): boolean {
  if (live === undefined || live === null) return Object.values(desired).some((value) => value !== undefined);
  if (typeof live !== "object" || Array.isArray(live)) return true;
  const found = live as Fields;
  if (isFullyOwned(path, whole) && Object.keys(found).some((key) => desired[key] === undefined)) return true;
  return Object.keys(desired).some(
    (key) => desired[key] !== found[key] && differ(desired[key], found[key], [...path, key], whole),
  );
}

function listsDiffer(desired: readonly unknown[], live: unknown, path: Path, whole: FullyOwnedPaths): boolean {
  const found: readonly unknown[] = Array.isArray(live) ? live : [];
  const exact = isFullyOwned(path, whole);
  const mergeKey = findMergeKey(desired);
  if (exact || mergeKey === undefined) {
    if (desired.length !== found.length) return true;
    if (mergeKey === undefined)
      return desired.some((item, at) => differ(item, found[at], [...path, String(at)], whole));
  }
  return desired.some((item) => {
    const id = mergeKey(item);
    const same = found.find((candidate) => mergeKey(candidate) === id);
    return same === undefined || differ(item, same, [...path, id ?? ""], whole);
  });
}

/**
 * Returns the function that computes a list entry's server-side apply merge key, or undefined if the list is replaced
 * atomically.
 */
function findMergeKey(items: readonly unknown[]): ((item: unknown) => string | undefined) | undefined {
  const candidates = [
    (item: unknown) => fieldAsString(item, "name"),
    (item: unknown) =>
      fieldAsString(item, "port") && `${fieldAsString(item, "port")}/${fieldAsString(item, "protocol") ?? "TCP"}`,
  ];
  if (items.length === 0) return undefined;
  return candidates.find((candidate) => new Set(items.map(candidate).filter(Boolean)).size === items.length);
}

function fieldAsString(item: unknown, field: string): string | undefined {
  if (item === null || typeof item !== "object") return undefined;
  const value = (item as Fields)[field];
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}

/** Returns whether the path is at or below a fully owned path. */
function isFullyOwned(path: Path, whole: FullyOwnedPaths): boolean {
  return whole.some((above) => above.every((part, at) => part === path[at]));
}

/** Returns whether the API has a quantity at this path. Elsewhere, `1000m` and `1` are different strings. */
function isQuantity(path: Path): boolean {
  return path.some((part) => ["requests", "limits", "capacity", "sizeLimit"].includes(part));
}

function sameQuantity(a: unknown, b: unknown): boolean {
  const left = parseQuantity(String(a));
  const right = parseQuantity(String(b));
  return left !== undefined && right !== undefined && Math.abs(left - right) <= 1e-9 * Math.abs(left);
}
