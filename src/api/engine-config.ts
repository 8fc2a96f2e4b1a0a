import * as z from "zod";
import type { Keys } from "./engine-keys/decision.ts";
import { hazelcastKeys } from "./engine-keys/hazelcast.ts";
import { hazelcastJetKeys } from "./engine-keys/hazelcast-jet.ts";
import { cannotWork, looked } from "./engine-keys/refusals.ts";
import { fieldPath, identifier } from "./engine-keys/rule-language.ts";
import { misspeltProperties, type Node, openObject, propertiesOf } from "./engine-keys/schema.ts";
import { misspellingsOf } from "./engine-keys/spellings.ts";
import { unknownKeyRules } from "./engine-keys/unknown-keys.ts";
import { dataKey, keysMatch, listMap, objectName, type Rule, rules, shortName } from "./fields.ts";
import {
  closerPattern,
  engineMapNames,
  engineMapPrefixes,
  type OwnedKey,
  ownedHazelcastJetKeys,
  ownedHazelcastKeys,
  ownedProperties,
} from "./owned.ts";

/** The key and, below the root, each of its parents must be there before the key is forbidden. */
function absent(where: string, { path, instead }: OwnedKey): Rule {
  const accessors = path.map(
    (_, index) =>
      `has(self.${path
        .slice(0, index + 1)
        .map(identifier)
        .join(".")})`,
  );
  return {
    rule: `!(${accessors.join(" && ")})`,
    message: `${where}.${path.join(".")} belongs to the operator: ${instead}`,
    reason: "FieldValueForbidden",
    fieldPath: fieldPath(path),
  };
}

interface Part {
  readonly where: string;
  readonly description: string;
  readonly keys: Keys;
  readonly owned: readonly OwnedKey[];
  /** Schemas of their own for some keys, by path. */
  readonly special?: Readonly<Record<string, Node>>;
}

/** An open part of the engine's configuration in which the operator's own keys are forbidden one by one. */
function configuration({ where, description, keys, owned, special = {} }: Part) {
  return z.looseObject({}).meta({
    description,
    maxProperties: 256,
    properties: { ...propertiesOf(keys, special), ...misspeltProperties(misspellingsOf(keys)) },
    ...rules(...owned.map((key) => absent(where, key))),
  });
}

const engineMaps = {
  ...openObject,
  "x-kubernetes-preserve-unknown-fields": undefined,
  description: "Configuration of maps by name or pattern.",
  additionalProperties: openObject,
  ...rules(
    {
      rule: `!self.exists(name, size(name) >= ${closerPattern} && name.contains('*') && !name.startsWith('__jet') && ${JSON.stringify(engineMapNames).replaceAll('"', "'")}.exists(map, map.startsWith(name.substring(0, name.indexOf('*'))) && map.endsWith(name.substring(name.indexOf('*') + 1))))`,
      message:
        "config.hazelcast.map: a pattern with so much in common with the engine's own maps (__jet.records and others) would be theirs, too: use a closer one",
      reason: "FieldValueForbidden",
    },
    {
      rule: `!self.exists(name, ${engineMapPrefixes.map((prefix) => `name.startsWith('${prefix}')`).join(" || ")})`,
      message: `config.hazelcast.map: maps of the engine's own (${engineMapPrefixes.join(", ")}) belong to the operator: use spec.backupCount`,
      reason: "FieldValueForbidden",
    },
  ),
};

const propertyRules = Object.entries(ownedProperties).map(([name, instead]) => ({
  rule: `!('${name}' in self)`,
  message: `config.properties["${name}"] belongs to the operator: ${instead}`,
  reason: "FieldValueForbidden" as const,
}));

const propertyNames = keysMatch("^[A-Za-z0-9_.-]{1,256}$", 'of letters, digits, ".", "_" and "-"');

const secrets = z
  .array(
    z.object({
      name: shortName().describe("What stands between the braces."),
      secretKeyRef: z
        .object({
          name: objectName().describe("Name of the Secret, in the cluster's namespace."),
          key: dataKey().describe("Key in it, whose value is text."),
        })
        .describe("Where the value is."),
    }),
  )
  .max(32)
  .meta({
    ...listMap("name"),
    description:
      "Values for `$SECRET{name}` in any text of `hazelcast` and `properties`. Only the members' pods have them, and mask those of four characters or more in their logs. A change of this list restarts members one by one; a changed value is named by the condition SecretsCurrent.",
  });

export const engineConfig = z
  .object({
    hazelcast: configuration({
      where: "config.hazelcast",
      description:
        "What hazelcast.yaml has below its root key `hazelcast`, merged under the operator's own keys; keys of a newer engine are kept as they are. Keys that belong to the operator are refused by name. docs/engine-keys.md says of each key whether a change restarts members one by one or all together.",
      keys: hazelcastKeys,
      owned: ownedHazelcastKeys,
      special: { map: engineMaps, ...looked },
    }).exactOptional(),
    hazelcastJet: configuration({
      where: "config.hazelcastJet",
      description:
        "What hazelcast-jet.yaml of stand-alone Jet 4.x has below its root key `hazelcast-jet`, merged under the operator's own keys. Only with a version 4.x; Platform 5.x has these keys in `hazelcast.jet`.",
      keys: hazelcastJetKeys,
      owned: ownedHazelcastJetKeys,
    }).exactOptional(),
    properties: z
      .record(z.string(), z.string().max(4_096))
      .meta({
        maxProperties: 128,
        description:
          "Engine properties by name, such as `hazelcast.partition.count`. Properties that belong to the operator are refused by name. A change restarts members one by one, or the whole cluster where all members must agree on it.",
        ...rules(propertyNames, ...propertyRules),
      })
      .exactOptional(),
    secrets: secrets.exactOptional(),
  })
  .describe("Configuration of the engine beyond what other fields say.");

const propertyOf = (object: string, name: string) =>
  `(has(${object}.config) && has(${object}.config.properties) && '${name}' in ${object}.config.properties ? ${object}.config.properties['${name}'] : '')`;

/** A member refuses data that were written with other ones: the cluster would stop and never start. */
export const hotRestartKeeps = ["hazelcast.partition.count", "hazelcast.operation.thread.count"].map((name) => ({
  rule: `self.losslessRestart.mode != 'HotRestart' || oldSelf.losslessRestart.mode != 'HotRestart' || ${propertyOf("self", name)} == ${propertyOf("oldSelf", name)}`,
  message: `config.properties["${name}"] cannot be changed, added or removed in mode HotRestart: the data on the members' volumes are bound to it; create a new cluster instead`,
  fieldPath: ".config",
}));

/** Of the spec: what is refused depends on the engine's version and edition, too. */
export const keysThatWork = [
  ...unknownKeyRules(["config", "hazelcast"], hazelcastKeys),
  ...unknownKeyRules(["config", "hazelcastJet"], hazelcastJetKeys),
  ...cannotWork,
];
