import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { startCommand } from "../../../src/jetcluster/core/desired/pod/member-start-script.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { eventually } from "./eventually.ts";
import { clusterName, startCluster, type TestMember } from "./members.ts";

/**
 * Why a member that comes back while a cluster is PASSIVE counts as a loss
 * (src/jetcluster/core/plan/loss/detect-partial-loss.ts), and why a cluster whose member ended in that state is made
 * ACTIVE at once.
 */
const rest = createEngineRest({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const entries = 5_000;

async function changeClusterState(member: TestMember, to: "ACTIVE" | "PASSIVE"): Promise<void> {
  const change = () => rest.changeState(member.address, { clusterName, to, deadlineMillis: 60_000 }, signal);
  await eventually(change, ({ known }) => known);
}

const isSafe = async ({ address }: TestMember) =>
  (await fetch(`http://${address.host}:${address.port}/hazelcast/health/cluster-safe`)).status === 200;
const waitUntilAllSafe = (members: readonly TestMember[]) =>
  eventually(async () => (await Promise.all(members.map(isSafe))).every(Boolean), Boolean);

test.each([
  ["nothing when the cluster is ACTIVE before it is back", "later"],
  ["what it held when it is back at its address before that", "at once"],
  ["nothing when it starts by the command of our pods", "by our command"],
] as const)(
  "a member that crashes while the cluster is PASSIVE loses %s",
  { timeout: 600_000 },
  async (_, comesBack) => {
    await using cluster = await startCluster({ version: "5.7.0", size: 3 });
    const [first, second, third] = cluster.members as [TestMember, TestMember, TestMember];
    await first.command(`fill m ${entries} 100`);
    await waitUntilAllSafe(cluster.members);
    await changeClusterState(second, "PASSIVE");
    await first.kill();
    if (comesBack === "at once") await cluster.add(first.address.host);
    using start = comesBack === "by our command" ? simulateContainerRestart(second.address.host) : undefined;
    if (start)
      await eventually(
        () => Promise.resolve(start.output()),
        (output) => output.includes("cluster is PASSIVE"),
      );
    await changeClusterState(second, "ACTIVE");
    if (start) {
      await eventually(
        () => Promise.resolve(start.output()),
        (output) => output.endsWith("started\n"),
      );
      await cluster.add(first.address.host);
    }
    await waitUntilAllSafe([second, third]);
    const remainingEntries = Number(await second.command("size m"));
    if (comesBack === "at once") expect(remainingEntries).toBeLessThan(0.9 * entries);
    else expect(remainingEntries).toBe(entries);
  },
);

/** Simulates the restart of a member's container, with `echo` in place of the engine's start script. */
function simulateContainerRestart(member: string) {
  const [shell = "", ...args] = startCommand(desiredContext()).slice(0, 3);
  const directory = mkdtempSync(join(tmpdir(), "jet-start-"));
  const env = { ...process.env, TMPDIR: directory };
  const argv = [...args, member, "echo", "started"];
  expect(spawnSync(shell, argv, { env, encoding: "utf8" }).stdout).toBe("started\n");
  const child = spawn(shell, argv, { env, stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  return {
    output: () => output,
    [Symbol.dispose]: () => {
      child.kill("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
