type Fields = Record<string, unknown>;

/**
 * Saves memory by replacing parts of `object` with equal parts of `similar`, down to single strings. Objects of one
 * kind differ in little more than their names. Top-level fields are not shared, because readers use the spec object as
 * a cache key. This mutates `object` but never changes its value.
 */
export function shareParts(object: object, like: object): void {
  for (const [key, value] of Object.entries(object)) share(value, (like as Fields)[key]);
}

/** @returns whether both values are equal, including the order of their keys. */
function share(value: unknown, like: unknown): boolean {
  if (value === like) return true;
  if (typeof value !== "object" || typeof like !== "object" || value === null || like === null) return false;
  if (Array.isArray(value) !== Array.isArray(like)) return false;
  const keys = Object.keys(value);
  const others = Object.keys(like);
  let isEqual = keys.length === others.length;
  for (let index = 0; index < keys.length; index++) {
    const key = keys[index] as string;
    const other = (like as Fields)[key];
    if (Object.hasOwn(like, key) && share((value as Fields)[key], other)) (value as Fields)[key] = other;
    else isEqual = false;
    if (key !== others[index]) isEqual = false;
  }
  return isEqual;
}
