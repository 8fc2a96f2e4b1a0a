/**
 * Hazelcast applies exactly one configuration to a data structure: the one with its exact name, otherwise the pattern
 * that matches the most characters, otherwise `default` (`ConfigUtils.lookupByPattern`,
 * `MatchingPointConfigPatternMatcher`).
 */
export function matchingConfigName(
  structure: string,
  exists: (name: string) => boolean,
  patterns: readonly string[],
): string {
  const name = structure.split("@", 1)[0] ?? "";
  if (exists(name)) return name;
  let applied = "default";
  let longestMatch = -1;
  for (const pattern of patterns) {
    const length = matchLength(pattern, name);
    if (length > longestMatch) {
      applied = pattern;
      longestMatch = length;
    }
  }
  return applied;
}

/**
 * Returns the number of literal characters matched, or -1 if there is no wildcard or no match. Only the first `*` is a
 * wildcard.
 */
function matchLength(pattern: string, name: string): number {
  const star = pattern.indexOf("*");
  const start = pattern.slice(0, Math.max(0, star));
  const end = pattern.slice(star + 1);
  return star >= 0 && name.startsWith(start) && name.endsWith(end) ? start.length + end.length : -1;
}
