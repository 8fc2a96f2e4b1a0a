import { beforeAll, describe, expect, test } from "vitest";
import { hazelcastJetKeys } from "../../../src/api/jetcluster/engine-keys/hazelcast-jet-yaml-key-policies.ts";
import { hazelcastKeys } from "../../../src/api/jetcluster/engine-keys/hazelcast-yaml-key-policies.ts";
import type { KeyTable } from "../../../src/api/jetcluster/engine-keys/key-change-policy-types.ts";
import { newestKnownMinorVersion } from "../../../src/api/jetcluster/engine-keys/reject-unknown-keys.ts";
import { newestVersion } from "../../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { parseJsonSchemaKeys, parseXmlSchemaKeys, readEngineJarFile, type SchemaKeys } from "./engine-schemas.ts";

/**
 * Every key that an engine has by the schema in its own jar has a decision in `src/api/jetcluster/engine-keys`. A new
 * engine: add its jar here, decide on the keys that this names, and raise `newestKnownMinorVersion`.
 */
const platform = (version: string, minorVersions: readonly string[]) =>
  minorVersions.map((line) => ({
    shown: `Platform ${line}`,
    artifact: `com.hazelcast:hazelcast:${version}`,
    keys: hazelcastKeys,
    file: `hazelcast-config-${line}.json`,
    read: parseJsonSchemaKeys,
  }));
const jet = "com.hazelcast.jet:hazelcast-jet:4.5.4";
const engines = [
  ...platform("5.7.0", ["5.7"]),
  ...platform("5.5.0", ["5.5", "5.4", "5.3", "5.2"]),
  {
    shown: "Jet 4.5, hazelcast.yaml",
    artifact: jet,
    keys: hazelcastKeys,
    file: "hazelcast-config-4.2.xsd",
    read: (text: string) => parseXmlSchemaKeys(text, "hazelcast"),
  },
  {
    shown: "Jet 4.5, hazelcast-jet.yaml",
    artifact: jet,
    keys: hazelcastJetKeys,
    file: "hazelcast-jet-config-4.5.xsd",
    read: (text: string) => parseXmlSchemaKeys(text, "hazelcast-jet"),
  },
];

function findUnclassifiedKeys(schema: SchemaKeys, keys: KeyTable): string[] {
  return Object.entries(schema).flatMap(([key, inside = []]) => {
    const decision = keys[key];
    if (!decision) return [key];
    if (decision.kind !== "Section") return [];
    return inside.filter((inner) => !decision.keys[inner]).map((inner) => `${key}.${inner}`);
  });
}

const loadedSchemas: SchemaKeys[] = [];

describe.each(engines)("$shown", ({ artifact, file, read, keys }) => {
  let schema: SchemaKeys;
  beforeAll(async () => {
    schema = read(await readEngineJarFile(artifact, file));
    loadedSchemas.push(schema);
  });

  test("has no unclassified key in the first two levels", () => {
    expect(Object.keys(schema).length).toBeGreaterThan(3);
    expect(findUnclassifiedKeys(schema, keys)).toEqual([]);
  });
});

test("every key in the table, except the root keys, is known to at least one engine", () => {
  const known = (key: string, inner?: string) =>
    loadedSchemas.some((schema) => key in schema && (inner === undefined || schema[key]?.includes(inner)));
  const unknown = [hazelcastKeys, hazelcastJetKeys].flatMap((keys) =>
    Object.entries(keys).flatMap(([key, decision]) => {
      if (!known(key)) return [key];
      return decision.kind === "Section" ? Object.keys(decision.keys).filter((inner) => !known(key, inner)) : [];
    }),
  );
  expect(unknown).toEqual(["hazelcast", "hazelcast-jet"]);
});

test("the table covers the keys of the default engine version", () => {
  expect(newestVersion).toMatch(new RegExp(`^${newestKnownMinorVersion}\\.`));
});
