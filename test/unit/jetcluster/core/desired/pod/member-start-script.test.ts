import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { afterAll, describe, expect, test } from "vitest";
import type { DesiredContext } from "../../../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { setMaxHeap } from "../../../../../../src/jetcluster/core/desired/pod/jvm-heap-size.ts";
import { startCommand } from "../../../../../../src/jetcluster/core/desired/pod/member-start-script.ts";
import { podTemplate } from "../../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { desiredContext } from "../desired-fixture.ts";

type Environment = Readonly<Record<string, string>>;

const directory = mkdtempSync(join(tmpdir(), "jet-heap-"));
afterAll(() => rmSync(directory, { recursive: true }));

/**
 * Runs the heap commands with the container's JAVA_OPTS and a limit of 1000 MiB, and returns what they put before it.
 */
function addedOption(context: DesiredContext, more: Environment = {}): string {
  const javaOptions = podTemplate(context).spec?.containers[0]?.env?.[0]?.value ?? "";
  const env = { PATH: process.env["PATH"], JAVA_OPTS: javaOptions, JET_OPERATOR_MEMORY_LIMIT_MIB: "1000", ...more };
  const script = `${setMaxHeap(context)}\nprintenv JAVA_OPTS`;
  const { stdout, stderr } = spawnSync("bash", ["--norc", "-c", script], { env, encoding: "utf8" });
  expect(stderr).toBe("");
  expect(stdout).toContain(javaOptions);
  return stdout.replace(javaOptions, "").trim();
}

function homeWithOptions(content: string): string {
  const home = mkdtempSync(join(directory, "home-"));
  mkdirSync(join(home, "config"));
  writeFileSync(join(home, "config/jvm.options"), content);
  return home;
}

const withOptions = (...options: string[]) => desiredContext({ spec: { jvm: { options } } });

describe("-Xmx", () => {
  test("is heapPercent of the container's memory limit, rounded down", () => {
    expect(addedOption(desiredContext())).toBe("-Xmx600m");
    const context = desiredContext({ version: "4.5.4", spec: { jvm: { heapPercent: 75 } } });
    expect(addedOption(context, { JET_OPERATOR_MEMORY_LIMIT_MIB: "450" })).toBe("-Xmx337m");
    expect(startCommand(context)[2]).toContain(setMaxHeap(context));
  });

  test("is added despite the defaults of the public images and options that do not size the heap", () => {
    const image = {
      JAVA_OPTS_DEFAULT: "-Djava.net.preferIPv4Stack=true -XX:MaxRAMPercentage=80.0",
      HZ_HOME: homeWithOptions("# Memory configuration\n#-Xms4g\n#-Xmx4g\n"),
    };
    expect(addedOption(withOptions("-Xss1m", "-XX:+UseZGC", "-Downer=a@b", "-DRAM=1"), image)).toBe("-Xmx600m");
  });

  test.each(["-Xms1g", "-XX:InitialHeapSize=1g", "-XX:InitialRAMPercentage=70", "-XX:MinRAMPercentage=70"])(
    "is left out when jvm.options has %s",
    (option) => expect(addedOption(withOptions("-Da=1", option))).toBe(""),
  );

  test.each<Environment>([
    { JAVA_TOOL_OPTIONS: "-Xmx1g" },
    { JAVA_TOOL_OPTIONS: "-Da=1 -XX:MaxRAM=1g" },
    { JDK_JAVA_OPTIONS: "-XX:MaxHeapSize=1g" },
    { JDK_JAVA_OPTIONS: "@/options" },
    { _JAVA_OPTIONS: "-XX:MaxRAMPercentage=50" },
    { JAVA_OPTS_DEFAULT: "-XX:MaxRAMPercentage=80.0 -Xmx1g" },
    { MIN_HEAP_SIZE: "1g" },
    { JET_OPERATOR_MEMORY_LIMIT_MIB: "0" },
    { JET_OPERATOR_MEMORY_LIMIT_MIB: "" },
  ])("is left out when the environment has %j", (env) => {
    expect(addedOption(desiredContext(), env)).toBe("");
  });

  test.each([
    ["5.7.0", "HZ_HOME"],
    ["4.5.4", "JET_HOME"],
  ])("is left out when jvm.options in a custom %s image sets it", (version, home) => {
    expect(addedOption(desiredContext({ version }), { [home]: homeWithOptions("# Heap\n-Xmx4g") })).toBe("");
  });
});

test("only the start script of Jet 4.5 has its trace redirected", () => {
  expect(startCommand(desiredContext({ version: "4.5.4" }))[2]).toContain("export BASH_XTRACEFD=");
  expect(startCommand(desiredContext())[2]).not.toContain("BASH_XTRACEFD");
});
