/** Freezes plain data in place. A part that is already frozen is skipped, so shared parts are visited only once. */
export function deepFreeze<T>(value: T): T {
  if (Object.isFrozen(value)) return value;
  for (const inner of Object.values(value as object)) deepFreeze(inner);
  return Object.freeze(value);
}
