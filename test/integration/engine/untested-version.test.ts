/** Members of 5.7.0 claim a later version. The tests use up the members of one cluster, in order. */

import { existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createTerminationClient } from "../../../src/engine/instruct-terminating-member.ts";
import { known } from "../../../src/engine/known-or-unknown.ts";
import { heapClient, signal } from "./measure-members.ts";
import { clusterName, fastStartOptions, startCluster, type TestMember } from "./members.ts";

let members: [TestMember, TestMember, TestMember];
const patiently = { timeout: 120_000, interval: 500 };

beforeAll(async () => {
  const javaOptions = [
    ...(await fastStartOptions("5.7.0")),
    "-Dhazelcast.internal.override.version=5.8.0",
    "-Djetoperator.hold=true",
    "-Dhazelcast.shutdownhook.policy=GRACEFUL",
  ];
  const cluster = await startCluster({ version: "5.7.0", size: 3, partitions: 23, javaOptions });
  members = cluster.members as typeof members;
  await members[0].command("fill stock 3000 100");
  return () => cluster[Symbol.asyncDispose]();
}, 300_000);

test("the agent reports that it has patched nothing, and measures no partitions", async () => {
  const sample = async () => {
    const answer = await heapClient.sample({ address: members[0].address, clusterName }, signal);
    return answer.known ? answer.value : undefined;
  };
  const agent = {
    version: expect.any(Number),
    snapshotsPatched: false,
    jobClassesPatched: false,
    resultsPatched: false,
  };
  await expect.poll(sample, patiently).toMatchObject({ agent });
  // The sizes would follow within two collections of metrics.
  await sleep(12_000);
  expect(await sample()).toMatchObject({ agent, sampledBytes: undefined });
});

test("the operator can still hold a member, and one that it does not hold hands its data over", async () => {
  const [survivor, held, other] = members;
  const client = createTerminationClient(podOrLoopbackAddresses());
  const instruct = (instruction: "hold" | "leave") =>
    client.instruct({ address: held.address, clusterName }, instruction, signal);
  const exitOf = ({ pid }: TestMember) => expect.poll(() => existsSync(`/proc/${pid}`), patiently).toBe(false);
  await instruct("hold");
  for (const { pid } of [held, other]) process.kill(pid, "SIGTERM");
  await exitOf(other);
  expect(await instruct("hold")).toEqual(known(true));
  await instruct("leave");
  await exitOf(held);
  expect(await survivor.command("size stock")).toBe("3000");
});
