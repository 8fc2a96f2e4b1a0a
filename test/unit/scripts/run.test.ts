import { execFile } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import { afterAll, beforeAll, expect, test } from "vitest";

/**
 * The tests copy the relevant files from here into a fresh clone, and run with only the programs in `bin` on the PATH.
 */
const root = resolve(import.meta.dirname, "../../..");
let clone: string;
let bin: string;

beforeAll(() => {
  clone = mkdtempSync(join(tmpdir(), "jet-fresh-clone-"));
  bin = join(clone, "bin");
  for (const file of ["scripts/run.mjs", "test/cluster/needed-programs.json", "package-lock.json"]) {
    cpSync(join(root, file), join(clone, file));
  }
  mkdirSync(bin);
  addProgram("apt-get", "exit 0");
  addProgram("npm", "echo packages are installed; exit 1");
});
afterAll(() => rmSync(clone, { recursive: true }));

function addProgram(program: string, script: string): void {
  writeFileSync(join(bin, program), `#!/bin/sh\n${script}\n`);
  chmodSync(join(bin, program), 0o755);
}

function runTask(...task: string[]): Promise<{ readonly code: unknown; readonly output: string }> {
  return new Promise((done) => {
    const argv = [join(clone, "scripts/run.mjs"), ...task];
    execFile(process.execPath, argv, { env: { PATH: bin } }, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

/** The expected missing prerequisite. On an unsupported platform, only the platform is reported. */
const missingPrerequisite =
  process.platform === "linux" && process.arch === "x64"
    ? "Go 1.27 or newer (go not found in PATH), to build Kubernetes from source"
    : "Linux on x86-64";

test.each([["demo"], ["test:cluster"], ["cluster", "up"]])(
  "%s %s reports missing prerequisites before installing anything",
  async (...task) => {
    const { code, output } = await runTask(...task.filter((word) => word !== undefined));
    expect(code).toBe(2);
    expect(output).toContain("This machine lacks:");
    expect(output).toContain(missingPrerequisite);
    expect(output).not.toContain("packages are installed");
  },
);

test.each(["test", "test:unit", "format", "check", "build"])(
  "%s starts without the prerequisites of the test cluster",
  async (task) => {
    const { output } = await runTask(task);
    expect(output).not.toContain("This machine lacks:");
    expect(output).toContain("packages are installed");
  },
);

test("prepare installs the packages in a fresh clone, but not at the end of npm's own installation", async () => {
  expect((await runTask("prepare")).output).toContain("packages are installed");
  mkdirSync(join(clone, "node_modules"));
  expect((await runTask("prepare")).output).not.toContain("packages are installed");
});

const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { scripts: Record<string, string> };

test.each(Object.entries(scripts))("npm run %s starts in a fresh clone", async (name, line) => {
  expect(line).toBe(`node scripts/run.mjs ${name}`);
  expect((await runTask(name)).output).not.toContain("unknown task");
});
