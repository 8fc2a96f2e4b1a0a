import { describe, expect, test } from "vitest";
import { type Machine, missingPrerequisites } from "../../cluster/prerequisites.ts";

const requiredPrograms = ["go", "jlink", "mvn", "apt-get"];

interface MachineOptions {
  readonly platform?: string;
  readonly extra?: readonly string[];
  readonly root?: boolean;
  readonly without?: readonly string[];
  /** The version output of `go`, `jlink` and `mvn`. */
  readonly go?: string;
  readonly jlink?: string;
  readonly mvn?: string;
}

function machine({
  platform = "linux-x64",
  extra = [],
  root = true,
  without = [],
  ...versions
}: MachineOptions = {}): Machine {
  const versionOutput: Record<string, string> = {
    go: "go version go1.27.0 linux/amd64",
    jlink: "25.0.3",
    mvn: "Apache Maven 3.10.3",
    ...versions,
  };
  return {
    platform,
    root,
    has: async (program) => [...requiredPrograms, ...extra].includes(program) && !without.includes(program),
    message: async ([program = ""]) => versionOutput[program] ?? "",
  };
}

describe("the prerequisites of the test cluster", () => {
  test("reports nothing when all are met", async () => {
    expect(await missingPrerequisites(machine())).toEqual([]);
  });

  test.each([
    ["root", { root: false }, /^root: .*\n +sudo env "PATH=\$PATH" npm /],
    [
      "Go",
      { without: ["go"] },
      /^Go 1\.\d+ or newer \(go not found in PATH\), to build Kubernetes.*sudo curl .*micromamba/s,
    ],
    ["apt-get", { without: ["apt-get"] }, /Debian.*\(apt-get not found in PATH\)/],
  ])("reports that %s is missing, and why it is needed", async (_, options, message) => {
    expect(await missingPrerequisites(machine(options))).toEqual([expect.stringMatching(message)]);
  });

  test.each([
    ["Go 1.24", { go: "go version go1.24.9 linux/amd64" }, /^Go 1\.27 or newer \(go in PATH is 1\.24\.9\), to build/],
    ["a JDK 11", { jlink: "11.0.27" }, /^a JDK 25 or newer .*\(jlink in PATH is 11\.0\.27\)/],
    ["Maven 3.9", { mvn: "Apache Maven 3.9.16" }, /^Maven 3\.10 or newer \(mvn in PATH is 3\.9\.16\)/],
    ["a Go that fails", { go: "" }, /^Go 1\.27 or newer \("go version" tells no version\)/],
  ])("reports %s as too old or broken", async (_, options, message) => {
    expect(await missingPrerequisites(machine(options))).toEqual([expect.stringMatching(message)]);
  });

  test.each(["go version go1.28 linux/amd64", "go version go2.0.1 linux/amd64"])(
    "accepts a newer version: %s",
    async (go) => {
      expect(await missingPrerequisites(machine({ go, jlink: "25" }))).toEqual([]);
    },
  );

  test("does not require Go when micromamba can install Kubernetes", async () => {
    expect(await missingPrerequisites(machine({ without: ["go"], extra: ["micromamba"] }))).toEqual([]);
  });

  test("reports only the platform on macOS, because installing programs would not help", async () => {
    const missing = await missingPrerequisites(
      machine({ platform: "darwin-arm64", root: false, without: requiredPrograms }),
    );
    expect(missing).toEqual([expect.stringMatching(/^Linux on x86-64/)]);
  });

  test("reports all missing prerequisites at once", async () => {
    expect(await missingPrerequisites(machine({ root: false, without: requiredPrograms }))).toHaveLength(5);
  });
});
