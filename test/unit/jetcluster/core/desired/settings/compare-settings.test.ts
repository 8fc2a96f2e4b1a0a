import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import { templateHash } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { compareSettings } from "../../../../../../src/jetcluster/core/desired/settings/compare-settings.ts";
import {
  desiredSettingsRecord,
  mountedFiles,
} from "../../../../../../src/jetcluster/core/desired/settings/settings-file.ts";
import { desiredContext, hotRestart } from "../desired-fixture.ts";

function compare(before: object, after: object, more: JetClusterSpecInput = {}, version = "5.7.0") {
  const context = (hazelcast: object) =>
    desiredContext({ version, spec: { config: { hazelcast }, ...more } as JetClusterSpecInput });
  const running = context(before);
  const desired = { ...context(after), settingsRecord: desiredSettingsRecord(running) };
  const { edit, consequences } = compareSettings(desired, mountedFiles(running));
  // Until the edit is committed, the ConfigMap must not follow the spec.
  expect(templateHash(desired)).not.toBe(templateHash(running));
  return { isInPlace: edit?.templateHash === templateHash(running), consequences };
}

const orders = (entry: object) => ({ map: { orders: entry } });
const expiring = orders({ "time-to-live-seconds": 60 });
const store = { "map-store": { "class-name": "shop.Store" } };
const secretStore = { "map-store": { properties: { password: `\${password}` } } };
const lru = (size: number, more = {}) => orders({ eviction: { "eviction-policy": "LRU", size, ...more } });
const indexed = orders({ indexes: [{ attributes: ["total"] }] });

test.each<[string, object, object, boolean]>([
  ["a new map", {}, orders({ "backup-count": 2, "event-journal": { enabled: true } }), true],
  ["a new queue", {}, { queue: { tasks: { "max-size": 5 } } }, true],
  ["a removed map", expiring, {}, true],
  ["eviction instead of indexes", indexed, lru(5), true],
  ["the expiry of a map with a store", orders(store), orders({ ...store, "max-idle-seconds": 5 }), true],
  ["a new map beside one with a secret", orders(secretStore), { map: { orders: secretStore, more: {} } }, true],
  ["the expiry of a map with a secret", orders(secretStore), orders({ ...secretStore, "max-idle-seconds": 5 }), false],
  ["the backups of a declared map", expiring, orders({ "backup-count": 2 }), false],
  ["the size of a declared queue", { queue: { tasks: {} } }, { queue: { tasks: { "max-size": 5 } } }, false],
  ["a new map with a class", {}, orders(store), false],
  ["a comparator", lru(5), lru(5, { "comparator-class-name": "shop.Order" }), false],
  ["a default for multimaps", {}, { multimap: { default: { "backup-count": 0 } } }, false],
  ["another section as well", {}, { ...expiring, "executor-service": { work: { "pool-size": 2 } } }, false],
])("decides whether %s can change in place", (_, before, after, expected) => {
  expect(compare(before, after).isInPlace).toBe(expected);
});

test("members without the duty restart", () => {
  expect([compare({}, expiring, hotRestart).isInPlace, compare({}, expiring, {}, "4.5.4").isInPlace]).toEqual([
    false,
    false,
  ]);
});

test.each<[string, object, object, readonly RegExp[]]>([
  ["a first time to live", {}, expiring, [/^map orders: .* expire 60 s/]],
  ["a removed time to live", expiring, {}, [/^map orders: existing entries still expire 60 s/]],
  [
    "an entry that repeats its pattern",
    { map: { "o*": expiring.map.orders } },
    { map: { "o*": expiring.map.orders, ...expiring.map } },
    [],
  ],
  ["a smaller limit", lru(9), lru(5), [/^map orders: .* limit 5 \(PER_NODE\) are evicted/]],
  ["a larger limit", lru(5), lru(9), []],
  [
    "more free heap",
    lru(5, { "max-size-policy": "FREE_HEAP_SIZE" }),
    lru(9, { "max-size-policy": "FREE_HEAP_SIZE" }),
    [/evicted/],
  ],
  ["a new index", {}, indexed, []],
  ["a removed index", indexed, {}, [/cannot drop an index/]],
])("says what %s does to the data", (_, before, after, expected) => {
  expect(compare(before, after).consequences).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
