/** The symbols by which vitest recognizes an asymmetric matcher and chai finds a custom inspector. */
const [matcher, inspected] = [Symbol.for("jest.asymmetricMatcher"), Symbol.for("chai/inspect")] as const;

/** Returns a matcher for any string that contains all the given substrings and patterns, in any order. */
export function naming(...facts: readonly (string | RegExp)[]): unknown {
  const has = (text: string) => (fact: string | RegExp) =>
    typeof fact === "string" ? text.includes(fact) : fact.test(text);
  const shown = () => `text with ${facts.join(", ")}`;
  return {
    $$typeof: matcher,
    [inspected]: shown,
    // Without this tag, a failed assertion truncates the matcher's description to 40 characters.
    [Symbol.toStringTag]: "Text",
    asymmetricMatch: (text: unknown) => typeof text === "string" && facts.every(has(text)),
    toString: shown,
    toAsymmetricMatcher: shown,
  };
}
