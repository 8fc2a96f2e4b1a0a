import { expect, test } from "vitest";
import { describeSource, programHash, programOf } from "../../../../../src/jetjob/core/model/program.ts";
import { type Change, created, edit, jar, sql } from "../job-fixture.ts";

const hashOf = (spec: NonNullable<Change["spec"]>) => programHash(programOf(edit(created, { spec }).jetJob.spec));

// A different hash would upgrade every job when the operator is upgraded.
test("keeps the hashes of programs", () => {
  expect([
    hashOf({}),
    hashOf({
      jar: { ...jar(1), mainClass: "a.B", arguments: ["--x"] },
      config: { processingGuarantee: "ExactlyOnce" },
    }),
    hashOf({ jar: { configMap: { name: "jars", key: "fraud.jar" } }, pod: { env: [{ name: "A", value: "b" }] } }),
    hashOf(sql("alerts")),
  ]).toMatchInlineSnapshot(`
    [
      "9b83d276328a9161cd1b",
      "eba7d7941dee00e9dcef",
      "2967cf269c16d074a58a",
      "9f0e4419c3ceac808add",
    ]
  `);
});

test("ignores empty lists and the fields that do not define the program", () => {
  expect(hashOf({ jar: { ...jar(1), arguments: [] }, pod: { env: [] }, config: {}, suspend: true, adopt: true })).toBe(
    hashOf({}),
  );
  expect(hashOf({ jar: undefined, sql: { ...sql("alerts").sql, mappings: [] } })).toBe(hashOf(sql("alerts")));
});

test("describes a URL without its query, which may hold a signature", () => {
  expect(describeSource({ jar: { url: "https://example.com/a.jar?signature=x" } })).toBe("https://example.com/a.jar");
});
