import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseStructureConfigs } from "../../../../src/engine/maps/parse-structure-config-xml.ts";
import { addedAtRunTime, isRestorable } from "../../../../src/hazelcast/data-structure-config.ts";

const map = (name: string, body: string) => `<map name="${name}">\n  ${body}\n</map>`;
const backups = (count: number) => `<backup-count>${count}</backup-count>`;
const escaped = (text: string) => text.replace(/[&<>"']/g, (character) => `&#${character.codePointAt(0)};`);

test("reads settings and indexes, and omits what is disabled", () => {
  const body = `${backups(2)}<eviction size="5"/><map-store enabled="false"><offload>true</offload></map-store>
    <indexes><index name="i" type="HASH"><attributes><attribute>a</attribute><attribute>b</attribute></attributes></index></indexes>`;
  expect(parseStructureConfigs(`<hazelcast>${map("orders", body)}</hazelcast>`)).toEqual([
    {
      section: "map",
      name: "orders",
      settings: { "backup-count": "2", "eviction@size": "5" },
      indexes: [{ name: "i", type: "HASH", attributes: ["a", "b"] }],
    },
  ]);
});

test("distinguishes configurations that clients added from declared ones and from Hazelcast's own copies", () => {
  const maps = { default: 1, "a*": 2, declared: 3, copy: 1, "a-copy": 2, own: 2, "ab*": 1, "__jet.results": 6 };
  const configs = parseStructureConfigs(
    Object.entries(maps)
      .map(([name, count]) => map(name, backups(count)))
      .join(""),
  );
  expect(addedAtRunTime(configs, { map: ["a*", "declared"] }).map(({ name }) => name)).toEqual(["own", "ab*"]);
});

test("a configuration with a listener cannot be restored", () => {
  const listener = "<entry-listeners><entry-listener>shop.Audit</entry-listener></entry-listeners>";
  expect(parseStructureConfigs(map("a", backups(1)) + map("b", listener)).map(isRestorable)).toEqual([true, false]);
});

test("unescapes names, and returns only complete configurations from a truncated document", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string(), { maxLength: 5 }), fc.nat(400), (names, length) => {
      const xml = names.map((name) => map(escaped(name), backups(1))).join("");
      expect(parseStructureConfigs(xml).map(({ name }) => name)).toEqual(names);
      const partial = parseStructureConfigs(xml.slice(0, length));
      expect(partial).toEqual(parseStructureConfigs(xml).slice(0, partial.length));
    }),
    { seed: 1 },
  );
});
