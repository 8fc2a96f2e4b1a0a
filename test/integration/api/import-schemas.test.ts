import { expect, test } from "vitest";
import { newestKnownMinorVersion } from "../../../src/api/jetcluster/engine-keys/reject-unknown-keys.ts";
import { newestVersion } from "../../../src/jetcluster/core/model/spec/engine-capabilities.ts";
import { readEngineJarFile } from "./engine-schemas.ts";

/**
 * `kubectl jet import` validates against a copy of the engine's schemas, so that it needs neither Java nor a jar. For a
 * new engine version, add it to `minorVersions` and regenerate the copy with `vitest run
 * test/integration/api/import-schemas.test.ts --update`. The file name must come before the option.
 */
const minorVersions = ["5.7", "5.6", "5.5", "5.4", "5.3", "5.2", "5.0"];

type Schema = Readonly<Record<string, unknown>>;

const constraints = [
  ...["$ref", "type", "enum", "const", "required", "minimum", "maximum", "multipleOf", "pattern"],
  ...["minItems", "maxItems", "uniqueItems", "minProperties", "maxProperties"],
];
const subschemas = ["items", "additionalProperties", "propertyNames", "not", "allOf", "anyOf", "oneOf"];
const schemasByName = ["properties", "patternProperties"];

/** Keeps what affects validation, and leaves out descriptions, examples and defaults. */
function keepValidationKeywords(node: unknown): unknown {
  if (typeof node !== "object" || node === null) return node;
  if (Array.isArray(node)) return node.map(keepValidationKeywords);
  const entries = Object.entries(node).flatMap(([keyword, value]) => {
    if (constraints.includes(keyword)) return [[keyword, value]];
    if (subschemas.includes(keyword)) return [[keyword, keepValidationKeywords(value)]];
    if (!schemasByName.includes(keyword)) return [];
    return [
      [
        keyword,
        Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, keepValidationKeywords(inner)])),
      ],
    ];
  });
  return Object.fromEntries(entries);
}

/** Returns the definitions that a member's configuration uses, as JSON strings by name. */
function collectUsedDefinitions(file: string): Map<string, string> {
  const { properties, definitions }: { properties: Schema; definitions: Schema } = JSON.parse(file);
  const used = new Map([["hazelcast", JSON.stringify(keepValidationKeywords(properties["hazelcast"]))]]);
  for (const text of used.values()) {
    for (const [, name = ""] of text.matchAll(/"#\/definitions\/([^/"]+)/g)) {
      used.set(name, JSON.stringify(keepValidationKeywords(definitions[name])));
    }
  }
  return used;
}

test("the schemas of kubectl jet import match those in the engine's jar", async () => {
  expect(minorVersions[0]).toBe(newestKnownMinorVersion);
  const newer = new Map<string, string>();
  const sections: string[] = [];
  for (const minorVersion of minorVersions) {
    const file = await readEngineJarFile(
      `com.hazelcast:hazelcast:${newestVersion}`,
      `hazelcast-config-${minorVersion}.json`,
    );
    const changed = [...collectUsedDefinitions(file)].filter(([name, text]) => newer.get(name) !== text);
    for (const [name, text] of changed) newer.set(name, text);
    sections.push(
      `  "${minorVersion}": {\n${changed.map(([name, text]) => `    "${name}": ${text}`).join(",\n")}\n  }`,
    );
  }
  await expect(`{\n${sections.join(",\n")}\n}\n`).toMatchFileSnapshot("../../../src/cli/import/engine-schemas.json");
});
