import { expect, test } from "vitest";
import { entryKeys, nestedMapKeys } from "../../../../../../src/api/jetcluster/engine-keys/data-structure-keys.ts";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import engineSchemas from "../../../../../../src/cli/import/engine-schemas.json" with { type: "json" };
import { at } from "../../../../../../src/hazelcast/config-tree.ts";
import { compareSettings } from "../../../../../../src/jetcluster/core/desired/settings/compare-settings.ts";
import { mountedFiles } from "../../../../../../src/jetcluster/core/desired/settings/settings-file.ts";
import { desiredContext, hotRestart } from "../desired-fixture.ts";

function refusal(before: object, after: object, more: JetClusterSpecInput = {}, version = "5.7.0") {
  const context = (hazelcast: object) =>
    desiredContext({ version, spec: { config: { hazelcast }, ...more } as JetClusterSpecInput });
  return compareSettings(context(after), mountedFiles(context(before))).unknownKey?.reason;
}

const orders = (entry: object) => ({ map: { orders: entry } });
const misspelled = orders({ "time-to-live-second": 15 });
const secretStore = { "map-store": { properties: { password: `\${password}` } } };

test.each<[object, RegExp]>([
  [misspelled, /^spec.config.hazelcast.map.orders has the unknown key time-to-live-second; .* time-to-live-seconds,/],
  [{ queue: { tasks: { capacity: 5 } } }, /queue.tasks has the unknown key capacity; .* max-size,/],
  [orders({ eviction: { policy: "LRU" } }), /orders.eviction has the unknown key policy; .* eviction-policy,/],
  [orders({ indexes: [{ attributes: ["a"] }, { attribute: ["b"] }] }), /orders.indexes has the unknown key attribute;/],
  [orders({ ...secretStore, ttl: 5 }), /orders has the unknown key ttl;/],
])("names the unknown key in %j", (after, expected) => {
  expect([refusal({}, after), refusal({}, after, hotRestart)]).toEqual(Array(2).fill(expect.stringMatching(expected)));
});

test.each<[string, Parameters<typeof refusal>]>([
  ["a key that the members have", [misspelled, orders({ ...misspelled.map.orders, "backup-count": 2 })]],
  ["the removal of a key", [misspelled, {}]],
  ["a placeholder", [{}, orders({ [`\${key}`]: 1, eviction: `\${eviction}` })]],
  ["Jet 4", [{}, misspelled, {}, "4.5.4"]],
  ["a newer engine", [{}, misspelled, {}, "5.10.0"]],
  ["no validation", [{}, misspelled, { jvm: { options: ["-Dhazelcast.config.schema.validation.enabled=false"] } }]],
])("does not refuse %s", (_, edit) => {
  expect(refusal(...edit)).toBeUndefined();
});

/** test/integration/api/import-schemas.test.ts compares these schemas with those in the engine's jar. */
function keysInSchemas(path: readonly string[]): string[] {
  const definitions: Record<string, unknown> = {};
  const resolve = (node: unknown): unknown => {
    const reference = at(node, ["$ref"]);
    return typeof reference === "string" ? resolve(definitions[reference.replace("#/definitions/", "")]) : node;
  };
  const keys = Object.values(engineSchemas).flatMap((differences) => {
    Object.assign(definitions, differences);
    const node = path.reduce<unknown>((parent, key) => resolve(at(parent, [key])), definitions["hazelcast"]);
    expect(at(node, ["additionalProperties"])).toBe(false);
    return Object.keys(at(node, ["properties"]) as object);
  });
  return [...new Set(keys)].toSorted();
}

const entryPath = (section: string) => ["properties", section, "additionalProperties"];

test.each(Object.entries(entryKeys))("the keys of a %s are those of the engines", (section, keys) => {
  expect(keys.toSorted()).toEqual(keysInSchemas(entryPath(section)));
});

test.each(Object.entries(nestedMapKeys))("the keys of a map's %s are those of the engines", (key, keys) => {
  const path = [...entryPath("map"), "properties", key, ...(key === "indexes" ? ["items"] : [])];
  expect(keys.toSorted()).toEqual(keysInSchemas(path));
});
