import { describe, expect, test } from "vitest";
import {
  hasMapStore,
  mapStoresFromSpec,
  readMapStores,
} from "../../../../../src/api/jetcluster/maps/detect-map-stores.ts";

const store = { "class-name": "com.example.Store" };

describe("maps with a MapStore", () => {
  test.each([
    ["no configuration", undefined, {}],
    ["no maps", {}, {}],
    ["a map without a store", { orders: { "backup-count": 2 } }, {}],
    ["a store", { orders: { "map-store": store } }, { orders: true }],
    ["a store that is switched on", { orders: { "map-store": { ...store, enabled: true } } }, { orders: true }],
    ["a store that is switched off", { orders: { "map-store": { ...store, enabled: false } } }, {}],
    ["a store that is switched off in words", { orders: { "map-store": { ...store, enabled: "false" } } }, {}],
    ["a pattern, and a map without", { "cust*": { "map-store": store }, orders: {} }, { "cust*": true, orders: false }],
    ["a store for all others", { default: { "map-store": store } }, { default: true }],
    ["no store but nonsense", { orders: { "map-store": "yes" }, other: [] }, {}],
  ])("are read from a configuration with %s", (_, map, expected) => {
    const config = map === undefined ? {} : { hazelcast: { map } };
    expect(mapStoresFromSpec({ config })).toEqual(expected);
  });
});

describe("whether a map has a MapStore", () => {
  const stores = { default: true, "orders*": false, "orders-eu*": true, "orders-eu-old": false };
  test.each([
    ["by its very name", "orders-eu-old", false],
    ["by the pattern that is nearest", "orders-eu-1", true],
    ["by the only pattern that matches", "orders-us", false],
    ["by default, without an explicit setting", "customers", true],
    ["by its name without the key that it is kept by", "orders-eu-old@customer", false],
    ["by default, also with a name that every object has", "constructor", true],
  ])("is determined %s", (_, map, stored) => {
    expect(hasMapStore(stores, map)).toBe(stored);
  });

  test("is false when no MapStore is configured", () => {
    expect(hasMapStore({}, "orders")).toBe(false);
  });

  test.each([undefined, "", "[]", "{", '{"orders":1}'])("is unknown for the annotation value %j", (text) => {
    expect(readMapStores(text)).toBeUndefined();
  });
});
