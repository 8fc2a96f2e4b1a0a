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

test.each([...workflows.filter((file) => !file.endsWith("audit.yml")), ".ci/run"])(
  "%s calls only npm scripts that exist",
  (file) => {
    const { scripts } = JSON.parse(read("package.json")) as { scripts: object };
    const called = [...read(file).matchAll(/\bnpm run ([\w:]+)/g)].map(([, name]) => name);
    expect(called.length).toBeGreaterThan(0);
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(called));
  },
);

test("the nightly workflow runs every part and file of test:full exactly once", () => {
  const { parts } = parse(read(".github/workflows/nightly.yml")).jobs.full.strategy.matrix as { parts: string[] };
  const selected = (argv: readonly string[]) =>
    select("test:full", argv).flatMap(({ part, files }) => (files.length > 0 ? files : [part]));
  expect(parts.flatMap((each) => selected(each.split(" "))).sort()).toEqual(selected([]).sort());
});

test("a release requires the cluster tests and the audit", () => {
  const { jobs } = parse(read(".github/workflows/release.yml"));
  expect(Object.keys(parse(read(jobs[jobs.release.needs].uses)).jobs)).toEqual(
    expect.arrayContaining(["audit", "cluster"]),
  );
});

test("the release notes have only the section of their own version", async () => {
  const { steps } = parse(read(".github/workflows/release.yml")).jobs.release as {
    steps: { name?: string; run: string }[];
  };
  const script = `${steps.find(({ name }) => name === "Extract the release notes")?.run}`;
  const notesOf = (tag: string) =>
    run(
      [
        "bash",
        "-ec",
        `RUNNER_TEMP=$(mktemp -d); trap 'rm -r "$RUNNER_TEMP"' EXIT; ${script} cat "$RUNNER_TEMP/notes.md"`,
      ],
      {
        cwd: repositoryRoot,
        env: { GITHUB_REF_NAME: tag },
      },
    );
  expect(await notesOf("v0.3.0")).toBe(read("CHANGELOG.md").split(/^## 0\.[23]\.0\n/m)[1]);
  await expect(notesOf("v9.9.9")).rejects.toThrow();
});
