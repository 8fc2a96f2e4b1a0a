import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clearOutput } from "../../../scripts/release/output.ts";

function folderWith(...names: string[]): string {
  const folder = mkdtempSync(join(tmpdir(), "release-output-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of names) writeFileSync(join(folder, name), "");
  return folder;
}

test("removes the files of an earlier release", () => {
  const folder = folderWith("SHA256SUMS", "install.yaml", "jet-operator-chart-0.1.0.tgz");
  clearOutput(folder);
  expect(readdirSync(folder)).toEqual([]);
});

test("refuses a folder with other files and removes nothing", () => {
  const folder = folderWith("install.yaml", "notes.txt");
  expect(() => clearOutput(folder)).toThrow(/--output.*notes\.txt/);
  expect(readdirSync(folder)).toHaveLength(2);
});
