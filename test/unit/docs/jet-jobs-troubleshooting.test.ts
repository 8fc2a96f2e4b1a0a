import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { jobBlockReasons } from "../../../src/jetjob/core/plan/step/block-reasons.ts";
import { read, repositoryRoot, tableRows } from "./pages.ts";

const reasonsUnder = (heading: string) =>
  tableRows("docs/jet-jobs-troubleshooting.md", heading).map(([name = ""]) => name.replaceAll("`", ""));

test.each([
  ["Reasons that clear on their own", "Transient"],
  ["Reasons that need your action", "NeedsUser"],
])("lists under '%s' exactly the %s reasons", (heading, kind) => {
  const reasons = Object.entries(jobBlockReasons).filter(([, each]) => each === kind);
  expect(reasonsUnder(heading)).toEqual(reasons.map(([reason]) => reason).sort());
});

test("lists every event whose reason is not also a block reason", () => {
  const plan = "src/jetjob/core/plan";
  const files = readdirSync(join(repositoryRoot, plan), { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".ts"),
  );
  const emitted = files.flatMap((file) => read(join(plan, file)).match(/(?<=\b(?:normal|warning)\(")\w+/g) ?? []);
  expect(reasonsUnder("Events")).toEqual([...new Set(emitted)].filter((reason) => !(reason in jobBlockReasons)).sort());
});
