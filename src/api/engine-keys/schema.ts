import { consequenceText } from "./consequence.ts";
import type { Decision, Keys } from "./decision.ts";
import type { KeyPath } from "./look-up.ts";
import { type Node, openObject, ownedKeySchema } from "./owned-key-schema.ts";
import { type Misspelling, misspellingsOf } from "./spellings.ts";

type Properties = Readonly<Record<string, Node>>;

/**
 * The schema of a key whose content only the engine validates. A key that had no type in the first release must not get
 * one. Without `nullable`, the API server would drop an empty key from a stored object, and the spec would appear to
 * have changed.
 */
const anything: Node = { "x-kubernetes-preserve-unknown-fields": true, nullable: true };

/**
 * Sections that contain operator-managed keys are not `nullable`. They were declared without it before the other
 * sections were added.
 */
const hasOwned = (keys: Keys) => Object.values(keys).some(({ kind }) => kind === "Owned");

/**
 * Declares every key of the table, because a CEL rule can only read what the schema declares.
 * @param path The path of the section, starting at `config`.
 * @param special Custom schemas for individual keys, by path.
 */
export function propertiesOf(path: KeyPath, keys: Keys, special: Readonly<Record<string, Node>>): Properties {
  return Object.fromEntries(
    Object.entries(keys).map(([key, decision]) => [key, special[key] ?? nodeOf([...path, key], decision, special)]),
  );
}

/** Declares misspelled keys, only so that the rule that rejects them can suggest the correct spelling. */
export function misspeltProperties(misspellings: readonly Misspelling[]): Properties {
  return Object.fromEntries(misspellings.map(({ name, key }) => [name, { ...anything, description: `Use ${key}.` }]));
}

function nodeOf(path: KeyPath, decision: Decision, special: Readonly<Record<string, Node>>): Node {
  const description = consequenceText(decision);
  if (decision.kind === "Owned") return { ...ownedKeySchema(path, decision), description };
  if (decision.kind !== "Section") return { ...anything, description };
  const prefix = `${path.at(-1)}.`;
  const inside = Object.entries(special).flatMap(([name, node]) =>
    name.startsWith(prefix) ? [[name.slice(prefix.length), node]] : [],
  );
  return {
    ...openObject,
    ...(!hasOwned(decision.keys) && { nullable: true }),
    description,
    properties: {
      ...propertiesOf(path, decision.keys, Object.fromEntries(inside)),
      ...(decision.otherKeys === "Refused" && misspeltProperties(misspellingsOf(decision.keys))),
    },
  };
}
