import { hash } from "node:crypto";

/** Long enough that two different contents of one cluster never meet, short enough to read in `kubectl get`. */
const digits = 20;

/** Hash of plain data: objects equal but for the order of their keys, or keys that are undefined, have the same one. */
export function hashOf(value: unknown): string {
  return hash("sha256", canonicalJson(value), "hex").slice(0, digits);
}

/** JSON with sorted keys and without anything undefined. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(sorted(value)) ?? "null";
}

export function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A copy: with a replacer, JSON.stringify takes several times as long. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isPlainObject(value) || typeof value["toJSON"] === "function") return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, sorted(value[key])]));
}
