import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { select } from "../../../scripts/test/selection.ts";
import { knownEngines } from "../../e2e/support/members/engines.ts";
import { sqlEngines } from "../../integration/sql-engines.ts";

test("pom.xml checks the Java code against every engine that the other tests run", () => {
  const pom = readFileSync(new URL("../../../pom.xml", import.meta.url), "utf8");
  const versions = [...pom.matchAll(/<artifactItem>.*?<version>(.*?)<\/version>/gs)].map(([, version]) => version);
  expect(new Set(versions)).toEqual(new Set([...knownEngines, ...Object.values(sqlEngines)]));
});

test("the Java checks run before every merge", () => {
  expect(select("test:cluster", []).map(({ part }) => part)).toContain("java");
});
