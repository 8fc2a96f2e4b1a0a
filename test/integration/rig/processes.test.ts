import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { createProcessManager, killMarked, type Processes, readStartTime } from "../../cluster/processes.ts";
import { until } from "../../cluster/run.ts";

let directory: string;
let processes: Processes;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "processes-"));
  processes = createProcessManager(directory, directory);
});
afterEach(async () => {
  await killMarked(directory);
  rmSync(directory, { recursive: true, force: true });
});

const pollOptions = { timeoutMillis: 20_000, everyMillis: 20 };
const recordFile = (name: string) => join(directory, "processes", `${name}.json`);
const waitForExit = (pid: number) =>
  until(`${pid} to end`, async () => (readStartTime(pid) ? undefined : true), pollOptions);

describe("processes that outlive their parent", () => {
  test("a running process is found again and is not started twice", () => {
    const { pid } = processes.start("sleeper", ["sleep", "300"]);
    expect(createProcessManager(directory, directory).start("sleeper", ["sleep", "300"]).pid).toBe(pid);
    expect(processes.names()).toEqual(["sleeper"]);
  });

  test("a process that has exited is started again", async () => {
    const { pid } = processes.start("sleeper", ["sleep", "300"]);
    process.kill(pid, "SIGKILL");
    await waitForExit(pid);
    expect(processes.running("sleeper")).toBeUndefined();
    expect(processes.start("sleeper", ["sleep", "300"]).pid).not.toBe(pid);
  });

  test("stopping a process ends it and removes its record", async () => {
    const { pid } = processes.start("sleeper", ["sleep", "300"]);
    await processes.stop("sleeper");
    expect(readStartTime(pid)).toBeUndefined();
    expect(processes.names()).toEqual([]);
  });

  test("a process that ignores SIGTERM is killed", async () => {
    const { pid } = processes.start("stubborn", ["sh", "-c", "trap '' TERM; echo ready; while :; do sleep 1; done"]);
    await until(
      "the trap",
      async () => (processes.terminationMessage("stubborn").includes("ready") ? true : undefined),
      pollOptions,
    );
    await processes.stop("stubborn", 300);
    expect(readStartTime(pid)).toBeUndefined();
  });

  test("an unrelated process that reuses a recorded PID is not stopped", async () => {
    const other = spawn("sleep", ["300"], { stdio: "ignore" });
    const pid = other.pid ?? 0;
    try {
      writeFileSync(
        recordFile("sleeper"),
        JSON.stringify({ name: "sleeper", pid, startTime: `1${readStartTime(pid)}` }),
      );
      expect(processes.running("sleeper")).toBeUndefined();
      await processes.stop("sleeper");
      expect(readStartTime(pid)).toBeDefined();
    } finally {
      other.kill("SIGKILL");
    }
  });

  test("a truncated record is ignored", () => {
    writeFileSync(recordFile("sleeper"), '{"name": "slee');
    expect(processes.running("sleeper")).toBeUndefined();
    expect(processes.start("sleeper", ["sleep", "300"]).pid).toBeGreaterThan(0);
  });

  test("a process without a record is found by its marker, together with its children", async () => {
    const { pid } = processes.start("parent", ["sh", "-c", "sleep 300 & echo $!; wait"]);
    const child = await until(
      "the child",
      async () => Number(processes.terminationMessage("parent")) || undefined,
      pollOptions,
    );
    rmSync(recordFile("parent"));
    await killMarked(directory);
    await waitForExit(pid);
    await waitForExit(child);
  });

  test("a process does not inherit the parent's environment", async () => {
    const { pid } = processes.start("sleeper", ["sleep", "300"]);
    const names = readFileSync(`/proc/${pid}/environ`, "utf8")
      .split("\0")
      .map((line) => line.split("=")[0]);
    expect(names.filter(Boolean).sort()).toEqual(["HOME", "JET_OPERATOR_TEST_CLUSTER", "PATH"]);
  });

  test("a reboot of the machine is detected", () => {
    const record = processes.start("sleeper", ["sleep", "300"]);
    expect(processes.outlivedByMachine()).toBe(false);
    const startTime = record.startTime.replace(/@.*/, "@another-start");
    writeFileSync(recordFile("sleeper"), JSON.stringify({ ...record, startTime }));
    expect(processes.outlivedByMachine()).toBe(true);
    expect(processes.running("sleeper")).toBeUndefined();
  });

  test("a missing program causes an error and leaves no record", () => {
    expect(() => processes.start("nothing", [join(directory, "nothing")])).toThrow(/nothing could not be started/);
    expect(readdirSync(join(directory, "processes"))).toEqual([]);
  });
});
