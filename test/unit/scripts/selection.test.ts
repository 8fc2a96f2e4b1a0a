import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { select, type Task } from "../../../scripts/test/selection.ts";
import { fullOnlyFiles, quickFiles } from "../../../scripts/test/tiers.ts";

const selectedFiles = (task: Task, ...argv: string[]) => select(task, argv).flatMap(({ files }) => files);

test("npm test runs the checks, the unit tests, a short simulation and one end-to-end scenario", () => {
  expect(select("test", []).map(({ part }) => part)).toEqual(["check", "unit", "sim", "e2e"]);
  expect(selectedFiles("test", "e2e")).toEqual(["test/e2e/lifecycle/main-story.test.ts"]);
});

test.each([
  "lifecycle/create-to-delete",
  "failures/outage",
  "hot-restart/stop-and-start",
  "install/upgrade",
  "backup/automatic-restore",
])("test:cluster includes %s", (name) => {
  expect(selectedFiles("test:cluster")).toContain(`test/e2e/${name}.test.ts`);
});

test("each file runs exactly once: in npm test, in test:cluster, or only in test:full", () => {
  expect([...selectedFiles("test"), ...selectedFiles("test:cluster"), ...fullOnlyFiles].sort()).toEqual(
    selectedFiles("test:full").sort(),
  );
});

test("every listed file exists", () => {
  const repositoryRoot = join(import.meta.dirname, "../../..");
  expect([...quickFiles, ...fullOnlyFiles].filter((file) => !existsSync(join(repositoryRoot, file)))).toEqual([]);
});

test("parts and files run in the task's order, and a named file runs whatever its tier", () => {
  expect(select("test", ["test/e2e/failures/zones.test.ts", "check"])).toEqual([
    { part: "check", files: [] },
    { part: "e2e", files: ["test/e2e/failures/zones.test.ts"] },
  ]);
});

test.each(["test/unit/terminal", "test/unit/terminal/", "./test/unit/terminal"])("%s selects a folder", (folder) => {
  expect(selectedFiles("test:unit", folder)).toContain("test/unit/terminal/table.test.ts");
  expect(selectedFiles("test:unit", folder).filter((file) => !file.startsWith("test/unit/terminal/"))).toEqual([]);
});

test.each(["e2f", "test/unit/no-such.test.ts", "test/unit/term", ""])(
  'rejects "%s" and lists the valid parts',
  (argument) => {
    expect(() => select("test", [argument])).toThrow(`"${argument}" is neither a part of test (check, unit, sim, e2e)`);
  },
);
