import { type Decision, type Keys, type Owned, unknownKey } from "./decision.ts";

/** The path of a key, starting at the root of a configuration file. */
export type KeyPath = readonly string[];

type Consequence = Exclude<Decision, { kind: "Section" } | { kind: "Named" }>;

/**
 * Returns the policy for a change of the value at `path`. It comes from the table entry for that key or for one of its
 * parents.
 */
export function consequenceOf(keys: Keys, [first, ...rest]: KeyPath): Consequence {
  const decision = first !== undefined && Object.hasOwn(keys, first) ? keys[first] : undefined;
  if (!decision) return unknownKey;
  switch (decision.kind) {
    case "Section":
      // An empty section sets no value, so a rolling restart is enough.
      return rest.length === 0 ? { kind: "OneByOne" } : consequenceOf(decision.keys, rest);
    case "Named": {
      const [, key] = rest;
      return key !== undefined && Object.hasOwn(decision.keys, key)
        ? consequenceOf(decision.keys, rest.slice(1))
        : { kind: "OneByOne" };
    }
    default:
      return decision;
  }
}

interface Decided<D> {
  readonly path: KeyPath;
  readonly decision: D;
}

/** Lists every key of the table that has its own policy. A section of user-defined names counts as one key. */
function decidedKeys(keys: Keys, above: KeyPath = []): Decided<Decision>[] {
  return Object.entries(keys).flatMap(([key, decision]) => {
    const path = [...above, key];
    return decision.kind === "Section" ? decidedKeys(decision.keys, path) : [{ path, decision }];
  });
}

export function ownedKeysOf(keys: Keys): Decided<Owned>[] {
  return decidedKeys(keys).flatMap(({ path, decision }) => (decision.kind === "Owned" ? [{ path, decision }] : []));
}
