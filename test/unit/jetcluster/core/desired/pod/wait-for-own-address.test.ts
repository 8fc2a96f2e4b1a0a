import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { waitForOwnAddress } from "../../../../../../src/jetcluster/core/desired/pod/wait-for-own-address.ts";

/**
 * Runs the script without any programs, and returns how often it waited. `sleep` only advances the shell's clock.
 * @param answers the addresses that DNS returns after each pause, of which the last are repeated
 */
function countWaits(podAddresses: string, answers?: readonly string[]): number {
  const getent = `answers=("$@"); getent() { printf '%s STREAM members\\n' \${answers[pauses < ${answers?.length} ? pauses - 1 : ${answers?.length} - 1]}; }`;
  const script = [
    "PATH=/nonexistent; pauses=0; sleep() { ((pauses += 1, SECONDS += $1)); }",
    answers ? getent : "",
    waitForOwnAddress,
  ];
  const { stdout, stderr } = spawnSync("bash", ["--norc", "-c", script.join("\n"), "members", ...(answers ?? [])], {
    env: { JET_OPERATOR_POD_IPS: podAddresses },
    encoding: "utf8",
  });
  expect(stderr).toBe("");
  return stdout.split("\n").length - 1;
}

test("waits through empty and stale answers, also if an old address begins like its own", () => {
  expect(countWaits("10.0.0.1", ["", "10.0.0.11 10.0.0.12", "10.0.0.2 10.0.0.1"])).toBe(2);
});

test("accepts either address of a dual-stack pod", () => {
  expect(countWaits("10.0.0.1,fd00::5", ["fd00::4 fd00::5"])).toBe(0);
});

test("gives up after a minute", () => {
  const waits = countWaits("10.0.0.1", ["10.0.0.2"]);
  expect(waits).toBeGreaterThan(1);
  expect(waits).toBeLessThan(30);
});

test("does not wait in an image without getent", () => {
  expect(countWaits("10.0.0.1")).toBe(0);
});
