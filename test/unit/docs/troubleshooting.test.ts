import { describe, expect, test } from "vitest";
import { reasonTable, withTables } from "../../../scripts/generate/troubleshooting-docs.ts";
import { archiveErrors } from "../../../src/api/reasons/archive-errors.ts";
import { blockReasons } from "../../../src/api/reasons/cluster-block-reasons.ts";
import { normalReasons, warningReasons } from "../../../src/api/reasons/cluster-conditions.ts";
import { eventReasons } from "../../../src/api/reasons/cluster-events.ts";
import { jobBlockReasons, jobConditionReasons, jobEventReasons } from "../../../src/api/reasons/job-reasons.ts";
import type { Explanation } from "../../../src/api/reasons/reason-types.ts";
import { read } from "./pages.ts";

describe.each([
  ["JetCluster", [blockReasons, warningReasons, normalReasons, archiveErrors], eventReasons],
  ["JetJob", [jobBlockReasons, jobConditionReasons], jobEventReasons],
])("the reference of %s reasons", (_kind, statusTables, events) => {
  const names = statusTables.flatMap((table) => Object.keys(table));

  test("explains each reason of the status only once", () => {
    expect(names).toEqual([...new Set(names)]);
  });

  test("explains in sentences", () => {
    const texts = [...statusTables, events]
      .flatMap((table) => Object.values<Explanation>(table))
      .flatMap(({ meaning, advice }) => (advice === undefined ? [meaning] : [meaning, advice]));
    expect(texts.filter((text) => !/^\S.*\.$/.test(text))).toEqual([]);
  });
});

test("the troubleshooting page has details only for reasons that exist", () => {
  const names = Object.keys({ ...blockReasons, ...warningReasons, ...archiveErrors, ...jobBlockReasons });
  expect(names).toEqual(
    expect.arrayContaining(read("docs/reference/troubleshooting.md").match(/(?<=^### )\w+$/gm) ?? []),
  );
});

describe("generating a table", () => {
  const page = "## One\n\nBefore.\n\n| old |\n|---|\n| row |\n\nAfter.\n\n## Two\n\n| other |\n";
  const One = reasonTable({ Full: { meaning: "A | B.", advice: "Pay $&." }, Fine: { meaning: "All is well." } });

  test("replaces only that table, and can be repeated", () => {
    const generated = withTables(page, { One });
    expect(generated).toBe(`## One\n\nBefore.\n\n${One}\n\nAfter.\n\n## Two\n\n| other |\n`);
    expect(generated).toContain("| `Full` | A \\| B. | Pay $&. |");
    expect(generated).not.toContain("Fine");
    expect(withTables(generated, { One })).toBe(generated);
  });

  test("fails if its heading was renamed", () => {
    expect(() => withTables(page, { Three: One })).toThrow('"Three"');
  });
});
