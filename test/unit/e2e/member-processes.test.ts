import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { engineProcesses } from "../../e2e/support/members/member-processes.ts";

const proc = mkdtempSync(join(tmpdir(), "proc-"));
afterAll(() => rmSync(proc, { recursive: true }));

/** Writes the /proc entry of a process in this container. `inside` is its PID in the container's namespace. */
function addProcess(pid: number, container: string, inside: number, state = "S (sleeping)"): void {
  const groups = `8:pids:/jet/kubepods/burstable/pod1f2e/${container}\n7:blkio:/\n`;
  mkdirSync(join(proc, String(pid)));
  writeFileSync(join(proc, String(pid), "cgroup"), groups);
  writeFileSync(
    join(proc, String(pid), "status"),
    `Name:\tjava\nState:\t${state}\nNSpid:\t${pid}\t${inside}\nUid:\t1\n`,
  );
}

const pod = (containerID?: string) => ({
  status: {
    containerStatuses: [
      { name: "sidecar", containerID: "containerd://51de" },
      { name: "engine", ...(containerID !== undefined && { containerID: `containerd://${containerID}` }) },
    ],
  },
});

test("finds the first process of each engine container, and returns none unless all requested engines are running", () => {
  mkdirSync(join(proc, "self"));
  addProcess(40, "51de", 1);
  addProcess(41, "aaaa", 1);
  addProcess(42, "aaaa", 17);
  addProcess(51, "bbbb", 1, "T (stopped)");
  addProcess(61, "cccc", 1, "Z (zombie)");
  expect(engineProcesses([pod("bbbb"), pod("aaaa")], proc)).toEqual([51, 41]);
  for (const other of [pod("cccc"), pod("dddd"), pod(), { status: {} }]) {
    expect(engineProcesses([pod("aaaa"), other], proc)).toBeUndefined();
  }
});
