import { expect, test } from "vitest";
import { findExpiringMapConfigs, findStoreConfigs } from "../../../../src/engine/maps/find-store-and-expiry-configs.ts";
import { parseStructureConfigs } from "../../../../src/engine/maps/parse-structure-config-xml.ts";

test("finds queues with a store in a member's configuration, even with special characters in their names", () => {
  const config = `<hazelcast>
    <queue name="default"><max-size>5</max-size></queue>
    <queue name="a&amp;&quot;b&quot;*">
      <max-size>5</max-size>
      <queue-store enabled="true"><class-name>x.Y</class-name></queue-store>
    </queue>
    <queue name="off"><queue-store enabled="false"/></queue>
    <map name="orders"><map-store enabled="true"/></map>
  </hazelcast>`;
  expect(findStoreConfigs(parseStructureConfigs(config), "queue")).toEqual({
    default: false,
    'a&"b"*': true,
    off: false,
  });
});

test("finds maps whose entries expire by default, ignoring near cache expiry", () => {
  const times = (ttl: number, idle: number) =>
    `<time-to-live-seconds>${ttl}</time-to-live-seconds><max-idle-seconds>${idle}</max-idle-seconds>`;
  const config = `
    <map name="default">${times(0, 0)}</map>
    <map name="brief">${times(10, 0)}</map>
    <map name="idle">${times(0, 10)}</map>
    <map name="near">${times(0, 0)}<near-cache name="x">${times(10, 10)}</near-cache></map>`;
  expect(findExpiringMapConfigs(parseStructureConfigs(config))).toEqual({
    default: false,
    brief: true,
    idle: true,
    near: false,
  });
});
