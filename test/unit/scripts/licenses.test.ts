import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { describeLibraries } from "../../../scripts/licenses.ts";

const work = mkdtempSync(join(tmpdir(), "licenses-"));
afterAll(() => rmSync(work, { recursive: true }));

const installed = ["express", "prom-client"].map((name) => join(import.meta.dirname, "../../../node_modules", name));

function packageWithoutText(license: string): string {
  const directory = join(work, license);
  mkdirSync(directory);
  writeFileSync(join(directory, "package.json"), JSON.stringify({ name: "@scope/bare", version: "1.0.0", license }));
  return directory;
}

test.each([
  ["MIT", "Permission is hereby granted"],
  ["Apache-2.0", "Grant of Patent License"],
])("a package under %s without a license file gets the standard terms", (license, phrase) => {
  describeLibraries([...installed, packageWithoutText(license)], work);
  const notice = readFileSync(join(work, "third-party-licenses.txt"), "utf8").split("@scope/bare 1.0.0")[1];
  expect(notice).toContain(phrase);
  expect(notice).not.toMatch(/Copyright (\(c\) )?\d/);
  const manifest = readFileSync(join(work, "libraries/node_modules/@scope/bare@1.0.0/package.json"), "utf8");
  expect(JSON.parse(manifest)).toEqual({ name: "@scope/bare", version: "1.0.0", license });
});

test("the build fails for a license whose text is unknown", () => {
  expect(() => describeLibraries([packageWithoutText("Other")], work)).toThrow('no text is known for "Other"');
});
