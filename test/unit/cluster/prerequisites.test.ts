import { describe, expect, test } from "vitest";
import { type Machine, missingPrerequisites } from "../../cluster/prerequisites.ts";

const complete = ["go", "jlink", "mvn", "apt-get"];

interface Traits {
  readonly platform?: string;
  readonly extra?: readonly string[];
  readonly root?: boolean;
  readonly without?: readonly string[];
  /** What these programs say of their version. */
  readonly go?: string;
  readonly jlink?: string;
}

function machine({ platform = "linux-x64", extra = [], root = true, without = [], ...versions }: Traits = {}): Machine {
  const said: Record<string, string> = { go: "go version go1.25.0 linux/amd64", jlink: "17.0.15", ...versions };
  return {
    platform,
    root,
    has: async (program) => [...complete, ...extra].includes(program) && !without.includes(program),
    says: async ([program = ""]) => said[program] ?? "",
  };
}

describe("what a machine lacks for the throw-away cluster", () => {
  test("a complete machine lacks nothing", async () => {
    expect(await missingPrerequisites(machine())).toEqual([]);
  });

  test.each([
    ["root", { root: false }, /^root: .* run it as root or with sudo/],
    ["Go", { without: ["go"] }, /^Go 1\.\d+ or newer \(go not found in PATH\), to build Kubernetes/],
    ["a JDK", { without: ["jlink"] }, /^a JDK 17 or newer .*\(jlink not found in PATH\), to make the engine images/],
    ["Maven", { without: ["mvn"] }, /^Maven \(mvn not found in PATH\)/],
    ["apt-get", { without: ["apt-get"] }, /Debian.*\(apt-get not found in PATH\)/],
  ])("without %s it says so, and what it is for", async (_, traits, message) => {
    expect(await missingPrerequisites(machine(traits))).toEqual([expect.stringMatching(message)]);
  });

  test.each([
    ["Go 1.24", { go: "go version go1.24.9 linux/amd64" }, /^Go 1\.25 or newer \(go in PATH is 1\.24\.9\), to build/],
    ["a JDK 11", { jlink: "11.0.27" }, /^a JDK 17 or newer .*\(jlink in PATH is 11\.0\.27\)/],
    ["a Go that fails", { go: "" }, /^Go 1\.25 or newer \("go version" tells no version\)/],
  ])("%s is too old or broken, and is named", async (_, traits, message) => {
    expect(await missingPrerequisites(machine(traits))).toEqual([expect.stringMatching(message)]);
  });

  test.each(["go version go1.26 linux/amd64", "go version go2.0.1 linux/amd64"])("newer will do: %s", async (go) => {
    expect(await missingPrerequisites(machine({ go, jlink: "25" }))).toEqual([]);
  });

  test("Go is not needed where micromamba can install Kubernetes", async () => {
    expect(await missingPrerequisites(machine({ without: ["go"], extra: ["micromamba"] }))).toEqual([]);
  });

  test("on macOS only the platform is named, because installing programs would not help", async () => {
    const missing = await missingPrerequisites(machine({ platform: "darwin-arm64", root: false, without: complete }));
    expect(missing).toEqual([expect.stringMatching(/^Linux on x86-64/)]);
  });

  test("everything that is missing is named at once", async () => {
    expect(await missingPrerequisites(machine({ root: false, without: complete }))).toHaveLength(5);
  });
});
