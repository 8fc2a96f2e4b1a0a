import type { Keys, Together } from "../../api/engine-keys/decision.ts";
import { hazelcastKeys } from "../../api/engine-keys/hazelcast.ts";
import { hazelcastJetKeys } from "../../api/engine-keys/hazelcast-jet.ts";
import { consequenceOf, type KeyPath } from "../../api/engine-keys/look-up.ts";
import { keepsState, type SavedWith } from "../../api/engine-keys/saved-with.ts";
import type { SharedChange } from "../evidence/observation.ts";
import { withoutSecretReplacer } from "./config-secrets.ts";
import type { EngineFiles } from "./engine-config.ts";
import { canonicalJson } from "./hash.ts";
import { leaves } from "./merge.ts";
import { readYaml } from "./yaml.ts";

const files = [
  { file: "hazelcast.yaml", root: "hazelcast", field: "hazelcast", keys: hazelcastKeys },
  { file: "hazelcast-jet.yaml", root: "hazelcast-jet", field: "hazelcastJet", keys: hazelcastJetKeys },
] as const;

type Values = ReadonlyMap<string, { readonly path: KeyPath; readonly value: unknown }>;

/** The engine configuration values, by file and key. A missing or unreadable file is omitted. */
export type Configuration = Readonly<Partial<Record<(typeof files)[number]["file"], Values>>>;

/**
 * Parses the configuration files. If a user's edit has made a file in the ConfigMap unreadable, its content counts as
 * unknown until the operator reverts the edit.
 */
export function readConfiguration(texts: EngineFiles): Configuration {
  return Object.fromEntries(
    files.flatMap(({ file, root }) => {
      const values = valuesIn(texts[file], root);
      return values ? [[file, values]] : [];
    }),
  );
}

function valuesIn(text: string | undefined, root: string): Values | undefined {
  if (text === undefined) return undefined;
  try {
    const tree = readYaml(text)?.[root];
    return tree === undefined
      ? undefined
      : new Map(leaves(withoutSecretReplacer(tree)).map((leaf) => [JSON.stringify(leaf.path), leaf]));
  } catch {
    return undefined;
  }
}

const none: Values = new Map();

/**
 * Returns the changes to keys that must be the same on all members.
 * @param running The configuration that the members have read. If it is unknown, pass an empty one, so that every
 * shared key counts as changed.
 */
export function sharedChanges(running: Configuration, wanted: Configuration): SharedChange[] {
  if (running === wanted) return [];
  return files.flatMap(({ file, field, keys }) =>
    changesOf(keys, running[file] ?? none, wanted[file] ?? none).map(({ path, ...change }) => ({
      key: [field, ...path].join("."),
      ...change,
    })),
  );
}

/**
 * Returns the serialization settings that a member must have to read data written with this configuration. Returns
 * undefined if the configuration is unknown.
 */
export function savedWith({ "hazelcast.yaml": values }: Configuration): SavedWith | undefined {
  if (!values) return undefined;
  return Object.fromEntries(
    [...values.values()].flatMap(({ path, value }) => {
      const decision = path[0] === "serialization" ? consequenceOf(hazelcastKeys, path) : undefined;
      if (decision?.kind !== "Together" || decision.state === "Kept") return [];
      const text = effective(decision, value);
      return text === undefined ? [] : [[path.join("."), text]];
    }),
  );
}

function changesOf(keys: Keys, before: Values, after: Values) {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((id) => {
    const path = (after.get(id) ?? before.get(id))?.path ?? [];
    const decision = consequenceOf(keys, path);
    if (decision.kind !== "Together") return [];
    const [old, next] = [before, after].map((values) => effective(decision, values.get(id)?.value));
    return old === next ? [] : [{ path, keepsState: keepsState(decision, old), replaces: old !== undefined }];
  });
}

/**
 * Normalizes a value for comparison. The engine treats `true` and `"true"` as equal, and an explicit default as equal
 * to an absent key.
 */
function effective({ standard }: Together, value: unknown): string | undefined {
  const text = value === undefined || typeof value === "object" ? undefined : String(value);
  if (value !== undefined && text === undefined) return canonicalJson(value);
  return text === standard ? undefined : text;
}
