import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { select } from "../../scripts/test/selection.ts";
import { run } from "../cluster/run.ts";
import { actionlint } from "./actionlint.ts";

const repositoryRoot = join(import.meta.dirname, "../..");
const workflows = readdirSync(join(repositoryRoot, ".github/workflows")).map((name) => `.github/workflows/${name}`);
const read = (file: string) => readFileSync(join(repositoryRoot, file), "utf8");

test.each(workflows)("actionlint accepts %s", async (file) => {
  expect(await run([await actionlint(console.log), file], { cwd: repositoryRoot })).toBe("");
});

test.each([...workflows, ".ci/run"])("%s calls only npm scripts that exist", (file) => {
  const { scripts } = JSON.parse(read("package.json")) as { scripts: object };
  const called = [...read(file).matchAll(/\bnpm run ([\w:]+)/g)].map(([, name]) => name);
  expect(called.length).toBeGreaterThan(0);
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining(called));
});

test("the nightly workflow runs every part and file of test:full exactly once", () => {
  const { parts } = parse(read(".github/workflows/nightly.yml")).jobs.full.strategy.matrix as { parts: string[] };
  const selected = (argv: readonly string[]) =>
    select("test:full", argv).flatMap(({ part, files }) => (files.length > 0 ? files : [part]));
  expect(parts.flatMap((each) => selected(each.split(" "))).sort()).toEqual(selected([]).sort());
});
