type Fields = Record<string, unknown>;

/**
 * Saves memory by replacing parts of `object` with equal parts of `similar`, down to single strings. Objects of one
 * kind differ in little more than their names. Top-level fields are not shared, because readers use the spec object as
 * a cache key. This mutates `object` but never changes its value.
 */
export function shareEqualParts(object: object, similar: object): void {
  for (const [key, value] of Object.entries(object)) share(value, (similar as Fields)[key]);
}

/** @returns whether both values are equal, including the order of their keys. */
function share(value: unknown, similar: unknown): boolean {
  if (value === similar) return true;
  if (typeof value !== "object" || typeof similar !== "object" || value === null || similar === null) return false;
  if (Array.isArray(value) !== Array.isArray(similar)) return false;
  const keys = Object.keys(value);
  const others = Object.keys(similar);
  let isEqual = keys.length === others.length;
  for (let index = 0; index < keys.length; index++) {
    const key = keys[index] as string;
    const other = (similar as Fields)[key];
    if (Object.hasOwn(similar, key) && share((value as Fields)[key], other)) (value as Fields)[key] = other;
    else isEqual = false;
    if (key !== others[index]) isEqual = false;
  }
  return isEqual;
}
