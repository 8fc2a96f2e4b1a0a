/**
 * Parses the engine's configuration files and finds changes to the settings that must be the same on all members. Such
 * a change needs a full restart.
 */

import { hazelcastJetKeys } from "../../../../api/jetcluster/engine-keys/hazelcast-jet-yaml-key-policies.ts";
import { hazelcastKeys } from "../../../../api/jetcluster/engine-keys/hazelcast-yaml-key-policies.ts";
import type { FullRestartPolicy, KeyTable } from "../../../../api/jetcluster/engine-keys/key-change-policy-types.ts";
import { type KeyPath, lookUpKeyPolicy } from "../../../../api/jetcluster/engine-keys/look-up-key-policy.ts";
import {
  keepsStateReadable,
  type SerializationSettings,
} from "../../../../api/jetcluster/engine-keys/saved-state-compatibility.ts";
import { leaves } from "../../../../hazelcast/config-tree.ts";
import { canonicalJson } from "../../../../lib/hash.ts";
import type { SharedSettingChange } from "../../model/spec/config-facts.ts";
import { withoutSecretReplacer } from "./inject-config-secrets.ts";
import { readYaml } from "./read-write-yaml.ts";
import type { EngineFiles } from "./render-config-files.ts";

const files = [
  { file: "hazelcast.yaml", root: "hazelcast", field: "hazelcast", keys: hazelcastKeys },
  { file: "hazelcast-jet.yaml", root: "hazelcast-jet", field: "hazelcastJet", keys: hazelcastJetKeys },
] as const;

type Values = ReadonlyMap<string, { readonly path: KeyPath; readonly value: unknown }>;

/** The engine configuration values, by file and key. A missing or unreadable file is omitted. */
export type ParsedEngineConfig = Readonly<Partial<Record<(typeof files)[number]["file"], Values>>>;

/**
 * Parses the configuration files. If a user's edit has made a file in the ConfigMap unreadable, its content counts as
 * unknown until the operator reverts the edit.
 */
export function parseEngineFiles(texts: EngineFiles): ParsedEngineConfig {
  return Object.fromEntries(
    files.flatMap(({ file, root }) => {
      const values = parseValues(texts[file], root);
      return values ? [[file, values]] : [];
    }),
  );
}

function parseValues(text: string | undefined, root: string): Values | undefined {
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

const noValues: Values = new Map();

/**
 * Returns the changes to keys that must be the same on all members.
 * @param running The configuration that the members have read. If it is unknown, pass an empty one, so that every
 * shared key counts as changed.
 */
export function sharedChanges(running: ParsedEngineConfig, desired: ParsedEngineConfig): SharedSettingChange[] {
  if (running === desired) return [];
  return files.flatMap(({ file, field, keys }) =>
    diffSharedKeys(keys, running[file] ?? noValues, desired[file] ?? noValues).map(({ path, ...change }) => ({
      key: [field, ...path].join("."),
      ...change,
    })),
  );
}

/**
 * Returns the serialization settings that a member must have to read data written with this configuration. Returns
 * undefined if the configuration is unknown.
 */
export function serializationSettings({
  "hazelcast.yaml": values,
}: ParsedEngineConfig): SerializationSettings | undefined {
  if (!values) return undefined;
  return Object.fromEntries(
    [...values.values()].flatMap(({ path, value }) => {
      const policy = path[0] === "serialization" ? lookUpKeyPolicy(hazelcastKeys, path) : undefined;
      if (policy?.kind !== "Together" || policy.state === "Kept") return [];
      const text = normalizeValue(policy, value);
      return text === undefined ? [] : [[path.join("."), text]];
    }),
  );
}

function diffSharedKeys(keys: KeyTable, before: Values, after: Values) {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((id) => {
    const path = (after.get(id) ?? before.get(id))?.path ?? [];
    const policy = lookUpKeyPolicy(keys, path);
    if (policy.kind !== "Together") return [];
    const [old, next] = [before, after].map((values) => normalizeValue(policy, values.get(id)?.value));
    return old === next ? [] : [{ path, keepsState: keepsStateReadable(policy, old), replaces: old !== undefined }];
  });
}

/**
 * Normalizes a value for comparison. The engine treats `true` and `"true"` as equal, and an explicit default as equal
 * to an absent key.
 */
function normalizeValue({ standard }: FullRestartPolicy, value: unknown): string | undefined {
  const text = value === undefined || typeof value === "object" ? undefined : String(value);
  if (value !== undefined && text === undefined) return canonicalJson(value);
  return text === standard ? undefined : text;
}
