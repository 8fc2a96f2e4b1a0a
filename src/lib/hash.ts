import { hash } from "node:crypto";

/** The hash is long enough to avoid collisions within one cluster, and short enough to read in `kubectl get`. */
const hashLength = 20;

/** Hashes plain data. The order of keys and keys with undefined values do not affect the result. */
export function contentHash(value: unknown): string {
  return hash("sha256", canonicalJson(value), "hex").slice(0, hashLength);
}

/** Serializes a value as JSON with sorted keys and without undefined values. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(withSortedKeys(value)) ?? "null";
}

export function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns a deep copy with sorted keys. Sorting in a JSON.stringify replacer takes several times as long. */
function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isPlainObject(value) || typeof value["toJSON"] === "function") return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys(value[key])]));
}
