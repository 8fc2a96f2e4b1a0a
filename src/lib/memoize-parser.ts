import { deepFreeze } from "./deep-freeze.ts";

/** The limit on the total length of the texts that one parser remembers. */
const maxRememberedLength = 100_000;

/**
 * Remembers the results for recent texts, because the reconciles of a busy cluster read the same records many times a
 * second. Results are frozen, since callers share them.
 */
export function memoizeParser<T>(parse: (text: string | undefined) => T): (text: string | undefined) => T {
  const results = new Map<string, T>();
  let length = 0;
  return (text) => {
    if (text === undefined || text.length > maxRememberedLength) return parse(text);
    if (results.has(text)) return results.get(text) as T;
    if (length + text.length > maxRememberedLength) {
      results.clear();
      length = 0;
    }
    const result = deepFreeze(parse(text));
    results.set(text, result);
    length += text.length;
    return result;
  };
}
