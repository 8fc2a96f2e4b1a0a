/** The symbols by which vitest recognizes an asymmetric matcher and chai finds a custom inspector. */
const [matcher, inspected] = [Symbol.for("jest.asymmetricMatcher"), Symbol.for("chai/inspect")] as const;

/** Returns a matcher for any string that contains all the given substrings and patterns, in any order. */
export function naming(...fragments: readonly (string | RegExp)[]): unknown {
  const has = (text: string) => (fragment: string | RegExp) =>
    typeof fragment === "string" ? text.includes(fragment) : fragment.test(text);
  const description = () => `text with ${fragments.join(", ")}`;
  return {
    $$typeof: matcher,
    [inspected]: description,
    // Without this tag, a failed assertion truncates the matcher's description to 40 characters.
    [Symbol.toStringTag]: "Text",
    asymmetricMatch: (text: unknown) => typeof text === "string" && fragments.every(has(text)),
    toString: description,
    toAsymmetricMatcher: description,
  };
}
