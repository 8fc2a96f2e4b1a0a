import { consequenceText } from "./consequence.ts";
import type { Decision, Keys } from "./decision.ts";
import type { KeyPath } from "./look-up.ts";
import { type Node, openObject, ownedKeySchema } from "./owned-key-schema.ts";
import { type Misspelling, misspellingsOf } from "./spellings.ts";

type Properties = Readonly<Record<string, Node>>;

/**
 * What is in it is the engine's to judge. Nothing of it gets a type that it did not have in the first release; `nullable`, or the API
 * server would drop an empty key from what it has stored, and the spec would seem to have changed.
 */
const anything: Node = { "x-kubernetes-preserve-unknown-fields": true, nullable: true };

/** Sections that have keys of the operator were declared before all others, without `nullable`. */
const hasOwned = (keys: Keys) => Object.values(keys).some(({ kind }) => kind === "Owned");

/**
 * Every key of the table: a rule sees only what the schema declares.
 * @param path of the section, starting at `config`
 * @param special schemas of their own for some keys, by path
 */
export function propertiesOf(path: KeyPath, keys: Keys, special: Readonly<Record<string, Node>>): Properties {
  return Object.fromEntries(
    Object.entries(keys).map(([key, decision]) => [key, special[key] ?? nodeOf([...path, key], decision, special)]),
  );
}

/** Declared only so that the rule which refuses them can say what to write. */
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
