type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns whether two values are equal as JSON. Key order is ignored, and an undefined property equals an absent one.
 */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return asJson(a) === asJson(b);
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    return a.every((item, index) => sameJson(item ?? null, b[index] ?? null));
  }
  let unmatchedKeys = 0;
  for (const key in a) {
    const value = (a as Fields)[key];
    if (value === undefined) continue;
    if (!Object.hasOwn(b, key) || !sameJson(value, (b as Fields)[key])) return false;
    unmatchedKeys += 1;
  }
  for (const key in b) if ((b as Fields)[key] !== undefined) unmatchedKeys -= 1;
  return unmatchedKeys === 0;
}

const asJson = (value: unknown) => (typeof value === "number" && !Number.isFinite(value) ? null : value);
